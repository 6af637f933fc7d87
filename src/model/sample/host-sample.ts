import type { hostCounters, hostGauges, reportedRisks } from './field-values.ts';
import type {
  caFileSchema,
  closedDataSchema,
  etcdProcessSchema,
  hostSampleSchema,
  startFilesSchema,
  volatileDataSchema,
} from './schema/host-sample.ts';
import type { Inferred } from './schema/inferred.ts';

export type HostCounter = (typeof hostCounters)[number];
export type HostGauge = (typeof hostGauges)[number];

/** Unreadable values are omitted. */
export type HostStats = Pick<HostSample, HostCounter | HostGauge>;

export type HostSample = Inferred<typeof hostSampleSchema>;

export type ReportedRisk = (typeof reportedRisks)[number];

export type EtcdProcess = Inferred<typeof etcdProcessSchema>;

/** Returns the free space on the fuller of a member's two disks. */
export function getFreeDiskBytes(host: HostStats | undefined): number | undefined {
  const { diskBytes, diskUsedBytes, logDiskFreeBytes } = host ?? {};
  // Some file systems have no size.
  if (!diskBytes || diskUsedBytes === undefined) return undefined;
  return logDiskFreeBytes ?? Math.max(0, diskBytes - diskUsedBytes);
}

/** The files that a running etcd needs at its next start. Paths are those that the process sees. */
export type StartFiles = Inferred<typeof startFilesSchema>;

export type VolatileData = Inferred<typeof volatileDataSchema>;

/** A data file or directory whose owner and mode do not let etcd's user open it. */
export type ClosedData = Inferred<typeof closedDataSchema>;

export type CaFile = Inferred<typeof caFileSchema>;
