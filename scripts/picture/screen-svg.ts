import type { Terminal } from '../../test/terminal/terminal.ts';
import { canvas, type Look, padding, type Screen } from './canvas.ts';
import { grounds } from './colours.ts';
import { cell } from './mark.ts';
import { rowSvg } from './row-svg.ts';

/** What a terminal shows now. */
export function screenOf(terminal: Terminal, columns: number, rows: number): Screen {
  return Array.from({ length: rows }, (_, row) =>
    Array.from({ length: columns }, (_, column) => terminal.cell(row, column)),
  );
}

/** A screen as an SVG picture; the same screen gives the same bytes. */
export function screenSvg(screen: Screen, look: Look): string {
  const rows = screen.flatMap((cells, row) => {
    const drawn = rowSvg(cells, grounds[look.ground]);
    return drawn === '' ? [] : [`<g transform="translate(${padding} ${padding + row * cell.height})">${drawn}</g>`];
  });
  return canvas(screen, look, rows);
}
