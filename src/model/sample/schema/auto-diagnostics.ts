import * as z from 'zod';
import { backupSampleSchema } from './backup-sample.ts';
import { zNumber, zText, zTime, zUnsigned } from './fields.ts';
import {
  clientComplaintSchema,
  emptyStartSchema,
  loggedExitSchema,
  loggedWarningSchema,
  logSummarySchema,
  unfinishedStartSchema,
} from './log-sample.ts';
import { unusualStartSchema } from './next-start.ts';
import { pastSampleSchema } from './past-sample.ts';

export const localProcessSchema = z.object({
  pid: zUnsigned,
  startedAt: zTime,
  /** Its member ID and its failed endpoints. Empty if it is merely the only etcd on this host. */
  targets: z.array(zText),
  /** Its open ports, as `HOST:PORT`. Undefined without permission to list its sockets. */
  listeners: z.object({ clients: z.array(zText), peers: z.array(zText) }).optional(),
  /** It has a network namespace of its own, so a port can be published at another address. */
  isIsolated: z.boolean().optional(),
  peerUrl: zText.optional(),
  unusual: unusualStartSchema.optional(),
});

export const topNamespaceSchema = z.union([z.object({ name: zText, keys: zNumber }), z.literal('spread')]);

export const keyspaceSampleSchema = z.object({
  resource: zText,
  /** The start of its keys, for a Kubernetes resource. */
  prefix: zText.optional(),
  namespace: topNamespaceSchema.optional(),
  secretsNamespace: topNamespaceSchema.optional(),
  keys: zNumber,
  bytes: zUnsigned,
  /** All resources together; undefined if there are too many to list. */
  totalBytes: zUnsigned.optional(),
  /** The number of Secrets, which are not read. */
  secrets: zNumber,
  /** The bytes in use that the member reported at the time. */
  inUseBytes: zUnsigned,
});

export const diskHogSchema = z.object({
  memberId: zText,
  pid: zUnsigned,
  name: zText,
  bytesPerSecond: zUnsigned,
});

const historyConflicts = ['revision', 'never-joined', 'raft-log', 'write'] as const;

export const otherHistorySchema = z.object({
  memberId: zText,
  revision: zUnsigned,
  conflict: z.enum(historyConflicts),
});

export const autoDiagnosticsSchema = z.object({
  /** Unlike the others, this is in only one sample. */
  past: pastSampleSchema.optional(),
  /** The last exit of each local etcd that is down or has just restarted. */
  exits: z.array(loggedExitSchema).optional(),
  /** The repeated warnings of each running local etcd, the most important first. Empty if its log has none. */
  warnings: z.array(loggedWarningSchema).optional(),
  logSummary: logSummarySchema.optional(),
  /** Why the log of a local etcd could not be read. */
  logError: zText.optional(),
  /** A read that can change the diagnosis has not finished. */
  isPending: z.boolean().optional(),
  complaint: clientComplaintSchema.optional(),
  emptyStart: emptyStartSchema.optional(),
  /** No member responds, and the local data lists no other. */
  isOnlyMember: z.boolean().optional(),
  /** Each local etcd that is running but has not started raft yet. */
  starts: z.array(unfinishedStartSchema).optional(),
  /** Set while a connection fails. Empty if this host has the files of a member, but no etcd process. */
  processes: z.array(localProcessSchema).optional(),
  keyspace: keyspaceSampleSchema.optional(),
  backups: backupSampleSchema.optional(),
  /** When the newest local snapshot of RKE2 or K3s was taken, according to its name. The file is not verified. */
  snapshotFileAt: zTime.optional(),
  diskHog: diskHogSchema.optional(),
  otherHistory: otherHistorySchema.optional(),
});
