import type {
  autoDiagnosticsSchema,
  diskHogSchema,
  keyspaceSampleSchema,
  localProcessSchema,
  otherHistorySchema,
  topNamespaceSchema,
} from './schema/auto-diagnostics.ts';
import type { Inferred } from './schema/inferred.ts';

/** Results of the diagnostics that etcdoc runs automatically. They stay in every sample while their incident lasts. */
export type AutoDiagnostics = Inferred<typeof autoDiagnosticsSchema>;

export type LocalProcess = Inferred<typeof localProcessSchema>;

/** The data of a local member is not an earlier state of the cluster that serves without it. */
export type OtherHistory = Inferred<typeof otherHistorySchema>;

export type HistoryConflict = OtherHistory['conflict'];

export const historyConflictTexts: Readonly<Record<HistoryConflict, string>> = {
  revision: 'the stored data has a higher revision than the running cluster',
  'never-joined': 'the running cluster has no record that this member ever started',
  'raft-log': 'the stored data has a higher raft term or index than the running cluster',
  write: 'the stored data and the running cluster have different writes at the same revision',
};

/** The process that writes most to the slow disk of a local member. `name` is its `comm`, never its command line. */
export type DiskHog = Inferred<typeof diskHogSchema>;

/** The largest resource or key prefix. Bytes are estimates, and exclude old revisions and Secrets. */
export type KeyspaceSample = Inferred<typeof keyspaceSampleSchema>;

/** The namespace with the most keys of a resource, or `spread` if none reaches `minNamespaceShare`. */
export type TopNamespace = Inferred<typeof topNamespaceSchema>;

export const minNamespaceShare = 0.1;

/** etcd blocks writes while it counts keys, so a larger keyspace is sampled only once it rejects writes anyway. */
export const maxSampledKeys = 1_000_000;
