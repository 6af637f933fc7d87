import { formatBytes, formatCount, formatDuration, formatRatio } from '../basics/format.ts';
import { hasNoQuota } from '../basics/reading.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { forecastOf, growthOf } from '../metrics/growth.ts';
import { exceededBound } from '../metrics/thresholds.ts';
import type { MetricSet } from '../sample/metric-set.ts';
import { total } from '../sample/series-index.ts';
import type { Facts } from '../view/derive-view.ts';
import { type Check, remedies, unmeasuredCluster, unmeasuredMembers, unmeasuredReadings } from './check.ts';

/**
 * A defragmentation is worth it when less than this share of the database file is in use, and more than these bytes
 * (etcd mixin etcdDatabaseHighFragmentationRatio).
 */
export const fragmentationBounds = { inUseRatio: 0.5, inUseBytes: 100 * 1024 * 1024 } as const;

/** Whether a defragmentation is worth it. */
export const isFragmented = (inUseRatio: number, inUseBytes: number): boolean =>
  inUseRatio < fragmentationBounds.inUseRatio && inUseBytes > fragmentationBounds.inUseBytes;

export const fragmentationCheck: Check = {
  id: 'fragmentation',
  title: 'fragmentation',
  diagnostic: 'defrag-plan',
  chart: 'database',
  reads: 'dbInUseRatio, dbInUseBytes, dbSizeBytes',
  levels: { warning: fragmentationBounds.inUseRatio, below: true },
  forSeconds: 60,
  clearSeconds: 10,
  ofMember: (member, { bounds, levelsOf }) => {
    const { dbInUseRatio, dbInUseBytes, dbSizeBytes } = member.readings;
    const [share, used, size] = [dbInUseRatio.value, dbInUseBytes.value, dbSizeBytes.value];
    if (share === undefined || used === undefined || size === undefined) return undefined;
    const passed = exceededBound(share, { ...bounds, ...levelsOf('dbInUseRatio') });
    if (!passed || used <= fragmentationBounds.inUseBytes) return undefined;
    return {
      ...passed,
      value: share,
      unit: 'ratio',
      text: `only ${formatRatio(share)} of ${formatBytes(size)} in use < ${formatRatio(passed.threshold)}; defragmentation would free ${formatBytes(size - used)}`,
      remedy: remedies.fragmentation,
      source: 'etcd mixin etcdDatabaseHighFragmentationRatio',
    };
  },
  unmeasured: (facts) => unmeasuredReadings(facts, 'dbInUseRatio'),
  unknown: (_, member) => member !== undefined && member.readings.dbInUseRatio.value === undefined,
};

const hour = 3600;
/** Below this share of the quota the finding is never critical: a new cluster grows fast at first and then stops. */
const criticalFrom = 0.5;

/** When the database will be full if it goes on growing at the same rate. */
export const growthCheck: Check = {
  id: 'growth-forecast',
  title: 'growth forecast',
  diagnostic: 'writers',
  chart: 'database',
  reads: 'dbInUseBytes over ten minutes to four hours, quotaBytes',
  thresholdUnit: 'seconds until full',
  levels: { warning: 24 * hour, critical: hour, below: true },
  forSeconds: 60,
  clearSeconds: 60,
  ofMember: (member, context) => {
    const [inUse, quota] = [member.readings.dbInUseBytes.value, member.readings.quotaBytes.value];
    if (inUse === undefined || quota === undefined || quota <= 0) return undefined;
    const growth = growthOf(context.moment, member.id);
    const forecast = forecastOf(growth, inUse, quota);
    if (!forecast) return undefined;
    const { seconds, soonest, latest } = forecast;
    const bounds = { ...context.bounds, ...context.levelsOf('secondsToQuota') };
    const mayBeCritical = inUse / quota >= criticalFrom;
    // The slow end of the range counts too: after a burst in a quiet history the slope may be chance.
    const passed = exceededBound(latest, mayBeCritical ? bounds : { ...bounds, critical: undefined });
    if (!passed) return undefined;
    return {
      ...passed,
      value: seconds,
      unit: 'seconds',
      text: `database full in ${formatDuration(seconds)} (${formatDuration(soonest)} to ${formatDuration(latest)}) at ${formatBytes((growth.perSecond ?? 0) * 60)}/min; quota ${formatBytes(quota)}`,
      remedy: remedies['growth-forecast'],
      source: 'etcd mixin etcdExcessiveDatabaseGrowth (four hours ahead)',
    };
  },
  unmeasured: (facts, context) =>
    unmeasuredMembers(facts, (member) => {
      const { value, unknown } = member.readings.quotaBytes;
      // Without a quota there is nothing to reach.
      if (hasNoQuota({ unknown })) return undefined;
      if (value === undefined)
        return unknown?.reason === 'not-exposed' ? 'it reports no quota' : 'its quota is unknown';
      const { secondsLeft } = growthOf(context.moment, member.id);
      return secondsLeft > 0 ? secondsLeft : undefined;
    }),
  unknown: (_, member) => member?.access === 'down',
};

/** Kubernetes compacts every five minutes; three missed compactions are late. */
const lateSeconds = 900;
/** Fewer revisions than this need no compaction. */
const leastRevisions = 1000;

/** Old revisions are no longer compacted while writes come in. */
export const compactionCheck: Check = {
  id: 'compaction-stalled',
  title: 'compaction stalled',
  diagnostic: 'logs',
  chart: 'database',
  reads: 'secondsSinceCompaction, revision and compacted revision, uptimeSeconds',
  thresholdUnit: 'seconds',
  levels: { warning: lateSeconds },
  forSeconds: 60,
  evaluate: (facts, context) => {
    const { revision, compactRevision } = facts;
    const age = lastCompactionOf(context.moment, facts);
    if (revision === undefined || age === undefined) return [];
    const passed = exceededBound(age.seconds, context.bounds);
    if (!passed) return [];
    const kept = Number(revision) - (compactRevision ?? 0);
    if (kept < leastRevisions || !(facts.revisionPerSecond ?? 0)) return [];
    return {
      ...passed,
      value: age.seconds,
      unit: 'seconds',
      text: `${age.ever ? `no compaction for ${formatDuration(age.seconds)}` : `no compaction since startup ${formatDuration(age.seconds)} ago`}, ${formatCount(kept)} revisions retained`,
      remedy:
        'On Kubernetes, check the logs of the API servers, which run compaction. Elsewhere, set --auto-compaction-retention.',
      source: 'kube-apiserver compacts every five minutes (--etcd-compaction-interval)',
    };
  },
  unmeasured: (facts, context) => {
    if (facts.members.every(({ sample }) => !sample.metrics)) return unmeasuredCluster('no member exposes metrics');
    const age = lastCompactionOf(context.moment, facts);
    if (age === undefined)
      return unmeasuredCluster({ reason: 'not-exposed', text: 'not exposed by this version (since 3.5.0)' });
    const { warning = lateSeconds } = context.bounds;
    if (age.atLeast && age.seconds < warning) return unmeasuredCluster(warning - age.seconds);
    return facts.revisionPerSecond === undefined ? unmeasuredCluster('needs a second sample') : [];
  },
  unknown: (facts) => facts.members.every(({ sample }) => !sample.metrics),
  cleared: () => 'compaction is running again',
};

/** `atLeast`: no compaction was seen for this long, and the last one may be longer ago. */
type LastCompaction = { readonly seconds: number; readonly ever: boolean; readonly atLeast?: boolean };

/**
 * Time since the last compaction, or since the start of members that never had one. All members apply the same
 * compactions.
 */
function lastCompactionOf(moment: Moment, facts: Facts): LastCompaction | undefined {
  const since = facts.members.flatMap(({ readings }) => readings.secondsSinceCompaction.value ?? []);
  if (since.length > 0) return { seconds: Math.min(...since), ever: true };
  const never = facts.members.filter(({ sample }) => sample.metrics && neverCompacted(sample.metrics.set));
  const up = never.flatMap(({ readings }) => readings.uptimeSeconds.value ?? []);
  if (up.length > 0) return { seconds: Math.max(...up), ever: false };
  return revisionUnchanged(moment, facts);
}

/** The time of the last compaction is 0; before 3.5 the compacted revision is -1. */
function neverCompacted(set: MetricSet): boolean {
  const last = total(set, 'etcd_debugging_mvcc_db_compaction_last');
  return last === undefined ? total(set, 'etcd_debugging_mvcc_compact_revision') === -1 : last === 0;
}

/** For 3.4, which does not report the time of the last compaction: how long the compacted revision has not changed. */
function revisionUnchanged(moment: Moment, { compactRevision, members }: Facts): LastCompaction | undefined {
  const witness = members.find(({ sample }) => sample.metrics);
  if (!witness || compactRevision === undefined) return undefined;
  const revisions = moment.column(compactRevisionColumn, witness.id);
  const isSame = ({ sampleNumber }: Moment) => {
    const revision = revisions.at(sampleNumber);
    return revision === undefined ? undefined : revision >= compactRevision;
  };
  const atLeast = moment.last((then) => isSame(then) === false) === undefined;
  return { seconds: moment.secondsWhile(isSame), ever: true, atLeast };
}

/** A page without the metric does not count as a change. */
const compactRevisionColumn: ColumnDefinition = (moment, id) => {
  const page = moment.member(id)?.metrics;
  return page && (total(page.set, 'etcd_debugging_mvcc_compact_revision') ?? Number.POSITIVE_INFINITY);
};
