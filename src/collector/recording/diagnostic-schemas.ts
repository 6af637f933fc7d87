import * as z from 'zod';
import {
  type AutoDiagnostics,
  type DiskHog,
  historyConflicts,
  type KeyspaceSample,
  type LocalProcess,
  type OtherHistory,
} from '../../model/sample/auto-diagnostics.ts';
import type {
  BackupFile,
  BackupSample,
  RecordedFailure,
  RecordedSnapshot,
  ServerRecords,
  SnapshotRecords,
} from '../../model/sample/backup-sample.ts';
import {
  type ClientComplaint,
  type EmptyStart,
  type LoggedExit,
  type LoggedProblem,
  type LoggedRun,
  type LoggedRuns,
  type LoggedWarning,
  type LogSummary,
  probeEvidence,
  type UnfinishedStart,
  type WarningFinding,
} from '../../model/sample/log-sample.ts';
import {
  type LogEvent,
  type LogPast,
  logEventKinds,
  type PastSample,
  type WalEvent,
  type WalPast,
  walEventKinds,
} from '../../model/sample/past-sample.ts';
import { type FieldSchemas, zNumber, zSeconds, zText, zTime, zUnsigned } from './field-schemas.ts';
import { unusualStartSchema, writesSchema } from './section-schemas.ts';

// Schemas for the results of the automatic diagnostics.

const run = z.object({
  endedAt: zTime,
  seconds: zSeconds.optional(),
  kind: zText.optional(),
} satisfies FieldSchemas<LoggedRun>);
const runs = z.object({
  runs: z.array(run).max(100).readonly(),
  startedAt: zTime.optional(),
  containerRestarts: zUnsigned.optional(),
  bootedAt: zTime.optional(),
} satisfies FieldSchemas<LoggedRuns>);

const exit = z.object({
  memberId: zText.optional(),
  name: zText.optional(),
  at: zTime,
  kind: zText,
  subject: zText.optional(),
  text: zText,
  count: zNumber,
  hasRestarted: z.boolean(),
  hitStartLimit: z.boolean().optional(),
  probe: z.enum(probeEvidence).optional(),
  history: runs.optional(),
  dataDir: zText.optional(),
  walDir: zText.optional(),
  unusualFlags: z.array(zText).optional(),
  manifest: zText.optional(),
} satisfies FieldSchemas<LoggedExit>);

const warningFinding = z.object({
  kind: zText,
  severity: z.enum(['critical', 'warning', 'info']),
  summary: zText,
  isTransient: z.boolean().optional(),
  client: zText.optional(),
  firstAt: zTime,
  lastAt: zTime,
  periods: zUnsigned,
} satisfies FieldSchemas<WarningFinding>);

const warning = z.object({
  memberId: zText.optional(),
  count: zNumber,
  text: zText,
  title: zText.optional(),
  adviceId: zText.optional(),
  advice: zText.optional(),
  finding: warningFinding.optional(),
  foreignPeer: z.object({ id: zText, clusterId: zText }).optional(),
} satisfies FieldSchemas<LoggedWarning>);

const start = z.object({
  memberId: zText.optional(),
  at: zTime,
  lastLine: zText,
  title: zText.optional(),
  adviceId: zText.optional(),
  advice: zText.optional(),
} satisfies FieldSchemas<UnfinishedStart>);

const localProcess = z.object({
  pid: zUnsigned,
  startedAt: zTime,
  targets: z.array(zText),
  listeners: z.object({ clients: z.array(zText), peers: z.array(zText) }).optional(),
  isIsolated: z.boolean().optional(),
  peerUrl: zText.optional(),
  unusual: unusualStartSchema.optional(),
} satisfies FieldSchemas<LocalProcess>);

const topNamespace = z.union([z.object({ name: zText, keys: zNumber }), z.literal('spread')]);

const keyspace = z.object({
  resource: zText,
  prefix: zText.optional(),
  namespace: topNamespace.optional(),
  secretsNamespace: topNamespace.optional(),
  keys: zNumber,
  bytes: zUnsigned,
  totalBytes: zUnsigned.optional(),
  secrets: zNumber,
  inUseBytes: zUnsigned,
} satisfies FieldSchemas<KeyspaceSample>);

const backupFile = z.object({ at: zTime, text: zText } satisfies FieldSchemas<BackupFile>);
const recordedSnapshot = z.object({ at: zTime, name: zText } satisfies FieldSchemas<RecordedSnapshot>);
const recordedFailure = z.object({ at: zTime, reason: zText } satisfies FieldSchemas<RecordedFailure>);
const serverRecords = z.object({
  memberId: zText,
  node: zText,
  saved: recordedSnapshot.optional(),
  uploaded: recordedSnapshot.optional(),
  saveFailure: recordedFailure.optional(),
  uploadFailure: recordedFailure.optional(),
} satisfies FieldSchemas<ServerRecords>);
const snapshotRecords = z.object({
  product: z.enum(['rke2', 'k3s']),
  localId: zText.optional(),
  servers: z.array(serverRecords),
  problem: zText.optional(),
} satisfies FieldSchemas<SnapshotRecords>);
const backups = z.object({
  scannedAt: zTime.optional(),
  directory: zText.optional(),
  host: zText.optional(),
  isExplicit: z.boolean().optional(),
  isScheduled: z.boolean().optional(),
  scheduleSeconds: zSeconds.optional(),
  usesS3: z.boolean().optional(),
  createdAt: zTime.optional(),
  intactAt: zTime.optional(),
  uncheckedFiles: zNumber.optional(),
  unverified: backupFile.optional(),
  rejected: backupFile.optional(),
  problem: zText.optional(),
  records: snapshotRecords.optional(),
} satisfies FieldSchemas<BackupSample>);

const diskHog = z.object({
  memberId: zText,
  pid: zUnsigned,
  name: zText,
  bytesPerSecond: zUnsigned,
} satisfies FieldSchemas<DiskHog>);

const otherHistory = z.object({
  memberId: zText,
  revision: zUnsigned,
  conflict: z.enum(historyConflicts),
} satisfies FieldSchemas<OtherHistory>);

const complaint = z.object({
  text: zText,
  brief: zText,
  adviceId: zText.optional(),
  advice: zText.optional(),
  lastAt: zTime,
  isOwnError: z.boolean(),
} satisfies FieldSchemas<ClientComplaint>);

const loggedProblem = z.object({
  kind: zText,
  severity: z.enum(['critical', 'warning', 'info']),
  text: zText,
  name: zText,
  count: zUnsigned,
  recentCount: zUnsigned.optional(),
  largeCount: zUnsigned.optional(),
  largestBytes: zUnsigned.optional(),
  lastAt: zTime.optional(),
  lastStallAt: zTime.optional(),
  longestSeconds: zSeconds.optional(),
  countedBy: zText.optional(),
  followsRestarts: z.boolean().optional(),
} satisfies FieldSchemas<LoggedProblem>);

const logSummary = z.object({
  memberId: zText.optional(),
  problems: z.array(loggedProblem).max(100),
  isPartial: z.boolean().optional(),
} satisfies FieldSchemas<LogSummary>);

const emptyStart = z.object({ at: zTime, dataDir: zText } satisfies FieldSchemas<EmptyStart>);

const walEvent = z.object({
  kind: z.enum(walEventKinds),
  at: zTime,
  term: zUnsigned.int().optional(),
  memberId: zText.optional(),
  node: zText.optional(),
} satisfies FieldSchemas<WalEvent>);

const logEvent = z.object({
  kind: z.enum(logEventKinds),
  at: zTime,
  memberId: zText.optional(),
  term: zUnsigned.int().optional(),
  seconds: zSeconds.optional(),
} satisfies FieldSchemas<LogEvent>);

const maxPastItems = 2000;

const wal = z.object({
  ticks: z.array(z.tuple([zTime, zUnsigned, zUnsigned])).max(maxPastItems),
  events: z.array(walEvent).max(maxPastItems),
  writers: z.array(writesSchema.extend({ at: zTime })).max(100),
} satisfies FieldSchemas<WalPast>);

const past = z.object({
  memberId: zText.optional(),
  wal: wal.optional(),
  log: z
    .object({
      from: zTime,
      infoAt: zTime.optional(),
      events: z.array(logEvent).max(maxPastItems),
    } satisfies FieldSchemas<LogPast>)
    .optional(),
  fullAfter: zTime.optional(),
  walProblem: zText.optional(),
  logProblem: zText.optional(),
} satisfies FieldSchemas<PastSample>);

export const autoDiagnosticsSchema = z.object({
  past: past.optional(),
  exits: z.array(exit).optional(),
  warnings: z.array(warning).optional(),
  logSummary: logSummary.optional(),
  logError: zText.optional(),
  isPending: z.boolean().optional(),
  complaint: complaint.optional(),
  emptyStart: emptyStart.optional(),
  isOnlyMember: z.boolean().optional(),
  starts: z.array(start).optional(),
  processes: z.array(localProcess).optional(),
  keyspace: keyspace.optional(),
  backups: backups.optional(),
  snapshotFileAt: zTime.optional(),
  diskHog: diskHog.optional(),
  otherHistory: otherHistory.optional(),
} satisfies FieldSchemas<AutoDiagnostics>);
