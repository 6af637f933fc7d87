import { formatDuration, formatValue } from '../../../util/format.ts';
import { getSecondsSinceRestart } from '../../history/episodes/episodes.ts';
import type { Moment } from '../../history/moment.ts';
import { getReadingColumn } from '../../metrics/read-metric.ts';
import type { LeakRule } from '../../metrics/registry/entry.ts';
import { type MetricId, metricIds, metricRegistry } from '../../metrics/registry.ts';
import { isSteadyRise, measureEarlierWalRate, measureRateSinceStart, measureRise } from '../../metrics/steady-rise.ts';
import { findOutlierBaseline } from '../../view/members/member-differences.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, lacksMetrics, listMissingMetrics, markUnmeasured } from '../check.ts';

/** Reports every gauge with a `leak` rule that grows without leveling off. */
export const steadyGrowthCheck: Check = {
  id: 'steady-growth',
  title: 'steady growth',
  alertText: 'a resource such as watchers, keys or memory keeps growing',
  alertRemedy: 'Run etcdoc top to see which one it is, and look for a client that leaks it.',
  runbook: 'leaks',
  standingUpTo: 'warning',
  inputs:
    'watchers, watch streams, pending events, file descriptors, read transactions, goroutines, keys, memory and the data directory, over 30 seconds to 30 minutes',
  clearSeconds: 60,
  evaluateMember: (member, { moment }, { members }) => {
    const leaks = findLeaks(moment, member, members);
    const [first] = leaks;
    if (first === undefined) return undefined;
    return {
      severity: leaks.some(({ seconds }) => seconds >= warningSeconds) ? 'warning' : 'info',
      text: leaks.map(({ text }) => text).join('; '),
      shorter: [first.text],
      remedy: `Find the reason (etcdoc diagnose ${first.diagnostic}).`,
      source: "this member's earlier values",
    };
  },
  unmeasured: (facts, { moment }) => {
    const secondsLeft = minWindowSeconds - moment.historySeconds();
    return secondsLeft > 0 ? markUnmeasured(secondsLeft) : listMissingMetrics(facts);
  },
  isInconclusive: lacksMetrics,
};

export type Leak = LeakRule & { readonly metric: MetricId; readonly seconds: number; readonly text: string };

/** In seconds, longest first. */
const windows = [1800, 600, 300, 120, 60, 30];
const minWindowSeconds = Math.min(...windows);
/** A rollout of clients can look like a leak for some minutes. */
const warningSeconds = 600;
/** The gauge must rise in each part of a window, which rules out steps and cycles. */
const partCount = 6;
const minRelativeGrowth = 0.1;

type Gauge = LeakRule & { readonly metric: MetricId; readonly minSeconds: number };

/** Gauges that normal load also raises come last. */
const gauges: readonly Gauge[] = metricIds
  .flatMap((metric) => (metricRegistry[metric].leak ? { metric, minSeconds: 0, ...metricRegistry[metric].leak } : []))
  .sort((a, b) => a.minSeconds - b.minSeconds);

/** The growing gauges of a member, the most specific first. */
export function findLeaks(moment: Moment, member: MemberView, members: readonly MemberView[]): readonly Leak[] {
  return gauges.flatMap((gauge) => {
    const { metric, minGrowth, minSeconds } = gauge;
    const now = member.readings[metric].value ?? 0;
    if (now < minGrowth) return [];
    const maxSeconds = Math.min(moment.historySeconds(), getSecondsSinceRestart(moment, member.id));
    const values = moment.column(getReadingColumn(metric), member.id);
    const readAgo = (seconds: number) => values.at(moment.since(seconds).sampleNumber) ?? Number.NaN;
    const hasGrown = (seconds: number) =>
      now - readAgo(seconds) >= Math.max(minGrowth, minRelativeGrowth * readAgo(seconds)) &&
      isSteadyRise(Array.from({ length: partCount + 1 }, (_, part) => readAgo(seconds - (seconds * part) / partCount)));
    const watched = windows.find((window) => window >= minSeconds && window <= maxSeconds && hasGrown(window));
    const isEarly = maxSeconds < firstWindowSeconds && maxSeconds === moment.historySeconds();
    const early = watched === undefined && isEarly ? findEarlyLeak(moment, gauge, member, members) : undefined;
    const seconds = watched ?? (early && Math.ceil(early.seconds));
    if (seconds === undefined) return [];
    const { title, unit } = metricRegistry[metric];
    const growth = `by ${formatValue(now - readAgo(seconds), unit)} to ${formatValue(now, unit)}`;
    return { ...gauge, seconds, text: `${title} grew ${growth} in ${formatDuration(seconds)}` };
  });
}

/** While the history is shorter than this window, the growth before the first sample is estimated. */
const firstWindowSeconds = 120;
/** A write takes memory in the raft log, in the database, and as uncollected garbage. */
const memoryPerWalByte = 3;

/**
 * A gauge that rises now is a leak if it would reach the minimum within the first window, and was already rising: it is
 * far above that of the other members, or has risen as fast since the start, or the WAL had the writes for it.
 */
function findEarlyLeak(moment: Moment, gauge: Gauge, member: MemberView, members: readonly MemberView[]) {
  const { metric, minGrowth, minSeconds } = gauge;
  const values = moment.column(getReadingColumn(metric), member.id);
  const rise = measureRise(moment, ({ sampleNumber }) => values.at(sampleNumber), firstWindowSeconds);
  if (rise === undefined || minSeconds > firstWindowSeconds) return undefined;
  const now = member.readings[metric].value ?? 0;
  const earlierRate = Math.max(
    minSeconds === 0 && findOutlierBaseline(member, members, metric) !== undefined ? Infinity : 0,
    measureRateSinceStart(moment, member.id, now, firstWindowSeconds),
    metric === 'residentBytes' ? memoryPerWalByte * measureEarlierWalRate(moment, firstWindowSeconds) : 0,
  );
  const growth = Math.min(rise.perSecond, earlierRate) * firstWindowSeconds;
  return growth >= Math.max(minGrowth, minRelativeGrowth * (now - growth)) ? rise : undefined;
}
