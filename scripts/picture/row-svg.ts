import { blendColors, resolveColor, type TerminalTheme } from '../../lab/terminal/colors.ts';
import type { Cell } from '../../lab/terminal/terminal.ts';
import { escapeXml } from './escape-xml.ts';
import { box, cell, type Mark } from './mark.ts';
import { createPathBuilder } from './paths.ts';
import { findMarks } from './shapes.ts';

/** Renders a terminal row with its top left corner at 0, 0. Returns an empty string for a blank row. */
export function renderRowSvg(cells: readonly Cell[], theme: TerminalTheme): string {
  const styled = cells.flatMap((source, column) => (source.columns === 0 ? [] : [resolveStyle(source, column, theme)]));
  const backgrounds = createPathBuilder();
  const shapes = createPathBuilder();
  for (const { column, columns, color, background, marks } of styled) {
    const left = column * cell.width;
    if (background !== undefined) backgrounds.add(background, left, box(0, 0, columns * cell.width, cell.height));
    for (const mark of marks ?? []) {
      const opacity = mark.kind === 'box' ? (mark.opacity ?? 1) : 1;
      shapes.add(opacity === 1 ? color : blendColors(color, opacity, background ?? theme.background), left, mark);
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
  readonly color: string;
  readonly background: string | undefined;
  readonly bold: boolean;
  readonly underlined: boolean;
  /** Undefined if the character is rendered as text. */
  readonly marks: readonly Mark[] | undefined;
};

function resolveStyle(
  { text, columns, bold, underlined, ...source }: Cell,
  column: number,
  theme: TerminalTheme,
): StyledCell {
  const cellForeground = source.defaultColor ? theme.foreground : resolveColor(theme, source.foreground, source.rgb);
  const cellBackground =
    source.background === undefined ? undefined : resolveColor(theme, source.background, source.backgroundRgb);
  const [color, background] = source.inverse
    ? [cellBackground ?? theme.background, cellForeground]
    : [cellForeground, cellBackground];
  const effectiveColor = source.dim ? blendColors(color, 0.6, background ?? theme.background) : color;
  return { column, columns, text, color: effectiveColor, background, bold, underlined, marks: findMarks(text) };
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
      last.color === current.color &&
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

function renderTextRun({ column, columns, text, color, bold, underlined }: StyledCell, theme: TerminalTheme): string {
  const position = `x="${column * cell.width}" y="15" textLength="${columns * cell.width}"`;
  const style = `${bold ? ' class="bold"' : ''}${underlined ? ' text-decoration="underline"' : ''}`;
  return `<text ${position}${style}${color === theme.foreground ? '' : ` fill="${color}"`}>${escapeXml(text)}</text>`;
}
