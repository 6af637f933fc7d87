/** The daemon's last scan of the snapshot directory. Times are wall ms. */
export type BackupSample = {
  /** Undefined while the first scan is running. */
  readonly scannedAt?: number | undefined;
  readonly directory?: string | undefined;
  /** The daemon's host. Undefined if the directory is on a network file system, which hosts share. */
  readonly host?: string | undefined;
  /** The user named the directory. */
  readonly isExplicit?: boolean | undefined;
  /** The distribution is known to take snapshots on a schedule. */
  readonly isScheduled?: boolean | undefined;
  /** The longest gap between two scheduled snapshots. */
  readonly scheduleSeconds?: number | undefined;
  readonly usesS3?: boolean | undefined;
  /** When the local member was created, or else the directory. The first snapshot is due one period later. */
  readonly createdAt?: number | undefined;
  /** The modification time of this cluster's newest intact snapshot. */
  readonly intactAt?: number | undefined;
  /** The newest file that could be a newer intact snapshot, such as an encrypted one. */
  readonly unverified?: BackupFile | undefined;
  /** The newest file that is known not to be one. */
  readonly rejected?: BackupFile | undefined;
  /** The number of files beyond the scan's limit. Undefined if an intact snapshot was found. */
  readonly uncheckedFiles?: number | undefined;
  /** Why the directory was not searched completely. */
  readonly problem?: string | undefined;
  /** Only on RKE2 and K3s. */
  readonly records?: SnapshotRecords | undefined;
};

/** What the servers of RKE2 or K3s state in their ETCDSnapshotFile objects. No file behind them is verified. */
export type SnapshotRecords = {
  readonly product: 'rke2' | 'k3s';
  /** The member on this host, if it is known. */
  readonly localId?: string | undefined;
  /** One for each member. Empty if `problem` is set. */
  readonly servers: readonly ServerRecords[];
  /** Why the objects could not be read. */
  readonly problem?: string | undefined;
};

export type ServerRecords = {
  readonly memberId: string;
  readonly node: string;
  /** The newest snapshot on the server's disk, and the newest that it uploaded to S3. */
  readonly saved?: RecordedSnapshot | undefined;
  readonly uploaded?: RecordedSnapshot | undefined;
  /** Set only if no success followed. */
  readonly saveFailure?: RecordedFailure | undefined;
  readonly uploadFailure?: RecordedFailure | undefined;
};

export type RecordedSnapshot = { readonly at: number; readonly name: string };
export type RecordedFailure = { readonly at: number; readonly reason: string };

/** `text` names the file and what is wrong with it. */
export type BackupFile = { readonly at: number; readonly text: string };

/** The clock of a file server can be slightly ahead. */
export const getBackupAgeSeconds = (backups: BackupSample | undefined, at: number): number | undefined =>
  backups?.intactAt === undefined ? undefined : Math.max(0, at - backups.intactAt) / 1000;
