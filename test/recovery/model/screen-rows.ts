import { expect } from 'vitest';

const countRows = (lines: readonly string[]) =>
  lines.reduce((rows, line) => rows + Math.max(1, Math.ceil(line.length / 80)), 0);

/** A stage leaves one row of 24 for the prompt. Only its blocks can exceed that, with little text around them. */
export function expectOneScreen(text: string): void {
  const rows = countRows(text.trimEnd().split('\n'));
  const withoutBlocks = text.trimEnd().replace(/^ {2}\(\n.*?^ {2}\)\n?/gms, '');
  if (rows > 23) expect.soft(countRows(withoutBlocks.split('\n')), text).toBeLessThanOrEqual(15);
}
