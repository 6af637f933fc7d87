import { isLoopback } from '../../util/address.ts';
import { toEndpointKey } from './endpoint.ts';
import type { ListedMember } from './grpc/etcd-client.ts';

type KnownAddresses = {
  readonly endpoints: readonly string[];
  /** The ID of the member that last responded at each endpoint, by `toEndpointKey`. */
  readonly owners: ReadonlyMap<string, string>;
  readonly ids: ReadonlySet<string>;
};

/**
 * Lists a member's candidate URLs, best first: configured endpoints where it has responded, advertised URLs, and then
 * its peer host with the scheme and port of a client URL, in case it advertises loopback. URLs of other members are
 * excluded.
 */
export function listMemberAddresses(member: ListedMember, known: KnownAddresses): string[] {
  const confirmed = known.endpoints.filter((endpoint) => known.owners.get(toEndpointKey(endpoint)) === member.id);
  const advertised = member.clientUrls.filter((url) => URL.parse(url)?.protocol.startsWith('http') === true);
  const clientUrl = advertised[0] ?? known.endpoints[0];
  const byPeerHost = member.peerUrls.flatMap((peer) => moveToPeerHost(peer, clientUrl) ?? []);
  // A member that advertises loopback is local only if a configured endpoint is loopback too.
  const isLocal = known.endpoints.some((endpoint) => isLoopback(URL.parse(endpoint)?.hostname ?? ''));
  const direct = advertised.filter((url) => isLocal || !isLoopback(URL.parse(url)?.hostname ?? ''));
  const loopback = advertised.filter((url) => !direct.includes(url));
  const unique = new Map([...confirmed, ...direct, ...byPeerHost, ...loopback].map((url) => [toEndpointKey(url), url]));
  return [...unique].flatMap(([key, url]) => {
    const owner = known.owners.get(key);
    return owner === undefined || owner === member.id || !known.ids.has(owner) ? [url] : [];
  });
}

/** Lists the addresses that the member list yields for this member and no other, best first. */
export function listExclusiveAddresses(member: ListedMember, members: readonly ListedMember[]): string[] {
  const listUrls = (entry: ListedMember) =>
    listMemberAddresses(entry, { endpoints: [], owners: new Map(), ids: new Set() });
  const taken = new Set(members.flatMap((entry) => (entry.id === member.id ? [] : listUrls(entry).map(toEndpointKey))));
  return listUrls(member).filter((url) => !taken.has(toEndpointKey(url)));
}

export function collectMemberHosts(member: ListedMember, addresses: readonly string[]): ReadonlySet<string> {
  const urls = [...addresses, ...member.clientUrls, ...member.peerUrls];
  return new Set(urls.flatMap((url) => URL.parse(url)?.hostname ?? []));
}

function moveToPeerHost(peerUrl: string, clientUrl: string | undefined): string | undefined {
  const [peer, client] = [URL.parse(peerUrl), URL.parse(clientUrl ?? '')];
  if (peer === null || client === null) return undefined;
  return `${client.protocol}//${peer.hostname}:${client.port === '' ? '2379' : client.port}`;
}
