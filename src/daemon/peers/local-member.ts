import { hostname } from 'node:os';
import { isLoopback } from '../../model/basics/loopback.ts';
import { answered } from '../../model/sample/access.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { ownAddresses } from '../../system/host-addresses.ts';
import { withoutBrackets } from '../../text/host.ts';

/** The names and addresses of this host, without loopback. */
export function hostNames(): ReadonlySet<string> {
  const addresses = ownAddresses().map(({ address }) => address);
  return new Set([hostname(), ...addresses].map((name) => name.toLowerCase()));
}

/** Returns the id of the member that responded at a local endpoint, if any. */
export function localMemberId(
  sample: ClusterSample,
  endpoints: readonly string[],
  localNames: ReadonlySet<string>,
): string | undefined {
  for (const endpoint of endpoints.map((text) => URL.parse(text))) {
    if (endpoint === null || !isHere(endpoint.hostname, localNames)) continue;
    // The response can come from another address of this host, on the same port.
    const isSamePort = (url: URL | null) =>
      url !== null && isHere(url.hostname, localNames) && url.port === endpoint.port;
    const responding = sample.members.filter(answered);
    const owner =
      responding.find((member) => URL.parse(member.endpoint)?.origin === endpoint.origin) ??
      responding.find((member) => isSamePort(URL.parse(member.endpoint)));
    if (owner) return owner.id;
  }
  return undefined;
}

export function isHere(host: string, localNames: ReadonlySet<string>): boolean {
  const name = withoutBrackets(host).toLowerCase();
  return isLoopback(name) || localNames.has(name);
}
