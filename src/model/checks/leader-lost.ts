import { formatDuration, howOften } from '../basics/format.ts';
import { isBeyondBound } from '../basics/severity.ts';
import { timings } from '../basics/timings.ts';
import { type Losses, lossesSeen, lossesSinceStart, runsAsLong } from '../history/leader-losses.ts';
import { secondsWithoutLeader } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import type { MemberView } from '../view/view.ts';
import { type Check, withoutMetrics } from './check.ts';

/** A member may lose its leader once at its start. So many losses in this time are a fault. */
const manyLosses = 2;
const countedSeconds = 300;
/** Losses of which the time is not known are over when none was seen for this long. */
const overSeconds = 150;

export const leaderLostCheck: Check = {
  id: 'leader-lost',
  title: 'member keeps losing the leader',
  diagnostic: 'network',
  reads: 'leader changes counted by each member, the term and start times; Status if there are no metrics',
  ofMember: (member, { moment }, { members }) => {
    const leader = members.find(({ role }) => role === 'leader');
    if (leader === undefined || member.role !== 'follower') return undefined;
    const losses = lossesOf(moment, member, leader);
    if (losses === undefined || hasOtherReason(moment, member, leader)) return undefined;
    return {
      severity: 'warning',
      value: losses.count,
      threshold: manyLosses,
      unit: 'count',
      text: `lost the leader ${howOften(losses.count)} in ${formatDuration(Math.round(losses.seconds))} while the other members did not`,
      remedy:
        "Set the same --heartbeat-interval and --election-timeout on all members. If they already match, check this member's network.",
      source: 'etcd tuning guide: use the same values on all members',
    };
  },
  // The Status shows only the losses that a sample happens to meet.
  unmeasured: withoutMetrics,
  unknown: (_, member) => member?.access === 'down',
  cleared: () => 'no longer loses the leader',
};

/** The losses that we saw, or those that the counters prove; undefined where they are few, or may be long over. */
function lossesOf(moment: Moment, member: MemberView, leader: MemberView): Losses | undefined {
  const seen = lossesSeen(moment, member.id, countedSeconds);
  const ever = { count: lossesSinceStart(moment, member.sample), seconds: member.readings.uptimeSeconds.value ?? 0 };
  const isOften = ever.count >= manyLosses * Math.max(1, ever.seconds / countedSeconds);
  // A leader that was started since may have other flags by now.
  const mayGoOn =
    runsAsLong(leader.sample, member.sample) && (ever.seconds <= countedSeconds || seen.seconds < overSeconds);
  if (isOften && ever.count > seen.count && (seen.count > 0 || mayGoOn)) return ever;
  return seen.count >= manyLosses ? seen : undefined;
}

/** The leader sends its heartbeats late, or none has arrived for longer than any interval is. */
const hasOtherReason = (moment: Moment, { id }: MemberView, leader: MemberView): boolean =>
  isBeyondBound(leader.readings.heartbeatFailuresPerSecond.level) ||
  (secondsWithoutLeader(moment, id) ?? 0) > timings.failoverSeconds;
