import { formatValue, type Unit } from '../basics/format.ts';
import type { Unknown } from '../basics/reading.ts';
import { type AnyMetricId, isInRegistry, metricOf, readingOf } from '../metrics/own-metrics.ts';
import { type LevelCheck, metricIds, registry } from '../metrics/registry.ts';
import { hasBounds } from '../metrics/thresholds.ts';
import { breachOf, type Check, unmeasuredReadings } from './check.ts';
import { withFilesUsedUp } from './files-used-up.ts';

/** One check for each registry metric that has levels and names a check: it reports the level of each member. */
export const levelChecks: readonly Check[] = metricIds.flatMap((metric) => {
  const { check } = registry[metric];
  if (check === undefined) return [];
  return metric === 'openFdsRatio' ? withFilesUsedUp(levelCheck(metric, check)) : levelCheck(metric, check);
});

/** The check that reports the level of one metric. */
export function levelCheck(metric: AnyMetricId, rule: LevelCheck): Check {
  const title = isInRegistry(metric) ? registry[metric].title : metric;
  return {
    ...rule,
    title,
    reads: metric,
    metric,
    clearSeconds: rule.clearSeconds ?? 10,
    ofMember: (member, { levelsOf }, facts) => {
      const breach = breachOf(readingOf(member, metric), levelsOf(metric));
      if (breach === undefined) return undefined;
      const entry = metricOf(facts, metric);
      const { value, threshold } = breach;
      const { title: long, brief = long, unit } = entry;
      const comparison = formatComparison(value, threshold, unit, levelsOf(metric)?.below === true);
      const shorter = [`${brief} ${comparison}`, `${brief} ${formatValue(value, unit)}`];
      return { ...breach, unit, text: `${long} ${comparison}`, shorter, remedy: rule.remedy, source: rule.source };
    },
    unmeasured: (facts, { levelsOf }) => (hasBounds(levelsOf(metric)) ? unmeasuredReadings(facts, metric) : []),
    unknown: (_, member) => unreadReasons.has(member && readingOf(member, metric).unknown?.reason),
    cleared: ({ min, max, finding: { value = 0, threshold = 0, unit = 'count' } }, after) => {
      const worst = value < threshold ? worstText('min', min, unit) : worstText('max', max, unit);
      return `${title} is back to normal ${after}${worst}`;
    },
  };
}

function formatComparison(value: number, threshold: number | undefined, unit: Unit, below: boolean): string {
  const [now, bound] = [formatValue(value, unit), threshold === undefined ? undefined : formatValue(threshold, unit)];
  if (bound === undefined) return now;
  if (now === bound) return `just ${below ? 'under' : 'over'} ${bound}`;
  return `${now} ${below ? '<' : '>'} ${bound}`;
}

/** Reasons that say nothing of the number: an alert about it goes on. */
const unreadReasons = new Set<Unknown['reason'] | undefined>(['down', 'not-allowed', 'no-metrics', 'collecting']);

const worstText = (word: string, value: number | undefined, unit: Unit): string =>
  value === undefined ? '' : ` (${word} ${formatValue(value, unit)})`;
