import { numberSteps, type StepPart } from '../model/core/number-steps.ts';
import { type CommandStep, formatComment, mapStep, type Step } from '../model/core/step.ts';
import { clean } from '../text/clean.ts';
import { getReportWidth } from '../text/report-width.ts';
import { layOutCommand, layOutStep, type StepLine } from '../text/step-lines.ts';
import { fillLines, fitText, measureWidth, type TextPiece, toWordPieces } from '../text/width.ts';
import { sum } from '../util/math.ts';

/** Sanitizes and wraps text to the report width, with a hanging indent as wide as `prefix`. */
export const wrapParagraph = (text: string, prefix = ''): string =>
  wrapPieces(toWordPieces(clean(text)), clean(prefix));

export const wrapParagraphs = (texts: readonly string[], prefix = ''): string =>
  texts.map((text) => wrapParagraph(text, prefix)).join('');

/** Wraps a single step, which has no number. */
export const wrapStep = (step: Step, prefix = ''): string => wrapSteps([step], prefix);

/** Wraps numbered steps so that each command can be pasted. `label` starts the first line, and indents the others. */
export const wrapSteps = (steps: readonly Step[], label: string): string =>
  wrapStepParts(numberSteps(steps.map((step) => mapStep(step, clean, clean))), label);

/** Like `wrapSteps`, for steps that are already sanitized and numbered. */
export function wrapStepParts(parts: readonly StepPart[], label: string): string {
  const first = clean(label);
  const indent = ' '.repeat(measureWidth(first));
  return parts
    .flatMap((part, i) => layOutStep({ ...part, label: (i === 0 ? first : indent) + part.label }, getReportWidth()))
    .map(formatStepLine)
    .join('');
}

/** Wraps texts below one label. */
export const wrapLabeled = (texts: readonly string[], label: string): string =>
  texts.map((text, i) => wrapParagraph(text, i === 0 ? label : ' '.repeat(label.length))).join('');

/** Wraps a command that the line above it has already introduced. */
export const wrapBareCommand = ({ command, remark = '' }: CommandStep, indent: number): string =>
  layOutCommand(clean(command), formatComment(clean(remark)), indent, getReportWidth())
    .map(formatStepLine)
    .join('');

/** Joins facts with commas, and breaks lines only between facts. */
export const wrapFacts = (facts: readonly string[], prefix = ''): string =>
  wrapPieces(
    facts.map((fact, i) => ({ text: clean(fact) + (i < facts.length - 1 ? ',' : ''), ending: '' })),
    clean(prefix),
  );

const formatStepLine = ({ prefix, text, comment }: StepLine): string => `${prefix}${text}${comment}\n`;

function wrapPieces(pieces: readonly TextPiece[], prefix: string): string {
  const indent = ' '.repeat(measureWidth(prefix));
  const lines = fillLines(pieces, Math.max(10, getReportWidth() - indent.length));
  const text = lines.map((line, i) => line.text + (i < lines.length - 1 ? line.ending : '')).join(`\n${indent}`);
  return `${(prefix + text).trimEnd()}\n`;
}

type TextTable = {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** The column to truncate if the table is wider than the report. */
  readonly shrinkColumn?: number | undefined;
};

/** Sizes each column to its widest cell, and right-aligns numeric columns. */
export function formatAlignedTable({ columns, shrinkColumn, ...table }: TextTable): string {
  const rows = table.rows.map((row) => row.map(clean));
  const allRows = [columns, ...rows];
  const widths = columns.map((_, column) => Math.max(...allRows.map((row) => measureWidth(row[column] ?? ''))));
  const overflow = sum(widths) + 2 * (widths.length - 1) - getReportWidth();
  const numeric = columns.map(
    (_, column) =>
      rows.some((row) => numericPattern.test(row[column] ?? '')) &&
      rows.every((row) => numericPattern.test(row[column] ?? '') || /^-?$/.test(row[column] ?? '')),
  );
  const getWidth = (column: number) => (widths[column] ?? 0) - (column === shrinkColumn ? Math.max(0, overflow) : 0);
  const formatRow = (row: readonly string[]) =>
    row.map((text, column) => fitText(text, getWidth(column), numeric[column] ? 'right' : 'left')).join('  ');
  return allRows.map((row) => `${formatRow(row).trimEnd()}\n`).join('');
}

/** Excludes addresses and dates, which continue with a dot, colon or dash. */
const numericPattern = /^[-+<>]?\d+(?:\.\d+)?(?![\d.:-])/;
