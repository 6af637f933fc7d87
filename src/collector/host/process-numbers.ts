import type { HostNumbers } from '../../model/sample/host-sample.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { countOf, namedCount } from './kernel-files.ts';

/** What `/proc/PID/stat` says of a process. */
export type ProcessStat = {
  readonly pid: number;
  readonly name: string;
  /** When it started, in ticks since the host did. With it the id tells one process from all others. */
  readonly startTicks: number;
  readonly majorFaults: number | undefined;
  readonly threads?: number | undefined;
};

/** Undefined when the process has ended or is hidden. */
export function processStat(host: HostFiles, pid: number): ProcessStat | undefined {
  // The name may hold spaces and brackets.
  const [, name, rest = ''] = /^\d+ \((.*)\) (.*)/s.exec(host.text(`/proc/${pid}/stat`) ?? '') ?? [];
  const words = rest.split(' ', 20);
  const startTicks = countOf(words[19]);
  if (name === undefined || startTicks === undefined || words[0] === 'Z') return undefined;
  return { pid, name, startTicks, majorFaults: countOf(words[9]), threads: countOf(words[17]) };
}

/** What keeps a process from running: other processes, its CPU limit, and memory that has to be read from a disk. */
export function processNumbers(host: HostFiles, { pid, majorFaults }: ProcessStat, around: Surroundings): HostNumbers {
  let [waitedNs, turns] = [0, 0];
  for (const file of around.threadFiles) {
    const text = host.text(file);
    // The thread has exited.
    if (text === undefined) continue;
    const [, waited, count] = /^\d+ (\d{1,20}) (\d{1,20})\s*$/.exec(text) ?? [];
    waitedNs += Number(waited);
    turns += Number(count);
  }
  // A kernel that does not count this writes zeros, and an unknown format gives NaN.
  const etcdTurns = turns || undefined;
  return {
    etcdWaitSeconds: etcdTurns && waitedNs / 1e9,
    etcdTurns,
    etcdThrottles: around.limitFile === undefined ? undefined : namedCount(host.text(around.limitFile), 'nr_throttled'),
    etcdMajorFaults: majorFaults,
    etcdSwappedBytes: around.swapUsedBytes === 0 ? 0 : namedCount(host.text(`/proc/${pid}/status`), 'VmSwap'),
  };
}

/** What is known already, and spares reading. */
type Surroundings = ProcessFiles & { readonly swapUsedBytes: number | undefined };

export type ProcessFiles = { readonly limitFile: string | undefined; readonly threadFiles: readonly string[] };

/** Finds the files that `processNumbers` reads. They change only with the threads and the CPU limit of the process. */
export const findProcessFiles = (host: HostFiles, pid: number): ProcessFiles => ({
  limitFile: limitFileOf(host, pid),
  threadFiles: host.list(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}/schedstat`),
});

/** The file that counts how often a process has reached its CPU limit: of its control group, or of one above it with a smaller limit. */
export function limitFileOf(host: HostFiles, pid: number): string | undefined {
  const groups = host.text(`/proc/${pid}/cgroup`) ?? '';
  const first = /^\d+:(?:[^:]*,)?cpu(?:,[^:]*)?:(.*)$/m.exec(groups)?.[1];
  const group = first ?? /^0::(.*)$/m.exec(groups)?.[1];
  // So the kernel names a group outside of those that we can see.
  if (group === undefined || group.includes('/..')) return undefined;
  const top = first === undefined ? '/sys/fs/cgroup' : '/sys/fs/cgroup/cpu';
  const names = group.split('/').filter((name) => name !== '');
  const upwards = names.map((_, up) => [top, ...names.slice(0, names.length - up)].join('/'));
  const limited = upwards.flatMap((directory) => {
    const share = shareOf(host, directory, first !== undefined);
    return share === undefined ? [] : { directory, share };
  });
  const [smallest] = limited.toSorted((a, b) => a.share - b.share);
  return `${smallest?.directory ?? upwards[0] ?? top}/cpu.stat`;
}

/** How many processors a control group may use; undefined without a limit. */
function shareOf(host: HostFiles, directory: string, isFirstVersion: boolean): number | undefined {
  const files = isFirstVersion ? ['cpu.cfs_quota_us', 'cpu.cfs_period_us'] : ['cpu.max'];
  const [quota, period] = files.flatMap((file) => host.text(`${directory}/${file}`)?.trim().split(' ')).map(countOf);
  return quota !== undefined && period ? quota / period : undefined;
}
