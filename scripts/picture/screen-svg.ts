import type { Terminal } from '../../test/terminal/terminal.ts';
import { canvas, type Look, padding, type Screen } from './canvas.ts';
import { grounds } from './colours.ts';
import { cell } from './mark.ts';
import { rowSvg } from './row-svg.ts';

export function screenOf(terminal: Terminal, columns: number, rows: number): Screen {
  return Array.from({ length: rows }, (_, row) =>
    Array.from({ length: columns }, (_, column) => terminal.cell(row, column)),
  );
}

/** The output is deterministic. */
export function screenSvg(screen: Screen, appearance: Look): string {
  const rows = screen.flatMap((cells, row) => {
    const svg = rowSvg(cells, grounds[appearance.ground]);
    return svg === '' ? [] : [`<g transform="translate(${padding} ${padding + row * cell.height})">${svg}</g>`];
  });
  return canvas(screen, appearance, rows);
}
