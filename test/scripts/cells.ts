import type { Cell } from '../../lab/terminal/terminal.ts';

/** Builds one terminal cell for each character. The cells are unstyled by default. */
export function makeCells(text: string, style: Partial<Cell> = {}): Cell[] {
  return [...text].map((character) => ({
    text: character,
    columns: 1,
    bold: false,
    dim: false,
    underlined: false,
    inverse: false,
    foreground: 0,
    defaultColor: true,
    rgb: false,
    background: undefined,
    backgroundRgb: false,
    ...style,
  }));
}
