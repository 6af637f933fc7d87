import { formatPerSecond } from '../basics/format.ts';
import type { Moment } from '../history/moment.ts';
import { type RateOverTime, rateOverTime, secondsToCompare, secondsWhile } from '../history/rate-over-time.ts';
import { total } from '../sample/series-index.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Alert } from '../view/finding.ts';
import { mainWriter, writerText } from '../view/main-writer.ts';
import { revisionOf } from '../view/revision.ts';
import { type Check, unmeasuredCluster, unmeasuredWithoutApi } from './check.ts';

/** Writes below this rate do no harm, unless the same keys are written again and again. */
const fastWritesPerSecond = 300;
const repeatingPerSecond = 20;
const repeatingSeconds = 30;
/**
 * Drains and rollouts create and delete keys with at least one write in twenty; a client that repeats itself does
 * not.
 */
const mostKeysChanged = 0.01;
/** This many times the usual rate means another client, not the usual changes over a day. */
const runawayFactor = 5;

/** Writes that come far faster than they usually do here. */
export const unusualWritesCheck: Check = {
  id: 'unusual-writes',
  title: 'unusual writes',
  diagnostic: 'writers',
  reads: 'revisions per second now and before, etcd_debugging_mvcc_keys_total, etcd_mvcc_delete_total',
  outlastsWindow: true,
  clearSeconds: 10,
  evaluate: (_, { moment, alerts = [] }) => {
    const rate = runawayRate(moment, alerts);
    if (rate === undefined) return [];
    const [now, usual] = [formatPerSecond(rate.now), formatPerSecond(rate.usual)];
    const writer = mainWriter(moment);
    const toSame = isRepeating(moment, rate) ? ' to the same keys' : '';
    return {
      severity: 'warning',
      value: rate.now,
      threshold: rate.usual * runawayFactor,
      unit: 'perSecond',
      text: writer
        ? `${writerText(writer)} (${now} total, usually ${usual})`
        : `write rate ${now}${toSame}, usually ${usual}`,
      remedy: 'Find the client (etcdoc diagnose writers), and throttle or stop it.',
      source: "this cluster's earlier write rate",
    };
  },
  unmeasured: (facts, { moment }) => {
    const withoutApi = unmeasuredWithoutApi(facts);
    if ('text' in withoutApi) return withoutApi;
    const isKnown = rateOverTime(moment, revisionOf) !== undefined;
    return isKnown ? [] : unmeasuredCluster(secondsToCompare(moment));
  },
  unknown: ({ revision }) => revision === undefined,
  // When they began is not known to the second: they are found after half a minute, where they are few.
  cleared: ({ max = 0 }) => `write rate is back to normal (max ${formatPerSecond(max)})`,
};

/** After this long nothing is left of the time before: the rate has become the usual one. */
const longestMs = 900_000;

/**
 * The rate of writes, while a client runs away; `alerts` are those of the sample before. Once that is found it goes on until the writes are fewer,
 * whatever else a sample shows or lacks.
 */
export function runawayRate(moment: Moment, alerts: readonly Alert[]): RateOverTime | undefined {
  const rate = rateOverTime(moment, revisionOf);
  if (rate === undefined || isRunaway(moment, rate)) return rate;
  const known = alerts.find(
    ({ check, goneAt, clearedAt }) => check === 'unusual-writes' && goneAt === undefined && clearedAt === undefined,
  );
  const bound = known?.finding.threshold;
  if (known === undefined || bound === undefined || moment.at - known.raisedAt > longestMs) return undefined;
  const stillFast = Math.max(bound, repeatingPerSecond, (known.finding.value ?? 0) * leastShare);
  return rate.now >= stillFast ? { ...rate, usual: bound / runawayFactor } : undefined;
}

/** A rate that falls below this share of that of the sample before is about to end. */
const leastShare = 0.9;

/** Whether writes come so much faster than usual that one client must be the reason. */
const isRunaway = (moment: Moment, rate: RateOverTime): boolean =>
  rate.now >= runawayFactor * rate.usual && (rate.now >= fastWritesPerSecond || isRepeating(moment, rate));

/** Whether the same keys are written again and again: the number of keys stays the same, and none is deleted. */
export function isRepeating(moment: Moment, rate: RateOverTime): boolean {
  const seconds = secondsWhile(rate, (one) => one >= repeatingPerSecond && one >= runawayFactor * rate.usual);
  if (seconds < repeatingSeconds) return false;
  const before = moment.since(repeatingSeconds);
  return moment.sample.members.some(({ id, metrics }) => {
    const old = before.member(id)?.metrics;
    if (!metrics || !old) return false;
    const grown = (family: string) =>
      (total(metrics.set, family) ?? Number.NaN) - (total(old.set, family) ?? Number.NaN);
    const changed = Math.abs(grown('etcd_debugging_mvcc_keys_total')) + grown('etcd_mvcc_delete_total');
    return changed <= mostKeysChanged * grown('etcd_debugging_mvcc_current_revision');
  });
}

/**
 * Writes per second: from `info` on there is a finding. `etcdctl check perf` calls 1,000 a medium and 8,000 a large
 * load.
 */
const bounds = { info: 1000, warning: 8000 };

export const writeLoadCheck: Check = {
  id: 'write-load',
  title: 'write load',
  diagnostic: 'writers',
  reads: 'proposalsCommittedPerSecond of the whole cluster',
  levels: { warning: bounds.warning },
  forSeconds: 10,
  clearSeconds: 10,
  evaluate: (facts, context) => {
    const rate = writesOf(facts);
    if (rate === undefined) return [];
    const { warning = bounds.warning, critical = Infinity } = context.bounds;
    if (rate === 0 || rate < Math.min(bounds.info, warning, critical)) return [];
    const severity = rate >= critical ? 'critical' : rate >= warning ? 'warning' : 'info';
    const from = { critical, warning, info: bounds.info }[severity];
    return {
      severity,
      value: rate,
      threshold: from,
      unit: 'perSecond',
      text: `write rate ${formatPerSecond(rate)} >= ${formatPerSecond(from)}`,
      remedy: 'Find the writers (etcdoc diagnose writers). Few clusters need this rate for long.',
      source: 'etcdctl check perf: 1,000/s is a medium load, 8,000/s a large one',
    };
  },
  unmeasured: (facts) => (writesOf(facts) === undefined ? unmeasuredCluster('needs a second sample') : []),
  unknown: (facts) => writesOf(facts) === undefined,
};

/** Committed raft entries from the metrics, else the revisions from Status. */
function writesOf({ totals, revisionPerSecond }: Facts): number | undefined {
  return totals.proposalsCommittedPerSecond ?? revisionPerSecond;
}
