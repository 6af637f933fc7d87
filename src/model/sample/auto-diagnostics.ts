import type { BackupSample } from './backup-sample.ts';

/** Results of the diagnostics that etcdoc runs automatically. They stay in every sample while their incident lasts. */
export type AutoDiagnostics = {
  /** Multi-second fdatasync calls in the log of the local member, oldest first. */
  readonly diskStalls?: readonly LoggedStall[] | undefined;
  /** The last exit of each local etcd that is down or has just restarted. */
  readonly exits?: readonly LoggedExit[] | undefined;
  /** The most repeated warning of each local etcd that is running but serves no clients. */
  readonly warnings?: readonly LoggedWarning[] | undefined;
  /** Each local etcd that is running but has not started raft yet. */
  readonly starts?: readonly UnfinishedStart[] | undefined;
  readonly keyspace?: KeyspaceSample | undefined;
  readonly backups?: BackupSample | undefined;
};

/** `at` is the end of the stall, in wall ms. */
export type LoggedStall = { readonly memberId: string; readonly at: number; readonly seconds: number };

export type LoggedExit = {
  readonly memberId?: string | undefined;
  readonly name?: string | undefined;
  /** Wall ms. */
  readonly at: number;
  /** An id such as `unknown-flag`. Newer recordings can contain ids that this release does not know. */
  readonly kind: string;
  /** The flag, file or address that the error names. */
  readonly subject?: string | undefined;
  /** The logged reason. Output only. */
  readonly text: string;
  /** Consecutive exits for this reason in the part of the log that was read. */
  readonly count: number;
  /** etcd has run since, so this exit can explain a crash loop, but not why etcd is down now. */
  readonly hasRestarted: boolean;
  /** systemd no longer starts the unit. */
  readonly hitStartLimit?: boolean | undefined;
  readonly dataDir?: string | undefined;
  readonly walDir?: string | undefined;
  readonly manifest?: string | undefined;
};

/** The largest resource or key prefix. Bytes are estimates, and exclude old revisions and Secrets. */
export type KeyspaceSample = {
  readonly resource: string;
  readonly keys: number;
  readonly bytes: number;
  /** All resources together; undefined if there are too many to list. */
  readonly totalBytes?: number | undefined;
  /** The number of Secrets, which are not read. */
  readonly secrets: number;
  /** The bytes in use that the member reported at the time. */
  readonly inUseBytes: number;
};

export type LoggedWarning = {
  readonly memberId?: string | undefined;
  /** How often it was logged within a minute. */
  readonly count: number;
  readonly text: string;
  /** Set if the warning is known to keep a member from joining. */
  readonly title?: string | undefined;
  readonly advice?: string | undefined;
};

export type UnfinishedStart = {
  readonly memberId?: string | undefined;
  /** When the process started, in wall ms. */
  readonly at: number;
  readonly lastLine: string;
  /** Set if the last line is a known warning. */
  readonly title?: string | undefined;
  readonly advice?: string | undefined;
};
