import { formatSeconds } from '../../../util/format.ts';
import { median } from '../../../util/math.ts';
import type { ColumnDefinition, Moment } from '../../history/moment.ts';
import { findBreachedLevel } from '../../metrics/thresholds.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, listUnmeasured, noMetricsReason, toMemberSubject } from '../check.ts';

/** The Date header has a resolution of one second. Combining samples narrows the offset further. */
const combinedSamples = 30;

/** The possible offsets of a member's clock from the local clock, in seconds. */
type OffsetRange = { readonly low: number; readonly high: number };

export const clockSkewCheck: Check = {
  id: 'clock-skew',
  title: 'clock skew',
  alertText: 'the clocks of the hosts differ',
  alertRemedy: 'Check the time synchronization on each host (timedatectl).',
  unit: 'seconds',
  runbook: 'host-resources',
  standingUpTo: 'warning',
  inputs: 'Date header of /metrics of each member',
  thresholdNote: 'seconds',
  formatPassed: ({ sample: { metrics } }) =>
    metrics?.clock &&
    `${formatSeconds(metrics.clock.offsetSeconds)} offset from this host (+/- ${formatSeconds(metrics.clock.errorSeconds)})`,
  levels: { warning: 1 },
  forSeconds: 10,
  clearSeconds: 30,
  evaluate: (facts, context) => {
    const clocks = facts.members.flatMap((member) => {
      const range = estimateOffsetRange(context.moment, member);
      return range ? [{ member, range }] : [];
    });
    return clocks.flatMap(({ member, range }) => {
      const others = clocks.filter((other) => other.member !== member).map((other) => other.range);
      const minSkew = computeMinSkew(range, others);
      const breach = findBreachedLevel(minSkew, context.thresholds);
      if (!breach) return [];
      const medianOffset = median(others.map(({ low, high }) => (low + high) / 2));
      const offset = (range.low + range.high) / 2 - medianOffset;
      return {
        ...toMemberSubject(member),
        ...breach,
        value: Math.abs(offset),
        unit: 'seconds',
        text: `clock is ${formatSeconds(Math.abs(offset))} ${offset > 0 ? 'ahead of' : 'behind'} the other members (at least ${formatSeconds(minSkew)})`,
        remedy: 'Check chrony or ntpd on its host. Leases and certificates depend on the clock; raft does not.',
        source: 'etcd warns about peers whose clock is off by more than 1 s',
      };
    });
  },
  unmeasured: (facts, context) =>
    facts.members.length < 2
      ? []
      : listUnmeasured(facts, (member) => {
          if (!member.sample.metrics) return noMetricsReason;
          const range = estimateOffsetRange(context.moment, member);
          if (!range) return 'its responses have no Date header';
          const error = (range.high - range.low) / 2;
          return error > (context.thresholds.warning ?? 1) ? `only accurate to ${formatSeconds(error)}` : undefined;
        }),
  isInconclusive: (_, member) => member !== undefined && !member.sample.metrics?.clock,
};

/** Intersects the ranges of a member's recent responses. Ignores responses from before a clock step. */
function estimateOffsetRange(moment: Moment, { id }: MemberView): OffsetRange | undefined {
  const lows = moment.column(lowColumn, id);
  const highs = moment.column(highColumn, id);
  let low = lows.at(moment.sampleNumber);
  let high = highs.at(moment.sampleNumber);
  if (low === undefined || high === undefined) return undefined;
  const first = Math.max(moment.sampleNumber - combinedSamples, moment.firstAfterGap, moment.oldest.sampleNumber);
  for (let number = moment.sampleNumber - 1; number >= first; number -= 1) {
    const overlapLow: number = Math.max(low, lows.at(number) ?? low);
    const overlapHigh: number = Math.min(high, highs.at(number) ?? high);
    if (overlapLow > overlapHigh) break;
    low = overlapLow;
    high = overlapHigh;
  }
  return { low, high };
}

const createOffsetColumn =
  (sign: 1 | -1): ColumnDefinition =>
  (moment, id) => {
    const clock = moment.member(id)?.metrics?.clock;
    return clock && clock.offsetSeconds + sign * clock.errorSeconds;
  };

const lowColumn = createOffsetColumn(-1);
const highColumn = createOffsetColumn(1);

/** A lower bound for a clock's skew from most of the others. If there are only two clocks, both get reported. */
function computeMinSkew(range: OffsetRange, others: readonly OffsetRange[]): number {
  const gaps = others.map((other) => Math.max(0, range.low - other.high, other.low - range.high));
  return median(gaps);
}
