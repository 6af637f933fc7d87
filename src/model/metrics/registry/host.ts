import { inEtcdArg } from '../../core/step.ts';
import { hostGauge, hostRate, ratio } from '../query.ts';
import type { MetricEntry } from './entry.ts';

/** Kernel metrics of a member's host. They have no thresholds, because a busy host is fine while etcd is healthy. */
export const hostMetrics = {
  hostCpuRatio: {
    title: 'host CPU used',
    unit: 'ratio',
    query: ratio(hostRate('busySeconds'), hostRate('cpuSeconds')),
    column: { header: 'host cpu', width: 8, weight: 14 },
    help: 'CPU utilization of the host, over all CPUs.',
  },
  hostCpuStolenRatio: {
    title: 'host CPU steal',
    unit: 'ratio',
    query: ratio(hostRate('stolenSeconds'), hostRate('cpuSeconds')),
    column: { header: 'cpu steal', width: 10, weight: 9 },
    help: 'Share of CPU time that the hypervisor gave to other virtual machines.',
  },
  hostCpuIoWaitRatio: {
    title: 'host CPU iowait',
    unit: 'ratio',
    query: ratio(hostRate('ioWaitSeconds'), hostRate('cpuSeconds')),
    column: { header: 'cpu iowait', width: 10, weight: 8 },
    help: 'Share of CPU time spent idle while a process waited for I/O.',
  },
  hostMemoryUsedRatio: {
    title: 'host memory used',
    unit: 'ratio',
    query: ratio(hostGauge('memoryUsedBytes'), hostGauge('memoryBytes')),
    column: { header: 'host mem', width: 8, weight: 13 },
    help: "Share of the host's memory that is not available without swapping.",
  },
  hostSwapUsedBytes: {
    title: 'host swap used',
    unit: 'bytes',
    query: hostGauge('swapUsedBytes'),
    column: { header: 'host swap', width: 9, weight: 7 },
    help: 'Swap in use on the host.',
  },
  hostSwapPagesPerSecond: {
    title: 'host pages swapped',
    unit: 'perSecond',
    query: hostRate('swappedPages'),
    help: 'Pages that the host swaps in or out.',
  },
  hostDiskBusyRatio: {
    title: 'host disk busy',
    unit: 'ratio',
    query: hostRate('diskBusySeconds'),
    column: { header: 'disk busy', width: 9, weight: 12 },
    help: 'Utilization of the device that holds the WAL, by all processes.',
  },
  hostDiskWaitSeconds: {
    title: 'host disk wait',
    unit: 'seconds',
    query: ratio(hostRate('diskRequestSeconds'), hostRate('diskRequests')),
    column: { header: 'disk wait', width: 9, weight: 11, format: 'withUnit' },
    help: 'Mean latency of reads and writes on that device, including queue time.',
  },
  hostDiskUsedRatio: {
    title: 'host disk space used',
    unit: 'ratio',
    query: ratio(hostGauge('diskUsedBytes'), hostGauge('diskBytes')),
    column: { header: 'disk used', width: 9, weight: 10 },
    help: 'Used share of the file system that holds the database.',
  },
  hostReceivedBytesPerSecond: {
    title: 'host traffic received',
    unit: 'bytesPerSecond',
    query: hostRate('receivedBytes'),
    column: { header: 'host in/s', width: 9, weight: 5 },
    help: "Bytes received by the host's network devices.",
  },
  hostSentBytesPerSecond: {
    title: 'host traffic sent',
    unit: 'bytesPerSecond',
    query: hostRate('sentBytes'),
    column: { header: 'host out/s', width: 10, weight: 4 },
    help: "Bytes sent by the host's network devices.",
  },
  cpuWaitSeconds: {
    title: 'CPU wait',
    unit: 'seconds',
    query: ratio(hostRate('etcdWaitSeconds'), hostRate('etcdTurns')),
    column: { header: 'cpu wait', width: 8, weight: 15, format: 'withUnit' },
    help: 'Mean time that a runnable etcd thread waits for a CPU. Needs etcdoc on that host.',
  },
  cpuThrottledPerSecond: {
    title: 'CPU throttling',
    unit: 'perSecond',
    query: hostRate('etcdThrottles'),
    help: 'How often the CPU limit of its container or service throttles etcd (at most 10/s with the default period). Needs etcdoc on that host.',
  },
  majorFaultsPerSecond: {
    title: 'major page faults',
    unit: 'perSecond',
    query: hostRate('etcdMajorFaults'),
    help: 'How often etcd waits for a memory or database page to be read from disk. Needs etcdoc on that host.',
  },
  swappedBytes: {
    title: 'memory in swap',
    unit: 'bytes',
    query: hostGauge('etcdSwappedBytes'),
    help: 'Memory of etcd that is swapped out. Needs etcdoc on that host.',
  },
  dataDirectoryBytes: {
    title: 'data directory',
    leak: {
      minGrowth: 2 ** 30,
      minSeconds: 600,
      likelyCause: 'WAL files are written faster than etcd purges them',
      remedy: `Lower --snapshot-count ${inEtcdArg}, and make sure that --max-wals and --max-snapshots are not 0`,
      diagnostic: 'disk',
    },
    unit: 'bytes',
    query: hostGauge('etcdDataBytes'),
    column: { header: 'data dir', width: 8, weight: 6 },
    help: "Disk usage of the member's database, WAL and snapshots. Needs etcdoc on that host.",
  },
} as const satisfies Record<string, MetricEntry>;
