import { formatPerSecond } from '../../../util/format.ts';
import type { Moment } from '../../history/moment.ts';
import {
  getRateOverTime,
  getSecondsToBaseline,
  measureRateStreak,
  type RateOverTime,
} from '../../history/rate-over-time.ts';
import { sumSeries } from '../../sample/series-index.ts';
import type { Facts } from '../../view/facts.ts';
import type { Alert } from '../../view/finding.ts';
import { getMaxRevision } from '../../view/revision.ts';
import { describeWriter, findMainWriter } from '../../view/writes.ts';
import { type Check, markUnmeasured, markUnmeasuredIfNoApi } from '../check.ts';

/** A lower rate is harmless, unless the same keys are rewritten repeatedly. */
const fastWritesPerSecond = 300;
const minRewriteRate = 20;
const minRewriteSeconds = 30;
/** In drains and rollouts, at least one write in twenty creates or deletes a key. In a write loop, almost none do. */
const maxKeyChurnRatio = 0.01;
/** This multiple of the baseline indicates a new client rather than daily variation. */
const runawayFactor = 5;

export const unusualWritesCheck: Check = {
  id: 'unusual-writes',
  title: 'unusual writes',
  alertText: 'there are far more writes than usual',
  alertRemedy: 'Run etcdoc diagnose writers on an etcd node to find the client.',
  runbook: 'runaway-writer',
  diagnostic: 'writers',
  inputs: 'revisions per second now and before, etcd_debugging_mvcc_keys_total, etcd_mvcc_delete_total',
  clearSeconds: 10,
  evaluate: (_, { moment, alerts = [] }) => {
    const rate = findRunawayRate(moment, alerts);
    if (rate === undefined) return [];
    const [now, baseline] = [formatPerSecond(rate.current), formatPerSecond(rate.baseline)];
    const writer = findMainWriter(moment);
    const sameKeysSuffix = isRewritingSameKeys(moment, rate) ? ' to the same keys' : '';
    return {
      severity: 'warning',
      value: rate.current,
      threshold: rate.baseline * runawayFactor,
      unit: 'perSecond',
      text: writer
        ? `${describeWriter(writer)} (${now} total, usually ${baseline})`
        : `write rate ${now}${sameKeysSuffix}, usually ${baseline}`,
      past: { text: `write rate ${now}, usually ${baseline}${writer?.writer ? `, mostly by ${writer.writer}` : ''}` },
      remedy: 'Find the client (etcdoc diagnose writers), and throttle or stop it.',
      source: "this cluster's earlier write rate",
    };
  },
  unmeasured: (facts, { moment }) => {
    const withoutApi = markUnmeasuredIfNoApi(facts);
    if ('text' in withoutApi) return withoutApi;
    const hasBaseline = getRateOverTime(moment, getMaxRevision) !== undefined;
    return hasBaseline ? [] : markUnmeasured(getSecondsToBaseline(moment));
  },
  isInconclusive: ({ revision }) => revision === undefined,
  // The text omits the duration, because a slow write loop is detected up to 30 seconds after it starts.
  formatCleared: ({ max = 0 }) => `write rate is back to normal (max ${formatPerSecond(max)})`,
};

/** After this long, the elevated rate has become the new baseline. */
const maxRunawayMs = 900_000;

/**
 * Returns the write rate while there is a runaway writer. Once `alerts` (from the previous sample) has one, it persists
 * until the rate drops, even if a sample lacks the other evidence.
 */
export function findRunawayRate(moment: Moment, alerts: readonly Alert[]): RateOverTime | undefined {
  const rate = getRateOverTime(moment, getMaxRevision);
  if (rate === undefined || isRunaway(moment, rate)) return rate;
  const alert = alerts.find(
    ({ check, absentSince, clearedAt }) =>
      check === 'unusual-writes' && absentSince === undefined && clearedAt === undefined,
  );
  const threshold = alert?.finding.threshold;
  if (alert === undefined || threshold === undefined || moment.at - alert.raisedAt > maxRunawayMs) return undefined;
  const minRate = Math.max(threshold, minRewriteRate, (alert.finding.value ?? 0) * minSustainedRatio);
  return rate.current >= minRate ? { ...rate, baseline: threshold / runawayFactor } : undefined;
}

/** A rate below this fraction of the previous sample's rate means that the burst is ending. */
const minSustainedRatio = 0.9;

const isRunaway = (moment: Moment, rate: RateOverTime): boolean =>
  rate.current >= runawayFactor * rate.baseline &&
  (rate.current >= fastWritesPerSecond || isRewritingSameKeys(moment, rate));

/** Whether the same keys are rewritten repeatedly: the key count is stable and nothing is deleted. */
export function isRewritingSameKeys(moment: Moment, rate: RateOverTime): boolean {
  const isElevated = (value: number) => value >= minRewriteRate && value >= runawayFactor * rate.baseline;
  if (measureRateStreak(rate, isElevated) < minRewriteSeconds) return false;
  const before = moment.since(minRewriteSeconds);
  return moment.sample.members.some(({ id, metrics }) => {
    const old = before.member(id)?.metrics;
    if (!metrics || !old) return false;
    const getIncrease = (family: string) =>
      (sumSeries(metrics.set, family) ?? Number.NaN) - (sumSeries(old.set, family) ?? Number.NaN);
    const changed = Math.abs(getIncrease('etcd_debugging_mvcc_keys_total')) + getIncrease('etcd_mvcc_delete_total');
    return changed <= maxKeyChurnRatio * getIncrease('etcd_debugging_mvcc_current_revision');
  });
}

/** Writes per second. `etcdctl check perf` calls 1,000 a medium load and 8,000 a large one. */
const loadThresholds = { info: 1000, warning: 8000 };

export const writeLoadCheck: Check = {
  id: 'write-load',
  title: 'write load',
  isTextTenseNeutral: true,
  alertText: 'the write rate is high',
  alertRemedy: 'Run etcdoc diagnose writers on an etcd node to find the client.',
  unit: 'perSecond',
  runbook: 'runaway-writer',
  diagnostic: 'writers',
  inputs: 'proposalsCommittedPerSecond of the whole cluster',
  levels: { warning: loadThresholds.warning },
  forSeconds: 10,
  clearSeconds: 10,
  evaluate: (facts, context) => {
    const rate = getWriteRate(facts);
    if (rate === undefined) return [];
    const { warning = loadThresholds.warning, critical = Infinity } = context.thresholds;
    if (rate === 0 || rate < Math.min(loadThresholds.info, warning, critical)) return [];
    const belowCritical = rate >= warning ? 'warning' : 'info';
    const severity = rate >= critical ? 'critical' : belowCritical;
    const threshold = { critical, warning, info: loadThresholds.info }[severity];
    return {
      severity,
      value: rate,
      threshold,
      unit: 'perSecond',
      text: `write rate ${formatPerSecond(rate)} >= ${formatPerSecond(threshold)}`,
      remedy: 'Find the writers (etcdoc diagnose writers). Few clusters need this rate for long.',
      source: 'etcdctl check perf: 1,000/s is a medium load, 8,000/s a large one',
    };
  },
  unmeasured: (facts) => (getWriteRate(facts) === undefined ? markUnmeasured('needs a second sample') : []),
  isInconclusive: (facts) => getWriteRate(facts) === undefined,
};

function getWriteRate({ totals, revisionPerSecond }: Facts): number | undefined {
  return totals.proposalsCommittedPerSecond ?? revisionPerSecond;
}
