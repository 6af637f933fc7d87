import type { EtcdProcess, HostStats } from '../../model/sample/host-sample.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { findProcCount, parseProcCount, ticksPerSecond } from './kernel-files.ts';

/** Fields of `/proc/PID/stat`. */
export type ProcessStat = {
  readonly pid: number;
  readonly name: string;
  /** Start time in ticks since boot. Together with the PID, it identifies the process. */
  readonly startTicks: number;
  readonly majorFaults: number | undefined;
  readonly threads?: number | undefined;
};

type ProcessContext = ProcessFiles & { readonly swapUsedBytes: number | undefined };

export type ProcessFiles = { readonly cpuStatFile: string | undefined; readonly threadFiles: readonly string[] };

/** Returns undefined if the process has exited or is hidden. */
export function readProcessStat(host: HostFiles, pid: number): ProcessStat | undefined {
  // The name can contain spaces and parentheses.
  const [, name, rest = ''] = /^\d+ \((.*)\) (.*)/s.exec(host.text(`/proc/${pid}/stat`) ?? '') ?? [];
  const fields = rest.split(' ', 20);
  const startTicks = parseProcCount(fields[19]);
  if (name === undefined || startTicks === undefined || fields[0] === 'Z') return undefined;
  return { pid, name, startTicks, majorFaults: parseProcCount(fields[9]), threads: parseProcCount(fields[17]) };
}

/** When a process started, in wall ms. NaN if it has exited. */
export function readProcessStart(host: HostFiles, pid: number | undefined): number {
  const startTicks = pid === undefined ? undefined : readProcessStat(host, pid)?.startTicks;
  const ageSeconds = Number.parseFloat(host.text('/proc/uptime') ?? '') - (startTicks ?? Number.NaN) / ticksPerSecond;
  return Date.now() - ageSeconds * 1000;
}

/** Reads every thread, because the main thread of a Go program sleeps while another one waits for the disk. */
export function readProcessState(host: HostFiles, pid: number): EtcdProcess {
  const states = host
    .list(`/proc/${pid}/task`)
    .map((id) => /^\d+ \(.*\) (\S)/s.exec(host.text(`/proc/${pid}/task/${id}/stat`) ?? '')?.[1]);
  if (states.includes('T')) return { pid, state: 'stopped' };
  return { pid, state: states.includes('D') ? 'disk-wait' : 'running' };
}

/** Reads the counters that show why a process stalls: run queue wait, CPU throttling and paging. */
export function readStallStats(host: HostFiles, { pid, majorFaults }: ProcessStat, context: ProcessContext): HostStats {
  let [waitedNs, timeslices] = [0, 0];
  for (const file of context.threadFiles) {
    const text = host.text(file);
    // The thread has exited.
    if (text === undefined) continue;
    const [, waited, count] = /^\d+ (\d{1,20}) (\d{1,20})\s*$/.exec(text) ?? [];
    waitedNs += Number(waited);
    timeslices += Number(count);
  }
  // A kernel that does not count this writes zeros, and an unknown format gives NaN.
  const hasTimeslices = timeslices > 0;
  return {
    etcdWaitSeconds: hasTimeslices ? waitedNs / 1e9 : undefined,
    etcdTurns: hasTimeslices ? timeslices : undefined,
    etcdThrottles:
      context.cpuStatFile === undefined ? undefined : findProcCount(host.text(context.cpuStatFile), 'nr_throttled'),
    etcdMajorFaults: majorFaults,
    etcdSwappedBytes: context.swapUsedBytes === 0 ? 0 : findProcCount(host.text(`/proc/${pid}/status`), 'VmSwap'),
  };
}

/** Finds the files for `readStallStats`. They change only with the threads and the CPU limit of the process. */
export const findProcessFiles = (host: HostFiles, pid: number): ProcessFiles => ({
  cpuStatFile: findCpuStatFile(host, pid),
  threadFiles: host.list(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}/schedstat`),
});

/** Finds `cpu.stat` of the cgroup with the tightest CPU limit, among the process's cgroup and its ancestors. */
export function findCpuStatFile(host: HostFiles, pid: number): string | undefined {
  const groups = host.text(`/proc/${pid}/cgroup`) ?? '';
  const v1Group = /^\d+:(?:[^:]*,)?cpu(?:,[^:]*)?:(.*)$/m.exec(groups)?.[1];
  const group = v1Group ?? /^0::(.*)$/m.exec(groups)?.[1];
  // A path with `/..` is outside our cgroup namespace.
  if (group === undefined || group.includes('/..')) return undefined;
  const root = v1Group === undefined ? '/sys/fs/cgroup' : '/sys/fs/cgroup/cpu';
  const names = group.split('/').filter((name) => name !== '');
  const ancestors = names.map((_, up) => [root, ...names.slice(0, names.length - up)].join('/'));
  const limited = ancestors.flatMap((directory) => {
    const cores = readCpuLimit(host, directory, v1Group !== undefined);
    return cores === undefined ? [] : { directory, cores };
  });
  const [smallest] = limited.toSorted((a, b) => a.cores - b.cores);
  return `${smallest?.directory ?? ancestors[0] ?? root}/cpu.stat`;
}

/** Returns a cgroup's limit in cores, or undefined if it has none. */
function readCpuLimit(host: HostFiles, directory: string, isCgroupV1: boolean): number | undefined {
  const files = isCgroupV1 ? ['cpu.cfs_quota_us', 'cpu.cfs_period_us'] : ['cpu.max'];
  const [quota, period] = files
    .flatMap((file) => host.text(`${directory}/${file}`)?.trim().split(' '))
    .map(parseProcCount);
  return quota !== undefined && period ? quota / period : undefined;
}
