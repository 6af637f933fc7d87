import type { Severity } from '../../model/basics/severity.ts';

/** A kind of message that says something of the health of etcd. */
export type LogPattern = {
  readonly id: string;
  readonly title: string;
  /** What the message says, in the form of 3.4 and later or in the older one. */
  readonly says: RegExp;
  readonly severity: Severity;
  /** The fields that may have the duration, and where the older form has it in the message. The first of at least so many seconds counts. */
  readonly took?: { readonly fields: readonly string[]; readonly text?: RegExp; readonly least?: number } | undefined;
  /** What it means, and what to do. */
  readonly means: string;
  /** Replaces `means` if the example line matches. */
  readonly variant?: { readonly says: RegExp; readonly means: string } | undefined;
  /** Follows `means`, unless the cluster has only one member or another row explains this one. */
  readonly withPeers?: string | undefined;
  /** The ids of the patterns that this one can cause. It ranks above them if they occur at the same time. */
  readonly explains?: readonly string[] | undefined;
  /** The message explains why a running member cannot join its peers. */
  readonly blocksJoin?: true | undefined;
  /** Extracts the flag, file or address from the message and its error. */
  readonly subject?: ((text: string) => string | undefined) | undefined;
};

/** What a row of the result stands for, whether a message or something else shows it. */
export type LogKind = Omit<LogPattern, 'says'>;

/** One expression for several. */
export const anyOf = (...parts: readonly RegExp[]): RegExp =>
  new RegExp(parts.map(({ source }) => source).join('|'), 'i');
