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
    evidence: [`each time ${member.label} has work, it waits ${formatSeconds(wait)} for a processor`, ...busy.evidence],
    looksLikeSlowDisk: accountsForDisk(member, wait),
  };
}

function lacksProcessors(member: MemberView, busy: number | undefined): Shortage {
  return {
    what: 'the host is busy',
    lacks: 'cpu',
    evidence: busy === undefined ? [] : [`the processors of the host work ${formatRatio(busy)} of the time`],
    steps: [
      onHost(member, 'top', 'who takes the processors'),
      'move that work to another host, or let etcd go first: resources.requests.cpu of its pod, or CPUWeight of its service',
    ],
  };
}

function swapsEtcd(member: MemberView): Shortage | undefined {
  const { majorFaultsPerSecond, swappedBytes } = member.readings;
  const [faults, bytes] = [majorFaultsPerSecond.value ?? 0, swappedBytes.value ?? 0];
  const swaps = lacksMemory(member);
  if (swaps === undefined || faults < least.faultsPerSecond || bytes === 0) return undefined;
  const own = `${formatBytes(bytes)} of etcd lie in swap, and it waits for a disk to bring ${formatCount(faults)} pages a second`;
  return { ...swaps, evidence: [own, ...swaps.evidence], looksLikeSlowDisk: true };
}

function lacksMemory(member: MemberView): Shortage | undefined {
  const pages = member.readings.hostSwapPagesPerSecond.value ?? 0;
  if (pages < least.swapPagesPerSecond) return undefined;
  return {
    what: 'the host swaps',
    lacks: 'memory',
    evidence: [`the host moves ${formatCount(pages)} pages a second to and from swap`],
    steps: [
      onHost(member, 'top -o %MEM', 'who takes the memory'),
      'move that work to another host, or add memory; MemorySwapMax=0 keeps the service of etcd out of swap',
    ],
  };
}

/** Stolen time is not counted as a wait of any thread. The other numbers of the host count only where those of etcd cannot be read. */
export function guessedShortage(member: MemberView): Shortage | undefined {
  const { hostCpuStolenRatio, hostCpuRatio, cpuWaitSeconds, swappedBytes } = member.readings;
  const [stolen, busy] = [hostCpuStolenRatio.value ?? 0, hostCpuRatio.value ?? 0];
  if (stolen >= least.stolenRatio)
    return {
      what: 'other virtual machines take it',
      lacks: 'cpu',
      evidence: [`${formatRatio(stolen)} of the time of its processors is stolen`],
      steps: [
        onHost(member, 'top', 'st is the stolen time'),
        'give this machine processors of its own, or move it; in a cloud, see whether its CPU credits are used up',
      ],
    };
  const swaps = swappedBytes.value === undefined ? lacksMemory(member) : undefined;
  const isBusy = cpuWaitSeconds.value === undefined && busy + stolen >= least.busyRatio;
  return swaps ?? (isBusy ? lacksProcessors(member, busy) : undefined);
}
