import { formatSeconds } from '../basics/format.ts';
import { median } from '../basics/median.ts';
import type { Moment } from '../history/moment.ts';
import { exceededBound } from '../metrics/thresholds.ts';
import type { ClockSample } from '../sample/sample.ts';
import type { MemberView } from '../view/view.ts';
import { type Check, noMetrics, ofMember, unmeasuredMembers } from './check.ts';

/** How many samples are combined: the Date header has whole seconds, and several of them together give fractions. */
const combinedSamples = 30;

/** The least and greatest offset that a clock can have from ours, in seconds. */
type OffsetRange = { readonly low: number; readonly high: number };

export const clockSkewCheck: Check = {
  id: 'clock-skew',
  title: 'clock skew',
  reads: 'Date header of /metrics of each member',
  thresholdUnit: 'seconds',
  shows: ({ sample: { metrics } }) =>
    metrics?.clock &&
    `${formatSeconds(metrics.clock.offsetSeconds)} offset from this host (+/- ${formatSeconds(metrics.clock.errorSeconds)})`,
  levels: { warning: 1 },
  forSeconds: 10,
  clearSeconds: 30,
  evaluate: (facts, context) => {
    const clocks = facts.members.flatMap((member) => {
      const range = offsetRangeOf(context.moment, member);
      return range ? [{ member, range }] : [];
    });
    return clocks.flatMap(({ member, range }) => {
      const others = clocks.filter((other) => other.member !== member).map((other) => other.range);
      const apart = leastDifference(range, others);
      const passed = exceededBound(apart, context.bounds);
      if (!passed) return [];
      const middle = median(others.map(({ low, high }) => (low + high) / 2));
      const offset = (range.low + range.high) / 2 - middle;
      return {
        ...ofMember(member),
        ...passed,
        value: Math.abs(offset),
        unit: 'seconds',
        text: `clock is ${formatSeconds(Math.abs(offset))} ${offset > 0 ? 'ahead of' : 'behind'} the other members (at least ${formatSeconds(apart)})`,
        remedy: 'Check chrony or ntpd on its host. Leases and certificates depend on the clock; raft does not.',
        source: 'etcd warns about peers whose clock is off by more than 1 s',
      };
    });
  },
  unmeasured: (facts, context) =>
    facts.members.length < 2
      ? []
      : unmeasuredMembers(facts, (member) => {
          if (!member.sample.metrics) return noMetrics;
          const range = offsetRangeOf(context.moment, member);
          if (!range) return 'its responses have no Date header';
          const error = (range.high - range.low) / 2;
          return error > (context.bounds.warning ?? 1) ? `only accurate to ${formatSeconds(error)}` : undefined;
        }),
  unknown: (_, member) => member !== undefined && !member.sample.metrics?.clock,
};

/** The offsets that agree with all recent answers of a member. After its clock was set, only later answers count. */
function offsetRangeOf(moment: Moment, { id, sample }: MemberView): OffsetRange | undefined {
  if (!sample.metrics?.clock) return undefined;
  let range = rangeOfSample(sample.metrics.clock);
  for (
    let then = moment.before;
    then && then.sampleNumber >= moment.sampleNumber - combinedSamples;
    then = then.before
  ) {
    const clock = then.member(id)?.metrics?.clock;
    if (!clock) continue;
    const one = rangeOfSample(clock);
    const both = { low: Math.max(range.low, one.low), high: Math.min(range.high, one.high) };
    if (both.low > both.high) break;
    range = both;
  }
  return range;
}

const rangeOfSample = ({ offsetSeconds, errorSeconds }: ClockSample): OffsetRange => ({
  low: offsetSeconds - errorSeconds,
  high: offsetSeconds + errorSeconds,
});

/**
 * The least offset of a clock from most of the others. When only two clocks differ, both are reported, because either
 * may be wrong.
 */
function leastDifference(range: OffsetRange, others: readonly OffsetRange[]): number {
  const gaps = others.map((other) => Math.max(0, range.low - other.high, other.low - range.high));
  return median(gaps);
}
