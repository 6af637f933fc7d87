import { formatDuration } from '../../util/format.ts';
import type { Inferred } from './schema/inferred.ts';
import type {
  clientComplaintSchema,
  emptyStartSchema,
  loggedAdviceSchema,
  loggedExitSchema,
  loggedProblemSchema,
  loggedRunSchema,
  loggedRunsSchema,
  loggedWarningSchema,
  logSummarySchema,
  unfinishedStartSchema,
  warningFindingSchema,
} from './schema/log-sample.ts';

// What the automatic diagnostics read from the server log of a local etcd. Times are wall ms.

export type LoggedExit = Inferred<typeof loggedExitSchema>;

const kindsWithoutReason = new Set(['stopped', 'killed', 'service-failed', 'service-timeout', 'unlogged']);

/** Whether etcd exited with an error, rather than being stopped or killed. */
export const hasExitError = ({ kind }: LoggedExit): boolean => !kindsWithoutReason.has(kind);

export type ProbeEvidence = NonNullable<LoggedExit['probe']>;

export type LoggedRuns = Inferred<typeof loggedRunsSchema>;

/** Without a `kind`, the run left no exit in the log, and `endedAt` is the next start. */
export type LoggedRun = Inferred<typeof loggedRunSchema>;

/** `findLoggedAdvice` returns the wording. */
export type LoggedAdvice = Inferred<typeof loggedAdviceSchema>;

/** A warning or error that a running etcd has repeated in the last minute. */
export type LoggedWarning = Inferred<typeof loggedWarningSchema>;

/** How `diagnose logs` classifies a warning, and how it is spread over time. */
export type WarningFinding = Inferred<typeof warningFindingSchema>;

/** The problems that `diagnose logs` finds in the last 15 minutes of a local member's log, in its order. */
export type LogSummary = Inferred<typeof logSummarySchema>;

/** How often one kind of line was logged. */
export type LineCounts = Pick<LoggedProblem, 'count' | 'recentCount' | 'lastStallAt' | 'largeCount' | 'countedBy'>;

/** The texts name resources, but no keys. */
export type LoggedProblem = Inferred<typeof loggedProblemSchema>;

export type UnfinishedStart = Inferred<typeof unfinishedStartSchema>;

/** A critical problem that etcd's supervisor or the API server keeps logging. */
export type ClientComplaint = Inferred<typeof clientComplaintSchema>;

/** etcd created a new cluster on a host where it had served before. */
export type EmptyStart = Inferred<typeof emptyStartSchema>;

export const describeEmptyStart = (start: EmptyStart, at: number): string =>
  `etcd started without data ${formatDuration(Math.max(0, at - start.at) / 1000)} ago, but it has run on this host before`;
