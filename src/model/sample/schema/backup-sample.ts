import * as z from 'zod';
import { zNumber, zSeconds, zText, zTime } from './fields.ts';

/** `text` names the file and what is wrong with it. */
const backupFileSchema = z.object({ at: zTime, text: zText });

const recordedSnapshotSchema = z.object({ at: zTime, name: zText });

export const recordedFailureSchema = z.object({ at: zTime, reason: zText });

export const serverRecordsSchema = z.object({
  memberId: zText,
  node: zText,
  /** The newest snapshot on the server's disk, and the newest that it uploaded to S3. */
  saved: recordedSnapshotSchema.optional(),
  uploaded: recordedSnapshotSchema.optional(),
  /** Set only if no success followed. */
  saveFailure: recordedFailureSchema.optional(),
  uploadFailure: recordedFailureSchema.optional(),
});

export const snapshotRecordsSchema = z.object({
  product: z.enum(['rke2', 'k3s']),
  /** The member on this host, if it is known. */
  localId: zText.optional(),
  /** One for each member. Empty if `problem` is set. */
  servers: z.array(serverRecordsSchema),
  /** Why the objects could not be read. */
  problem: zText.optional(),
});

export const backupSampleSchema = z.object({
  /** Undefined while the first scan is running. */
  scannedAt: zTime.optional(),
  directory: zText.optional(),
  /** The daemon's host. Undefined if the directory is on a network file system, which hosts share. */
  host: zText.optional(),
  /** The user named the directory. */
  isExplicit: z.boolean().optional(),
  /** The distribution is known to take snapshots on a schedule. */
  isScheduled: z.boolean().optional(),
  /** The longest gap between two scheduled snapshots. */
  scheduleSeconds: zSeconds.optional(),
  usesS3: z.boolean().optional(),
  /** When the local member was created, or else the directory. The first snapshot is due one period later. */
  createdAt: zTime.optional(),
  /** The modification time of this cluster's newest intact snapshot. */
  intactAt: zTime.optional(),
  /** The number of files beyond the scan's limit. Undefined if an intact snapshot was found. */
  uncheckedFiles: zNumber.optional(),
  /** The newest file that could be a newer intact snapshot, such as an encrypted one. */
  unverified: backupFileSchema.optional(),
  /** The newest file that is known not to be one. */
  rejected: backupFileSchema.optional(),
  /** Why the directory was not searched completely. */
  problem: zText.optional(),
  /** Only on RKE2 and K3s. */
  records: snapshotRecordsSchema.optional(),
});
