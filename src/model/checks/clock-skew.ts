import { formatSeconds } from '../basics/format.ts';
import { median } from '../basics/median.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { exceededBound } from '../metrics/thresholds.ts';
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
function offsetRangeOf(moment: Moment, { id }: MemberView): OffsetRange | undefined {
  const lows = moment.column(lowColumn, id);
  const highs = moment.column(highColumn, id);
  let low = lows.at(moment.sampleNumber);
  let high = highs.at(moment.sampleNumber);
  if (low === undefined || high === undefined) return undefined;
  const first = Math.max(moment.sampleNumber - combinedSamples, moment.comparableFrom, moment.oldest.sampleNumber);
  for (let number = moment.sampleNumber - 1; number >= first; number -= 1) {
    const bothLow: number = Math.max(low, lows.at(number) ?? low);
    const bothHigh: number = Math.min(high, highs.at(number) ?? high);
    if (bothLow > bothHigh) break;
    low = bothLow;
    high = bothHigh;
  }
  return { low, high };
}

const offsetBound =
  (sign: 1 | -1): ColumnDefinition =>
  (moment, id) => {
    const clock = moment.member(id)?.metrics?.clock;
    return clock && clock.offsetSeconds + sign * clock.errorSeconds;
  };

const lowColumn = offsetBound(-1);
const highColumn = offsetBound(1);

/**
 * The least offset of a clock from most of the others. When only two clocks differ, both are reported, because either
 * may be wrong.
 */
function leastDifference(range: OffsetRange, others: readonly OffsetRange[]): number {
  const gaps = others.map((other) => Math.max(0, range.low - other.high, other.low - range.high));
  return median(gaps);
}
