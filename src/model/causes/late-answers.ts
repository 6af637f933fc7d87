import { formatCount, formatRatio, formatSeconds } from '../basics/format.ts';
import { type CommandStep, isGiven, onHost } from '../basics/step.ts';
import { peerHostOf } from '../commands/endpoint.ts';
import type { Moment } from '../history/moment.ts';
import { evaluate } from '../metrics/evaluate-recipe.ts';
import { metricContextAt } from '../metrics/evaluation.ts';
import { quantile, type Recipe, rate } from '../metrics/recipe.ts';
import { registry } from '../metrics/registry.ts';
import { hasLatePage, hasLateStatus, isLate } from '../sample/lateness.ts';
import type { MemberSample } from '../sample/sample.ts';
import type { MemberView } from '../view/view.ts';
import { accountsForDisk, fastFsyncSeconds } from './cpu-limit.ts';
import { lastFound, type Shortage } from './shortage.ts';

/**
 * That a member lacks CPU time, as it looks from another host. Status and the metrics page need no disk and no peer, and both are late. A long way
 * would delay each answer alike, and would not slow down what etcd measures inside its process.
 */
export function inferredShortage(moment: Moment, member: MemberView): Shortage | undefined {
  const last = lastLateness(moment, member.id);
  if (last === undefined) return undefined;
  const { answers, inside } = last.found;
  const late = `response times of ${member.label} vary: ${answers}`;
  const common = {
    looksLikeSlowDisk: inside !== undefined || accountsForDisk(member, 0),
    endedSeconds: last.endedSeconds,
  };
  if (inside !== undefined)
    return {
      ...common,
      what: 'all responses are slow',
      lacks: 'cpu, probably',
      needsNoFinding: true,
      evidence: [late, ...inside],
      steps: [
        showStops(member),
        "If etcd's count grows, remove its CPU limit (resources.limits.cpu, CPUQuota or --cpus)",
        showBusyHost(member),
      ],
    };
  const ping = {
    where: 'from here',
    command: `ping -c 20 ${peerHostOf(member)}`,
    remark: 'loss or high latency points to the network',
  };
  return {
    ...common,
    what: 'CPU starvation or a bad network',
    lacks: 'cpu, or a network',
    evidence: [late, 'its metrics, which would show the difference, time out'],
    steps: [
      showStops(member),
      "If etcd's count grows, remove its CPU limit (resources.limits.cpu, CPUQuota or --cpus)",
      ping,
      showBusyHost(member),
    ],
  };
}

/** It works with both versions of control groups, and also shows a limit of the pod or the slice around etcd. */
const showStops = (member: MemberView): CommandStep =>
  onHost(
    member,
    "grep -rs 'nr_throttled [1-9]' /sys/fs/cgroup --include=cpu.stat",
    "run it twice; etcd's cgroup is in /proc/PID/cgroup",
  );

const showBusyHost = (member: MemberView): CommandStep =>
  onHost(member, 'top', 'otherwise check CPU usage and steal time');

const lookedAtSeconds = 20;
/** A CPU limit stops a process for the rest of a period of 100 ms. */
const leastSpreadSeconds = 0.09;

const lastLateness = lastFound((then, id) => {
  const now = then.member(id);
  // Where the kernel tells how long the process waits, nothing has to be inferred.
  if (now === undefined || now.host?.etcdWaitSeconds !== undefined || !isLate(now)) return undefined;
  const all = then.past(lookedAtSeconds).flatMap((one) => one.member(id) ?? []);
  const samples = all.slice(all.findIndex(isLate));
  const isMostly = (holds: (one: MemberSample) => boolean, share: number) =>
    samples.filter(holds).length >= share * samples.length;
  // Answers, and not only none: a frozen member gives none, and so does one that is being defragmented.
  const times = samples.flatMap(({ status }) => status?.rttSeconds ?? []);
  if (times.length < 2 || !isMostly(hasLatePage, 0.7) || !isMostly(hasLateStatus, 0.4)) return undefined;
  // The first answer may have waited for its connection.
  const [shortest, longest] = [Math.min(...times), Math.max(...times.slice(1))];
  if (longest < Math.max(2 * shortest, shortest + leastSpreadSeconds)) return undefined;
  const pages = samples.flatMap(({ metrics }) => metrics?.seconds ?? []);
  const page = pages.length === 0 ? 'metrics timed out' : `metrics ${formatSeconds(Math.max(...pages))}`;
  const answers = `Status ${formatSeconds(shortest)} to ${formatSeconds(longest)}, ${page}`;
  const inside = slowInside(then, id);
  const isErratic = times.length >= 4 && longest >= 4 * shortest && isMostly(({ metrics }) => !metrics, 0.7);
  return inside !== undefined || isErratic ? { answers, inside } : undefined;
});

const lateHeartbeats = rate('etcd_server_heartbeat_send_failures_total');
const usualFsync = quantile(0.5, 'etcd_disk_wal_fsync_duration_seconds');
/** With more, the member has much to do, and that is the trouble. */
const most = { cores: 1, sentBytesPerSecond: 8 * 2 ** 20 };
const lateCommitSeconds = 0.05;

/** What the last metrics pages tell of work that is late inside the process, while the disk is fast and little is done. */
function slowInside(moment: Moment, id: string): readonly string[] | undefined {
  const then = moment.last((one) => one.member(id)?.metrics !== undefined, lookedAtSeconds);
  const member = then?.member(id);
  if (then === undefined || member === undefined) return undefined;
  const context = metricContextAt(then, member, lookedAtSeconds);
  const read = (recipe: Recipe) => evaluate(recipe, context).value;
  const [cores, fsync] = [read(registry.cpuCores.recipe), read(usualFsync)];
  const isAtWork = (read(registry.clientSentBytesPerSecond.recipe) ?? 0) >= most.sentBytesPerSecond;
  if (cores === undefined || cores >= most.cores || isAtWork || (fsync ?? 0) > fastFsyncSeconds) return undefined;
  const [beats = 0, applies = 0, commit = 0] = [
    lateHeartbeats,
    registry.slowApplyPerSecond.recipe,
    registry.backendCommitP99.recipe,
  ].map(read);
  const [late] = [
    beats > 0 && `${formatCount(beats)} heartbeats per second are late`,
    applies > 0 && `${formatCount(applies)} requests per second are slow`,
    commit >= lateCommitSeconds && `commits take ${formatSeconds(commit)} (p99)`,
  ].filter(isGiven);
  const disk = fsync === undefined ? '' : `not its disk (fsync ${formatSeconds(fsync)}), `;
  return late === undefined
    ? undefined
    : [`not only the network: inside etcd, ${late}`, `${disk}not its load (${formatRatio(cores)} of a CPU)`];
}
