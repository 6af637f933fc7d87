import { isLoopback, parseUrlHost, parseUrlPort, stripUrlScheme } from '../../util/address.ts';
import { joinNames } from '../../util/format.ts';
import { quoteShellArg } from '../../util/strings.ts';
import type { KnownPeer, PeerPortSample } from '../sample/peer-port-sample.ts';
import type { EndpointSample, SampleError } from '../sample/sample.ts';
import type { Facts } from '../view/facts.ts';
import type { MemberView } from '../view/view.ts';
import type { CommandTarget } from './endpoint.ts';

/** A polled member, or a polled endpoint if there is no member list, with the details that advice needs. */
export type PolledTarget = CommandTarget & {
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

export type FailedTarget = PolledTarget & { readonly error: SampleError };

export const isFailedTarget = (target: PolledTarget): target is FailedTarget => target.error !== undefined;

export const formatTargetNames = (targets: readonly PolledTarget[]): string =>
  joinNames(targets.map(({ name }) => name));

export const getTargetPeerUrl = ({ sample, peerPort }: PolledTarget): string | undefined =>
  sample.peerUrls?.[0] ?? peerPort?.url;

export const localHostLabel = 'this host';

/**
 * Lists the started members. Without a member list it lists the endpoints, because a metrics page has neither the
 * member's name nor its addresses.
 */
export function listPolledTargets({ clusterId, members, endpoints }: Facts): PolledTarget[] {
  const started = members.filter(({ role }) => role !== 'unstarted');
  if (started.length > 0 && (clusterId !== undefined || endpoints.length === 0)) return started.map(toMemberTarget);
  const peers = endpoints.flatMap(({ peerPort }) => peerPort?.members ?? []);
  return endpoints.map((endpoint) => toEndpointTarget(endpoint, peers));
}

function toMemberTarget(member: MemberView): PolledTarget {
  const { id, label, sample, access } = member;
  const host = parseUrlHost(sample.peerUrls[0] ?? sample.endpoint) ?? 'HOST';
  return {
    id,
    name: label,
    label: sample.name === '' ? toHostLabel(host) : label,
    host: quoteShellArg(host),
    port: parseUrlPort(sample.endpoint || sample.clientUrls[0], 2379),
    sample,
    member,
    error: sample.statusError ?? (access === 'down' ? { kind: 'other', text: 'no response' } : undefined),
    peerPort: sample.peerPort,
  };
}

function toEndpointTarget(
  { endpoint, error, peerPort, configured }: EndpointSample,
  peers: readonly KnownPeer[],
): PolledTarget {
  const host = parseUrlHost(endpoint) ?? endpoint;
  const name = findNameByUrl([endpoint, peerPort?.url], peers);
  return {
    id: endpoint,
    name: name ?? configured?.name ?? stripUrlScheme(endpoint),
    label: name ?? toHostLabel(host),
    host: quoteShellArg(host),
    port: parseUrlPort(endpoint, 2379),
    sample: { endpoint, ...(configured?.peerUrl && { peerUrls: [configured.peerUrl] }) },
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

const toHostLabel = (host: string): string => (isLoopback(host) ? localHostLabel : host);
