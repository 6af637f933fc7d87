import { type MemberWatch, watchMembers } from '../../../collector/poll/watch-members.ts';
import { perfKeyPrefix } from '../../../etcd/transport/key-write.ts';
import { hasNoQuota } from '../../../model/core/reading.ts';
import { findAlarmDenial, formatDenial } from '../../../model/sample/connection-errors.ts';
import { getDiagnosis } from '../../../model/summary/diagnosis.ts';
import { assessCluster } from '../../../model/summary/verdict.ts';
import { formatAlarm } from '../../../model/view/alarms.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { toDisposable } from '../../../system/disposable.ts';
import { createProgress, type Progress } from '../../../system/progress.ts';
import { errorMessage } from '../../../text/errors.ts';
import { formatBytes, formatCount, formatRatio } from '../../../util/format.ts';
import {
  type Conclusion,
  concludeUnknown,
  type Diagnostic,
  type LoadOptions,
  type WritingContext,
} from '../diagnostic.ts';
import { bytesPerPut, createPerfKeys } from './keys.ts';
import { type LoadOutcome, perfLoads, runLoad } from './load.ts';
import { concludePerf, type PerfData } from './result.ts';

const defaultSeconds = 60;
/** How long the members are measured before the load starts. */
const baselineSeconds = 5;
/** The load must not fill the database beyond this share of its quota. */
const maxQuotaRatio = 0.7;

/** A canceled run reports only the keys that it could not delete. */
type PerfRunData = PerfData | Pick<PerfData, 'left'>;

export const perfDiagnostic: Diagnostic<PerfRunData> = {
  id: 'perf',
  title: 'Write throughput benchmark',
  summary: 'benchmark the write throughput of the cluster (writes keys)',
  effect: 'write',
  needs: 'members',
  usesRates: true,
  help: `Writes a load like etcdctl check perf (--load s, m, l or xl: 150, 1000, 8000 or 15000 puts/s, for ${defaultSeconds} s or --duration), names the bottleneck and deletes its keys. Asks first. Refuses if the cluster is unhealthy, an alarm is active or more than 70% of the quota is used.`,
  flags: ['--load', '--duration', '--yes'],
  examples: [
    ['Run the smallest load', 'etcdoc diagnose perf'],
    ['Write 1000 puts/s for 30 seconds', 'etcdoc diagnose perf --load m --duration 30s'],
  ],
  getPrompt({ view, load }) {
    const { size, seconds, bytes } = planLoad(load);
    if (findLoadBlocker(view, bytes) !== undefined) return undefined;
    const { perSecond } = perfLoads[size];
    return `Writes ${formatCount(perSecond)} times per second for ${seconds} s to keys under ${perfKeyPrefix}, ${formatBytes(bytes)} in total. This slows down other clients and uses about twice that on each member's disk. The keys are deleted afterwards, and the next compaction frees their space.`;
  },
  async *run(context) {
    const { view, connection, confirmed, load, signal } = context;
    const { bytes } = planLoad(load);
    if (!confirmed) return concludeNotRun(findLoadBlocker(view, bytes) ?? 'not confirmed');
    using watch = toDisposable(
      watchMembers(connection, { windowSeconds: baselineSeconds, levelOverrides: view.levelOverrides, signal }),
    );
    let before = view;
    // Check again, because the cluster can have changed while the prompt was open.
    for (let second = 0; second <= baselineSeconds; second += 1) {
      yield createProgress(second, baselineSeconds, 'measuring the members before the load');
      const latest = await watch.next();
      if (signal.aborted || latest === undefined) return undefined;
      const blocker = findStopReason(latest, bytes);
      if (blocker !== undefined) return concludeNotRun(blocker);
      before = latest;
    }
    return yield* runBenchmark(before, watch, context);
  },
};

function planLoad({ size = 's', seconds = defaultSeconds }: LoadOptions) {
  return { size, seconds, bytes: Math.floor(perfLoads[size].perSecond * seconds) * bytesPerPut };
}

async function* runBenchmark(
  before: ClusterView,
  watch: MemberWatch,
  context: WritingContext,
): AsyncGenerator<Progress, Conclusion<PerfRunData> | undefined> {
  const { load, signal } = context;
  const { size, seconds } = planLoad(load);
  const voters = before.members.filter(({ role }) => role === 'leader' || role === 'follower');
  const keys = await createPerfKeys(voters, seconds, context);
  const controller = new AbortController();
  const stop = AbortSignal.any([signal, controller.signal]);
  const [started, cpuBefore] = [performance.now(), process.cpuUsage()];
  const elapsed = () => (performance.now() - started) / 1000;
  let isRunning = true;
  const running = runLoad(perfLoads[size], seconds, (index) => keys.put(index, stop), stop).finally(() => {
    isRunning = false;
  });
  let during = before;
  let clientCores = 0;
  let stopReason: string | undefined;
  let outcome: LoadOutcome;
  let cleanupError: string | undefined;
  try {
    while (isRunning && !signal.aborted) {
      const done = Math.min(seconds, Math.round(elapsed()));
      yield createProgress(done, seconds, `writing load ${size}, second ${done}`);
      during = (await watch.next()) ?? during;
      watch.setWindow(Math.max(1, elapsed()));
      const { user, system } = process.cpuUsage(cpuBefore);
      clientCores = (user + system) / 1e6 / elapsed();
      if (isRunning) stopReason ??= findStopReason(during, 0);
      if (stopReason !== undefined) controller.abort();
    }
    yield createProgress(seconds, seconds, 'deleting the keys');
  } catch (error) {
    stopReason = errorMessage(error);
  } finally {
    controller.abort();
    outcome = await running;
    cleanupError = await keys.remove();
  }
  if (!signal.aborted) return concludePerf({ size, outcome, before, during, clientCores, stopReason, cleanupError });
  return cleanupError === undefined
    ? undefined
    : { level: 'warning', headline: cleanupError, steps: [], data: { left: cleanupError } };
}

const concludeNotRun = (blocker: string) => concludeUnknown(`no load was written: ${blocker}`);

/** Returns why a load of this size must not run, or undefined if it is safe. */
export function findLoadBlocker(view: ClusterView, bytes: number): string | undefined {
  const { verdict } = assessCluster(view);
  const blocker = findStopReason(view, bytes);
  if (blocker !== undefined) return blocker;
  if (verdict === 'unhealthy') return `the cluster is not healthy: ${getDiagnosis(view).headline}`;
  return verdict === 'unknown' ? "the cluster's health is unknown" : undefined;
}

/** The blockers that do not depend on findings. These also stop a running load. */
function findStopReason({ alarms, quorum, members }: ClusterView, bytes: number): string | undefined {
  const denial = findAlarmDenial({ members });
  if (denial !== undefined) return formatDenial(denial.reason);
  const [alarm] = alarms;
  if (alarm !== undefined) return `${formatAlarm(alarm)} is active`;
  if (quorum.state !== 'ok') return 'quorum is not confirmed';
  const voters = members.filter(({ role }) => role !== 'learner');
  const missing = voters.find(({ access, role }) => (access !== 'full' && access !== 'api-only') || role === 'unknown');
  if (missing !== undefined) return `${missing.label} is unreachable`;
  const listValues = (id: 'dbSizeBytes' | 'quotaBytes') => voters.flatMap(({ readings }) => readings[id].value ?? []);
  const [size, quota] = [Math.max(...listValues('dbSizeBytes')), Math.min(...listValues('quotaBytes'))];
  if (voters.every(({ readings }) => hasNoQuota(readings.quotaBytes))) return undefined;
  if (!Number.isFinite(size) || !Number.isFinite(quota)) return 'the database quota is unknown';
  const limit = formatRatio(maxQuotaRatio);
  if (size > quota * maxQuotaRatio)
    return `the database uses ${formatRatio(size / quota)} of its ${formatBytes(quota)} quota, and the limit for this test is ${limit}`;
  if (size + bytes > quota * maxQuotaRatio)
    return `with ${formatBytes(bytes)} more, the database would use ${formatRatio((size + bytes) / quota)} of its ${formatBytes(quota)} quota, and the limit for this test is ${limit}`;
  return undefined;
}
