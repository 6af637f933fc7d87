import { changedStep, type Step } from '../model/basics/step.ts';
import { stepPieces } from '../model/commands/command-line.ts';
import { clean } from '../text/clean.ts';
import { reportWidth } from '../text/report-width.ts';
import { fillLines, type Piece, width, wordsOf } from '../text/width.ts';

/** A text wrapped to the report width, cleaned; the first line stands after `lead`, the others are indented as far. */
export const paragraph = (text: string, lead = ''): string => fill(wordsOf(clean(text)), clean(lead));

/** What to do, in lines; its command can still be pasted. */
export const stepParagraph = (step: Step, lead = ''): string =>
  fill(stepPieces(changedStep(step, clean, clean)), clean(lead));

/** Short facts with commas between them; none is parted. */
export const factsParagraph = (facts: readonly string[], lead = ''): string =>
  fill(
    facts.map((fact, at) => ({ text: clean(fact) + (at < facts.length - 1 ? ',' : ''), ending: '' })),
    clean(lead),
  );

function fill(pieces: readonly Piece[], lead: string): string {
  const indent = ' '.repeat(width(lead));
  const lines = fillLines(pieces, Math.max(10, reportWidth() - indent.length));
  const text = lines.map((line, at) => line.text + (at < lines.length - 1 ? line.ending : '')).join(`\n${indent}`);
  return `${(lead + text).trimEnd()}\n`;
}
