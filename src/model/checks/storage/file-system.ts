import { formatBytes, formatDuration } from '../../../util/format.ts';
import { unknownReasons } from '../../core/reading.ts';
import { findBreachedLevel } from '../../metrics/thresholds.ts';
import { getFreeDiskBytes } from '../../sample/host-sample.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, sharedRemedies } from '../check.ts';

const mebibyte = 1024 * 1024;
/** In bytes rather than percent, because a large disk that is 91% full can last for years. */
export const freeSpaceThresholds = { warning: 512 * mebibyte, critical: 128 * mebibyte, below: true } as const;

export const diskSpaceCheck: Check = {
  id: 'disk-space',
  title: 'low disk space',
  alertText: 'the disk of the data directory or the WAL is almost full',
  alertRemedy: "Free space on that disk, but leave etcd's files alone. etcd exits when the disk is full.",
  unit: 'bytes',
  runbook: 'host-resources',
  standingUpTo: 'warning',
  diagnostic: 'disk',
  inputs: "free space under the data directory and the WAL, read on each member's host",
  levels: freeSpaceThresholds,
  clearSeconds: 10,
  formatPassed: (member) =>
    isFreeSpaceKnown(member) ? `${formatBytes(getFreeDiskBytes(member.sample.host) ?? 0)} free` : undefined,
  evaluateMember: ({ sample }, { thresholds }) => {
    const free = getFreeDiskBytes(sample.host);
    const breach = free === undefined ? undefined : findBreachedLevel(free, thresholds);
    if (free === undefined || breach === undefined) return undefined;
    return {
      ...breach,
      value: free,
      unit: 'bytes',
      text: `disk is ${free < mebibyte ? 'full' : 'almost full'}: ${formatBytes(free)} free`,
      past: { text: `disk had only ${formatBytes(free)} free` },
      remedy: 'Free space on the disk of its data directory. Do not delete anything under member/.',
      source: 'etcd needs 64 MB for each new WAL file, and exits without it',
    };
  },
  notApplicable: (members) => (members.some(isFreeSpaceKnown) ? undefined : "needs etcdoc on a member's host"),
  unmeasured: ({ members }) =>
    members
      .filter((member) => members.some(isFreeSpaceKnown) && !isFreeSpaceKnown(member) && member.role !== 'unstarted')
      .map(({ id, label }) => ({ subject: id, subjectName: label, text: unknownReasons['no-host'].text })),
  isInconclusive: (_, member) => member !== undefined && !isFreeSpaceKnown(member),
  formatCleared: () => 'disk has free space again',
};

const isFreeSpaceKnown = ({ sample }: MemberView): boolean => getFreeDiskBytes(sample.host) !== undefined;

export const fileSystemHungCheck: Check = {
  id: 'file-system-hung',
  title: 'hung file system',
  alertText: "a file system with etcd's data or log is not responding",
  runbook: 'slow-disk',
  alertGroup: 'availability',
  inputs: "etcdoc's own accesses to the local data directory, WAL and server log (limit: 2 s)",
  clearSeconds: 10,
  evaluate: (_, { moment }) =>
    (moment.sample.hungFileSystems ?? []).map(({ mountPoint, type, path, seconds }) => ({
      // Each daemon reports the files of its own host.
      subjectType: 'file',
      subject: mountPoint,
      subjectName: mountPoint,
      severity: 'warning',
      value: seconds,
      unit: 'seconds',
      text: `file system (${type}) is not responding: an access to ${path} has been blocked for ${formatDuration(seconds)}`,
      remedy: sharedRemedies['file-system-hung'],
      source: 'etcd stops at its next write to a hung file system',
    })),
  unmeasured: () => [],
  notApplicable: (members) =>
    members.some(({ sample: { host } }) => host?.diskBytes !== undefined && host.from === undefined)
      ? undefined
      : 'no member runs on this host, or its files cannot be read',
  formatCleared: (_, after) => `file system is responding again ${after}`,
};
