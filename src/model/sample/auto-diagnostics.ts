import type { BackupSample } from './backup-sample.ts';
import type {
  ClientComplaint,
  EmptyStart,
  LoggedExit,
  LoggedWarning,
  LogSummary,
  UnfinishedStart,
} from './log-sample.ts';
import type { UnusualStart } from './next-start.ts';
import type { PastSample } from './past-sample.ts';

/** Results of the diagnostics that etcdoc runs automatically. They stay in every sample while their incident lasts. */
export type AutoDiagnostics = {
  /** Unlike the others, this is in only one sample. */
  readonly past?: PastSample | undefined;
  /** The last exit of each local etcd that is down or has just restarted. */
  readonly exits?: readonly LoggedExit[] | undefined;
  /** The repeated warnings of each running local etcd, the most important first. Empty if its log has none. */
  readonly warnings?: readonly LoggedWarning[] | undefined;
  readonly logSummary?: LogSummary | undefined;
  /** Why the log of a local etcd could not be read. */
  readonly logError?: string | undefined;
  /** A read that can change the diagnosis has not finished. */
  readonly isPending?: boolean | undefined;
  readonly complaint?: ClientComplaint | undefined;
  readonly emptyStart?: EmptyStart | undefined;
  /** No member responds, and the local data lists no other. */
  readonly isOnlyMember?: boolean | undefined;
  /** Each local etcd that is running but has not started raft yet. */
  readonly starts?: readonly UnfinishedStart[] | undefined;
  /** Set while a connection fails. Empty if this host has the files of a member, but no etcd process. */
  readonly processes?: readonly LocalProcess[] | undefined;
  readonly keyspace?: KeyspaceSample | undefined;
  readonly backups?: BackupSample | undefined;
  /** When the newest local snapshot of RKE2 or K3s was taken, according to its name. The file is not verified. */
  readonly snapshotFileAt?: number | undefined;
  readonly diskHog?: DiskHog | undefined;
  readonly otherHistory?: OtherHistory | undefined;
};

export type LocalProcess = {
  readonly pid: number;
  readonly startedAt: number;
  /** Its member ID and its failed endpoints. Empty if it is merely the only etcd on this host. */
  readonly targets: readonly string[];
  /** Its open ports, as `HOST:PORT`. Undefined without permission to list its sockets. */
  readonly listeners?: { readonly clients: readonly string[]; readonly peers: readonly string[] } | undefined;
  /** It has a network namespace of its own, so a port can be published at another address. */
  readonly isIsolated?: boolean | undefined;
  readonly peerUrl?: string | undefined;
  readonly unusual?: UnusualStart | undefined;
};

/** The data of a local member is not an earlier state of the cluster that serves without it. */
export type OtherHistory = { readonly memberId: string; readonly revision: number; readonly conflict: HistoryConflict };

export const historyConflicts = ['revision', 'never-joined', 'raft-log', 'write'] as const;

export type HistoryConflict = (typeof historyConflicts)[number];

export const historyConflictTexts: Readonly<Record<HistoryConflict, string>> = {
  revision: 'the stored data has a higher revision than the running cluster',
  'never-joined': 'the running cluster has no record that this member ever started',
  'raft-log': 'the stored data has a higher raft term or index than the running cluster',
  write: 'the stored data and the running cluster have different writes at the same revision',
};

/** The process that writes most to the slow disk of a local member. `name` is its `comm`, never its command line. */
export type DiskHog = {
  readonly memberId: string;
  readonly pid: number;
  readonly name: string;
  readonly bytesPerSecond: number;
};

/** The largest resource or key prefix. Bytes are estimates, and exclude old revisions and Secrets. */
export type KeyspaceSample = {
  readonly resource: string;
  /** The start of its keys, for a Kubernetes resource. */
  readonly prefix?: string | undefined;
  readonly namespace?: TopNamespace | undefined;
  readonly keys: number;
  readonly bytes: number;
  /** All resources together; undefined if there are too many to list. */
  readonly totalBytes?: number | undefined;
  /** The number of Secrets, which are not read. */
  readonly secrets: number;
  readonly secretsNamespace?: TopNamespace | undefined;
  /** The bytes in use that the member reported at the time. */
  readonly inUseBytes: number;
};

/** The namespace with the most keys of a resource, or `spread` if none reaches `minNamespaceShare`. */
export type TopNamespace = { readonly name: string; readonly keys: number } | 'spread';

export const minNamespaceShare = 0.1;

/** etcd blocks writes while it counts keys, so a larger keyspace is sampled only once it rejects writes anyway. */
export const maxSampledKeys = 1_000_000;
