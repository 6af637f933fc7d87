import { type CellStyle, type Cells, getBlankStyle, isSameCell, parseCells } from './cells.ts';

const deleteCells = (count: number): string => `\u001b[${count === 1 ? '' : count}P`;
const insertCells = (count: number): string => `\u001b[${count === 1 ? '' : count}@`;

/** The line that was last parsed for each row. It is the row's previous line in the next update. */
const lastParsed: { readonly line: string; readonly cells: Cells | undefined }[] = [];

/** Returns output that rewrites only the changed cells between two full-height frames. Ends in the last row. */
export function diffFrames(before: readonly string[], after: readonly string[]): string {
  const writer = createTerminalWriter();
  for (const [row, line] of after.entries()) {
    const previous = before[row] ?? '';
    if (line !== previous) updateRow(writer, row, previous, line);
  }
  writer.moveTo(after.length - 1, 0);
  return writer.finish();
}

function updateRow(writer: TerminalWriter, row: number, previous: string, line: string): void {
  const next = parseCells(line);
  let shown = lastParsed[row]?.line === previous ? lastParsed[row].cells : parseCells(previous);
  lastParsed[row] = { line, cells: next };
  if (!next || !shown) {
    writer.writeLine(row, line);
    return;
  }
  let changed = listChangedColumns(shown, next, 0);
  for (let index = 0; index < changed.length; index += 1) {
    const column = changed[index] ?? 0;
    if (column >= next.text.length) {
      writer.moveTo(row, column);
      writer.writeControl(eraseRow);
      return;
    }
    const shift = changed.length - index < minShiftedCells ? undefined : findShift(shown, next, changed, index);
    if (shift === undefined) writer.writeCell(row, column, next);
    else {
      writer.moveTo(row, column);
      writer.writeControl(deleteCells(shift.by));
      // Text to the right of the chart has moved too, and is pushed back.
      if (column + shift.by + shift.length < shown.text.length) {
        writer.moveTo(row, column + shift.length);
        writer.writeControl(insertCells(shift.by));
      }
      shown = applyShift(shown, column, shift);
      [changed, index] = [listChangedColumns(shown, next, column + shift.length), -1];
    }
  }
}

function listChangedColumns(shown: Cells, next: Cells, from: number): number[] {
  const changed: number[] = [];
  const end = Math.max(shown.text.length, next.text.length);
  for (let column = from; column < end; column += 1) if (!isSameCell(shown, column, next, column)) changed.push(column);
  return changed;
}

/** `length` cells move `by` columns to the left. */
type Shift = { readonly by: number; readonly length: number };

/** A shift takes fewer bytes than this many changed cells. */
const minShiftedCells = 5;
/** The widths that a bucket can have. The widest occurs with a short history on a very wide terminal. */
const shiftWidths = [1, 2, 3, 4, 6, 8, 12];

/** Charts scroll left by one bucket at a time. Finds the shift at this cell that saves the most, if any pays off. */
function findShift(shown: Cells, next: Cells, changed: readonly number[], index: number): Shift | undefined {
  const from = changed[index] ?? 0;
  let best: Shift | undefined;
  let maxSaved = minShiftedCells - 1;
  for (const by of shiftWidths) {
    // A shift must reach this cell to save more than the best one, and most fail right there.
    const last = changed[index + maxSaved];
    if (last === undefined) break;
    if (!isSameCell(shown, last + by, next, last)) continue;
    let end = from;
    while (end + by < shown.text.length && end < next.text.length && isSameCell(shown, end + by, next, end)) end += 1;
    if (end <= last) continue;
    while ((changed[index + maxSaved] ?? end) < end) maxSaved += 1;
    best = { by, length: end - from };
  }
  return best;
}

function applyShift({ text, styles }: Cells, column: number, { by, length }: Shift): Cells {
  const end = column + by + length;
  return {
    text: text.slice(0, column) + text.slice(column + by, end) + ' '.repeat(by) + text.slice(end),
    styles: [
      ...styles.slice(0, column),
      ...styles.slice(column + by, end),
      ...new Array(by).fill(''),
      ...styles.slice(end),
    ],
  };
}

/** Buffers terminal output and tracks the cursor and style. Rows and columns are zero-based. */
type TerminalWriter = ReturnType<typeof createTerminalWriter>;

const eraseRow = '\u001b[K';

/** The typical size of a move to the right within a row. */
const moveBytes = '\u001b[9C'.length;

function createTerminalWriter() {
  let output = '';
  let cursor = { row: -1, column: 0 };
  let style: CellStyle = '';
  const setStyle = (next: CellStyle) => {
    // A leading empty parameter resets the previous style.
    if (next !== style) output += `\u001b[${style === '' || next === '' ? next : `;${next}`}m`;
    style = next;
  };
  const hasCurrentStyle = ({ text, styles }: Cells, index: number) =>
    styles[index] === style || (text[index] === ' ' && styles[index] === getBlankStyle(style));
  const moveTo = (row: number, column: number) => {
    const right = column - cursor.column;
    if (row !== cursor.row || right < 0) output += `\u001b[${row + 1}${column === 0 ? '' : `;${column + 1}`}H`;
    else if (right > 0) output += `\u001b[${right === 1 ? '' : right}C`;
    cursor = { row, column };
  };
  /** Whether rewriting the unchanged cells up to `column` takes no more bytes than moving the cursor. */
  const isNear = (row: number, column: number, line: Cells) => {
    if (row !== cursor.row || column - cursor.column > moveBytes) return false;
    for (let index = cursor.column; index < column; index += 1) if (!hasCurrentStyle(line, index)) return false;
    return Buffer.byteLength(line.text.slice(cursor.column, column)) <= moveBytes;
  };
  return {
    moveTo,
    writeCell(row: number, column: number, line: Cells) {
      if (isNear(row, column, line)) output += line.text.slice(cursor.column, column);
      else moveTo(row, column);
      if (!hasCurrentStyle(line, column)) setStyle(line.styles[column] ?? '');
      output += line.text[column] ?? ' ';
      cursor = { row, column: column + 1 };
    },
    /** Replaces a whole row, whatever it contains. */
    writeLine(row: number, line: string) {
      moveTo(row, 0);
      setStyle('');
      output += `${eraseRow}${line}\u001b[m\r`;
    },
    /** Writes a sequence that does not move the cursor. The cells that it clears get no background. */
    writeControl(sequence: string) {
      if (getBlankStyle(style) !== '') setStyle('');
      output += sequence;
    },
    /** Resets the style and returns the buffered output. */
    finish() {
      setStyle('');
      return output;
    },
  };
}
