import { createNesting, findJsonToken, type JsonNesting } from './json-nesting.ts';

export const minWrapWidth = 40;

/** The rows of the line that is being joined. */
export type WrappedRows = {
  readonly rows: readonly string[];
  /** The state of the first JSON value in the rows. */
  readonly getJsonState: () => 'none' | 'open' | 'closed';
  /** Whether the last row fills the terminal. */
  readonly isFull: () => boolean;
};

/** What differs between logs and the output of commands. */
export type WrapRules = {
  readonly maxLength: number;
  readonly isContinuation: (line: string, wrapped: WrappedRows) => boolean;
  readonly joinRows: (rows: readonly string[], width: number) => string;
};

/** Rejoins lines that a terminal or an email program has wrapped. JSON that is never closed stays in its rows. */
export function createWrapJoiner(rules: WrapRules, emit: (line: string, lineNumber: number) => void) {
  let [firstLine, size, scanned] = [0, 0, 0];
  let width: number | undefined;
  let wrapWidth = 0;
  let json: JsonNesting | undefined;
  const wrapped = { rows: [] as string[], getJsonState, isFull };

  /** Scans each row once, and only when a possible continuation follows. */
  function getJsonState(): 'none' | 'open' | 'closed' {
    for (const { rows } = wrapped; scanned < rows.length; scanned++) {
      const row = json === undefined && rows[scanned - 1]?.endsWith('{') ? `{${rows[scanned]}` : (rows[scanned] ?? '');
      const start = json === undefined ? row.indexOf('{"') : 0;
      if (start < 0) continue;
      json ??= createNesting();
      scanUntilClosed(row, row[start - 1] === '[' ? start - 1 : start, json);
    }
    if (json === undefined) return 'none';
    return json.depth > 0 ? 'open' : 'closed';
  }

  function isFull(): boolean {
    const length = wrapped.rows.at(-1)?.length;
    // Copying drops a space at the end of a row.
    return width !== undefined && (length === width || length === width - 1);
  }

  return {
    /** Buffers a line until the next one shows whether it continues. */
    begin(line: string, lineNumber: number): void {
      wrapped.rows = [line];
      firstLine = lineNumber;
      size = line.length;
      scanned = 0;
      json = undefined;
    },
    /** Returns whether the line continues the buffered one. */
    consume(line: string, terminalWidth: number | undefined): boolean {
      const { rows } = wrapped;
      width = terminalWidth;
      if (rows.length === 0 || size > rules.maxLength || !rules.isContinuation(line, wrapped)) return false;
      rows.push(line);
      size += line.length;
      wrapWidth = width ?? Math.max(rows[0]?.length ?? 0, rows[1]?.length ?? 0);
      return true;
    },
    end(): void {
      const { rows } = wrapped;
      if (rows.length > 1 && getJsonState() !== 'open') emit(rules.joinRows(rows, wrapWidth), firstLine);
      else for (const [index, row] of rows.entries()) emit(row, firstLine + index);
      wrapped.rows = [];
    },
  };
}

function scanUntilClosed(row: string, start: number, nesting: JsonNesting): void {
  let index = findJsonToken(row, start, nesting);
  while (index >= 0 && nesting.depth > 0) index = findJsonToken(row, index + 1, nesting);
}
