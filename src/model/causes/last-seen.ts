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

/** What a member was about to run out of when it ended. */
export type Lack = {
  /** Whether it is so now, and keeps it from running: "its disk is full". Else what it ended with: "87% of its file descriptors in use". */
  readonly isNow: boolean;
  readonly what: string;
  readonly why: string;
  readonly steps: readonly Step[];
};

/** What was seen earlier than this before its last answer says nothing of its end. Without file descriptors it goes on for half a minute, and counts them no more. */
const shortlySeconds = 45;
/** A little more than a file of its log: as it ends, etcd gives back the one that it has prepared. */
const noRoomBytes = 70_000_000;
const mostMemoryRatio = 0.95;

/** What a member lacks that has ended, by its disk as it is now, or by what was last seen of it. */
export function lackOf({ moment }: CauseContext, member: MemberView): Lack | undefined {
  const free = freeBytesOf(member.sample.host);
  if (free !== undefined && free < noRoomBytes)
    return { ...lackOfRoom(member, free), isNow: true, what: 'its disk is full' };
  const last = lastAnswerBeforeEnd(moment, member.id);
  const lastSeen = (metric: MetricId) => last && lastReading(last, member.id, metric, shortlySeconds);
  const freeAt = (then: Moment | undefined) => freeBytesOf(then?.member(member.id)?.host);
  const freeThen = free ?? freeAt(last?.last((then) => freeAt(then) !== undefined, shortlySeconds));
  if (freeThen !== undefined && freeThen < littleRoom.critical) return lackOfRoom(member, freeThen);
  const files = lastSeen('openFdsRatio') ?? 0;
  if (files > (registry.openFdsRatio.levels?.warning ?? 1)) return lackOfFiles(member, files);
  const memory = lastSeen('hostMemoryUsedRatio') ?? 0;
  return memory >= mostMemoryRatio ? lackOfMemory(member, memory) : undefined;
}

/** Of several members that are gone: what those lacked that refuse connections, as reasons, and the steps for the first of them. */
export function lacksOf(context: CauseContext, gone: readonly MemberView[]) {
  const lacks = gone.flatMap((member) => {
    const lack = member.sample.statusError?.code === 'port-closed' ? lackOf(context, member) : undefined;
    return lack ? { ...lack, label: member.label } : [];
  });
  return {
    reasons: lacks.map(({ label, isNow, what }) => (isNow ? `${label}: ${what}` : `${label} went down with ${what}`)),
    steps: lacks[0]?.steps ?? [],
  };
}

/** Shows whether the kernel has ended a process for want of memory. */
export const findKill = (member: MemberView, remark: string): Step => onHost(member, 'dmesg | grep -i oom', remark);

function lastAnswerBeforeEnd(moment: Moment, id: string): Moment | undefined {
  const access = moment.memberChanges(id, 'access');
  const away = access.findLast(({ value }) => value === 'down');
  const restart = lastRestart(moment, id)?.sampleNumber;
  // A restart that was first seen with its return is the same end.
  const isOwnEnd = restart !== undefined && !access.some(({ sampleNumber }) => sampleNumber === restart);
  const end = Math.max(away?.sampleNumber ?? 0, isOwnEnd ? restart : 0);
  return moment.earlier(end)?.before;
}

const lackOfRoom = (member: MemberView, free: number): Lack => ({
  isNow: false,
  what: `only ${formatBytes(free)} free on its disk`,
  why: `${formatBytes(free)} is free under its data directory; each new WAL file needs 64 MB`,
  steps: [
    `Free disk space on ${member.label}. Do not delete anything under member/`,
    onHost(member, 'df -h', 'shows which disk is full'),
  ],
});

const lackOfFiles = (member: MemberView, ratio: number): Lack => ({
  isNow: false,
  what: `${formatRatio(ratio)} of its file descriptors in use`,
  why: 'etcd exits when it runs out of file descriptors, and each connection uses one',
  steps: [
    'Raise its open file limit (LimitNOFILE of its service)',
    onHost(member, 'etcdoc diagnose clients', 'once etcd is running, shows who connects'),
  ],
});

const lackOfMemory = (member: MemberView, ratio: number): Lack => ({
  isNow: false,
  what: `${formatRatio(ratio)} of its host's memory in use`,
  why: 'the kernel kills a large process when memory runs out',
  steps: [findKill(member, 'shows an OOM kill'), onHost(member, 'top -o %MEM', 'shows what uses the memory')],
});
