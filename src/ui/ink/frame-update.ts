import { type Cells, cellsOf, sameCell } from './cells.ts';
import { createTerminalWriter, eraseRow, type TerminalWriter } from './terminal-writer.ts';

const deleteCells = (count: number): string => `\u001b[${count === 1 ? '' : count}P`;
const insertCells = (count: number): string => `\u001b[${count === 1 ? '' : count}@`;

/** The line that was last parsed for each row. It is the row's previous line in the next update. */
const parsed: { readonly line: string; readonly cells: Cells | undefined }[] = [];

/** What turns one frame on a terminal into the next, both as high as the terminal: only cells that changed are written. The cursor ends in the last row. */
export function frameUpdate(before: readonly string[], after: readonly string[]): string {
  const writer = createTerminalWriter();
  for (const [row, line] of after.entries()) {
    const previous = before[row] ?? '';
    if (line !== previous) updateRow(writer, row, previous, line);
  }
  writer.moveTo(after.length - 1, 0);
  return writer.written();
}

function updateRow(writer: TerminalWriter, row: number, previous: string, line: string): void {
  const next = cellsOf(line);
  let shown = parsed[row]?.line === previous ? parsed[row].cells : cellsOf(previous);
  parsed[row] = { line, cells: next };
  if (!next || !shown) {
    writer.writeLine(row, line);
    return;
  }
  const end = Math.max(shown.text.length, next.text.length);
  for (let at = 0; at < end; at += 1) {
    if (sameCell(shown, at, next, at)) continue;
    if (at >= next.text.length) {
      writer.moveTo(row, at);
      writer.control(eraseRow);
      return;
    }
    const shift = findShift(shown, next, at);
    if (shift === undefined) writer.writeCell(row, at, next);
    else {
      writer.moveTo(row, at);
      writer.control(deleteCells(shift.by));
      // Text to the right of the chart has moved too, and is pushed back.
      if (at + shift.by + shift.length < shown.text.length) {
        writer.moveTo(row, at + shift.length);
        writer.control(insertCells(shift.by));
      }
      shown = applyShift(shown, at, shift);
    }
  }
}

/** `length` cells move `by` columns to the left. */
type Shift = { readonly by: number; readonly length: number };

/** A shift takes fewer bytes than this many changed cells. */
const minShiftedCells = 5;
/** The widest bucket of a young chart on a very wide terminal. */
const maxShift = 12;

/** Charts scroll left by one bucket at a time. Returns the shift from this cell on that saves the most cells, if one is worth it. */
function findShift(shown: Cells, next: Cells, from: number): Shift | undefined {
  let best: Shift | undefined;
  let mostSaved = minShiftedCells - 1;
  for (let by = 1; by <= maxShift; by++) {
    let end = from;
    let saved = 0;
    for (; end + by < shown.text.length && end < next.text.length && sameCell(shown, end + by, next, end); end++)
      if (!sameCell(shown, end, next, end)) saved += 1;
    if (saved > mostSaved) [best, mostSaved] = [{ by, length: end - from }, saved];
  }
  return best;
}

function applyShift({ text, styles }: Cells, at: number, { by, length }: Shift): Cells {
  const end = at + by + length;
  return {
    text: text.slice(0, at) + text.slice(at + by, end) + ' '.repeat(by) + text.slice(end),
    styles: [...styles.slice(0, at), ...styles.slice(at + by, end), ...new Array(by).fill(''), ...styles.slice(end)],
  };
}
