import { memoizeRecent } from '../../util/collections.ts';
import { hourMs } from '../../util/time.ts';
import { type Episode, getSecondsSinceRestart, isDowntime, listEpisodes } from '../history/episodes/episodes.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { type ElectionKind, findStableSince, leaderChangeFamily } from '../history/past/elections.ts';
import { getPast } from '../history/past/past.ts';
import type { ValueChange } from '../history/store/value-changes.ts';
import { evaluateQuery } from '../metrics/evaluate-query.ts';
import { createMetricContext } from '../metrics/evaluation.ts';
import type { MetricQuery } from '../metrics/query.ts';
import { countVoters, lacksAddress } from '../sample/access.ts';
import type { ReportedLeader } from '../sample/raft-status.ts';
import { getMaxTerm } from './revision.ts';
import type { ClusterView, LeaderSpan, Leadership } from './view.ts';

/** The point at which a member became the leader. */
type KnownLeader = ValueChange<Extract<ReportedLeader, { state: 'leader' }>>;
export type LeaderChange = { readonly from: KnownLeader; readonly to: KnownLeader };

export function deriveLeadership(moment: Moment): Leadership {
  const { at: now, oldest } = moment;
  const changes = moment.changes('leader');
  const current = changes.at(-1)?.value;
  const leader = current?.state === 'leader' ? current : undefined;
  const elections = listLeaderChanges(changes);
  const first = listKnownLeaders(changes).find(({ sampleNumber }) => sampleNumber >= 0);
  const last = elections
    .slice(-1)
    .find(({ to }) => to.sampleNumber >= 0 || first === undefined || !hasTermIncreased(to, first));
  const counted = elections.filter(({ to }) => to.at > now - hourMs);
  const past = oldest.sampleNumber === 0 ? getPast(moment) : undefined;
  const knownFrom = Math.min(oldest.at, past?.electionsFrom ?? Infinity);
  return {
    id: leader?.id,
    name: leader?.name,
    since: leader && (last?.to ?? first)?.at,
    changes: counted.length,
    firstChangeAt: counted[0]?.to.at,
    coveredSeconds: Math.max(0, Math.min(hourMs, now - knownFrom) / 1000),
    last: last && { from: last.from.value.name || undefined, to: last.to.value.name || undefined },
    spans: toLeaderSpans(changes, knownFrom, now),
  };
}

/** The elections after the first observed leader, oldest first. Includes re-elections of the same leader. */
export function listLeaderChanges(changes: readonly ValueChange<ReportedLeader>[]): readonly LeaderChange[] {
  const newest = changes.at(-1);
  if (lastListed.newest !== newest || lastListed.length !== changes.length)
    lastListed = { newest, length: changes.length, elections: findElections(changes) };
  return lastListed.elections;
}

/** Each sample needs the list several times, and it rarely changes. */
let lastListed = { newest: undefined as unknown, length: 0, elections: [] as readonly LeaderChange[] };

function findElections(changes: readonly ValueChange<ReportedLeader>[]): readonly LeaderChange[] {
  const leaders = listKnownLeaders(changes);
  return leaders.slice(1).flatMap((to, index) => {
    const from = leaders[index];
    // If the past ends with another leader than the first sample has, the time of that change is unknown.
    if (from === undefined || to.sampleNumber === 0) return [];
    const isReelected = hasTermIncreased(from, to) && !hasFormerTerm(leaders[index - 1], from);
    return from.value.id !== to.value.id || isReelected ? [{ from, to }] : [];
  });
}

/** A leader change this close to the old leader's downtime is a handover or failover, not instability. */
const downtimeMarginMs = 60_000;

/** Whether a leader change was caused by downtime of the former leader or by a loss of quorum. */
function followsDowntime(moment: Moment, { from, to }: LeaderChange): boolean {
  const before = moment.earlier(to.sampleNumber - 1);
  if (before && moment.column(minorityColumn).at(before.sampleNumber)) return true;
  const outages = before ? [] : (getPast(moment)?.outages ?? []);
  if (outages.some((one) => one.reason === 'quorum-lost' && one.from <= to.at && one.to >= to.at)) return true;
  // If the former leader is unknown, it can have been any member.
  const ids = from.value.id === '' ? moment.sample.members.map(({ id }) => id) : [from.value.id];
  const isNear = ({ start, end = moment }: Episode) =>
    start.mono <= to.mono + downtimeMarginMs && end.mono >= to.mono - downtimeMarginMs;
  return ids.some((id) => listEpisodes(moment, id).findLast((episode) => isNear(episode) && isDowntime(episode)));
}

/** Whether too few voters responded for a quorum. */
const minorityColumn: ColumnDefinition = ({ sample }) => {
  const { responded, polled, needed } = countVoters(sample);
  return Number(responded + polled.filter(lacksAddress).length < needed);
};

function listKnownLeaders(changes: readonly ValueChange<ReportedLeader>[]): KnownLeader[] {
  return changes.filter((change): change is KnownLeader => change.value.state === 'leader');
}

function hasTermIncreased(from: KnownLeader, to: KnownLeader): boolean {
  return from.value.term !== undefined && to.value.term !== undefined && to.value.term > from.value.term;
}

/** Status can report a new leader with the old term. The next term increase then belongs to the same election. */
function hasFormerTerm(former: KnownLeader | undefined, { value }: KnownLeader): boolean {
  return former !== undefined && former.value.id !== value.id && former.value.term === value.term;
}

/** Periods in which no member was reachable have no span. */
function toLeaderSpans(changes: readonly ValueChange<ReportedLeader>[], oldestAt: number, now: number): LeaderSpan[] {
  return changes.flatMap((change, index) => {
    const toAt = changes[index + 1]?.at ?? now;
    if (change.value.state === 'unknown' || toAt < oldestAt) return [];
    const { state, ...leader } = change.value;
    return [{ fromAt: Math.max(oldestAt, change.at), toAt, ...(state === 'leader' ? leader : {}) }];
  });
}

/** From etcdHighNumberOfLeaderChanges in the etcd mixin. */
export const leaderChangeThreshold = { count: 4, seconds: 900 } as const;

export const isLeaderUnstable = (moment: Moment): boolean =>
  countLeaderChanges(moment, leaderChangeThreshold.seconds) >= leaderChangeThreshold.count &&
  measureStableSeconds(moment) === undefined;

/** Whether the leader is unstable even if every election of an unknown kind was a transfer. */
export const hasFailedOverOften = (moment: Moment): boolean =>
  listObservedChanges(moment, leaderChangeThreshold.seconds).filter(
    (change) => classifyLeaderChange(moment, change) === 'failover' && !followsDowntime(moment, change),
  ).length >= leaderChangeThreshold.count;

/** The call that moves the leader returns, and is counted, up to this many samples after the election. */
const moveDelaySamples = 2;

/** Returns undefined if the kind is unknown. */
export function classifyLeaderChange(moment: Moment, { from, to }: LeaderChange): ElectionKind | undefined {
  if (to.sampleNumber < 0) return getPast(moment)?.elections.find(({ at }) => at === to.at)?.kind;
  const moves = moment.memberChanges(from.value.id, 'leaderMoves');
  const hasMoved = moves.some(
    ({ sampleNumber, value }, index) =>
      value > (moves[index - 1]?.value ?? value) && Math.abs(sampleNumber - to.sampleNumber) <= moveDelaySamples,
  );
  if (hasMoved) return 'transfer';
  // A transfer leaves the members without a leader for less than a poll.
  const before = moment.changes('leader').findLast(({ sampleNumber }) => sampleNumber < to.sampleNumber);
  return before?.value.state === 'none' ? 'failover' : undefined;
}

/**
 * Returns the greater of the observed changes and the members' counters. A change does not count if the old leader handed
 * over or went down. Restarted members are ignored, because they count their start as a change.
 */
export function countLeaderChanges(moment: Moment, seconds: number): number {
  return cachedCounts(moment).getOrInsertComputed(seconds, () => {
    const observed = listObservedChanges(moment, seconds);
    const forced = observed.filter(
      (change) => followsDowntime(moment, change) || classifyLeaderChange(moment, change) === 'transfer',
    ).length;
    const term = getMaxTerm(moment.sample);
    // A member also counts a change when it alone loses the leader and finds it again, in the same term.
    if (term !== undefined && term === getMaxTerm(moment.since(seconds).sample)) return observed.length - forced;
    const query: MetricQuery = { kind: 'increase', family: leaderChangeFamily, window: { exactly: seconds } };
    const counted = moment.sample.members
      .filter(({ id }) => getSecondsSinceRestart(moment, id) >= seconds)
      .map((member) => Math.round(evaluateQuery(query, createMetricContext(moment, member, seconds)).value ?? 0));
    return Math.max(observed.length, ...counted) - forced;
  });
}

const cachedCounts = memoizeRecent<Moment, Map<number, number>>(() => new Map());

/** Leadership is stable again after a pause of `factor` times the mean interval between changes. */
const stablePause = { factor: 3, minSeconds: 60 };

/** Seconds since the last of several leader changes, or undefined until leadership is stable again. */
export function measureStableSeconds(moment: Moment): number | undefined {
  const times = listObservedChanges(moment, leaderChangeThreshold.seconds)
    .filter((change) => classifyLeaderChange(moment, change) !== 'transfer')
    .map(({ to }) => to.at);
  const [first, last] = [times[0], times.at(-1)];
  if (first === undefined || last === undefined || times.length < 2) return undefined;
  const meanInterval = (last - first) / (times.length - 1) / 1000;
  const pause = Math.max(stablePause.minSeconds, stablePause.factor * meanInterval);
  return countLeaderChanges(moment, pause) === 0 ? (moment.at - last) / 1000 : undefined;
}

const listObservedChanges = (moment: Moment, seconds: number) =>
  listLeaderChanges(moment.changes('leader')).filter(({ to }) => to.at > moment.at - seconds * 1000);

/**
 * How long ago the current leader was elected. etcd does not report that, so it is `exact` only after an observed
 * election. Otherwise it is a lower bound, which was either `observed` or `estimated` from the members' uptimes.
 */
type LeaderTenure = { readonly seconds: number; readonly basis: 'exact' | 'observed' | 'estimated' };

export function measureLeaderTenure(view: ClusterView): LeaderTenure | undefined {
  const { since, last } = view.leader;
  if (since === undefined) return undefined;
  const seconds = (view.at - since) / 1000;
  if (last !== undefined) return { seconds, basis: 'exact' };
  const estimate = (view.at - findStableSince({ members: view.members.map(({ sample }) => sample) })) / 1000;
  return estimate > seconds + 60 ? { seconds: estimate, basis: 'estimated' } : { seconds, basis: 'observed' };
}
