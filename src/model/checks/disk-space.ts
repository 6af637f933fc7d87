import { formatBytes } from '../basics/format.ts';
import { unknownReasons } from '../basics/reading.ts';
import { exceededBound } from '../metrics/thresholds.ts';
import { freeBytesOf } from '../sample/host-sample.ts';
import type { MemberView } from '../view/view.ts';
import type { Check } from './check.ts';

const mebibyte = 1024 * 1024;
/** Bytes, not a share: a large disk that is used to 91% has room for years. */
export const littleRoom = { warning: 512 * mebibyte, critical: 128 * mebibyte, below: true } as const;

export const diskSpaceCheck: Check = {
  id: 'disk-space',
  title: 'low disk space',
  diagnostic: 'disk',
  reads: "free space under the data directory and the WAL, read on each member's host",
  levels: littleRoom,
  clearSeconds: 10,
  shows: (member) => (isKnown(member) ? `${formatBytes(freeBytesOf(member.sample.host) ?? 0)} free` : undefined),
  ofMember: ({ sample }, { bounds }) => {
    const free = freeBytesOf(sample.host);
    const breach = free === undefined ? undefined : exceededBound(free, bounds);
    if (free === undefined || breach === undefined) return undefined;
    return {
      ...breach,
      value: free,
      unit: 'bytes',
      text: `disk is ${free < mebibyte ? 'full' : 'almost full'}: ${formatBytes(free)} free`,
      remedy: 'Free space on the disk of its data directory. Do not delete anything under member/.',
      source: 'etcd needs 64 MB for each new WAL file, and exits without it',
    };
  },
  notApplicable: (members) => (members.some(isKnown) ? undefined : "needs etcdoc on a member's host"),
  unmeasured: ({ members }) =>
    members
      .filter((member) => members.some(isKnown) && !isKnown(member) && member.role !== 'unstarted')
      .map(({ id, label }) => ({ subject: id, subjectName: label, text: unknownReasons['no-host'].text })),
  unknown: (_, member) => member !== undefined && !isKnown(member),
  cleared: () => 'disk has free space again',
};

const isKnown = ({ sample }: MemberView): boolean => freeBytesOf(sample.host) !== undefined;
