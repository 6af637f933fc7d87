import { formatBytes, formatInteger, formatPerSecond, formatRatio, formatSeconds } from '../../../util/format.ts';
import { capitalize } from '../../../util/strings.ts';
import { formatClock } from '../../../util/time.ts';
import { findRunawayRate, isRewritingSameKeys } from '../../checks/load/write-rate.ts';
import { hasNoQuota } from '../../core/reading.ts';
import {
  describeRateChange,
  getRateOverTime,
  measureRateStreak,
  type RateOverTime,
} from '../../history/rate-over-time.ts';
import { findLastWritesChange } from '../../history/write-availability.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import { maxKeysPerWriter } from '../../sample/writes-sample.ts';
import type { Cause } from '../../view/cause.ts';
import type { Finding } from '../../view/finding.ts';
import { findLeader } from '../../view/members/members.ts';
import { getMaxRevision } from '../../view/revision.ts';
import type { MemberView } from '../../view/view.ts';
import { describeWriter, findMainWriter, formatWriterShare } from '../../view/writes.ts';
import { describeWriteTarget, type WriterView } from '../../view/writes-view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  type PossibleCause,
  rateConfidence,
} from '../cause-definition.ts';
import { findMaxReading, findRejectedClient, getFindings, suggestClientCheck } from '../evidence.ts';
import { detectActivity, detectBurst } from './burst.ts';
import { loadChecks } from './overload.ts';
import { adviseObjectQuota, adviseRateLimit, adviseStopWriter, explainGatewayWriter } from './writer-advice.ts';

/**
 * Kubernetes renews leases every few seconds. Its clients count as gone only if the write rate stays this long below
 * both `maxIdleRate` (per second) and a tenth of the baseline.
 */
const minIdleSeconds = 20;
const idleFactor = 10;
const maxIdleRate = 0.2;

export const writeBurst: CauseDefinition = {
  id: 'write-burst',
  title: 'write burst',
  diagnostic: 'writers',
  isNote: true,
  find: (context) => (findRunawayRate(context.moment, context.alerts) ? [] : explainBurst(context, 'writes')),
};

/** A read burst comes, for example, from a client that repeatedly lists everything. */
export const readBurst: CauseDefinition = {
  id: 'read-burst',
  title: 'read burst',
  diagnostic: 'clients',
  isNote: true,
  find: (context) => explainBurst(context, 'reads'),
};

/** Whether all watchers left together with the writers. Only then is the note `clients-gone` certain. */
export const isUnusedCluster = ({ cause, confidence, because }: Cause): boolean =>
  cause === 'clients-gone' && confidence === 'high' && because.length === 0;

/** Writes have almost stopped: etcd is healthy, but its clients may be down. */
export const clientsGone: CauseDefinition = {
  id: 'clients-gone',
  title: 'clients gone',
  isNote: true,
  find: (context) => {
    const [stale] = getFindings(context, ['leases-stale'], 'cluster');
    if (stale !== undefined) return explainStaleLeases(context, stale);
    const rate = getRateOverTime(context.moment, getMaxRevision);
    if (rate === undefined || rate.current >= maxIdleRate || hasWarnings(context)) return [];
    // Without watchers, this applies even after the idle rate has become the baseline.
    const isUnused = hasLostAllWatchers(context);
    const streakSeconds = measureRateStreak(
      rate,
      (value) => value < maxIdleRate && (isUnused || value < rate.baseline / idleFactor),
    );
    const seconds = excludeOutage(context, streakSeconds, isUnused ? minIdleSeconds : reconnectSeconds);
    if (seconds < minIdleSeconds || (rate.baseline < 1 && !isUnused)) return [];
    return {
      severity: 'info',
      support: [],
      confidence: isUnused ? 'high' : 'medium',
      headline: isUnused
        ? 'etcd is healthy, but has no watchers and no writes.'
        : `Writes almost stopped at ${formatClock(context.view.at - seconds * 1000)}.`,
      since: context.view.at - seconds * 1000,
      evidence: [describeRateChange(rate, formatPerSecond, ' revisions'), isUnused && 'all watchers are gone'],
      steps: [context.commands.kubectl('get --raw /readyz', 'checks the API server')],
    };
  },
};

/** The longest backoff of a gRPC client between two connection attempts. */
const reconnectSeconds = 120;

/** Removes an outage from an idle period. Returns 0 until the clients have had `graceSeconds` to return after it. */
function excludeOutage({ moment }: CauseContext, idleSeconds: number, graceSeconds: number): number {
  const last = findLastWritesChange(moment);
  if (last === undefined) return idleSeconds;
  const writableSeconds = last.value === 'ok' ? moment.secondsSince(last) : 0;
  // The rate is measured in blocks, so the idle period can seem to begin just after the outage.
  if (writableSeconds > idleSeconds + minIdleSeconds) return idleSeconds;
  return writableSeconds < graceSeconds ? 0 : Math.min(idleSeconds, writableSeconds);
}

function explainStaleLeases(context: CauseContext, stale: Finding): PossibleCause {
  const { view, moment, commands } = context;
  const rejected = findRejectedClient(context);
  const certificate = moment.sample.certificates?.find(({ isOfApiServer }) => isOfApiServer);
  return {
    confidence: 'high',
    headline: `Kubernetes has stopped writing${rejected ? ', and etcd rejects a TLS client' : ' to etcd'}.`,
    brief: 'Kubernetes has stopped writing',
    effect: 'etcd has quorum, but the control plane is not working.',
    support: [stale],
    // The API server also runs the compaction.
    consequences: rejected ? ['compaction-stalled', 'log-warning'] : ['compaction-stalled'],
    evidence: [
      rejected && `etcd ${rejected.evidence?.[0]}`,
      stale.text,
      view.totals.watchers === 0 && 'etcd has no watchers',
    ],
    against: 'not an idle cluster: that still renews its leases every few seconds',
    steps: [
      rejected && "Check that etcd's CA signed the API server's --etcd-certfile, and that its --etcd-cafile is that CA",
      rejected && commands.apiServer.renewCertificate,
      ...commands.apiServer.inspect,
      !rejected && commands.etcdoc('diagnose logs', 'shows whether etcd rejects the certificate of the API server'),
      certificate === undefined && "Check the expiry of the API server's --etcd-certfile",
      detail('If etcd has only just recovered, wait: the kubelet delays a restart by up to five minutes'),
    ],
  };
}

function explainBurst(context: CauseContext, kind: 'writes' | 'reads'): PossibleCause | [] {
  const burst = detectBurst(context.moment, kind);
  if (burst === undefined) return [];
  const { rate, since } = burst;
  const format = kind === 'writes' ? formatPerSecond : (bytes: number) => `${formatBytes(bytes)}B/s`;
  const factor = burst.factor === undefined ? '' : ` (${burst.factor}x the usual rate)`;
  const disk = findMaxReading(context.view.members, 'walFsyncP99');
  const activity = kind === 'writes' ? detectActivity(context.moment, burst)?.text : undefined;
  const writer = kind === 'writes' && activity === undefined ? findMainWriter(context.moment) : undefined;
  const mainWriter = writer && `mostly ${describeWriteTarget(writer)}${writer.writer ? ` by ${writer.writer}` : ''}`;
  const name = capitalize(activity ?? (kind === 'writes' ? 'write burst' : 'read burst'));
  const stats = `${capitalize(kind)} at ${format(rate.current)}${factor} since ${formatClock(since).slice(0, 5)}`;
  const fsync = disk ? ` WAL fsync p99 is ${formatSeconds(disk.value)}.` : '';
  return {
    severity: 'info',
    support: [],
    confidence: 'high',
    // The verdict comes first, because a narrow screen drops sentences from the end.
    headline: `${name}${hasWarnings(context) ? '' : ': no alerts'}. ${stats}${mainWriter ? `, ${mainWriter}` : ''}.${fsync}`,
    since,
    evidence: [describeRateChange(rate, format), disk && `WAL fsync p99 ${formatSeconds(disk.value)} at most`],
    steps: ['No action is needed during a drain, rollout or backup. Otherwise find the client'],
  };
}

const hasWarnings = ({ findings }: CauseContext): boolean => findings.some(({ severity }) => severity !== 'info');

/** An API server has dozens of watchers, one per resource. */
const minWatchers = 10;
const lookbackSeconds = [30, 60, 120, 300, 600, 1200, 2400, Number.POSITIVE_INFINITY];

function hasLostAllWatchers({ view, moment }: CauseContext): boolean {
  const hasMany = ({ metrics }: MemberSample) =>
    metrics !== undefined && (sumSeries(metrics.set, 'etcd_debugging_mvcc_watcher_total') ?? 0) >= minWatchers;
  return (
    view.totals.watchers === 0 && lookbackSeconds.some((seconds) => moment.since(seconds).sample.members.some(hasMany))
  );
}

export const runawayWriter: CauseDefinition = {
  id: 'runaway-writer',
  title: 'runaway writer',
  alertRemedy: 'Run etcdoc diagnose writers on an etcd node to find the client.',
  isInferred: true,
  outranks: ['write-burst'],
  diagnostic: 'writers',
  find: (context) => {
    const load = getFindings(context, ['write-load']);
    const support = [...load, ...getFindings(context, ['unusual-writes'])];
    const runaway = findRunawayRate(context.moment, context.alerts);
    const rate = runaway ?? getRateOverTime(context.moment, getMaxRevision);
    const isRewriting = rate !== undefined && isRewritingSameKeys(context.moment, rate);
    const hasJumped = runaway !== undefined;
    if (!hasJumped && load.every(({ severity }) => severity === 'info')) return [];
    const leader = findLeader(context.view.members);
    const growth = findMaxReading(context.view.members, 'dbGrowthBytesPerSecond');
    const busiest = findMaxReading(context.view.members, 'clientReceivedBytesPerSecond');
    const writer = findMainWriter(context.moment);
    const stopSteps = adviseStopWriter(context, writer);
    const showClients = busiest && suggestClientCheck(busiest.member);
    const gateway = explainGatewayWriter(writer);
    return {
      confidence: rateConfidence({ isGuess: !hasJumped, isConfirmed: load.length > 0 }),
      severity: 'warning',
      headline: writer ? `${describeWriter(writer)}: ${formatWriterShare(writer)}.` : describeWriteRate(runaway, load),
      brief: writer && describeWriter(writer),
      effect: 'Reads and writes work. Every write grows the database.',
      support,
      consequences: [...loadChecks, 'growth-forecast'],
      evidence: [
        runaway ? describeJump(runaway, isRewriting) : load[0]?.text,
        gateway,
        writer && describeKeys(writer, isRewriting),
        leader && describeQuota(leader),
        detail(runaway && describeRateChange(runaway, formatPerSecond, ' revisions')),
        detail(runaway && load[0]?.text),
        detail(busiest && `${busiest.member.label} receives the most client traffic, ${formatBytes(busiest.value)}/s`),
        detail(growth && growth.value > 0 && `the database grows by ${formatBytes(growth.value * 60)}/min`),
      ],
      steps: [
        ...(stopSteps.length > 0
          ? [...stopSteps, detail(showClients)]
          : [
              !gateway && leader && context.commands.writers(leader),
              showClients,
              'Throttle or stop that client before the database is full',
            ]),
        ...adviseRateLimit(context),
        ...(isRewriting ? [] : adviseObjectQuota(context)),
      ],
    };
  },
};

/** At this rate an object counts as rewritten repeatedly, regardless of the key count. */
const minRewritesPerSecond = 0.5;

/** For example, "50 objects repeatedly, such as /registry/configmaps/ci/labels-7". */
function describeKeys({ objects, keys: [first] }: WriterView, isRewriting: boolean): string | undefined {
  if (first === undefined) return undefined;
  const amount = objects >= maxKeysPerWriter ? `${maxKeysPerWriter} objects or more` : `${objects} objects`;
  const count = isRewriting || first.writesPerSecond >= minRewritesPerSecond ? `${amount} repeatedly` : amount;
  return objects === 1 ? `always the same object: ${first.key}` : `${count}, such as ${first.key}`;
}

function describeWriteRate(rate: ReturnType<typeof findRunawayRate>, load: readonly Finding[]): string {
  if (rate) return `The write rate is ${formatPerSecond(rate.current)}, up from ${formatPerSecond(rate.baseline)}.`;
  return `The write rate is above ${load.some(({ isCustomThreshold }) => isCustomThreshold) ? 'your threshold' : 'what etcd is designed for'}.`;
}

/** "the same keys are rewritten, 23x the usual rate of 2.2/s" */
function describeJump({ current, baseline }: RateOverTime, isRewriting: boolean): string {
  const comparison =
    baseline < maxIdleRate
      ? 'in a cluster that is usually idle'
      : `at ${formatInteger(Math.round(current / baseline))}x the usual rate of ${formatPerSecond(baseline)}`;
  return `${isRewriting ? 'the same keys are rewritten' : 'clients write'} ${comparison}`;
}

/** With less of the quota in use, the figure would argue against the alert. */
const minQuotaRatio = 0.5;

function describeQuota({ readings }: MemberView): string | undefined {
  const { value = 0 } = readings.quotaUsedRatio;
  if (hasNoQuota(readings.quotaUsedRatio)) return 'no quota is set: the database can fill the disk';
  return value < minQuotaRatio ? undefined : `${formatRatio(value)} of the quota is already used`;
}
