import { terminalThemes } from '../../lab/terminal/colors.ts';
import type { Terminal } from '../../lab/terminal/terminal.ts';
import { type Appearance, padding, renderCanvas, type Screen } from './canvas.ts';
import { cell } from './mark.ts';
import { renderRowSvg } from './row-svg.ts';

export function captureScreen(terminal: Terminal, columns: number, rows: number): Screen {
  return Array.from({ length: rows }, (_, row) =>
    Array.from({ length: columns }, (_, column) => terminal.cell(row, column)),
  );
}

/** The output is deterministic. */
export function renderScreenSvg(screen: Screen, appearance: Appearance): string {
  const rows = screen.flatMap((cells, row) => {
    const svg = renderRowSvg(cells, terminalThemes[appearance.theme]);
    return svg === '' ? [] : [`<g transform="translate(${padding} ${padding + row * cell.height})">${svg}</g>`];
  });
  return renderCanvas(screen, appearance, rows);
}
