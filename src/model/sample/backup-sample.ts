import type {
  backupSampleSchema,
  recordedFailureSchema,
  serverRecordsSchema,
  snapshotRecordsSchema,
} from './schema/backup-sample.ts';
import type { Inferred } from './schema/inferred.ts';

/** The daemon's last scan of the snapshot directory. Times are wall ms. */
export type BackupSample = Inferred<typeof backupSampleSchema>;

/** What the servers of RKE2 or K3s state in their ETCDSnapshotFile objects. No file behind them is verified. */
export type SnapshotRecords = Inferred<typeof snapshotRecordsSchema>;

export type ServerRecords = Inferred<typeof serverRecordsSchema>;

export type RecordedFailure = Inferred<typeof recordedFailureSchema>;

/** The clock of a file server can be slightly ahead. */
export const getBackupAgeSeconds = (backups: BackupSample | undefined, at: number): number | undefined =>
  backups?.intactAt === undefined ? undefined : Math.max(0, at - backups.intactAt) / 1000;
