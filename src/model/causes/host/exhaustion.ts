import { formatBytes, formatRatio } from '../../../util/format.ts';
import { freeSpaceThresholds } from '../../checks/storage/file-system.ts';
import { onHost, type Step } from '../../core/step.ts';
import { isDowntime, listEpisodes } from '../../history/episodes/episodes.ts';
import type { Moment } from '../../history/moment.ts';
import { findLastReading } from '../../metrics/read-metric.ts';
import { type MetricId, metricRegistry } from '../../metrics/registry.ts';
import { getFreeDiskBytes } from '../../sample/host-sample.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext } from '../cause-definition.ts';

/** A resource that a member was running out of when it exited. */
export type Exhaustion = {
  /** If true, `summary` is a current blocker ("its disk is full"). Otherwise it describes the state at exit. */
  readonly isCurrent: boolean;
  readonly summary: string;
  readonly evidence: string;
  readonly steps: readonly Step[];
};

/** Counted from the last response. Without file descriptors, etcd runs for about 30 s but cannot report them. */
const lookbackSeconds = 45;
/** Slightly more than one WAL file, because etcd frees its preallocated file on exit. */
const minFreeBytes = 70_000_000;
const maxMemoryRatio = 0.95;

/** Checks the current free disk space of an exited member, then its last readings. */
export function findExhaustion({ moment }: CauseContext, member: MemberView): Exhaustion | undefined {
  const free = getFreeDiskBytes(member.sample.host);
  if (free !== undefined && free < minFreeBytes)
    return { ...describeLowDisk(member, free), isCurrent: true, summary: 'its disk is full' };
  const last = findMomentBeforeExit(moment, member.id);
  const readLast = (metric: MetricId) => last && findLastReading(last, member.id, metric, lookbackSeconds);
  const readFree = (past: Moment | undefined) => getFreeDiskBytes(past?.member(member.id)?.host);
  const lastFree = free ?? readFree(last?.findLast((past) => readFree(past) !== undefined, lookbackSeconds));
  if (lastFree !== undefined && lastFree < freeSpaceThresholds.critical) return describeLowDisk(member, lastFree);
  const fdRatio = readLast('openFdsRatio') ?? 0;
  if (fdRatio > (metricRegistry.openFdsRatio.levels?.warning ?? 1)) return describeLowFds(member, fdRatio);
  const memoryRatio = readLast('hostMemoryUsedRatio') ?? 0;
  return memoryRatio >= maxMemoryRatio ? describeLowMemory(member, memoryRatio) : undefined;
}

/** Returns the reasons for all members that refuse connections, and the steps for the first one. */
export function describeExhaustions(context: CauseContext, down: readonly MemberView[]) {
  const exhaustions = down.flatMap((member) => {
    const exhaustion = member.sample.statusError?.code === 'port-closed' ? findExhaustion(context, member) : undefined;
    return exhaustion ? { ...exhaustion, label: member.label } : [];
  });
  return {
    reasons: exhaustions.map(({ label, isCurrent, summary }) =>
      isCurrent ? `${label}: ${summary}` : `${label} went down with ${summary}`,
    ),
    steps: exhaustions[0]?.steps ?? [],
  };
}

export const suggestOomCheck = (member: Pick<MemberView, 'label'>): Step =>
  onHost(member, 'dmesg | grep -i oom', 'shows an OOM kill');

function findMomentBeforeExit(moment: Moment, id: string): Moment | undefined {
  const episode = listEpisodes(moment, id).findLast(isDowntime);
  return episode && moment.earlier(episode.start.sampleNumber)?.previous;
}

const describeLowDisk = (member: MemberView, free: number): Exhaustion => ({
  isCurrent: false,
  summary: `only ${formatBytes(free)} free on its disk`,
  evidence: `${formatBytes(free)} is free under its data directory; each new WAL file needs 64 MB`,
  steps: [
    `Free disk space on ${member.label}. Do not delete anything under member/`,
    onHost(member, 'df -h', 'shows which disk is full'),
  ],
});

const describeLowFds = (member: MemberView, ratio: number): Exhaustion => ({
  isCurrent: false,
  summary: `${formatRatio(ratio)} of its file descriptors in use`,
  evidence: 'etcd exits when it runs out of file descriptors, and each connection uses one',
  steps: [
    'Raise its open file limit (LimitNOFILE of its service)',
    onHost(member, 'etcdoc diagnose clients', 'once etcd is running, shows who connects'),
  ],
});

const describeLowMemory = (member: MemberView, ratio: number): Exhaustion => ({
  isCurrent: false,
  summary: `${formatRatio(ratio)} of its host's memory in use`,
  evidence: 'the kernel kills a large process when memory runs out',
  steps: [suggestOomCheck(member), onHost(member, 'top -o %MEM', 'shows what uses the memory')],
});
