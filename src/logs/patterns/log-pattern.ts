import type { LogAdviceId } from '../../model/commands/log-advice.ts';
import type { Severity } from '../../model/core/severity.ts';
import type { MetricId } from '../../model/metrics/registry.ts';
import type { LogLine } from '../parse/log-entry.ts';

/** A kind of log message that is relevant to etcd's health. */
export type LogPattern = {
  readonly id: string;
  readonly title: string;
  /** Matches both the zap format (3.4 and later) and the legacy format. */
  readonly regex: RegExp;
  readonly severity: Severity;
  /** With fewer lines than this, the severity is one level lower. */
  readonly minCount?: number | undefined;
  /** Where to find the duration; `text` is for the legacy format. The first value of at least `minSeconds` is used. */
  readonly duration?:
    | { readonly fields: readonly string[]; readonly text?: RegExp; readonly minSeconds?: number }
    | undefined;
  /** A row of `model/commands/log-advice.ts`. */
  readonly advice: LogAdviceId;
  /** The first one that matches the example line replaces `advice`. */
  readonly variants?: readonly { readonly regex: RegExp; readonly advice: LogAdviceId }[] | undefined;
  /** Follows `advice`, unless the cluster has only one member or another row explains this one. */
  readonly peerAdvice?: string | undefined;
  /** The ids of the patterns that this one can cause. It ranks above them if they occur at the same time. */
  readonly explains?: readonly string[] | undefined;
  /** Extracts the flag, file or address from the message and its error. */
  readonly extractSubject?: ((text: string) => string | undefined) | undefined;
  /** States the problem with the names and dates in a line. Replaces the title in the summary. */
  readonly describe?: ((text: string, line: LogLine) => string | undefined) | undefined;
  /** A healthy cluster logs this too, during a start, a shutdown or a leadership transfer. */
  readonly isTransient?: true | undefined;
  /** A check measures the same against a threshold, so repeating this message is not a finding of its own. */
  readonly isMeasured?: true | undefined;
  /** The metric whose usual rate shows how many of these lines are normal. */
  readonly countedBy?: MetricId | undefined;
  /** The kernel or a supervisor reports it, and no later line of etcd shows that it is over. */
  readonly isFromHost?: true | undefined;
  /** Matches what no other pattern does. Each distinct message gets its own row, without advice. */
  readonly isFallback?: true | undefined;
};

/** The kind of a result row, which need not come from a log message. */
export type LogKind = Omit<LogPattern, 'regex'>;

// Values for `explains`, which must not form a cycle that `canCause` does not break.
export const clientExits = ['client-exit', 'manager-failed', 'lease-lost'];
export const failedConnections = ['client-unreachable', 'client-timeout'];
export const clientFailures = [...failedConnections, ...clientExits];
export const slowRequests = ['slow-read-index', 'slow-apply', 'slow-request', 'api-server-slow', ...clientFailures];
export const failedStart = ['unfinished-start', 'service-timeout', ...clientFailures];
export const noService = ['not-published', 'slow-read-index', ...failedStart];
export const leaderLoss = ['no-leader', 'lost-leader', 'lost-quorum', ...noService];
export const peerLoss = ['peer-lost', 'network-full', ...leaderLoss];
