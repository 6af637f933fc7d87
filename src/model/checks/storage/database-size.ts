import { formatBytes, formatCount, formatDuration, formatRatio } from '../../../util/format.ts';
import { hasNoQuota } from '../../core/reading.ts';
import type { ColumnDefinition, Moment } from '../../history/moment.ts';
import { fragmentationThresholds } from '../../maintenance/defrag-plan.ts';
import { forecastQuota, getDataGrowth } from '../../metrics/growth.ts';
import { findBreachedLevel } from '../../metrics/thresholds.ts';
import type { MetricSet } from '../../sample/metric-set.ts';
import { sumSeries } from '../../sample/series-index.ts';
import type { Facts } from '../../view/facts.ts';
import {
  type Check,
  isSubjectDown,
  lacksReading,
  listMissingReadings,
  listUnmeasured,
  markUnmeasured,
  sharedRemedies,
} from '../check.ts';

export const fragmentationCheck: Check = {
  id: 'fragmentation',
  title: 'fragmentation',
  alertText: 'much of the database is unused space',
  unit: 'ratio',
  runbook: 'fragmentation-and-compaction',
  standingUpTo: 'warning',
  diagnostic: 'defrag-plan',
  chart: 'database',
  inputs: 'dbInUseRatio, dbInUseBytes, dbSizeBytes',
  levels: { warning: fragmentationThresholds.inUseRatio, below: true },
  forSeconds: 60,
  clearSeconds: 10,
  evaluateMember: (member, { thresholds, getLevels }) => {
    const { dbInUseRatio, dbInUseBytes, dbSizeBytes } = member.readings;
    const [ratio, used, size] = [dbInUseRatio.value, dbInUseBytes.value, dbSizeBytes.value];
    if (ratio === undefined || used === undefined || size === undefined) return undefined;
    const breach = findBreachedLevel(ratio, { ...thresholds, ...getLevels('dbInUseRatio') });
    if (!breach || used <= fragmentationThresholds.inUseBytes) return undefined;
    return {
      ...breach,
      value: ratio,
      unit: 'ratio',
      text: `only ${formatRatio(ratio)} of ${formatBytes(size)} in use < ${formatRatio(breach.threshold)}; defragmentation would free ${formatBytes(size - used)}`,
      remedy: sharedRemedies.fragmentation,
      source: 'etcd mixin etcdDatabaseHighFragmentationRatio',
    };
  },
  unmeasured: (facts) => listMissingReadings(facts, 'dbInUseRatio'),
  isInconclusive: lacksReading('dbInUseRatio'),
};

const hourSeconds = 3600;
/** Below this share of the quota the finding is never critical: a new cluster grows fast at first and then stops. */
const minCriticalQuotaRatio = 0.5;
/** A rise that lasts this long is more than a burst, so its alert does not wait. */
const minRiseSeconds = 25;

export const growthForecastCheck: Check = {
  id: 'growth-forecast',
  title: 'growth forecast',
  isTextTenseNeutral: true,
  alertText: 'the database will reach its quota at its current growth',
  unit: 'seconds',
  runbook: 'database-full',
  diagnostic: 'writers',
  chart: 'database',
  inputs: 'dbInUseBytes over up to four hours, the write rate in the local WAL, quotaBytes',
  thresholdNote: 'seconds until full',
  levels: { warning: 24 * hourSeconds, critical: hourSeconds, below: true },
  forSeconds: 60,
  clearSeconds: 60,
  evaluateMember: (member, context) => {
    const [inUse, quota] = [member.readings.dbInUseBytes.value, member.readings.quotaBytes.value];
    if (inUse === undefined || quota === undefined || quota <= 0) return undefined;
    const growth = getDataGrowth(context.moment, member.id);
    const forecast = forecastQuota(growth, inUse, quota);
    if (!forecast) return undefined;
    const { seconds, soonest, latest, perSecond, rise } = forecast;
    const thresholds = { ...context.thresholds, ...context.getLevels('secondsToQuota') };
    const canBeCritical = inUse / quota >= minCriticalQuotaRatio;
    // Use the optimistic estimate, because one burst in a quiet history can produce a misleading slope.
    const breach = findBreachedLevel(latest, canBeCritical ? thresholds : { ...thresholds, critical: undefined });
    if (!breach) return undefined;
    const range = rise ? '' : ` (${formatDuration(soonest)} to ${formatDuration(latest)})`;
    // A rise that the first sample already had is not known to be a burst.
    const hasLasted = rise && rise.seconds >= Math.min(minRiseSeconds, context.moment.historySeconds());
    return {
      ...breach,
      ...(hasLasted && { hasLasted }),
      value: seconds,
      unit: 'seconds',
      text: `database full in ${formatDuration(seconds)}${range} at ${formatBytes(perSecond * 60)}/min; quota ${formatBytes(quota)}`,
      remedy: sharedRemedies['growth-forecast'],
      source: 'etcd mixin etcdExcessiveDatabaseGrowth (four hours ahead)',
    };
  },
  unmeasured: (facts, context) =>
    listUnmeasured(facts, (member) => {
      const { value, unknown } = member.readings.quotaBytes;
      if (hasNoQuota({ unknown })) return undefined;
      if (value === undefined)
        return unknown?.reason === 'not-exposed' ? 'it reports no quota' : 'its quota is unknown';
      const { secondsLeft } = getDataGrowth(context.moment, member.id);
      return secondsLeft > 0 ? secondsLeft : undefined;
    }),
  isInconclusive: isSubjectDown,
};

/** Three missed compactions, at the Kubernetes interval of five minutes. */
const overdueSeconds = 900;
/** Fewer revisions than this need no compaction. */
const minRevisions = 1000;

export const compactionCheck: Check = {
  id: 'compaction-stalled',
  title: 'compaction stalled',
  isTextTenseNeutral: true,
  alertText: 'the history is not being compacted',
  alertRemedy: "Check the API server's --etcd-compaction-interval, or etcd's --auto-compaction-retention.",
  unit: 'seconds',
  runbook: 'fragmentation-and-compaction',
  standingUpTo: 'warning',
  diagnostic: 'logs',
  chart: 'database',
  inputs: 'secondsSinceCompaction, revision and compacted revision, uptimeSeconds',
  thresholdNote: 'seconds',
  levels: { warning: overdueSeconds },
  forSeconds: 60,
  evaluate: (facts, context) => {
    const { revision, compactRevision } = facts;
    const last = findLastCompaction(context.moment, facts);
    if (revision === undefined || last === undefined) return [];
    const breach = findBreachedLevel(last.seconds, context.thresholds);
    if (!breach) return [];
    const retained = Number(revision) - (compactRevision ?? 0);
    if (retained < minRevisions || !(facts.revisionPerSecond ?? 0)) return [];
    return {
      ...breach,
      value: last.seconds,
      unit: 'seconds',
      text: `${last.hasCompacted ? `no compaction for ${formatDuration(last.seconds)}` : `no compaction since startup ${formatDuration(last.seconds)} ago`}, ${formatCount(retained)} revisions retained`,
      remedy:
        'On Kubernetes, check the logs of the API servers, which run compaction. Elsewhere, set --auto-compaction-retention.',
      source: 'kube-apiserver compacts every five minutes (--etcd-compaction-interval)',
    };
  },
  unmeasured: (facts, context) => {
    if (facts.members.every(({ sample }) => !sample.metrics)) return markUnmeasured('no member exposes metrics');
    const last = findLastCompaction(context.moment, facts);
    if (last === undefined)
      return markUnmeasured({ reason: 'not-exposed', text: 'not exposed by this version (since 3.5.0)' });
    const { warning = overdueSeconds } = context.thresholds;
    if (last.isLowerBound && last.seconds < warning) return markUnmeasured(warning - last.seconds);
    return facts.revisionPerSecond === undefined ? markUnmeasured('needs a second sample') : [];
  },
  isInconclusive: (facts) => facts.members.every(({ sample }) => !sample.metrics),
  formatCleared: () => 'compaction is running again',
};

/** With `isLowerBound`, the last compaction is older than the history, so its real age can be greater. */
type LastCompaction = { readonly seconds: number; readonly hasCompacted: boolean; readonly isLowerBound?: boolean };

/** All members apply the same compactions. If there has been none, this returns the time since their start. */
function findLastCompaction(moment: Moment, facts: Facts): LastCompaction | undefined {
  const ages = facts.members.flatMap(({ readings }) => readings.secondsSinceCompaction.value ?? []);
  if (ages.length > 0) return { seconds: Math.min(...ages), hasCompacted: true };
  const uncompacted = facts.members.filter(({ sample }) => sample.metrics && hasNeverCompacted(sample.metrics.set));
  const uptimes = uncompacted.flatMap(({ readings }) => readings.uptimeSeconds.value ?? []);
  if (uptimes.length > 0) return { seconds: Math.max(...uptimes), hasCompacted: false };
  return inferLastCompaction(moment, facts);
}

/** Until the first compaction, its timestamp is 0. Before 3.5, the compacted revision is -1 instead. */
function hasNeverCompacted(set: MetricSet): boolean {
  const last = sumSeries(set, 'etcd_debugging_mvcc_db_compaction_last');
  return last === undefined ? sumSeries(set, 'etcd_debugging_mvcc_compact_revision') === -1 : last === 0;
}

/** For 3.4, which does not report the time of the last compaction: how long the compacted revision has not changed. */
function inferLastCompaction(moment: Moment, { compactRevision, members }: Facts): LastCompaction | undefined {
  const member = members.find(({ sample }) => sample.metrics);
  if (!member || compactRevision === undefined) return undefined;
  const revisions = moment.column(compactRevisionColumn, member.id);
  const isSame = ({ sampleNumber }: Moment) => {
    const revision = revisions.at(sampleNumber);
    return revision === undefined ? undefined : revision >= compactRevision;
  };
  const isLowerBound = moment.findLast((past) => isSame(past) === false) === undefined;
  return { seconds: moment.secondsWhile(isSame), hasCompacted: true, isLowerBound };
}

/** A page without the metric does not count as a change. */
const compactRevisionColumn: ColumnDefinition = (moment, id) => {
  const page = moment.member(id)?.metrics;
  return page && (sumSeries(page.set, 'etcd_debugging_mvcc_compact_revision') ?? Number.POSITIVE_INFINITY);
};
