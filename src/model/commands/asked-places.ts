import { joinNames } from '../basics/format.ts';
import { isLoopback } from '../basics/loopback.ts';
import type { KnownPeer, PeerPortSample } from '../sample/peer-port-sample.ts';
import type { EndpointSample, SampleError } from '../sample/sample.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import { shellWord } from './command-line.ts';
import { type CommandPlace, hostIn, portOf } from './endpoint.ts';

/** A polled member, or a polled endpoint if there is no member list, with the details that advice needs. */
export type AskedPlace = CommandPlace & {
  /** The id of the member, or the endpoint. */
  readonly id: string;
  /** The name in messages. `label`, in contrast, says where to run a command. */
  readonly name: string;
  readonly host: string;
  readonly port: string;
  readonly member?: MemberView | undefined;
  /** Set if the API is unreachable. */
  readonly error?: SampleError | undefined;
  readonly peerPort?: PeerPortSample | undefined;
};

export type FailedPlace = AskedPlace & { readonly error: SampleError };

export const hasFailed = (target: AskedPlace): target is FailedPlace => target.error !== undefined;

export const namesOfPlaces = (targets: readonly AskedPlace[]): string => joinNames(targets.map(({ name }) => name));

export const peerUrlOf = ({ sample, peerPort }: AskedPlace): string | undefined =>
  sample.peerUrls?.[0] ?? peerPort?.url;

export const thisHost = 'this host';

/**
 * Lists the started members. Without a member list it lists the endpoints, because a metrics page has neither the
 * member's name nor its addresses.
 */
export function askedPlaces({ clusterId, members, endpoints }: Facts): AskedPlace[] {
  const started = members.filter(({ role }) => role !== 'unstarted');
  if (started.length > 0 && (clusterId !== undefined || endpoints.length === 0)) return started.map(toMemberTarget);
  const peers = endpoints.flatMap(({ peerPort }) => peerPort?.members ?? []);
  return endpoints.map((endpoint) => toEndpointTarget(endpoint, peers));
}

function toMemberTarget(member: MemberView): AskedPlace {
  const { id, label, sample, access } = member;
  const host = hostIn(sample.peerUrls[0] ?? sample.endpoint) ?? 'HOST';
  return {
    id,
    name: label,
    label: sample.name === '' ? toHostLabel(host) : label,
    host: shellWord(host),
    port: portOf(sample.endpoint || sample.clientUrls[0], 2379),
    sample,
    member,
    error: sample.statusError ?? (access === 'down' ? { kind: 'other', text: 'no response' } : undefined),
    peerPort: sample.peerPort,
  };
}

function toEndpointTarget({ endpoint, error, peerPort }: EndpointSample, peers: readonly KnownPeer[]): AskedPlace {
  const host = hostIn(endpoint) ?? endpoint;
  const name = findNameByUrl([endpoint, peerPort?.url], peers);
  return {
    id: endpoint,
    name: name ?? addressIn(endpoint),
    label: name ?? toHostLabel(host),
    host: shellWord(host),
    port: portOf(endpoint, 2379),
    sample: { endpoint },
    error,
    peerPort,
  };
}

/** Returns undefined unless exactly one member has one of these URLs. */
function findNameByUrl(urls: readonly (string | undefined)[], peers: readonly KnownPeer[]): string | undefined {
  const owners = peers.filter((peer) => [...peer.clientUrls, ...peer.peerUrls].some((url) => urls.includes(url)));
  const [name, ...others] = new Set(owners.map((peer) => peer.name));
  return others.length === 0 ? name || undefined : undefined;
}

const toHostLabel = (host: string): string => (isLoopback(host) ? thisHost : host);

export const addressIn = (url: string): string => url.replace(/^[a-z]+:\/\//i, '');
