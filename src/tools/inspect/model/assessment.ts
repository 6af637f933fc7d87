import type { Report } from '../../../model/core/report.ts';
import { type Severity, sortBySeverity } from '../../../model/core/severity.ts';
import type { Step } from '../../../model/core/step.ts';

export type FileNote = {
  readonly severity: Severity;
  readonly text: string;
  readonly steps?: readonly Step[] | undefined;
};

/** `steps` has the advice for the headline, and then that of the notes. */
export type FileReport = Report & {
  /** Worst first. */
  readonly notes: readonly FileNote[];
};

/** A report before its steps are collected from the notes. */
export type FileConclusion = Omit<FileReport, 'steps'>;

export type FileRule<Files> = (files: Files) => FileNote | false | undefined;

export const applyFileRules = <Files>(rules: readonly FileRule<Files>[], files: Files): FileNote[] =>
  sortBySeverity(rules.flatMap((rule) => rule(files) || []));

/** Replaces the steps of a critical note. */
export const withRecoverySteps =
  (steps: readonly Step[]) =>
  (note: FileNote): FileNote =>
    note.severity === 'critical' ? { ...note, steps } : note;

/** The notes must be sorted worst first. */
export function getNotesLevel([worst]: readonly FileNote[]): 'ok' | 'warning' | 'critical' {
  return worst === undefined || worst.severity === 'info' ? 'ok' : worst.severity;
}
