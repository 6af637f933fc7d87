import { parseUrlHost, stripUrlScheme } from '../../../util/address.ts';
import { joinLabels } from '../../../util/format.ts';
import { getClientPort, getPeerPort } from '../../commands/endpoint.ts';
import { addRemark, type Optional, onHost, type Step } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import { countActiveLinks } from '../../history/link-evidence.ts';
import { measureMemberStreak } from '../../history/member-history.ts';
import { seesLeader } from '../../sample/access.ts';
import { isLoopbackUrl } from '../../sample/client-urls.ts';
import type { MemberSample } from '../../sample/sample.ts';
import type { MemberView } from '../../view/view.ts';
import { type CauseContext, detail, type PossibleCause } from '../cause-definition.ts';
import { getFindings, pickLeaderOrVoter } from '../evidence.ts';
import { listFirewallSteps, suggestPeerProbe } from './firewall-steps.ts';

/**
 * The member reaches its peers, but none reaches it. Either it does not listen on its peer URL, or a firewall drops one
 * direction. etcdoc's probe of the peer port distinguishes the two.
 */
export function explainBlockedPeerUrl(context: CauseContext, member: MemberView): PossibleCause | undefined {
  const { id, label, sample } = member;
  const others = context.view.members.filter((other) => other.id !== id && other.sample.metrics !== undefined);
  const { peerPort } = sample;
  const isRefused =
    peerPort?.state === 'refuses' && others.every((other) => !countActiveLinks(context.moment, other.sample, id));
  if (others.length === 0 || seesLeader(sample) !== true) return undefined;
  if (!isRefused && !hasStayedUnreachable(context, member, others)) return undefined;
  const actualUrl = peerPort?.foundAt;
  return {
    about: member,
    confidence: 'high',
    severity: 'warning',
    ...(isRefused ? describeClosedPeerUrl(context, member) : describeUnreachablePeerUrl(context, member)),
    brief: `Peers cannot reach ${label} at its peer URL`,
    effect: `Reads and writes work, but ${label} could not receive a snapshot.`,
    support: others.flatMap((other) => getFindings(context, ['peer-disconnected'], other.id)),
    evidence: [
      isRefused && `${stripUrlScheme(peerPort.url)} refuses connections, although the client port responds`,
      actualUrl && `etcd serves peers at ${actualUrl}`,
      `${joinLabels(others)}: no active connection to it at ${sample.peerUrls.join(', ')}`,
      isRefused ? 'it reaches them, and sees the leader' : 'it is connected to all of them, and sees the leader',
    ],
    against: isRefused ? undefined : 'not down: it responds to etcdoc',
  };
}

type PeerUrlAdvice = Pick<PossibleCause, 'headline' | 'steps'>;

function describeClosedPeerUrl(context: CauseContext, member: MemberView): PeerUrlAdvice {
  const { label, sample } = member;
  const isFound = sample.peerPort?.foundAt !== undefined;
  // Seen from another host, a firewall that rejects connections looks like a closed port.
  const isCertain = isFound || (sample.host !== undefined && sample.host.from === undefined);
  return {
    headline: `${label} is running but ${isCertain ? 'not listening on its peer URL' : 'its peer URL refuses connections'}.`,
    steps: [
      !isFound && onHost(member, 'ss -ltnp | grep -E "etcd|k3s"', 'use its peer port as PORT below'),
      ...(isCertain ? [] : listFirewallSteps(member, [], `if etcd listens on ${getPeerPort(member)}`)),
      ...listMoveSteps(context, member, { isRefused: true }),
    ],
  };
}

function describeUnreachablePeerUrl(context: CauseContext, member: MemberView): PeerUrlAdvice {
  const { label, sample } = member;
  const isFound = sample.peerPort?.foundAt !== undefined;
  const isFiltered = !isFound && isPeerUrlCurrent(sample);
  return {
    headline: isFiltered
      ? `${label} is running, but accepts no connections from its peers on ${getPeerPort(member)}.`
      : `Peers cannot reach ${label} at its peer URL.`,
    steps: [
      ...(isFiltered ? listFirewallSteps(member, [getClientPort(member), getPeerPort(member)]) : []),
      suggestPeerProbe(member, 'a timeout or "No route to host" means a firewall or a wrong address'),
      !isFound && onHost(member, 'ss -ltnp', 'shows where etcd listens for peers; compare with --listen-peer-urls'),
      ...listMoveSteps(context, member, { isRefused: false }).map((step) => (isFiltered ? detail(step) : step)),
    ],
  };
}

/** Advice for a member whose peer URL is out of date. */
function listMoveSteps(
  { commands, view }: CauseContext,
  { id, label, sample }: MemberView,
  { isRefused }: { readonly isRefused: boolean },
): Optional<Step>[] {
  const voter = pickLeaderOrVoter(view);
  const isMoved = isRefused || sample.peerPort?.foundAt !== undefined;
  const update =
    voter && commands.etcdctl(voter, 'member update', id, `--peer-urls=${guessPeerUrl(sample, isRefused)}`);
  return [
    update &&
      addRemark(update, `if it has moved permanently${isMoved ? '' : '; use the address that its peers can reach'}`),
    isMoved &&
      `Otherwise restore ${commands.configFile ? 'the node-ip' : '--listen-peer-urls'} of ${label}. If that is unchanged, check the firewall`,
  ];
}

/** Whether etcd responds to etcdoc at its peer URL, or at least on the same host. */
function isPeerUrlCurrent({ peerPort, endpoint }: MemberSample): boolean {
  if (peerPort === undefined || peerPort.unresolved !== undefined) return false;
  const isSameHost = parseUrlHost(peerPort.url) === parseUrlHost(endpoint);
  return peerPort.state === 'answers' || (peerPort.state === 'unreachable' && isSameHost);
}

/** Whether the one-way connection has lasted longer than a normal start. */
function hasStayedUnreachable({ moment }: CauseContext, member: MemberView, others: readonly MemberView[]): boolean {
  const hasLost = (peer: MemberSample) => countActiveLinks(moment, peer, member.id) === 0;
  const isOneWay = ({ id }: MemberView) =>
    (countActiveLinks(moment, member.sample, id) ?? 0) > 0 &&
    (measureMemberStreak(moment, id, hasLost) ?? 0) >= timings.electionSeconds;
  return (member.readings.uptimeSeconds.value ?? 0) >= timings.startSeconds && others.every(isOneWay);
}

/** Uses placeholders for unknown parts. If the API responds on the listed host, only the port can have changed. */
function guessPeerUrl({ peerPort, peerUrls, clientUrls, endpoint }: MemberSample, isRefused: boolean): string {
  const [listed = ''] = peerUrls;
  if (peerPort?.foundAt !== undefined) return peerPort.foundAt;
  if (!isRefused) return 'PEER_URL';
  const stripPort = (url: string) => stripUrlScheme(url).replace(/:\d+\/?$/, '');
  const hosts = [...clientUrls, endpoint].map(stripPort);
  const remoteHost = hosts.find((host) => !isLoopbackUrl(`http://${host}`));
  const host = hosts.includes(stripPort(listed)) ? stripPort(listed) : (remoteHost ?? stripPort(listed));
  return `${listed.split(':')[0]}://${host}:PORT`;
}
