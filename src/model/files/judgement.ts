import { type Level, type Severity, worstFirst } from '../basics/severity.ts';
import type { Step } from '../basics/step.ts';

export type FileNote = {
  readonly severity: Severity;
  readonly text: string;
  readonly steps?: readonly Step[] | undefined;
};

/** The verdict on a file or data directory. The notes are sorted worst first. */
export type FileJudgement = {
  readonly level: Level;
  readonly headline: string;
  readonly notes: readonly FileNote[];
  /** Advice for the headline itself. */
  readonly steps?: readonly Step[] | undefined;
};

export type FileRule<Files> = (files: Files) => FileNote | false | undefined;

export const notesOf = <Files>(rules: readonly FileRule<Files>[], files: Files): FileNote[] =>
  worstFirst(rules.flatMap((rule) => rule(files) || []));

/** Replaces the steps of a critical note. */
export const withSteps =
  (steps: readonly Step[]) =>
  (note: FileNote): FileNote =>
    note.severity === 'critical' ? { ...note, steps } : note;

/** The notes must be sorted worst first. */
export function levelOf([worst]: readonly FileNote[]): 'ok' | 'warning' | 'critical' {
  return worst === undefined || worst.severity === 'info' ? 'ok' : worst.severity;
}
