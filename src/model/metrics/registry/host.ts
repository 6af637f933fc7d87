import { hostGauge, hostRate, ratio } from '../recipe.ts';
import type { MetricEntry } from './entry.ts';

/** The host on which a member runs, and what only its kernel knows of etcd. None has bounds: a busy host with a well etcd is no fault. */
export const hostMetrics = {
  hostCpuRatio: {
    title: 'host CPU used',
    unit: 'ratio',
    recipe: ratio(hostRate('busySeconds'), hostRate('cpuSeconds')),
    column: { header: 'host cpu', width: 8, weight: 14 },
    help: 'Share of the time of all processors of the host in which they worked.',
  },
  hostCpuStolenRatio: {
    title: 'host CPU stolen',
    unit: 'ratio',
    recipe: ratio(hostRate('stolenSeconds'), hostRate('cpuSeconds')),
    column: { header: 'cpu stolen', width: 10, weight: 9 },
    help: 'Share of that time in which a virtual machine had work and its hypervisor ran another one.',
  },
  hostCpuIoWaitRatio: {
    title: 'host CPU waits for I/O',
    unit: 'ratio',
    recipe: ratio(hostRate('ioWaitSeconds'), hostRate('cpuSeconds')),
    column: { header: 'cpu iowait', width: 10, weight: 8 },
    help: 'Share of that time in which they were idle while a process waited for a disk.',
  },
  hostMemoryUsedRatio: {
    title: 'host memory used',
    unit: 'ratio',
    recipe: ratio(hostGauge('memoryUsedBytes'), hostGauge('memoryBytes')),
    column: { header: 'host mem', width: 8, weight: 13 },
    help: 'Share of the memory of the host that programs cannot get without swapping.',
  },
  hostSwapUsedBytes: {
    title: 'host swap used',
    unit: 'bytes',
    recipe: hostGauge('swapUsedBytes'),
    column: { header: 'host swap', width: 9, weight: 7 },
    help: 'Memory of the host that lies in swap.',
  },
  hostSwapPagesPerSecond: {
    title: 'host pages swapped',
    unit: 'perSecond',
    recipe: hostRate('swappedPages'),
    help: 'Pages of memory that the host writes to swap or reads from it.',
  },
  hostDiskBusyRatio: {
    title: 'host disk busy',
    unit: 'ratio',
    recipe: hostRate('diskBusySeconds'),
    column: { header: 'disk busy', width: 9, weight: 12 },
    help: "Share of the time in which the device of etcd's log had something to do, for any process.",
  },
  hostDiskWaitSeconds: {
    title: 'host disk wait',
    unit: 'seconds',
    recipe: ratio(hostRate('diskRequestSeconds'), hostRate('diskRequests')),
    column: { header: 'disk wait', width: 9, weight: 11, show: 'withUnit' },
    help: 'How long a read or write of that device took on average, with its time in the queue.',
  },
  hostDiskUsedRatio: {
    title: 'host disk space used',
    unit: 'ratio',
    recipe: ratio(hostGauge('diskUsedBytes'), hostGauge('diskBytes')),
    column: { header: 'disk used', width: 9, weight: 10 },
    help: 'Share of the file system of the database that is in use.',
  },
  hostReceivedBytesPerSecond: {
    title: 'host traffic received',
    unit: 'bytesPerSecond',
    recipe: hostRate('receivedBytes'),
    column: { header: 'host in/s', width: 9, weight: 5 },
    help: 'Bytes that the network devices of the host received.',
  },
  hostSentBytesPerSecond: {
    title: 'host traffic sent',
    unit: 'bytesPerSecond',
    recipe: hostRate('sentBytes'),
    column: { header: 'host out/s', width: 10, weight: 4 },
    help: 'Bytes that the network devices of the host sent.',
  },
  cpuWaitSeconds: {
    title: 'wait for a CPU',
    unit: 'seconds',
    recipe: ratio(hostRate('etcdWaitSeconds'), hostRate('etcdTurns')),
    column: { header: 'cpu wait', width: 8, weight: 15, show: 'withUnit' },
    help: 'How long a thread of etcd that has work waits for a processor, on average; read on its host.',
  },
  cpuThrottledPerSecond: {
    title: 'stops by its CPU limit',
    unit: 'perSecond',
    recipe: hostRate('etcdThrottles'),
    help: 'How often the CPU limit of its container or service stops etcd: ten times a second at most, with the usual period; read on its host.',
  },
  majorFaultsPerSecond: {
    title: 'major page faults',
    unit: 'perSecond',
    recipe: hostRate('etcdMajorFaults'),
    help: 'How often etcd waits for a page of its memory or of its database to be read from a disk; read on its host.',
  },
  swappedBytes: {
    title: 'memory in swap',
    unit: 'bytes',
    recipe: hostGauge('etcdSwappedBytes'),
    help: 'Memory of etcd that lies in swap; read on its host.',
  },
  dataDirectoryBytes: {
    title: 'data directory',
    unit: 'bytes',
    recipe: hostGauge('etcdDataBytes'),
    column: { header: 'data dir', width: 8, weight: 6 },
    help: 'What the database, the log and the snapshots of the member take on its disks; read on its host.',
  },
} as const satisfies Record<string, MetricEntry>;
