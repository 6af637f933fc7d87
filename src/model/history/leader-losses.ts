import { listSeries, type MetricSet } from '../sample/metric-set.ts';
import type { MemberSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import { findLastRestart, isLasting, listEpisodes } from './episodes/episodes.ts';
import { getStartTime } from './episodes/process-start.ts';
import { getElectionTime } from './link-evidence.ts';
import type { Moment } from './moment.ts';

/**
 * How often a member lost contact with a leader that remained the leader. etcd counts a leader change when it finds the
 * same leader again. Losses due to a closed connection are network problems, and are excluded.
 */
export type LeaderLosses = { readonly count: number; readonly seconds: number };

/** Counts the losses in the last `seconds`, under the current leader and term. */
export function countRecentLeaderLosses(moment: Moment, id: string, seconds: number): LeaderLosses {
  // A page that was read during an election may not have counted its leader yet.
  const electedMono = getElectionTime(moment) + 1000;
  const from = Math.max(electedMono, findLastRestart(moment, id)?.mono ?? electedMono);
  const past = moment.past(Math.min(seconds, (moment.mono - from) / 1000));
  const current = moment.member(id)?.metrics?.set;
  if (current === undefined)
    return { count: countLeaderGaps(moment, id, past[0] ?? moment), seconds: moment.secondsSince(past[0] ?? moment) };
  const first = past.find((earlier) => (earlier.member(id)?.metrics?.mono ?? Number.NaN) >= from) ?? moment;
  const before = first.member(id)?.metrics?.set ?? current;
  const increase = countLeaders(current) - countLeaders(before);
  return {
    count: increase > 0 ? increase - countDisconnects(current, before) : 0,
    seconds: moment.secondsSince(first),
  };
}

/** Returns a lower bound: how many more leaders the member has counted than can have existed. */
export function countLeaderLossesSinceStart({ sample }: Moment, member: MemberSample): number {
  const set = member.metrics?.set;
  if (set === undefined || countLeaders(set) === 1) return 0;
  const others = sample.members.filter((other) => other !== member);
  // Each leader has a term of its own, and the first one has term 2.
  const byTerm = Math.max(0, ...others.map(({ status }) => Number(status?.term ?? 0))) - 1;
  const peerCounts = others.flatMap((other) =>
    other.metrics && !other.learner && hasRunAsLong(other, member) ? countLeaders(other.metrics.set) : [],
  );
  const upperBounds = [byTerm, Math.max(0, ...peerCounts)].filter((bound) => bound > 0);
  return Math.max(0, countLeaders(set) - Math.min(...upperBounds) - countDisconnects(set));
}

/** The start times of members that are started together differ by up to this much. */
const startToleranceMs = 2000;

/** Whether `member` is known to have been up at least as long as `other`. */
export function hasRunAsLong(member: MemberSample, other: MemberSample): boolean {
  const [start, otherStart] = [member, other].map(({ metrics }) => metrics && getStartTime(metrics.set));
  return start !== undefined && otherStart !== undefined && start <= otherStart + startToleranceMs;
}

/** The first leader after a start is not a loss, whether or not it has been counted yet. */
const countLeaders = (set: MetricSet): number =>
  Math.max(1, sumSeries(set, 'etcd_server_leader_changes_seen_total') ?? 0);

/** Returns the highest count for any one peer. */
function countDisconnects(current: MetricSet, before?: MetricSet): number {
  const family = 'etcd_network_disconnected_peers_total';
  const counts = listSeries(current, family).map(
    ({ labels, value }) => value - ((before && sumSeries(before, family, labels)) ?? 0),
  );
  return Math.max(0, ...counts);
}

/** The fallback without metrics: counts the brief periods in which Status reported no leader. */
const countLeaderGaps = (moment: Moment, id: string, from: Moment): number =>
  listEpisodes(moment, id)
    .filter(({ kind, start, end }) => kind === 'cut-off' && end !== undefined && start.sampleNumber > from.sampleNumber)
    .filter((episode) => !isLasting(episode, moment.at)).length;
