import type { StartFiles } from './start-files.ts';

/** ★ What the kernel of a host counts up. Those that begin with `etcd` are of the process of the member. */
export const hostCounters = [
  /** The time of all processors, and of it: at work, taken by the hypervisor, idle while a disk was waited for. */
  'cpuSeconds',
  'busySeconds',
  'stolenSeconds',
  'ioWaitSeconds',
  /** Pages of memory written to swap and read from it. */
  'swappedPages',
  /** Of the device that holds etcd's log: its reads and writes, how long they took together, and how long it had any. */
  'diskRequests',
  'diskRequestSeconds',
  'diskBusySeconds',
  'receivedBytes',
  'sentBytes',
  /** How long its threads were ready to run and had no processor, and how often one of them got one. */
  'etcdWaitSeconds',
  'etcdTurns',
  /** How often the CPU limit of its control group has stopped it. */
  'etcdThrottles',
  /** How often it needed a page of its memory that had to be read from a disk. */
  'etcdMajorFaults',
] as const;

/** ★ What is so at the moment. */
export const hostGauges = [
  'memoryBytes',
  'memoryUsedBytes',
  'swapUsedBytes',
  /** Of the file system of the database; without what is kept for root. */
  'diskBytes',
  'diskUsedBytes',
  /** What is free on the file system of the log, where that is less than beside the database. */
  'logDiskFreeBytes',
  'etcdSwappedBytes',
  'etcdDataBytes',
] as const;

export type HostCounter = (typeof hostCounters)[number];
export type HostGauge = (typeof hostGauges)[number];

/** A number that could not be read is left out. */
export type HostNumbers = { readonly [Name in HostCounter | HostGauge]?: number | undefined };

/** One look at the host on which a member runs. */
export type HostSample = HostNumbers & {
  /** The clock of the numbers: seconds since the host started. */
  readonly upSeconds: number;
  /** When the process of the member started, by that clock; undefined where it cannot be seen. */
  readonly etcdStartSeconds?: number | undefined;
  readonly startFiles?: StartFiles | undefined;
  /** The URL of the daemon that has passed it on: it then stands in every sample until the daemon has the next one. */
  readonly from?: string | undefined;
};

/** A file system on which etcdoc's read of `path` has been blocked for `seconds`. */
export type HungFileSystem = {
  readonly mountPoint: string;
  readonly type: string;
  readonly path: string;
  readonly seconds: number;
};

/** What is free for the files of a member, on the fuller of its disks. */
export function freeBytesOf(host: HostNumbers | undefined): number | undefined {
  const { diskBytes, diskUsedBytes, logDiskFreeBytes } = host ?? {};
  // Some file systems have no size.
  if (!diskBytes || diskUsedBytes === undefined) return undefined;
  return logDiskFreeBytes ?? Math.max(0, diskBytes - diskUsedBytes);
}
