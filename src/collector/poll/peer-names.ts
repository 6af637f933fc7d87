import { isIP } from 'node:net';
import type { PeerPortSample, UnresolvedNames } from '../../model/sample/peer-port-sample.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { listLocalAddresses, resolveHostName } from '../../system/host-addresses.ts';
import { shortenAll } from '../../text/shorten.ts';
import { isLoopback, parseUrlHost } from '../../util/address.ts';
import type { LocalConnection } from '../wal/local-connection.ts';

const maxNames = 15;

/** Resolves the names in all known peer URLs. Returns undefined if they all resolve, or if there are none. */
export async function findUnresolvedNames(
  { members, endpoints }: ClusterSample,
  port: PeerPortSample,
  { member, distribution, dialTimeoutMs }: Pick<LocalConnection, 'member' | 'distribution' | 'dialTimeoutMs'>,
): Promise<UnresolvedNames | undefined> {
  const listed = [...members, ...(port.members ?? [])].flatMap(({ peerUrls }) => peerUrls);
  const names = listRemoteHosts(listed.length > 0 ? listed : [member?.peerUrl ?? ''])
    .filter((host) => isIP(host) === 0)
    .toSorted()
    .slice(0, maxNames);
  const results = await Promise.all(names.map((name) => resolveHostName(name, dialTimeoutMs).catch(() => [])));
  const failed = names.filter((_, index) => results[index]?.length === 0);
  if (failed.length === 0) return undefined;
  // A discovered process can run in a container, which has its own resolver.
  const isInstalledHere = distribution !== undefined && distribution !== 'process';
  const polledHosts = listRemoteHosts([...members, ...endpoints].map(({ endpoint }) => endpoint));
  const isMemberHost = isInstalledHere || listLocalAddresses().some(({ address }) => polledHosts.includes(address));
  return { names: shortenAll(failed), isConclusive: isMemberHost || failed.length < names.length };
}

/** A loopback address can be a tunnel to anywhere. */
const listRemoteHosts = (urls: readonly string[]): string[] =>
  [...new Set(urls.flatMap((url) => parseUrlHost(url) ?? []))].filter((host) => !isLoopback(host));
