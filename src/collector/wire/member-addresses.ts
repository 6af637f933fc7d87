import { isLoopback } from '../../model/basics/loopback.ts';
import { endpointKey } from './endpoint.ts';
import type { ListedMember } from './grpc/etcd-client.ts';

/** What is known about the addresses of members, besides what they advertise. */
type KnownAddresses = {
  readonly given: readonly string[];
  /** The id of the member that last answered at an endpoint, by `endpointKey`. */
  readonly owners: ReadonlyMap<string, string>;
  readonly ids: ReadonlySet<string>;
};

/**
 * URLs where a member may answer, best first: the given endpoints where it answered, then the URLs that it advertises. A member that
 * advertises loopback may answer at the host of its peer URL, with scheme and port of a client URL. URLs of other members are left out.
 */
export function memberAddressesOf(member: ListedMember, known: KnownAddresses): string[] {
  const own = known.given.filter((endpoint) => known.owners.get(endpointKey(endpoint)) === member.id);
  const advertised = member.clientUrls.filter((url) => URL.parse(url)?.protocol.startsWith('http') === true);
  const clientUrl = advertised[0] ?? known.given[0];
  const byPeerHost = member.peerUrls.flatMap((peer) => onHostOf(peer, clientUrl) ?? []);
  // A member that advertises loopback is on this machine only if a given endpoint is loopback too.
  const isLocal = known.given.some((endpoint) => isLoopback(URL.parse(endpoint)?.hostname ?? ''));
  const direct = advertised.filter((url) => isLocal || !isLoopback(URL.parse(url)?.hostname ?? ''));
  const last = advertised.filter((url) => !direct.includes(url));
  const unique = new Map([...own, ...direct, ...byPeerHost, ...last].map((url) => [endpointKey(url), url]));
  return [...unique].flatMap(([key, url]) => {
    const owner = known.owners.get(key);
    return owner === undefined || owner === member.id || !known.ids.has(owner) ? [url] : [];
  });
}

/** The addresses that follow from the member list for this member and for no other one, best first. */
export function ownAddressesOf(member: ListedMember, all: readonly ListedMember[]): string[] {
  const listed = (one: ListedMember) => memberAddressesOf(one, { given: [], owners: new Map(), ids: new Set() });
  const ofOthers = new Set(all.flatMap((one) => (one.id === member.id ? [] : listed(one).map(endpointKey))));
  return listed(member).filter((url) => !ofOthers.has(endpointKey(url)));
}

/** The hosts in all URLs of a member. */
export function hostsOf(member: ListedMember, addresses: readonly string[]): ReadonlySet<string> {
  const urls = [...addresses, ...member.clientUrls, ...member.peerUrls];
  return new Set(urls.flatMap((url) => URL.parse(url)?.hostname ?? []));
}

/** The client URL with the host of the peer URL. */
function onHostOf(peerUrl: string, clientUrl: string | undefined): string | undefined {
  const [peer, client] = [URL.parse(peerUrl), URL.parse(clientUrl ?? '')];
  if (peer === null || client === null) return undefined;
  return `${client.protocol}//${peer.hostname}:${client.port === '' ? '2379' : client.port}`;
}
