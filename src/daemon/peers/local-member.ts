import { hostname } from 'node:os';
import { hasResponded } from '../../model/sample/access.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { listLocalAddresses } from '../../system/host-addresses.ts';
import { isLoopback, stripBrackets } from '../../util/address.ts';

/** The names and addresses of this host, without loopback. */
export function listLocalNames(): ReadonlySet<string> {
  const addresses = listLocalAddresses().map(({ address }) => address);
  return new Set([hostname(), ...addresses].map((name) => name.toLowerCase()));
}

/** Returns the id of the member that responded at a local endpoint, if any. */
export function findLocalMemberId(
  sample: ClusterSample,
  endpoints: readonly string[],
  localNames: ReadonlySet<string>,
): string | undefined {
  for (const endpoint of endpoints.map((text) => URL.parse(text))) {
    if (endpoint === null || !isLocalName(endpoint.hostname, localNames)) continue;
    // The response can come from another address of this host, on the same port.
    const isSamePort = (url: URL | null) =>
      url !== null && isLocalName(url.hostname, localNames) && url.port === endpoint.port;
    const responding = sample.members.filter(hasResponded);
    const owner =
      responding.find((member) => URL.parse(member.endpoint)?.origin === endpoint.origin) ??
      responding.find((member) => isSamePort(URL.parse(member.endpoint)));
    if (owner) return owner.id;
  }
  return undefined;
}

export function isLocalName(host: string, localNames: ReadonlySet<string>): boolean {
  const name = stripBrackets(host).toLowerCase();
  return isLoopback(name) || localNames.has(name);
}
