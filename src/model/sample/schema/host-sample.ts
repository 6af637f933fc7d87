import * as z from 'zod';
import { caFlags, hostCounters, hostGauges, reportedRisks } from '../field-values.ts';
import { zNumber, zSeconds, zText, zTime, zUnsigned } from './fields.ts';
import { startFaultsSchema, startInspectionSchema } from './local-node.ts';
import { nextStartSampleSchema } from './next-start.ts';

/** Storage that does not survive every restart. `root-overlay` is the root file system of the host or of etcdoc. */
export const volatileStorages = ['overlay', 'root-overlay', 'empty-dir', 'memory', 'deleted'] as const;

export const volatileDataSchema = z.object({
  storage: z.enum(volatileStorages),
  path: zText,
  /** Only the WAL is on this storage. */
  isWal: z.boolean().optional(),
});

export const closedDataSchema = z.object({
  file: zText,
  user: zText,
  /** The data or WAL directory that it belongs to. */
  dataDir: zText,
  /** An ACL, which etcdoc cannot read, can still grant the access. */
  needsAcl: z.boolean().optional(),
});

export const caFileSchema = z.object({
  flag: z.enum(caFlags),
  path: zText,
  /** When the last certificate in the file expires, wall ms. */
  notAfter: zTime,
  /** Some (`extended`) or all (`replaced`) of its certificates were not there when the process started. */
  change: z.enum(['extended', 'replaced']).optional(),
});

export const startFilesSchema = z.object({
  closedData: closedDataSchema.optional(),
  /** One entry for each kind of storage that holds the database or the WAL. */
  volatileFiles: z.array(volatileDataSchema).max(volatileStorages.length).optional(),
  caFiles: z.array(caFileSchema).max(caFlags.length).optional(),
});

/** `stopped` is state T. `disk-wait` means that a thread is in state D. */
const processStates = ['running', 'stopped', 'disk-wait', 'exited'] as const;

export const etcdProcessSchema = z.object({ pid: zUnsigned, state: z.enum(processStates) });

const hostNumber = zNumber.min(0).optional();
const hostNames = [...hostCounters, ...hostGauges];
const hostNumbers = Object.fromEntries(hostNames.map((name) => [name, hostNumber]));

export const hostSampleSchema = z.object({
  ...(hostNumbers as Record<(typeof hostNames)[number], typeof hostNumber>),
  /** The host's uptime, which is the clock for the counters. */
  upSeconds: zSeconds,
  /** The host's uptime when the etcd process started, if the process is visible. */
  etcdStartSeconds: zSeconds.optional(),
  startFiles: startFilesSchema.optional(),
  nextStart: nextStartSampleSchema.optional(),
  /** Why the member's next start would fail. They are unknown while `isStartPending` is set. */
  startFaults: startFaultsSchema.optional(),
  inspection: startInspectionSchema.optional(),
  isStartPending: z.boolean().optional(),
  /** Replaces the fields on the next start if they are unverified, or if the daemon has just stopped responding. */
  reportedRisks: z.array(z.enum(reportedRisks)).max(reportedRisks.length).optional(),
  /** Read only while the member does not respond. */
  etcdProcess: etcdProcessSchema.optional(),
  /** The URL of the daemon that relayed this data. Samples repeat it until the daemon has newer data. */
  from: zText.optional(),
});

/** A file system on which etcdoc's read of `path` has been blocked for `seconds`. */
export const hungFileSystemSchema = z.object({
  mountPoint: zText,
  type: zText,
  path: zText,
  seconds: zSeconds,
});
