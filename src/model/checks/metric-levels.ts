import { formatRatio, formatValue, type Unit } from '../../util/format.ts';
import { type AnyMetricId, getMetric, getReading, isInRegistry } from '../metrics/custom-metrics.ts';
import { compareWithUsual } from '../metrics/latency/read-latency.ts';
import { findLastReading } from '../metrics/read-metric.ts';
import type { LevelCheck } from '../metrics/registry/entry.ts';
import { type MetricId, metricIds, metricRegistry } from '../metrics/registry.ts';
import { findBreachedLevel, hasThresholds } from '../metrics/thresholds.ts';
import { type Check, listMissingReadings, toBreach, type UnmeasuredSubject } from './check.ts';
import { addStalledWatches } from './load/stalled-watches.ts';
import { reportUsualLatency } from './usual-latency.ts';

/** etcd opens a file twice a minute and exits if that fails, so exhaustion cannot last longer than this. */
const maxExhaustionSeconds = 90;

/** One check for each registry metric that defines one. It compares each member's value with the thresholds. */
export const levelChecks: readonly Check[] = metricIds.flatMap((metric) => {
  const { check } = metricRegistry[metric];
  if (check === undefined) return [];
  const levelCheck = createLevelCheck(metric, check);
  if (metric === 'slowWatchers') return addStalledWatches(levelCheck);
  return metric === 'openFdsRatio' ? addFdExhaustion(levelCheck) : levelCheck;
});

export function createLevelCheck(metric: AnyMetricId, rule: LevelCheck): Check {
  const title = isInRegistry(metric) ? metricRegistry[metric].title : metric;
  return {
    ...rule,
    title,
    inputs: metric,
    metric,
    clearSeconds: rule.clearSeconds ?? 10,
    evaluateMember: (member, { getLevels }, facts) => {
      const breach = toBreach(getReading(member, metric), getLevels(metric));
      if (breach === undefined) return undefined;
      const { value, threshold } = breach;
      const { title: fullTitle, shortTitle = fullTitle, unit } = getMetric(facts, metric);
      const comparison = formatComparison(value, threshold, unit, getLevels(metric)?.below === true);
      const usual = compareWithUsual(getReading(member, metric), unit);
      const brief = `${shortTitle} ${formatValue(value, unit)}`;
      const text = `${fullTitle} ${comparison}${usual ? `, ${usual}` : ''}`;
      const shorter = [...(usual ? [`${brief}, ${usual}`] : []), `${shortTitle} ${comparison}`, brief];
      return { ...breach, unit, text, shorter, remedy: rule.remedy, source: rule.source };
    },
    isTextTenseNeutral: true,
    evaluate: hasBaseline(metric) ? (facts, { config }) => reportUsualLatency(metric, facts, config) : undefined,
    unmeasured: (facts, { getLevels }) => (hasThresholds(getLevels(metric)) ? listMissingReadings(facts, metric) : []),
    isInconclusive: (_, member) => inconclusiveReasons.has(member && getReading(member, metric).unknown?.reason),
    formatCleared: ({ min, max, finding: { value = 0, threshold = 0, unit = 'count' } }, after) => {
      const worst = value < threshold ? formatExtreme('min', min, unit) : formatExtreme('max', max, unit);
      return `${title} is back to normal ${after}${worst}`;
    },
  };
}

function hasBaseline(metric: AnyMetricId): metric is MetricId {
  return metric === 'peerRttP99' || (isInRegistry(metric) && metricRegistry[metric].latency !== undefined);
}

function formatComparison(value: number, threshold: number | undefined, unit: Unit, below: boolean): string {
  const valueText = formatValue(value, unit);
  if (threshold === undefined) return valueText;
  const thresholdText = formatValue(threshold, unit);
  if (valueText === thresholdText) return `just ${below ? 'under' : 'over'} ${thresholdText}`;
  return `${valueText} ${below ? '<' : '>'} ${thresholdText}`;
}

/** These reasons do not show that the value has recovered, so its alert stays active. */
const inconclusiveReasons = new Set<UnmeasuredSubject['reason']>([
  'down',
  'no-api',
  'not-allowed',
  'no-metrics',
  'collecting',
]);

const formatExtreme = (label: string, value: number | undefined, unit: Unit): string =>
  value === undefined ? '' : ` (${label} ${formatValue(value, unit)})`;

/** etcd needs a file descriptor to count them, so a metric that was high and then disappears means none are left. */
function addFdExhaustion(check: Check): Check {
  return {
    ...check,
    evaluateMember: (member, context, facts) => {
      if (member.readings.openFdsRatio.unknown?.reason !== 'not-exposed')
        return check.evaluateMember?.(member, context, facts);
      const value = findLastReading(context.moment, member.id, 'openFdsRatio', maxExhaustionSeconds);
      if (value === undefined || !findBreachedLevel(value, context.getLevels('openFdsRatio') ?? {})) return undefined;
      const { remedy = '', source = '' } = metricRegistry.openFdsRatio.check ?? {};
      const text = `out of file descriptors (${formatRatio(value)} were in use at the last reading)`;
      return { severity: 'critical', value, unit: 'ratio', text, remedy, source };
    },
  };
}
