import { formatPerSecond } from '../basics/format.ts';
import { getOrCreate } from '../basics/get-or-create.ts';
import { timings } from '../basics/timings.ts';
import { secondsSinceRestart, trueForSeconds } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { evaluate } from '../metrics/evaluate-recipe.ts';
import { metricContextAt } from '../metrics/evaluation.ts';
import { type Recipe, rate, shortWindow } from '../metrics/recipe.ts';
import { silentLinks } from '../metrics/silent-links.ts';
import { exceededBound } from '../metrics/thresholds.ts';
import { labelById } from '../sample/access.ts';
import { seriesOf } from '../sample/metric-set.ts';
import type { MemberSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import { type Check, type CheckContext, type CheckFinding, unmeasuredCluster, withoutMetrics } from './check.ts';

const windowSeconds = 60;
/** A single lost message is no broken connection. */
const leastFailures = 3;
/** For this long after an absence, failed sends of that time are still in the window. */
const afterAbsenceSeconds = 90;

export const peerDisconnectedCheck: Check = {
  id: 'peer-disconnected',
  title: 'peer disconnected',
  tags: ['link', 'absence'],
  diagnostic: 'network',
  chart: 'round-trip',
  reads:
    'etcd_network_active_peers, etcd_network_peer_sent_failures_total and the link heartbeats in etcd_network_peer_received_bytes_total, for listed members',
  // Failed sends per second (etcd mixin etcdMembersDown).
  levels: { warning: 0.01 },
  forSeconds: 5,
  clearSeconds: 10,
  ofMember: (member, context, facts) =>
    closedConnections(context.moment, member, facts) ??
    missingHeartbeats(context.moment, member, facts) ??
    failedSends(member, facts, context),
  unmeasured: (facts) => (facts.members.length < 2 ? [] : withoutMetrics(facts)),
  unknown: (_, member) => member !== undefined && !member.sample.metrics,
};

const peerRemedy =
  'Check the peer port between the two members in both directions, then their peer certificates and logs.';

/**
 * Listed peers to which the member reports no connection. Removed peers keep their series until the member restarts,
 * so they are left out.
 */
function closedConnections(moment: Moment, member: MemberView, { members }: Facts): CheckFinding | undefined {
  if (!member.sample.metrics || wasAway(moment, member.id, timings.reconnectSeconds)) return undefined;
  const down = seriesOf(member.sample.metrics.set, 'etcd_network_active_peers').flatMap(({ labels, value }) => {
    const peer = members.find(({ id, role }) => id === labels.Remote && role !== 'unstarted');
    const connects = peer && peer.access !== 'down' && wasAway(moment, peer.id, timings.reconnectSeconds);
    return value === 0 && peer && !connects ? [peer] : [];
  });
  if (down.length === 0) return undefined;
  const alive = down.filter(({ access }) => access !== 'down');
  return {
    severity: alive.length > 0 ? 'warning' : 'info',
    value: down.length,
    unit: 'count',
    text: `no connection to ${namesOf(down)}${alive.length > 0 ? '' : ', which etcdoc cannot reach either'}`,
    remedy: peerRemedy,
    source: 'etcd_network_active_peers',
  };
}

/** Peers that answer us and see a leader, but whose heartbeats do not reach this member. */
function missingHeartbeats(moment: Moment, member: MemberView, facts: Facts): CheckFinding | undefined {
  const peers = unheardLinks(moment, facts).flatMap(({ from, to }) => (to.id === member.id ? [from] : []));
  if (peers.length === 0) return undefined;
  return {
    severity: 'warning',
    value: peers.length,
    unit: 'count',
    text: `receives nothing from ${namesOf(peers)}, although both follow the leader`,
    remedy: peerRemedy,
    source: 'etcd_network_peer_received_bytes_total: link heartbeats',
  };
}

/** A process that gets CPU time answers Status far sooner, also from far away. */
const lateAnswerSeconds = 0.5;
/** For each turn on a processor, as the kernel measures it. */
const longWaitSeconds = 0.015;
/** Longer than heartbeats are counted. */
const lateWithinSeconds = 30;

/** The silent links between members that have time to run: one that is short of CPU time sends and counts its heartbeats late. */
export function unheardLinks(moment: Moment, facts: Facts) {
  const wasLate = ({ id, readings }: MemberView) =>
    (readings.cpuWaitSeconds.value ?? 0) > longWaitSeconds ||
    moment.past(lateWithinSeconds).filter((then) => isLate(then.member(id))).length > 1;
  return silentLinks(moment, facts).filter(({ from, to }) => !wasLate(from) && !wasLate(to));
}

const isLate = (member: MemberSample | undefined): boolean =>
  member?.statusError?.kind === 'timeout' || (member?.status?.rttSeconds ?? 0) > lateAnswerSeconds;

/** Peers that are up, but to which sends fail. */
function failedSends(member: MemberView, facts: Facts, { moment, bounds }: CheckContext): CheckFinding | undefined {
  if (!member.sample.metrics) return undefined;
  const scope = metricContextAt(moment, member.sample, windowSeconds);
  let worst = 0;
  const peers = facts.members.filter((peer) => {
    if (peer.id === member.id || peer.access === 'down' || wasAway(moment, peer.id, afterAbsenceSeconds)) return false;
    const { value = 0, events = 0 } = evaluate(sendsTo(peer.id), scope);
    if (!exceededBound(value, bounds) || events < leastFailures) return false;
    // No more failures lately: what is left is from before the restart of the peer.
    if (evaluate(sendsTo(peer.id), { ...scope, pageSpan: () => scope.pageSpan(shortWindow) }).value === 0) return false;
    worst = Math.max(worst, value);
    return true;
  });
  const passed = exceededBound(worst, bounds);
  if (!passed || wasAway(moment, member.id, afterAbsenceSeconds)) return undefined;
  return {
    ...passed,
    value: worst,
    unit: 'perSecond',
    text: `sends to ${namesOf(peers)} fail at ${formatPerSecond(worst)}`,
    remedy: peerRemedy,
    source: 'etcd mixin etcdMembersDown (0.01/s)',
  };
}

/** Whether the member was down or restarted in the last `seconds`. */
function wasAway(moment: Moment, id: string, seconds: number): boolean {
  const from = moment.mono - seconds * 1000;
  return (
    secondsSinceRestart(moment, id) <= seconds ||
    moment.memberChanges(id, 'access').findLast(({ value, mono }) => value === 'down' || mono <= from)?.value === 'down'
  );
}

const recipes = new Map<string, Recipe>();

function sendsTo(id: string): Recipe {
  if (recipes.size > 256) recipes.clear();
  const make = () => rate('etcd_network_peer_sent_failures_total', { To: id }, { exactly: windowSeconds });
  return getOrCreate(recipes, id, make);
}

const namesOf = (members: readonly MemberView[]): string => members.map(({ label }) => label).join(', ');

/**
 * Members are read at slightly different moments, so only an answer that has been the same for this long is compared.
 */
const steadySeconds = 3;

/** Members that disagree on the leader or on the number of members. */
export const splitViewCheck: Check = {
  id: 'split-view',
  title: 'members disagree',
  tags: ['election'],
  diagnostic: 'health',
  reads: 'leader and term in the Status of each member; etcd_network_known_peers (3.6)',
  forSeconds: 5,
  clearSeconds: 10,
  evaluate: (facts, { moment }) =>
    compareAnswers(moment, facts.members, (member) => seenLeader(member, facts.members), namesLeader) ??
    compareAnswers(moment, facts.members, knownMembers) ??
    [],
  unmeasured: ({ members }, { moment }) => {
    if (members.length < 2) return [];
    if (members.filter(({ access }) => access !== 'down').length < 2)
      return unmeasuredCluster('needs responses from two members');
    const seen = moment.historySeconds();
    if (seen === 0) return unmeasuredCluster('needs a second sample');
    return seen >= steadySeconds ? [] : unmeasuredCluster(steadySeconds - seen);
  },
};

/** What a member says, such as "know 3 members"; equal texts are equal answers. */
type Answer = (member: MemberSample) => string | undefined;

function compareAnswers(
  moment: Moment,
  members: readonly MemberView[],
  answerOf: Answer,
  isClaim: (member: MemberSample) => boolean = () => false,
): CheckFinding | undefined {
  const answers = members.flatMap(({ id, label, sample }) => {
    const answer = answerOf(sample);
    const isSame = (member: MemberSample) => answerOf(member) === answer;
    const isSteady = answer !== undefined && (trueForSeconds(moment, id, isSame, steadySeconds) ?? 0) >= steadySeconds;
    return isSteady ? [{ label, answer, sample }] : [];
  });
  const groups = Map.groupBy(answers, ({ answer }) => answer);
  if (groups.size < 2) return undefined;
  const parts = [...groups].sort(([, a], [, b]) => b.length - a.length);
  const leaders = parts.filter(([, group]) => group.some(({ sample }) => isClaim(sample))).length;
  return {
    severity: leaders > 1 ? 'critical' : 'warning',
    value: groups.size,
    unit: 'count',
    text: parts.map(([answer, of]) => `${of.map(({ label }) => label).join(', ')} ${answer}`).join('; '),
    remedy: 'Check the peer network between these members in both directions, and their peer URLs and certificates.',
    source: 'Status of each member, read in one poll',
  };
}

const namesLeader = ({ status }: MemberSample): boolean => status?.leaderId !== undefined;

function seenLeader({ status }: MemberSample, members: readonly MemberView[]): string | undefined {
  if (!status) return undefined;
  const { leaderId, term } = status;
  return leaderId === undefined ? 'see no leader' : `see leader ${labelById(members, leaderId)} at term ${term}`;
}

/** The number of members that a member knows, including itself; only 3.6 and later report it. */
function knownMembers({ metrics }: MemberSample): string | undefined {
  const known = metrics && total(metrics.set, 'etcd_network_known_peers');
  return known === undefined ? undefined : `know ${known} members`;
}
