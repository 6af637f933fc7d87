import { formatDuration } from '../basics/format.ts';
import { type Check, remedies } from './check.ts';

export const fileSystemHungCheck: Check = {
  id: 'file-system-hung',
  title: 'hung file system',
  reads:
    "the duration of etcdoc's own reads of the data directory, the WAL and the server log on this host (limit: 2 s)",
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
      text: `file system (${type}) is not responding: a read of ${path} has been blocked for ${formatDuration(seconds)}`,
      remedy: remedies['file-system-hung'],
      source: 'etcd stops at its next write to a hung file system',
    })),
  unmeasured: () => [],
  notApplicable: (members) =>
    members.some(({ sample: { host } }) => host?.diskBytes !== undefined && host.from === undefined)
      ? undefined
      : 'no member runs on this host, or its files cannot be read',
  cleared: (_, after) => `file system is responding again ${after}`,
};
