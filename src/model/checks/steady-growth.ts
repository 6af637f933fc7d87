import { formatDuration, formatValue } from '../basics/format.ts';
import { secondsSinceRestart } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import type { LeakRule } from '../metrics/registry/entry.ts';
import type { MetricId } from '../metrics/registry.ts';
import { metricIds, registry } from '../metrics/registry.ts';
import type { MemberView } from '../view/view.ts';
import type { Check } from './check.ts';
import { unmeasuredCluster, withoutMetrics } from './check.ts';
import { lastReading } from './files-used-up.ts';
/** Reports every gauge with a `leak` rule that grows without leveling off. */
export const steadyGrowthCheck: Check = {
  id: 'steady-growth',
  title: 'steady growth',
  reads:
    'watchers, watch streams, pending events, file descriptors, read transactions, goroutines, keys, memory and the data directory, over 30 seconds to 30 minutes',
  clearSeconds: 60,
  ofMember: (member, { moment }) => {
    const leaks = findLeaks(moment, member);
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
    const secondsLeft = windows[3] - moment.historySeconds();
    return secondsLeft > 0 ? unmeasuredCluster(secondsLeft) : withoutMetrics(facts);
  },
  unknown: (_, member) => member !== undefined && member.sample.metrics === undefined,
};

export type Leak = LeakRule & { readonly metric: MetricId; readonly seconds: number; readonly text: string };

/** In seconds, longest first. */
const windows = [1800, 600, 120, 30] as const;
/** A rollout of clients can look like a leak for some minutes. */
const warningSeconds = 600;
/** The gauge must rise in each part of a window, which rules out steps and cycles. */
const parts = 6;
const minRelativeGrowth = 0.1;

/** Gauges that normal load also raises come last. */
const gauges = metricIds
  .flatMap((metric) => (registry[metric].leak ? { metric, minSeconds: 0, ...registry[metric].leak } : []))
  .sort((a, b) => a.minSeconds - b.minSeconds);

/** The growing gauges of a member, the most specific first. */
export function findLeaks(moment: Moment, { id, readings }: MemberView): readonly Leak[] {
  return gauges.flatMap((gauge) => {
    const { metric, minGrowth, minSeconds } = gauge;
    const now = readings[metric].value ?? 0;
    if (now < minGrowth) return [];
    const maxSeconds = Math.min(moment.historySeconds(), secondsSinceRestart(moment, id));
    const readAgo = (seconds: number) => lastReading(moment.since(seconds), id, metric, 0) ?? Number.NaN;
    for (const seconds of windows.filter((one) => one >= minSeconds && one <= maxSeconds)) {
      const start = readAgo(seconds);
      if (now - start < Math.max(minGrowth, minRelativeGrowth * start)) continue;
      if (!isSteadyRise(Array.from({ length: parts + 1 }, (_, part) => readAgo(seconds - (seconds * part) / parts))))
        continue;
      const { title, unit } = registry[metric];
      const text = `${title} grew from ${formatValue(start, unit)} to ${formatValue(now, unit)} in ${formatDuration(seconds)}`;
      return { ...gauge, seconds, text };
    }
    return [];
  });
}

/** Whether every step is at least a third of the mean step. */
function isSteadyRise(values: readonly number[]): boolean {
  const steps = values.slice(1).map((value, index) => value - (values[index] ?? value));
  const mean = steps.reduce((sum, step) => sum + step, 0) / steps.length;
  return steps.every((step) => step >= mean / 3);
}
