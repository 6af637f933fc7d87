import { expect } from 'vitest';

const countRows = (lines: readonly string[]) =>
  lines.reduce((rows, line) => rows + Math.max(1, Math.ceil(line.length / 80)), 0);

/** A stage leaves one row of 24 for the prompt. Only its blocks can exceed that, with little text around them. */
export function fitsOneScreen(text: string): boolean {
  const withoutBlocks = text.trimEnd().replace(/^ {2}\(\n.*?^ {2}\)\n?/gms, '');
  return countRows(text.trimEnd().split('\n')) <= 23 || countRows(withoutBlocks.split('\n')) <= 15;
}

export const expectOneScreen = (text: string): void => expect.soft(fitsOneScreen(text), text).toBe(true);
