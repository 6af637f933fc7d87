import { joinNames } from '../basics/format.ts';
import { isLoopback } from '../basics/loopback.ts';
import type { KnownPeer, PeerPortSample } from '../sample/peer-port-sample.ts';
import type { EndpointSample, SampleError } from '../sample/sample.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import { shellWord } from './command-line.ts';
import { type CommandPlace, hostIn, portOf } from './endpoint.ts';

/** A member, or an endpoint where no member list is known, with what a sentence and a command need. */
export type AskedPlace = CommandPlace & {
  /** The id of the member, or the endpoint. */
  readonly id: string;
  /** What a sentence calls it; `label` is where a command runs. */
  readonly name: string;
  readonly host: string;
  readonly port: string;
  readonly member?: MemberView | undefined;
  /** Why its API does not answer. */
  readonly error?: SampleError | undefined;
  readonly peerPort?: PeerPortSample | undefined;
};

export type FailedPlace = AskedPlace & { readonly error: SampleError };

export const hasFailed = (place: AskedPlace): place is FailedPlace => place.error !== undefined;

export const namesOfPlaces = (places: readonly AskedPlace[]): string => joinNames(places.map(({ name }) => name));

export const peerUrlOf = ({ sample, peerPort }: AskedPlace): string | undefined =>
  sample.peerUrls?.[0] ?? peerPort?.url;

export const thisHost = 'this host';

/** The members that have started. Without a member list the endpoints: a metrics page tells neither the name of its member nor its addresses. */
export function askedPlaces({ clusterId, members, endpoints }: Facts): AskedPlace[] {
  const started = members.filter(({ role }) => role !== 'unstarted');
  if (started.length > 0 && (clusterId !== undefined || endpoints.length === 0)) return started.map(placeOfMember);
  const known = endpoints.flatMap(({ peerPort }) => peerPort?.members ?? []);
  return endpoints.map((endpoint) => placeOfEndpoint(endpoint, known));
}

function placeOfMember(member: MemberView): AskedPlace {
  const { id, label, sample, access } = member;
  const host = hostIn(sample.peerUrls[0] ?? sample.endpoint) ?? 'HOST';
  return {
    id,
    name: label,
    label: sample.name === '' ? labelOfHost(host) : label,
    host: shellWord(host),
    port: portOf(sample.endpoint || sample.clientUrls[0], 2379),
    sample,
    member,
    error: sample.statusError ?? (access === 'down' ? { kind: 'other', text: 'no response' } : undefined),
    peerPort: sample.peerPort,
  };
}

function placeOfEndpoint({ endpoint, error, peerPort }: EndpointSample, known: readonly KnownPeer[]): AskedPlace {
  const host = hostIn(endpoint) ?? endpoint;
  const name = nameAt([endpoint, peerPort?.url], known);
  return {
    id: endpoint,
    name: name ?? addressIn(endpoint),
    label: name ?? labelOfHost(host),
    host: shellWord(host),
    port: portOf(endpoint, 2379),
    sample: { endpoint },
    error,
    peerPort,
  };
}

/** The name of the one member that has one of these URLs. */
function nameAt(urls: readonly (string | undefined)[], known: readonly KnownPeer[]): string | undefined {
  const owners = known.filter((peer) => [...peer.clientUrls, ...peer.peerUrls].some((url) => urls.includes(url)));
  const [name, ...others] = new Set(owners.map((peer) => peer.name));
  return others.length === 0 ? name || undefined : undefined;
}

const labelOfHost = (host: string): string => (isLoopback(host) ? thisHost : host);

/** Host and port of a URL. */
export const addressIn = (url: string): string => url.replace(/^[a-z]+:\/\//i, '');
