import { type Level, type Severity, worstFirst } from '../basics/severity.ts';
import type { Step } from '../basics/step.ts';

/** Something that is to be known of a file, and what to do about it. */
export type FileNote = {
  readonly severity: Severity;
  readonly text: string;
  readonly steps?: readonly Step[] | undefined;
};

/** What is said first of files: how they are, one sentence, and what else is to be known, worst first. */
export type FileJudgement = {
  readonly level: Level;
  readonly headline: string;
  readonly notes: readonly FileNote[];
  /** What to do about the headline itself. */
  readonly steps?: readonly Step[] | undefined;
};

/** A rule about files: a note when something is to be known. */
export type FileRule<Files> = (files: Files) => FileNote | false | undefined;

/** What the rules say, worst first. */
export const notesOf = <Files>(rules: readonly FileRule<Files>[], files: Files): FileNote[] =>
  worstFirst(rules.flatMap((rule) => rule(files) || []));

/** Gives what is critical these steps instead of its own. */
export const withSteps =
  (steps: readonly Step[]) =>
  (note: FileNote): FileNote =>
    note.severity === 'critical' ? { ...note, steps } : note;

/** The level that these notes make, worst first. */
export function levelOf([worst]: readonly FileNote[]): 'ok' | 'warning' | 'critical' {
  return worst === undefined || worst.severity === 'info' ? 'ok' : worst.severity;
}
