import type { Severity } from '../../model/core/severity.ts';

/** A kind of log message that is relevant to etcd's health. */
export type LogPattern = {
  readonly id: string;
  readonly title: string;
  /** Matches both the zap format (3.4 and later) and the legacy format. */
  readonly regex: RegExp;
  readonly severity: Severity;
  /** Where to find the duration; `text` is for the legacy format. The first value of at least `minSeconds` is used. */
  readonly duration?:
    | { readonly fields: readonly string[]; readonly text?: RegExp; readonly minSeconds?: number }
    | undefined;
  /** What the message means, and what to do about it. */
  readonly advice: string;
  /** Replaces `advice` if the example line matches. */
  readonly variant?: { readonly regex: RegExp; readonly advice: string } | undefined;
  /** Follows `advice`, unless the cluster has only one member or another row explains this one. */
  readonly peerAdvice?: string | undefined;
  /** The ids of the patterns that this one can cause. It ranks above them if they occur at the same time. */
  readonly explains?: readonly string[] | undefined;
  /** The message explains why a running member cannot join its peers. */
  readonly blocksJoin?: true | undefined;
  /** Extracts the flag, file or address from the message and its error. */
  readonly extractSubject?: ((text: string) => string | undefined) | undefined;
};

/** The kind of a result row, which need not come from a log message. */
export type LogKind = Omit<LogPattern, 'regex'>;

export const joinRegexes = (...parts: readonly RegExp[]): RegExp =>
  new RegExp(parts.map(({ source }) => source).join('|'), 'i');
