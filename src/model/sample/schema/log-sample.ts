import * as z from 'zod';
import { zNumber, zSeconds, zText, zTime, zUnsigned } from './fields.ts';

export const loggedRunSchema = z.object({
  endedAt: zTime,
  /** Undefined if the start is not in the part that was read. */
  seconds: zSeconds.optional(),
  kind: zText.optional(),
});

export const loggedRunsSchema = z.object({
  /** The last runs that have ended, oldest first. */
  runs: z.array(loggedRunSchema).max(100),
  /** The start of the run in progress. */
  startedAt: zTime.optional(),
  /** The kubelet's restart count, which is the name of the container's log file. */
  containerRestarts: zUnsigned.optional(),
  bootedAt: zTime.optional(),
});

/** Why the liveness probe is suspected: etcd logged failed checks, or its container was killed without an OOM. */
const probeEvidence = ['failed-checks', 'killed'] as const;

export const loggedExitSchema = z.object({
  memberId: zText.optional(),
  name: zText.optional(),
  at: zTime,
  /** An id such as `unknown-flag`. Newer recordings can contain ids that this release does not know. */
  kind: zText,
  /** The flag, file or address that the error names. */
  subject: zText.optional(),
  /** The logged reason. Output only. */
  text: zText,
  /** Consecutive exits for this reason in the part of the log that was read. */
  count: zNumber,
  /** etcd has run since, so this exit can explain a crash loop, but not why etcd is down now. */
  hasRestarted: z.boolean(),
  /** systemd no longer starts the unit. */
  hitStartLimit: z.boolean().optional(),
  probe: z.enum(probeEvidence).optional(),
  history: loggedRunsSchema.optional(),
  dataDir: zText.optional(),
  walDir: zText.optional(),
  /** Set if no pattern knows the error. */
  unusualFlags: z.array(zText).optional(),
  manifest: zText.optional(),
});

export const loggedAdviceSchema = z.object({
  adviceId: zText.optional(),
  /** The stored wording, which is used only if the id is unknown. */
  advice: zText.optional(),
});

export const warningFindingSchema = z.object({
  /** The id of the log pattern. */
  kind: zText,
  severity: z.enum(['critical', 'warning', 'info']),
  summary: zText,
  /** A healthy member logs this too while a peer is missing or starting. */
  isTransient: z.boolean().optional(),
  /** The address of the client that the last line names. */
  client: zText.optional(),
  firstAt: zTime,
  lastAt: zTime,
  /** The number of five-second periods with at least one line. */
  periods: zUnsigned,
});

export const loggedWarningSchema = z.object({
  memberId: zText.optional(),
  /** A lower bound, because only parts of a fast-growing log are read. */
  count: zNumber,
  text: zText,
  /** Set if the warning is known to keep a member from joining. */
  title: zText.optional(),
  ...loggedAdviceSchema.shape,
  /** Undefined if the checks measure the same problem, or if the line is only context. */
  finding: warningFindingSchema.optional(),
  /** The member at whose peer URL another cluster responds, and the ID of that cluster. */
  foreignPeer: z.object({ id: zText, clusterId: zText }).optional(),
});

export const loggedProblemSchema = z.object({
  /** The id of the log pattern. */
  kind: zText,
  severity: z.enum(['critical', 'warning', 'info']),
  text: zText,
  name: zText,
  count: zUnsigned,
  /** The count in which older lines weigh less. Defaults to `count`. */
  recentCount: zUnsigned.optional(),
  /** The lines about a large response. It is set only if they explain the slow requests. */
  largeCount: zUnsigned.optional(),
  /** The size of the largest response. */
  largestBytes: zUnsigned.optional(),
  lastAt: zTime.optional(),
  /** The last line about a delay of at least a second, or about a request that failed. */
  lastStallAt: zTime.optional(),
  longestSeconds: zSeconds.optional(),
  /** The metric whose usual rate shows how many of these lines are normal. */
  countedBy: zText.optional(),
  /** Every planned restart of a peer causes such lines, and a check measures the same. */
  followsRestarts: z.boolean().optional(),
});

export const logSummarySchema = z.object({
  memberId: zText.optional(),
  problems: z.array(loggedProblemSchema).max(100),
  /** Only a part of that period was read, so the counts are lower bounds. */
  isPartial: z.boolean().optional(),
});

export const unfinishedStartSchema = z.object({
  memberId: zText.optional(),
  /** When the process started. */
  at: zTime,
  lastLine: zText,
  /** Set if the last line is a known warning. */
  title: zText.optional(),
  ...loggedAdviceSchema.shape,
});

export const clientComplaintSchema = z.object({
  text: zText,
  /** The problem in a few words. */
  brief: zText,
  ...loggedAdviceSchema.shape,
  lastAt: zTime,
  /** The program exits for a reason that is not known to be etcd's. */
  isOwnError: z.boolean(),
});

export const emptyStartSchema = z.object({ at: zTime, dataDir: zText });
