import { formatBytes, formatCount, formatRatio, formatSeconds } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { evaluateHostRate } from '../metrics/evaluate-host.ts';
import { metricContextAt } from '../metrics/evaluation.ts';
import type { MemberView } from '../view/view.ts';
import type { CauseContext } from './cause-row.ts';
import { accountsForDisk, leastWaitedSeconds, limitShortage } from './cpu-limit.ts';
import type { Shortage } from './shortage.ts';

/** What the kernel has measured of the process of a member: that it waits for memory, or for a processor. */
export function measuredShortage(context: CauseContext, member: MemberView): Shortage | undefined {
  const limit = limitShortage(context.moment, member);
  // The waits in the window are those at the limit, also when that is over.
  if (limit?.endedSeconds !== undefined) return swapsEtcd(member);
  const waits = keepsEtcdWaiting(context, member);
  return swapsEtcd(member) ?? (limit && waits ? { ...limit, isSlight: false } : (limit ?? waits));
}

const least = {
  /** For each turn on a processor. Where there is more work than processors, but etcd gets its share, it is a few ms at most. */
  waitSeconds: 0.015,
  stolenRatio: 0.5,
  busyRatio: 0.95,
  /** 1 MiB with pages of the usual size. */
  swapPagesPerSecond: 256,
  faultsPerSecond: 10,
};

function keepsEtcdWaiting({ moment, view }: CauseContext, member: MemberView): Shortage | undefined {
  const wait = member.readings.cpuWaitSeconds.value ?? 0;
  if (wait < least.waitSeconds) return undefined;
  const waited = evaluateHostRate('etcdWaitSeconds', metricContextAt(moment, member.sample, view.windowSeconds));
  if ((waited.value ?? 0) < leastWaitedSeconds) return undefined;
  const busy = lacksProcessors(member, member.readings.hostCpuRatio.value);
  return {
    ...busy,
    evidence: [`${member.label} waits ${formatSeconds(wait)} for a CPU each time it is runnable`, ...busy.evidence],
    looksLikeSlowDisk: accountsForDisk(member, wait),
  };
}

export function lacksProcessors(member: MemberView, busy: number | undefined): Shortage {
  return {
    what: 'the host is overloaded',
    lacks: 'cpu',
    evidence: busy === undefined ? [] : [`host CPU usage is ${formatRatio(busy)}`],
    steps: [
      'Move other work off the host, or give etcd priority (resources.requests.cpu for a pod, CPUWeight for a service)',
      onHost(member, 'top', 'shows what uses the CPU'),
    ],
  };
}

function swapsEtcd(member: MemberView): Shortage | undefined {
  const { majorFaultsPerSecond, swappedBytes } = member.readings;
  const [faults, bytes] = [majorFaultsPerSecond.value ?? 0, swappedBytes.value ?? 0];
  const swaps = lacksMemory(member);
  if (swaps === undefined || faults < least.faultsPerSecond || bytes === 0) return undefined;
  const own = `${formatBytes(bytes)} of etcd's memory is swapped out, with ${formatCount(faults)} major page faults per second`;
  return { ...swaps, evidence: [own, ...swaps.evidence], looksLikeSlowDisk: true };
}

function lacksMemory(member: MemberView): Shortage | undefined {
  const pages = member.readings.hostSwapPagesPerSecond.value ?? 0;
  if (pages < least.swapPagesPerSecond) return undefined;
  return {
    what: 'the host is swapping',
    lacks: 'memory',
    evidence: [`the host swaps ${formatCount(pages)} pages per second`],
    steps: [
      'Move other work off the host, or add memory. MemorySwapMax=0 keeps the etcd service out of swap',
      onHost(member, 'top -o %MEM', 'shows what uses the memory'),
    ],
  };
}

/** Stolen time is not counted as a wait of any thread. The other numbers of the host count only where those of etcd cannot be read. */
export function guessedShortage(member: MemberView): Shortage | undefined {
  const { hostCpuStolenRatio, hostCpuRatio, cpuWaitSeconds, swappedBytes } = member.readings;
  const [stolen, busy] = [hostCpuStolenRatio.value ?? 0, hostCpuRatio.value ?? 0];
  if (stolen >= least.stolenRatio)
    return {
      what: 'CPU steal is high',
      lacks: 'cpu',
      evidence: [`CPU steal time is ${formatRatio(stolen)}`],
      steps: [
        'Give this VM dedicated CPUs, or move it. In a cloud, check its CPU credits',
        onHost(member, 'top', 'st is the steal time'),
      ],
    };
  const swaps = swappedBytes.value === undefined ? lacksMemory(member) : undefined;
  const isBusy = cpuWaitSeconds.value === undefined && isSaturated(member);
  return swaps ?? (isBusy ? lacksProcessors(member, busy) : undefined);
}

export const isSaturated = ({ readings }: MemberView): boolean =>
  (readings.hostCpuRatio.value ?? 0) + (readings.hostCpuStolenRatio.value ?? 0) >= least.busyRatio;
