import { formatDuration } from '../../util/format.ts';
import type { Severity } from '../core/severity.ts';

// What the automatic diagnostics read from the server log of a local etcd. Times are wall ms.

export type LoggedExit = {
  readonly memberId?: string | undefined;
  readonly name?: string | undefined;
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
  readonly probe?: ProbeEvidence | undefined;
  /** Set if no pattern knows the error. */
  readonly unusualFlags?: readonly string[] | undefined;
  readonly history?: LoggedRuns | undefined;
  readonly dataDir?: string | undefined;
  readonly walDir?: string | undefined;
  readonly manifest?: string | undefined;
};

const kindsWithoutReason = new Set(['stopped', 'killed', 'service-failed', 'service-timeout', 'unlogged']);

/** Whether etcd exited with an error, rather than being stopped or killed. */
export const hasExitError = ({ kind }: LoggedExit): boolean => !kindsWithoutReason.has(kind);

/** Why the liveness probe is suspected: etcd logged failed checks, or its container was killed without an OOM. */
export const probeEvidence = ['failed-checks', 'killed'] as const;

export type ProbeEvidence = (typeof probeEvidence)[number];

export type LoggedRuns = {
  /** The last runs that have ended, oldest first. */
  readonly runs: readonly LoggedRun[];
  /** The start of the run in progress. */
  readonly startedAt?: number | undefined;
  /** The kubelet's restart count, which is the name of the container's log file. */
  readonly containerRestarts?: number | undefined;
  readonly bootedAt?: number | undefined;
};

/** Without a `kind`, the run left no exit in the log, and `endedAt` is the next start. */
export type LoggedRun = {
  readonly endedAt: number;
  /** Undefined if the start is not in the part that was read. */
  readonly seconds?: number | undefined;
  readonly kind?: string | undefined;
};

/** `findLoggedAdvice` returns the wording. */
export type LoggedAdvice = {
  readonly adviceId?: string | undefined;
  /** The stored wording, which is used only if the id is unknown. */
  readonly advice?: string | undefined;
};

/** A warning or error that a running etcd has repeated in the last minute. */
export type LoggedWarning = LoggedAdvice & {
  readonly memberId?: string | undefined;
  /** A lower bound, because only parts of a fast-growing log are read. */
  readonly count: number;
  readonly text: string;
  /** Set if the warning is known to keep a member from joining. */
  readonly title?: string | undefined;
  /** Undefined if the checks measure the same problem, or if the line is only context. */
  readonly finding?: WarningFinding | undefined;
  /** The member at whose peer URL another cluster responds, and the ID of that cluster. */
  readonly foreignPeer?: { readonly id: string; readonly clusterId: string } | undefined;
};

/** How `diagnose logs` classifies a warning, and how it is spread over time. */
export type WarningFinding = {
  /** The id of the log pattern. */
  readonly kind: string;
  readonly severity: Severity;
  readonly summary: string;
  /** A healthy member logs this too while a peer is missing or starting. */
  readonly isTransient?: boolean | undefined;
  /** The address of the client that the last line names. */
  readonly client?: string | undefined;
  readonly firstAt: number;
  readonly lastAt: number;
  /** The number of five-second periods with at least one line. */
  readonly periods: number;
};

/** The problems that `diagnose logs` finds in the last 15 minutes of a local member's log, in its order. */
export type LogSummary = {
  readonly memberId?: string | undefined;
  readonly problems: readonly LoggedProblem[];
  /** Only a part of that period was read, so the counts are lower bounds. */
  readonly isPartial?: boolean | undefined;
};

/** How often one kind of line was logged. */
export type LineCounts = {
  readonly count: number;
  /** The count in which older lines weigh less. Defaults to `count`. */
  readonly recentCount?: number | undefined;
  /** The last line about a delay of at least a second, or about a request that failed. */
  readonly lastStallAt?: number | undefined;
  /** The lines about a large response. It is set only if they explain the slow requests. */
  readonly largeCount?: number | undefined;
  /** The metric whose usual rate shows how many of these lines are normal. */
  readonly countedBy?: string | undefined;
};

/** The texts name resources, but no keys. */
export type LoggedProblem = LineCounts & {
  /** The id of the log pattern. */
  readonly kind: string;
  readonly severity: Severity;
  readonly text: string;
  readonly name: string;
  readonly lastAt?: number | undefined;
  readonly longestSeconds?: number | undefined;
  /** The size of the largest response. */
  readonly largestBytes?: number | undefined;
  /** Every planned restart of a peer causes such lines, and a check measures the same. */
  readonly followsRestarts?: boolean | undefined;
};

export type UnfinishedStart = LoggedAdvice & {
  readonly memberId?: string | undefined;
  /** When the process started. */
  readonly at: number;
  readonly lastLine: string;
  /** Set if the last line is a known warning. */
  readonly title?: string | undefined;
};

/** A critical problem that etcd's supervisor or the API server keeps logging. */
export type ClientComplaint = LoggedAdvice & {
  readonly text: string;
  /** The problem in a few words. */
  readonly brief: string;
  readonly lastAt: number;
  /** The program exits for a reason that is not known to be etcd's. */
  readonly isOwnError: boolean;
};

/** etcd created a new cluster on a host where it had served before. */
export type EmptyStart = { readonly at: number; readonly dataDir: string };

export const describeEmptyStart = (start: EmptyStart, at: number): string =>
  `etcd started without data ${formatDuration(Math.max(0, at - start.at) / 1000)} ago, but it has run on this host before`;
