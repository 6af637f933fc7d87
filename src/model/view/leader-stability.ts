import { getOrCreate, rememberRecent } from '../basics/get-or-create.ts';
import { secondsSinceRestart } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { evaluate } from '../metrics/evaluate-recipe.ts';
import { metricContextAt } from '../metrics/evaluation.ts';
import type { Recipe } from '../metrics/recipe.ts';
import { followsDowntime, leaderChanges } from './leadership.ts';
import { termOf } from './revision.ts';

/** The limit of etcdHighNumberOfLeaderChanges in the etcd mixin. */
export const leaderChangeLimit = { count: 4, seconds: 900 } as const;

export const leaderChangeFamily = 'etcd_server_leader_changes_seen_total';

export const isLeaderUnstable = (moment: Moment): boolean =>
  countLeaderChanges(moment, leaderChangeLimit.seconds) >= leaderChangeLimit.count &&
  measureStableSeconds(moment) === undefined;

/**
 * Counts the changes that we saw, or those that a member counted if that is more. A change does not count if the old
 * leader went down, as in planned maintenance. Restarted members are ignored, because they count their start as a change.
 */
export function countLeaderChanges(moment: Moment, seconds: number): number {
  return getOrCreate(cachedCounts(moment), seconds, () => {
    const seen = listChangesSeen(moment, seconds);
    const forced = seen.filter((change) => followsDowntime(moment, change)).length;
    const term = termOf(moment.sample);
    // A member also counts a change when it alone loses the leader and finds it again, in the same term.
    if (term !== undefined && term === termOf(moment.since(seconds).sample)) return seen.length - forced;
    const recipe: Recipe = { kind: 'increase', family: leaderChangeFamily, window: { exactly: seconds } };
    const counted = moment.sample.members
      .filter(({ id }) => secondsSinceRestart(moment, id) >= seconds)
      .map((member) => Math.round(evaluate(recipe, metricContextAt(moment, member, seconds)).value ?? 0));
    return Math.max(seen.length, ...counted) - forced;
  });
}

const cachedCounts = rememberRecent<Moment, Map<number, number>>(() => new Map());

/** Leadership is stable again after a pause of this many times the usual time between changes, and at least a minute. */
const stablePause = { factor: 3, minSeconds: 60 };

/** Returns the seconds since the last of several leader changes, or undefined while leadership is not stable again. */
export function measureStableSeconds(moment: Moment): number | undefined {
  const times = listChangesSeen(moment, leaderChangeLimit.seconds).map(({ to }) => to.at);
  const [first, last] = [times[0], times.at(-1)];
  if (first === undefined || last === undefined || times.length < 2) return undefined;
  const between = (last - first) / (times.length - 1) / 1000;
  const pause = Math.max(stablePause.minSeconds, stablePause.factor * between);
  return countLeaderChanges(moment, pause) === 0 ? (moment.at - last) / 1000 : undefined;
}

const listChangesSeen = (moment: Moment, seconds: number) =>
  leaderChanges(moment.changes('leader')).filter(({ to }) => to.at > moment.at - seconds * 1000);
