import { isLoopback } from '../../model/basics/loopback.ts';
import { seesLeader } from '../../model/sample/access.ts';
import { seriesOf } from '../../model/sample/metric-set.ts';
import type { PeerPortSample } from '../../model/sample/peer-port-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { withoutBrackets } from '../../text/host.ts';
import { askBothPorts, askPeerPort, guessPeerPort, isOfEtcd, type PeerPortOptions } from '../wire/peer-port.ts';

/** A peer port that is worth a connection now. */
export type PeerQuestion = {
  /** The id of a member, or an endpoint. */
  readonly about: string;
  /** `silent`: it gives no answer; `apart`: it lacks a leader or a peer; `compared`: it is well, and another one is not. */
  readonly reason: 'silent' | 'apart' | 'compared';
  readonly url: string;
  readonly ask: (options: PeerPortOptions) => Promise<PeerPortSample | undefined>;
};

/** The peer ports of those with whom something is wrong; none in a cluster that is well. */
export function peerQuestions({ clusterId, members, endpoints }: ClusterSample): PeerQuestion[] {
  if (clusterId === undefined)
    return endpoints.flatMap(({ endpoint, error }): PeerQuestion | [] => {
      const url = error.kind === 'timeout' ? httpUrl(endpoint) : undefined;
      // One with a path is a metrics page.
      if (url?.pathname !== '/') return [];
      const ask = (options: PeerPortOptions) => askBothPorts(url, () => guessPeerPort(url, options), options);
      return { about: endpoint, reason: 'silent', url: endpoint, ask };
    });
  return members.flatMap((member): PeerQuestion | [] => {
    const isSilent = member.statusError?.kind === 'timeout';
    if (!isSilent && !isApart(member, members)) return [];
    const [url, endpoint] = [httpUrl(member.peerUrls[0]), httpUrl(member.endpoint)];
    if (url === undefined || endpoint === undefined) return [];
    const ask = (options: PeerPortOptions) =>
      isSilent
        ? askBothPorts(endpoint, () => askPeerPort(url, options), options)
        : askOrFind(url, otherAddress(member, url, members), options);
    return { about: member.id, reason: isSilent ? 'silent' : 'apart', url: url.origin, ask };
  });
}

/** The certificates of the members that answer: they may be what keeps another one out, and they show what its own should be like. */
export const comparedQuestions = ({ members }: ClusterSample): PeerQuestion[] =>
  members.flatMap(({ id, status, peerUrls }): PeerQuestion | [] => {
    const url = status && httpUrl(peerUrls[0]);
    if (url?.protocol !== 'https:') return [];
    return { about: id, reason: 'compared', url: url.origin, ask: (options) => askPeerPort(url, options) };
  });

/** Whether a member answers and sees no leader, or it and another one that answers have lost each other. */
function isApart(member: MemberSample, members: readonly MemberSample[]): boolean {
  if (member.status === undefined) return false;
  return (
    seesLeader(member) === false ||
    members.some((other) => other !== member && other.status && (hasLost(other, member) || hasLost(member, other)))
  );
}

/** A peer that was never reached has no series. */
function hasLost({ metrics }: MemberSample, { id }: MemberSample): boolean {
  const links = metrics ? seriesOf(metrics.set, 'etcd_network_active_peers') : [];
  return links.length > 0 && !links.some(({ labels, value }) => labels.Remote === id && value > 0);
}

async function askOrFind(listed: URL, other: URL | undefined, options: PeerPortOptions): Promise<PeerPortSample> {
  const port = await askPeerPort(listed, options);
  if (port.state === 'answers' || other === undefined) return port;
  return isOfEtcd(await askPeerPort(other, options)) ? { ...port, foundAt: other.origin } : port;
}

/** The listed peer port on the host of the member's API, where that is another host and of use to its peers. */
function otherAddress(member: MemberSample, listed: URL, members: readonly MemberSample[]): URL | undefined {
  const isLocal = ({ hostname }: URL) => isLoopback(withoutBrackets(hostname));
  const api = [...member.clientUrls, member.endpoint]
    .flatMap((url) => httpUrl(url) ?? [])
    .find((url) => url.hostname !== listed.hostname && isLocal(url) === isLocal(listed));
  if (api === undefined) return undefined;
  const other = new URL(listed);
  other.hostname = api.hostname;
  return members.some(({ peerUrls }) => peerUrls.includes(other.origin)) ? undefined : other;
}

function httpUrl(text: string | undefined): URL | undefined {
  const url = URL.parse(text ?? '');
  return url?.protocol === 'http:' || url?.protocol === 'https:' ? url : undefined;
}
