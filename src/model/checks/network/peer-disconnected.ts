import { formatDuration, formatPerSecond, joinLabelsWithCommas, joinNames, plural } from '../../../util/format.ts';
import { timings } from '../../core/timings.ts';
import { isDowntime, listRecentEpisodes } from '../../history/episodes/episodes.ts';
import { countActiveLinks, hadReconnected, isUnheardSince } from '../../history/link-evidence.ts';
import type { Moment } from '../../history/moment.ts';
import { getPageSpan, sumIncrease } from '../../history/page-span.ts';
import { evaluateQuery } from '../../metrics/evaluate-query.ts';
import { createMetricContext } from '../../metrics/evaluation.ts';
import { type MetricQuery, rate, shortWindow } from '../../metrics/query.ts';
import { findSilentLinks } from '../../metrics/silent-links.ts';
import { findBreachedLevel } from '../../metrics/thresholds.ts';
import { areMembersKnown } from '../../sample/access.ts';
import { listSeries } from '../../sample/metric-set.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import type { Facts } from '../../view/facts.ts';
import { getCurrentState, hasIssue } from '../../view/members/member-state.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, type CheckContext, type CheckFinding, lacksMetrics, listMissingMetrics } from '../check.ts';

const windowSeconds = 60;
/** A single lost message does not mean that the connection is broken. */
const minFailures = 3;
/** Sends that failed while a member was down stay in the rate window for this long. */
const downtimeGraceSeconds = 90;

export const peerDisconnectedCheck: Check = {
  id: 'peer-disconnected',
  title: 'peer disconnected',
  alertText: 'a peer connection is down',
  unit: 'perSecond',
  runbook: 'peer-network',
  alertGroup: 'availability',
  tags: ['absence'],
  diagnostic: 'network',
  chart: 'round-trip',
  inputs:
    'etcd_network_active_peers, etcd_network_peer_sent_failures_total and the link heartbeats in etcd_network_peer_received_bytes_total',
  // Failed sends per second (etcd mixin etcdMembersDown).
  levels: { warning: 0.01 },
  forSeconds: 5,
  clearSeconds: 10,
  evaluateMember: (member, context, facts) =>
    checkConnections(context.moment, member, facts) ??
    checkLeaderContact(member, facts) ??
    checkHeartbeats(context.moment, member, facts) ??
    checkSends(member, facts, context) ??
    checkUnlistedPeers(context.moment, member, facts),
  unmeasured: (facts) => (facts.members.length < 2 ? [] : listMissingMetrics(facts)),
  isInconclusive: lacksMetrics,
};

export const peerRemedy =
  'Check the peer port between the two members in both directions, then their peer certificates and logs.';

/** Considers only listed peers, because a removed peer keeps its series until the member restarts. */
function checkConnections(moment: Moment, member: MemberView, { members }: Facts): CheckFinding | undefined {
  if (member.lostPeers === undefined || wasDown(moment, member.id, timings.reconnectSeconds)) return undefined;
  const disconnected = members.filter(
    ({ id, role, access }) =>
      member.lostPeers?.includes(id) &&
      role !== 'unstarted' &&
      (access === 'down' || !wasDown(moment, id, timings.reconnectSeconds)),
  );
  if (disconnected.length === 0) return undefined;
  const alive = disconnected.filter(({ access }) => access !== 'down');
  // A member that is shutting down can respond in the same sample in which its connections close.
  const before = moment.previous?.member(member.id)?.metrics?.set;
  const isConfirmed = ({ id }: MemberView) =>
    !(before && sumSeries(before, 'etcd_network_active_peers', { Remote: id }));
  return {
    severity: alive.some(isConfirmed) && getCurrentState(member).kind !== 'stopping' ? 'warning' : 'info',
    value: disconnected.length,
    unit: 'count',
    text: `no connection to ${joinLabelsWithCommas(disconnected)}${alive.length > 0 ? '' : ', which etcdoc cannot reach either'}`,
    remedy: peerRemedy,
    source: 'etcd_network_active_peers',
  };
}

function checkLeaderContact(member: MemberView, { leader }: Facts): CheckFinding | undefined {
  if (!hasIssue(member, 'unheard')) return undefined;
  return {
    severity: 'warning',
    text: `its messages do not reach the leader ${leader.name}`,
    remedy: peerRemedy,
    source: "the leader's etcd_network_peer_received_bytes_total",
  };
}

/** Reports peers that respond and see a leader, but whose heartbeats do not reach this member. */
function checkHeartbeats(moment: Moment, member: MemberView, facts: Facts): CheckFinding | undefined {
  const peers = findBrokenLinks(moment, facts).flatMap(({ from, to }) => (to.id === member.id ? [from] : []));
  if (peers.length === 0) return undefined;
  return {
    severity: 'warning',
    value: peers.length,
    unit: 'count',
    text: `receives nothing from ${joinLabelsWithCommas(peers)}, although both follow the leader`,
    past: { text: `received nothing from ${joinLabelsWithCommas(peers)}` },
    remedy: peerRemedy,
    source: 'etcd_network_peer_received_bytes_total: link heartbeats',
  };
}

/** A process with enough CPU time responds to Status much faster, even over a long distance. */
const slowResponseSeconds = 0.5;
/** Run queue wait per time slice, as the kernel measures it. */
const maxCpuWaitSeconds = 0.015;
/** Must be longer than the window in which heartbeats are counted. */
const slowWindowSeconds = 30;

/** Returns the links that carry no heartbeats. Skips CPU-starved members, which send and count heartbeats late. */
export function findBrokenLinks(moment: Moment, facts: Facts) {
  const isStarved = ({ id, readings }: MemberView) =>
    (readings.cpuWaitSeconds.value ?? 0) > maxCpuWaitSeconds ||
    moment.past(slowWindowSeconds).filter((past) => isSlow(past.member(id))).length > 1;
  return findSilentLinks(moment, facts).filter(({ from, to }) => !isStarved(from) && !isStarved(to));
}

const isSlow = (member: MemberSample | undefined): boolean =>
  member?.statusError?.kind === 'timeout' || (member?.status?.rttSeconds ?? 0) > slowResponseSeconds;

/** Reports peers that are up, but to which sends fail. */
function checkSends(member: MemberView, facts: Facts, { moment, thresholds }: CheckContext): CheckFinding | undefined {
  const page = member.sample.metrics;
  if (!page) return undefined;
  const context = createMetricContext(moment, member.sample, windowSeconds);
  let worst = 0;
  const peers = facts.members.filter((peer) => {
    if (peer.id === member.id || peer.access === 'down' || wasDown(moment, peer.id, downtimeGraceSeconds)) return false;
    const { value = 0, events = 0 } = evaluateQuery(getFailureQuery(peer.id), context);
    if (!findBreachedLevel(value, thresholds) || events < minFailures) return false;
    // Without recent failures, the rate is left over from before the peer's restart.
    const recent = evaluateQuery(getFailureQuery(peer.id), {
      ...context,
      pageSpan: () => context.pageSpan(shortWindow),
    });
    const from = page.mono - (recent.windowSeconds ?? 0) * 1000;
    if (recent.value === 0 || (page.relay && !hadReconnected(moment, from, [member.id, peer.id]))) return false;
    worst = Math.max(worst, value);
    return true;
  });
  const breach = findBreachedLevel(worst, thresholds);
  if (!breach || wasDown(moment, member.id, downtimeGraceSeconds)) return undefined;
  return {
    ...breach,
    value: worst,
    unit: 'perSecond',
    text: `sends to ${joinLabelsWithCommas(peers)} fail at ${formatPerSecond(worst)}`,
    remedy: peerRemedy,
    source: 'etcd mixin etcdMembersDown (0.01/s)',
  };
}

/** Whether the member is down, or was away in the last `seconds`. */
const wasDown = (moment: Moment, id: string, seconds: number): boolean =>
  listRecentEpisodes(moment, id, seconds).some(
    (episode) => isDowntime(episode) || (episode.kind !== 'unobserved' && episode.end !== undefined),
  );

const queryCache = new Map<string, MetricQuery>();

function getFailureQuery(id: string): MetricQuery {
  if (queryCache.size > 256) queryCache.clear();
  const create = () => rate('etcd_network_peer_sent_failures_total', { To: id }, { exactly: windowSeconds });
  return queryCache.getOrInsertComputed(id, create);
}

/** Without etcd's API there are no cordons, so a lost peer can be rebooting until the critical time. */
const lostSeconds = { warning: 60, critical: 600 };
/** etcd probes each member at least every 30 seconds, and stops when that member is removed. */
const probeWindowSeconds = 40;
const probeCounter = 'etcd_network_peer_round_trip_time_seconds_count';

/** Reports the peers that a member has lost, if its metrics page is all that etcdoc can read. */
function checkUnlistedPeers(moment: Moment, { id, sample }: MemberView, facts: Facts): CheckFinding | undefined {
  if (areMembersKnown(facts) || sample.metrics === undefined) return undefined;
  const lost = listSeries(sample.metrics.set, probeCounter).flatMap(({ labels: { To: peerId = '' } }) => {
    if (facts.members.some((member) => member.id === peerId) || !isLost(moment, id, peerId)) return [];
    if (sumIncrease(getPageSpan(moment, id, probeWindowSeconds), probeCounter, { To: peerId }) === 0) return [];
    const seconds = moment.secondsWhile((past) => isLost(past, id, peerId), lostSeconds.critical);
    return seconds < lostSeconds.warning ? [] : { peerId, seconds };
  });
  if (lost.length === 0) return undefined;
  const seconds = Math.min(Math.max(...lost.map((peer) => peer.seconds)), lostSeconds.critical);
  const peers = `${plural(lost, 'member')} ${joinNames(lost.map(({ peerId }) => peerId))}`;
  return {
    severity: seconds < lostSeconds.critical ? 'warning' : 'critical',
    value: lost.length,
    unit: 'count',
    text: `has had no contact with ${peers} for at least ${formatDuration(seconds)}`,
    remedy:
      'Unless a node is rebooting, run etcdoc check on this node to see which one is down or cut off. Do not stop another voter.',
    source: 'etcd_network_active_peers; etcd still probes the peer, so it was not removed',
  };
}

/** A connection to a host without power stays open for minutes, but the leader misses its responses at once. */
function isLost(moment: Moment, id: string, peerId: string): boolean | undefined {
  const member = moment.member(id);
  if (member?.metrics === undefined) return undefined;
  if (sumSeries(member.metrics.set, probeCounter, { To: peerId }) === undefined) return false;
  if (!countActiveLinks(moment, member, peerId)) return true;
  return moment.previous !== undefined && isUnheardSince(moment.previous, moment, id, peerId) === true;
}
