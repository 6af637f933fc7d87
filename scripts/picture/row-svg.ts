import type { Cell } from '../../test/terminal/terminal.ts';
import { xmlText } from '../xml-text.ts';
import { colourOf, faded, type Ground } from './colours.ts';
import { box, cell, type Mark } from './mark.ts';
import { createPaths } from './paths.ts';
import { marksOf } from './shapes.ts';

/** Renders a terminal row with its top left corner at 0, 0. Returns an empty string for a blank row. */
export function rowSvg(cells: readonly Cell[], theme: Ground): string {
  const styled = cells.flatMap((source, column) => (source.columns === 0 ? [] : [resolveStyle(source, column, theme)]));
  const backgrounds = createPaths();
  const shapes = createPaths();
  for (const { column, columns, ink: color, back: background, marks } of styled) {
    const left = column * cell.width;
    if (background !== undefined) backgrounds.add(background, left, box(0, 0, columns * cell.width, cell.height));
    for (const mark of marks ?? []) {
      const opacity = mark.kind === 'box' ? (mark.share ?? 1) : 1;
      shapes.add(opacity === 1 ? color : faded(color, opacity, background ?? theme.background), left, mark);
    }
  }
  return [...backgrounds.svg(), ...shapes.svg(), ...joinTextRuns(styled).map((run) => renderTextRun(run, theme))].join(
    '',
  );
}

type StyledCell = {
  readonly column: number;
  readonly columns: number;
  readonly text: string;
  readonly ink: string;
  readonly back: string | undefined;
  readonly bold: boolean;
  readonly underlined: boolean;
  /** Undefined if the character is rendered as text. */
  readonly marks: readonly Mark[] | undefined;
};

function resolveStyle({ text, columns, bold, underlined, ...source }: Cell, column: number, theme: Ground): StyledCell {
  const cellForeground = source.defaultColor ? theme.foreground : colourOf(theme, source.foreground, source.rgb);
  const cellBackground =
    source.background === undefined ? undefined : colourOf(theme, source.background, source.backgroundRgb);
  const [color, background] = source.inverse
    ? [cellBackground ?? theme.background, cellForeground]
    : [cellForeground, cellBackground];
  const effectiveColor = source.dim ? faded(color, 0.6, background ?? theme.background) : color;
  return { column, columns, text, ink: effectiveColor, back: background, bold, underlined, marks: marksOf(text) };
}

/** Joins cells of one style that are at most one space apart. Wider gaps start a new run, to align in any font. */
function joinTextRuns(styled: readonly StyledCell[]): StyledCell[] {
  const runs: StyledCell[] = [];
  for (const current of styled) {
    if (current.marks !== undefined || current.text.trim() === '') continue;
    const last = runs.at(-1);
    const gap = last === undefined ? Number.NaN : current.column - last.column - last.columns;
    const canJoin =
      last !== undefined &&
      (gap === 0 || gap === 1) &&
      last.ink === current.ink &&
      last.bold === current.bold &&
      last.underlined === current.underlined;
    if (!canJoin) runs.push(current);
    else
      runs[runs.length - 1] = {
        ...last,
        text: `${last.text}${' '.repeat(gap)}${current.text}`,
        columns: last.columns + gap + current.columns,
      };
  }
  return runs;
}

function renderTextRun({ column, columns, text, ink: color, bold, underlined }: StyledCell, theme: Ground): string {
  const position = `x="${column * cell.width}" y="15" textLength="${columns * cell.width}"`;
  const style = `${bold ? ' class="bold"' : ''}${underlined ? ' text-decoration="underline"' : ''}`;
  return `<text ${position}${style}${color === theme.foreground ? '' : ` fill="${color}"`}>${xmlText(text)}</text>`;
}
