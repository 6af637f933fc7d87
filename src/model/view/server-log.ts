import type { Step } from '../core/step.ts';

/** A part of a local member's log, with repeats folded. Every text is redacted. Times are wall ms. */
export type ServerLogPage = {
  readonly status: 'reading' | 'following' | 'read' | 'unavailable';
  readonly memberId?: string | undefined;
  /** The file or journal. */
  readonly source?: string | undefined;
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  readonly lines: number;
  /** Errors first, then warnings. Within a level, those that are still being logged come first. */
  readonly messages: readonly FoldedMessage[];
  /** What was not read, or where to look instead. */
  readonly notes: readonly Step[];
};

/** Lines that differ only in their numbers and keys. */
export type FoldedMessage = {
  readonly id: string;
  readonly level: 'error' | 'warning' | 'info';
  readonly count: number;
  readonly firstAt: number;
  readonly lastAt: number;
  /** The message of `record` with its main details. */
  readonly summary: string;
  /** The line with the longest duration, or else the newest, as a bundle has it. */
  readonly record: string;
};

export type ServerLogRequest = {
  /** Used if that member runs on this host. */
  readonly memberId?: string | undefined;
  /** Defaults to the last 15 minutes. Without `to`, the log is followed. */
  readonly period?: { readonly from: number; readonly to?: number | undefined } | undefined;
};
