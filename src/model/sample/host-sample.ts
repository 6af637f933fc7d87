import type { StartFault, StartInspection } from './local-node.ts';
import type { NextStartSample } from './next-start.ts';

/** Kernel counters of a host. Those that begin with `etcd` cover only the member's process. */
export const hostCounters = [
  /** The total time of all CPUs, followed by its busy, steal and iowait parts. */
  'cpuSeconds',
  'busySeconds',
  'stolenSeconds',
  'ioWaitSeconds',
  /** Pages swapped in and out. */
  'swappedPages',
  /** For the WAL device: the number of reads and writes, their total latency, and the time with I/O in flight. */
  'diskRequests',
  'diskRequestSeconds',
  'diskBusySeconds',
  'receivedBytes',
  'sentBytes',
  /** The run queue wait time of etcd's threads, and the number of time slices that they got. */
  'etcdWaitSeconds',
  'etcdTurns',
  /** How often the cgroup's CPU limit throttled etcd. */
  'etcdThrottles',
  'etcdMajorFaults',
] as const;

export const hostGauges = [
  'memoryBytes',
  'memoryUsedBytes',
  'swapUsedBytes',
  /** The file system of the database, excluding the blocks reserved for root. */
  'diskBytes',
  'diskUsedBytes',
  /** Free space on the WAL's file system, if that is less than on the database's. */
  'logDiskFreeBytes',
  'etcdSwappedBytes',
  'etcdDataBytes',
] as const;

export type HostCounter = (typeof hostCounters)[number];
export type HostGauge = (typeof hostGauges)[number];

/** Unreadable values are omitted. */
export type HostStats = { readonly [Name in HostCounter | HostGauge]?: number | undefined };

export type HostSample = HostStats & {
  /** The host's uptime, which is the clock for the counters. */
  readonly upSeconds: number;
  /** The host's uptime when the etcd process started, if the process is visible. */
  readonly etcdStartSeconds?: number | undefined;
  readonly startFiles?: StartFiles | undefined;
  readonly nextStart?: NextStartSample | undefined;
  /** Why the member's next start would fail. They are unknown while `isStartPending` is set. */
  readonly startFaults?: readonly StartFault[] | undefined;
  readonly inspection?: StartInspection | undefined;
  readonly isStartPending?: boolean | undefined;
  /** Replaces the fields on the next start if they are unverified, or if the daemon has just stopped responding. */
  readonly reportedRisks?: readonly ReportedRisk[] | undefined;
  /** Read only while the member does not respond. */
  readonly etcdProcess?: EtcdProcess | undefined;
  /** The URL of the daemon that relayed this data. Samples repeat it until the daemon has newer data. */
  readonly from?: string | undefined;
};

/** The first five are the conditions of the drain gate that would refuse. A `caveat` would only be named in a yes. */
export const reportedRisks = [
  'storage',
  'volatile-storage',
  'files',
  'unit',
  'peer-certificates',
  'force-new-cluster',
  'caveat',
  'pending',
] as const;

export type ReportedRisk = (typeof reportedRisks)[number];

/** `stopped` is state T. `disk-wait` means that a thread is in state D. */
export const processStates = ['running', 'stopped', 'disk-wait', 'exited'] as const;

export type EtcdProcess = { readonly pid: number; readonly state: (typeof processStates)[number] };

/** A file system on which etcdoc's read of `path` has been blocked for `seconds`. */
export type HungFileSystem = {
  readonly mountPoint: string;
  readonly type: string;
  readonly path: string;
  readonly seconds: number;
};

/** Returns the free space on the fuller of a member's two disks. */
export function getFreeDiskBytes(host: HostStats | undefined): number | undefined {
  const { diskBytes, diskUsedBytes, logDiskFreeBytes } = host ?? {};
  // Some file systems have no size.
  if (!diskBytes || diskUsedBytes === undefined) return undefined;
  return logDiskFreeBytes ?? Math.max(0, diskBytes - diskUsedBytes);
}

/** Storage that does not survive every restart. `root-overlay` is the root file system of the host or of etcdoc. */
export const volatileStorages = ['overlay', 'root-overlay', 'empty-dir', 'memory', 'deleted'] as const;

export const caFlags = ['trusted-ca-file', 'peer-trusted-ca-file'] as const;

/** The files that a running etcd needs at its next start. Paths are those that the process sees. */
export type StartFiles = {
  /** One entry for each kind of storage that holds the database or the WAL. */
  readonly volatileFiles?: readonly VolatileData[] | undefined;
  readonly closedData?: ClosedData | undefined;
  readonly caFiles?: readonly CaFile[] | undefined;
};

export type VolatileData = {
  readonly storage: (typeof volatileStorages)[number];
  readonly path: string;
  /** Only the WAL is on this storage. */
  readonly isWal?: boolean | undefined;
};

/** A data file or directory whose owner and mode do not let etcd's user open it. */
export type ClosedData = {
  readonly file: string;
  readonly user: string;
  /** The data or WAL directory that it belongs to. */
  readonly dataDir: string;
  /** An ACL, which etcdoc cannot read, can still grant the access. */
  readonly needsAcl?: boolean | undefined;
};

export type CaFile = {
  readonly flag: (typeof caFlags)[number];
  readonly path: string;
  /** When the last certificate in the file expires, wall ms. */
  readonly notAfter: number;
  /** Some (`extended`) or all (`replaced`) of its certificates were not there when the process started. */
  readonly change?: 'extended' | 'replaced' | undefined;
};
