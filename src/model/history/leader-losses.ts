import { timings } from '../basics/timings.ts';
import { seesLeader } from '../sample/access.ts';
import { type MetricSet, seriesOf } from '../sample/metric-set.ts';
import type { MemberSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';
import { lastRestart } from './member-history.ts';
import type { Moment } from './moment.ts';
import { startedAt } from './process-start.ts';

/**
 * How often a member has lost a leader that went on leading. etcd counts a leader change there when it finds the same leader again. Losses
 * that a closed connection explains are left out: they are the network's.
 */
export type Losses = { readonly count: number; readonly seconds: number };

/** The losses that were seen in the last `seconds`, under the present leader and term. */
export function lossesSeen(moment: Moment, id: string, seconds: number): Losses {
  const leaders = moment.changes('leader');
  // A page that was read during an election may not have counted its leader yet.
  const elected = leaders.length > 1 ? (leaders.at(-1)?.mono ?? 0) + 1000 : Number.NEGATIVE_INFINITY;
  const from = Math.max(elected, lastRestart(moment, id)?.mono ?? elected);
  const past = moment.past(Math.min(seconds, (moment.mono - from) / 1000));
  const now = moment.member(id)?.metrics?.set;
  if (now === undefined) return { count: shortGaps(past, id), seconds: moment.secondsSince(past[0] ?? moment) };
  const first = past.find((then) => (then.member(id)?.metrics?.mono ?? Number.NaN) >= from) ?? moment;
  const before = first.member(id)?.metrics?.set ?? now;
  const more = leadersSeen(now) - leadersSeen(before);
  return { count: more > 0 ? more - disconnections(now, before) : 0, seconds: moment.secondsSince(first) };
}

/** The fewest losses since the start of the member: it has counted more leaders than there can have been. */
export function lossesSinceStart({ sample }: Moment, member: MemberSample): number {
  const set = member.metrics?.set;
  if (set === undefined || leadersSeen(set) === 1) return 0;
  const others = sample.members.filter((other) => other !== member);
  // Each leader has a term of its own, and the first one has term 2.
  const byTerm = Math.max(0, ...others.map(({ status }) => Number(status?.term ?? 0))) - 1;
  const older = others.flatMap((other) =>
    other.metrics && !other.learner && runsAsLong(other, member) ? leadersSeen(other.metrics.set) : [],
  );
  const bounds = [byTerm, Math.max(0, ...older)].filter((bound) => bound > 0);
  return Math.max(0, leadersSeen(set) - Math.min(...bounds) - disconnections(set));
}

/** Members that are started together differ by this much. */
const togetherMs = 2000;

/** Whether one member is known to have run for as long as another. */
export function runsAsLong(one: MemberSample, other: MemberSample): boolean {
  const [own, others] = [one, other].map(({ metrics }) => metrics && startedAt(metrics.set));
  return own !== undefined && others !== undefined && own <= others + togetherMs;
}

/** The first leader after a start is no loss, whether it is counted already or not. */
const leadersSeen = (set: MetricSet): number => Math.max(1, total(set, 'etcd_server_leader_changes_seen_total') ?? 0);

/** How often the connection to one peer has ended, at most. */
function disconnections(now: MetricSet, before?: MetricSet): number {
  const family = 'etcd_network_disconnected_peers_total';
  const counts = seriesOf(now, family).map(
    ({ labels, value }) => value - ((before && total(before, family, labels)) ?? 0),
  );
  return Math.max(0, ...counts);
}

/** Without metrics: how often its Status named no leader for a moment, between two that named one. */
function shortGaps(past: readonly Moment[], id: string): number {
  let gaps = 0;
  let hadLeader = false;
  let lost: Moment | undefined;
  for (const then of past) {
    const member = then.member(id);
    const sees = member && seesLeader(member);
    if (sees === false) {
      if (hadLeader) lost ??= then;
      continue;
    }
    if (sees && lost && then.secondsSince(lost) <= timings.electionSeconds) gaps += 1;
    hadLeader = sees === true;
    lost = undefined;
  }
  return gaps;
}
