import { Writable } from 'node:stream';
import xterm from '@xterm/headless';
import type { InkBundle } from './bundled-ink.ts';

export type Size = readonly [columns: number, rows: number];

/** A terminal on which Ink draws frames of text. */
export type InkTerminal = {
  /** Resizes and clears the terminal. */
  readonly resize: (size: Size) => Promise<void>;
  readonly draw: (lines: readonly string[]) => Promise<void>;
  /** Returns the final content and style of each cell, row by row. */
  readonly close: () => Promise<string[][]>;
};

const eraseScreen = '\u001b[H\u001b[2J';

export function openInk({ render, Text, createElement, autowrapOff }: InkBundle, [columns, rows]: Size): InkTerminal {
  const emulator = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true, convertEol: true });
  const flushEmulator = () => new Promise<void>((resolve) => emulator.write('', resolve));
  const stdout = Object.assign(
    new Writable({
      decodeStrings: false,
      write(chunk, _, done) {
        emulator.write(String(chunk));
        done();
      },
    }),
    { columns, rows, isTTY: true },
  ) as unknown as NodeJS.WriteStream;
  let paints = 0;
  const makeFrame = (text: string) => createElement(Text, { key: paints, wrap: 'truncate' }, text);
  const app = render(makeFrame(''), {
    stdout,
    interactive: true,
    incrementalRendering: true,
    alternateScreen: true,
    patchConsole: false,
    maxFps: 1000,
  });
  stdout.write(autowrapOff);
  return {
    async resize([newColumns, newRows]) {
      await flushEmulator();
      emulator.resize(newColumns, newRows);
      Object.assign(stdout, { columns: newColumns, rows: newRows });
      stdout.emit('resize');
      app.clear();
      stdout.write(eraseScreen);
      paints += 1;
    },
    async draw(lines) {
      app.rerender(makeFrame(lines.join('\n')));
      await app.waitUntilRenderFlush();
    },
    async close() {
      await flushEmulator();
      const cells = readCells(emulator);
      app.unmount();
      emulator.dispose();
      return cells;
    },
  };
}

function readCells({ cols, rows, buffer }: xterm.Terminal): string[][] {
  return Array.from({ length: rows }, (_, row) =>
    Array.from({ length: cols }, (_, column) => {
      const cell = buffer.active.getLine(row)?.getCell(column);
      if (!cell) return 'none';
      const background = `${cell.getBgColorMode()}:${cell.getBgColor()} ${cell.isInverse()}`;
      const text = cell.getChars().trim();
      // A blank cell shows only its background.
      if (text === '' && !cell.isInverse()) return background;
      const foreground = `${cell.getFgColorMode()}:${cell.getFgColor()} ${cell.isBold()} ${cell.isDim()}`;
      return `${text} ${cell.getWidth()} ${foreground} ${cell.isUnderline()} ${background}`;
    }),
  );
}
