import { formatBytes, formatRatio } from '../basics/format.ts';
import { onHost, type Step } from '../basics/step.ts';
import { littleRoom } from '../checks/disk-space.ts';
import { lastRestart } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { lastReading } from '../metrics/past-readings.ts';
import { type MetricId, registry } from '../metrics/registry.ts';
import { freeBytesOf } from '../sample/host-sample.ts';
import type { MemberView } from '../view/view.ts';
import type { CauseContext } from './cause-row.ts';

/** A resource that a member was running out of when it exited. */
export type Lack = {
  /** If true, `summary` is a current blocker ("its disk is full"). Otherwise it describes the state at exit. */
  readonly isNow: boolean;
  readonly what: string;
  readonly why: string;
  readonly steps: readonly Step[];
};

/** Counted from the last response. Without file descriptors, etcd runs for about 30 s but cannot report them. */
const lookbackSeconds = 45;
/** Slightly more than one WAL file, because etcd frees its preallocated file on exit. */
const minFreeBytes = 70_000_000;
const maxMemoryRatio = 0.95;

/** Checks the current free disk space of an exited member, then its last readings. */
export function lackOf({ moment }: CauseContext, member: MemberView): Lack | undefined {
  const free = freeBytesOf(member.sample.host);
  if (free !== undefined && free < minFreeBytes)
    return { ...describeLowDisk(member, free), isNow: true, what: 'its disk is full' };
  const last = findMomentBeforeExit(moment, member.id);
  const readLast = (metric: MetricId) => last && lastReading(last, member.id, metric, lookbackSeconds);
  const readFree = (past: Moment | undefined) => freeBytesOf(past?.member(member.id)?.host);
  const lastFree = free ?? readFree(last?.last((past) => readFree(past) !== undefined, lookbackSeconds));
  if (lastFree !== undefined && lastFree < littleRoom.critical) return describeLowDisk(member, lastFree);
  const files = readLast('openFdsRatio') ?? 0;
  if (files > (registry.openFdsRatio.levels?.warning ?? 1)) return describeLowFds(member, files);
  const memory = readLast('hostMemoryUsedRatio') ?? 0;
  return memory >= maxMemoryRatio ? describeLowMemory(member, memory) : undefined;
}

/** Returns the reasons for all members that refuse connections, and the steps for the first one. */
export function lacksOf(context: CauseContext, down: readonly MemberView[]) {
  const exhaustions = down.flatMap((member) => {
    const exhaustion = member.sample.statusError?.code === 'port-closed' ? lackOf(context, member) : undefined;
    return exhaustion ? { ...exhaustion, label: member.label } : [];
  });
  return {
    reasons: exhaustions.map(({ label, isNow, what }) =>
      isNow ? `${label}: ${what}` : `${label} went down with ${what}`,
    ),
    steps: exhaustions[0]?.steps ?? [],
  };
}

export const findKill = (member: MemberView, remark: string): Step => onHost(member, 'dmesg | grep -i oom', remark);

function findMomentBeforeExit(moment: Moment, id: string): Moment | undefined {
  const access = moment.memberChanges(id, 'access');
  const wentDown = access.findLast(({ value }) => value === 'down');
  const restart = lastRestart(moment, id)?.sampleNumber;
  // A restart first seen when the member came back belongs to the same exit.
  const isSeparateExit = restart !== undefined && !access.some(({ sampleNumber }) => sampleNumber === restart);
  const exitSample = Math.max(wentDown?.sampleNumber ?? 0, isSeparateExit ? restart : 0);
  return moment.earlier(exitSample)?.before;
}

const describeLowDisk = (member: MemberView, free: number): Lack => ({
  isNow: false,
  what: `only ${formatBytes(free)} free on its disk`,
  why: `${formatBytes(free)} is free under its data directory; each new WAL file needs 64 MB`,
  steps: [
    `Free disk space on ${member.label}. Do not delete anything under member/`,
    onHost(member, 'df -h', 'shows which disk is full'),
  ],
});

const describeLowFds = (member: MemberView, ratio: number): Lack => ({
  isNow: false,
  what: `${formatRatio(ratio)} of its file descriptors in use`,
  why: 'etcd exits when it runs out of file descriptors, and each connection uses one',
  steps: [
    'Raise its open file limit (LimitNOFILE of its service)',
    onHost(member, 'etcdoc diagnose clients', 'once etcd is running, shows who connects'),
  ],
});

const describeLowMemory = (member: MemberView, ratio: number): Lack => ({
  isNow: false,
  what: `${formatRatio(ratio)} of its host's memory in use`,
  why: 'the kernel kills a large process when memory runs out',
  steps: [findKill(member, 'shows an OOM kill'), onHost(member, 'top -o %MEM', 'shows what uses the memory')],
});
