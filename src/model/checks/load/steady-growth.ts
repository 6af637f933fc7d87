import { formatDuration, formatValue } from '../../../util/format.ts';
import { sum } from '../../../util/math.ts';
import { getSecondsSinceRestart } from '../../history/episodes.ts';
import type { Moment } from '../../history/moment.ts';
import { getReadingColumn } from '../../metrics/read-metric.ts';
import type { LeakRule } from '../../metrics/registry/entry.ts';
import { type MetricId, metricIds, metricRegistry } from '../../metrics/registry.ts';
import { findOutlierBaseline } from '../../view/member-differences.ts';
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

/** Gauges that normal load also raises come last. */
const gauges = metricIds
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
    // A one-off check has too little history, so compare with the other members instead.
    const isGrowingOutlier =
      maxSeconds < minWindowSeconds &&
      maxSeconds === moment.historySeconds() &&
      minSeconds === 0 &&
      now - readAgo(minWindowSeconds) > (minGrowth * Math.max(maxSeconds, 5)) / minWindowSeconds &&
      findOutlierBaseline(member, members, metric) !== undefined;
    const seconds = isGrowingOutlier
      ? Math.ceil(maxSeconds)
      : windows.find((window) => window >= minSeconds && window <= maxSeconds && hasGrown(window));
    if (seconds === undefined) return [];
    const { title, unit } = metricRegistry[metric];
    const growth = `by ${formatValue(now - readAgo(seconds), unit)} to ${formatValue(now, unit)}`;
    return { ...gauge, seconds, text: `${title} grew ${growth} in ${formatDuration(seconds)}` };
  });
}

/** Whether every step is at least a third of the mean step. */
function isSteadyRise(values: readonly number[]): boolean {
  const steps = values.slice(1).map((value, index) => value - (values[index] ?? value));
  const mean = sum(steps) / steps.length;
  return steps.every((step) => step >= mean / 3);
}
