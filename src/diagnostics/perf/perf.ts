import { type MemberWatch, watchMembers } from '../../collector/poll/watch-members.ts';
import { formatBytes, formatCount, formatRatio } from '../../model/basics/format.ts';
import { hasNoQuota } from '../../model/basics/reading.ts';
import { alarmsRefused, refusedText } from '../../model/sample/refusal.ts';
import { diagnosisOf } from '../../model/summary/diagnosis.ts';
import { judge } from '../../model/summary/verdict.ts';
import { alarmText } from '../../model/view/alarms.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { closing } from '../../system/closing.ts';
import { errorMessage } from '../../text/errors.ts';
import {
  type Conclusion,
  type Diagnostic,
  type LoadChoice,
  notKnown,
  type Progress,
  progress,
  type WritingContext,
} from '../diagnostic.ts';
import { bytesPerPut, commonPrefix, openKeys } from './keys.ts';
import { type LoadOutcome, loads, runLoad } from './load.ts';
import { concludePerf } from './result.ts';

const usualSeconds = 60;
/** The members are looked at for so long before the load. */
const quietSeconds = 5;

/** How many writes a second the cluster takes, and what keeps it from taking more. */
export const perf: Diagnostic = {
  id: 'perf',
  title: 'Write throughput benchmark',
  effect: 'write',
  needs: 'members',
  help: `Writes a load like etcdctl check perf (--load s, m, l or xl: 150, 1000, 8000 or 15000 puts/s, for ${usualSeconds} s or --duration), names the bottleneck and deletes its keys. Asks first. Refuses if the cluster is unhealthy, an alarm is active or more than 70% of the quota is used.`,
  asks({ view, load }) {
    const { size, seconds, bytes } = planOf(load);
    if (whyNoLoad(view, bytes) !== undefined) return undefined;
    const { perSecond } = loads[size];
    return `Writes ${formatCount(perSecond)} times per second for ${seconds} s to keys under ${commonPrefix}, ${formatBytes(bytes)} in total. This slows down other clients and uses about twice that on each member's disk. The keys are deleted afterwards, and the next compaction frees their space.`;
  },
  async *run(context) {
    const { view, connection, agreed, load, signal } = context;
    const { bytes } = planOf(load);
    if (!agreed) return notRun(whyNoLoad(view, bytes) ?? 'not confirmed');
    using watch = closing(watchMembers(connection, { windowSeconds: quietSeconds, bounds: view.bounds, signal }));
    let before = view;
    // What was known when the person was asked may be old.
    for (let second = 0; second <= quietSeconds; second += 1) {
      yield progress(second, quietSeconds, 'measuring the members before the load');
      const seen = await watch.next();
      if (signal.aborted || seen === undefined) return undefined;
      const why = whyNotNow(seen, bytes);
      if (why !== undefined) return notRun(why);
      before = seen;
    }
    return yield* underLoad(before, watch, context);
  },
};

function planOf({ size = 's', seconds = usualSeconds }: LoadChoice) {
  return { size, seconds, bytes: Math.floor(loads[size].perSecond * seconds) * bytesPerPut };
}

async function* underLoad(
  before: ClusterView,
  watch: MemberWatch,
  context: WritingContext,
): AsyncGenerator<Progress, Conclusion | undefined> {
  const { load, signal } = context;
  const { size, seconds } = planOf(load);
  const voters = before.members.filter(({ role }) => role === 'leader' || role === 'follower');
  const keys = await openKeys(voters, seconds, context);
  const ending = new AbortController();
  const stop = AbortSignal.any([signal, ending.signal]);
  const [started, cpuBefore] = [performance.now(), process.cpuUsage()];
  const elapsed = () => (performance.now() - started) / 1000;
  let isRunning = true;
  const running = runLoad(loads[size], seconds, (number) => keys.put(number, stop), stop).finally(() => {
    isRunning = false;
  });
  let during = before;
  let clientCores = 0;
  let stopped: string | undefined;
  let outcome: LoadOutcome;
  let left: string | undefined;
  try {
    while (isRunning && !signal.aborted) {
      const done = Math.min(seconds, Math.round(elapsed()));
      yield progress(done, seconds, `writing load ${size}, second ${done}`);
      during = (await watch.next()) ?? during;
      watch.setWindow(Math.max(1, elapsed()));
      const { user, system } = process.cpuUsage(cpuBefore);
      clientCores = (user + system) / 1e6 / elapsed();
      if (isRunning) stopped ??= whyNotNow(during, 0);
      if (stopped !== undefined) ending.abort();
    }
    yield progress(seconds, seconds, 'deleting the keys');
  } catch (error) {
    stopped = errorMessage(error);
  } finally {
    ending.abort();
    outcome = await running;
    left = await keys.remove();
  }
  if (!signal.aborted) return concludePerf({ size, outcome, before, during, clientCores, stopped, left });
  return left === undefined ? undefined : { verdict: 'warning', summary: left, notes: [], data: { left } };
}

const notRun = (why: string) => notKnown(`no load was written: ${why}`);

/** Beyond this part of its quota a database gets no load. */
const mostUsed = 0.7;

/** Why a load that adds so many bytes is not put on this cluster; undefined when it may be. */
export function whyNoLoad(view: ClusterView, bytes: number): string | undefined {
  const { verdict } = judge(view);
  const why = whyNotNow(view, bytes);
  if (why !== undefined) return why;
  if (verdict === 'unhealthy') return `the cluster is not healthy: ${diagnosisOf(view).headline}`;
  return verdict === 'unknown' ? "the cluster's health is unknown" : undefined;
}

/** The same without judging: what also ends a load that has begun. */
function whyNotNow({ alarms, quorum, members }: ClusterView, bytes: number): string | undefined {
  const refusal = alarmsRefused({ members });
  if (refusal !== undefined) return refusedText(refusal.why);
  const [alarm] = alarms;
  if (alarm !== undefined) return `${alarmText(alarm)} is active`;
  if (quorum.state !== 'ok') return 'quorum is not confirmed';
  const voters = members.filter(({ role }) => role !== 'learner');
  const missing = voters.find(
    ({ access, role }) => access === 'down' || access === 'metrics-only' || role === 'unknown',
  );
  if (missing !== undefined) return `${missing.label} is unreachable`;
  const known = (id: 'dbSizeBytes' | 'quotaBytes') =>
    voters.flatMap(({ readings }) => (readings[id].value === undefined ? [] : [readings[id].value]));
  const [size, quota] = [Math.max(...known('dbSizeBytes')), Math.min(...known('quotaBytes'))];
  if (voters.every(({ readings }) => hasNoQuota(readings.quotaBytes))) return undefined;
  if (!Number.isFinite(size) || !Number.isFinite(quota)) return 'the database quota is unknown';
  const percent = formatRatio(mostUsed);
  if (size > quota * mostUsed)
    return `the database uses ${formatRatio(size / quota)} of its ${formatBytes(quota)} quota, and the limit for this test is ${percent}`;
  if (size + bytes > quota * mostUsed)
    return `with ${formatBytes(bytes)} more, the database would use ${formatRatio((size + bytes) / quota)} of its ${formatBytes(quota)} quota, and the limit for this test is ${percent}`;
  return undefined;
}
