import { aroundLine, type Block, beginningOf, longestLine, plainText } from './around.ts';
import { beginsLine } from './envelopes.ts';
import { beginsJournalFields, createJournalFields } from './journal-fields.ts';
import { beginsDocument, createJsonDocument, type JsonDocument } from './json-document.ts';
import { createTable, headingIn } from './table.ts';
import type { Unwrapper } from './unwrap.ts';
import { createWrapped, narrowest, widthOf } from './wrapped.ts';

/** Is given a text piece by piece. */
export type TextReader = { readonly write: (piece: string) => void; readonly end: () => void };

/** So many lines are looked at together, for the width of a terminal. */
const mostLines = 256;
/** Above a table there may be a few lines that say what it is. */
const lastHeading = 20;

/** What a loss of power and logrotate leave in a file. The journal's export has fewer in a row. */
const zeros = '\0'.repeat(8);

/** Finds the records of a text: most are one line, some have several, and one line may have millions. */
export function createLayout(unwrapper: Unwrapper): TextReader {
  const wrapped = createWrapped((line, at) => unwrapper.line(line, aroundLine(at)));
  let block: Block | undefined;
  let width: number | undefined;
  let lines: string[] = [];
  let [size, lineNumber] = [0, 0];
  let rest = '';
  let [isQuote, lengthBefore] = [false, 0];
  /** Where the pieces go of a line that is not held. */
  let long: Pick<JsonDocument, 'write' | 'end'> | undefined;

  function endRecord(): void {
    wrapped.end();
    block?.end();
    block = undefined;
  }

  function read(line: string): void {
    lineNumber += 1;
    if (block === undefined ? wrapped.take(line, width) : block.take(line, lineNumber)) return;
    endRecord();
    if (beginsDocument(line)) block = createJsonDocument(unwrapper.text);
    else if (beginsJournalFields(line)) block = createJournalFields(unwrapper.record);
    if (block?.take(line, lineNumber)) return;
    const heading = lineNumber <= lastHeading ? headingIn(line) : undefined;
    if (heading === undefined) wrapped.begin(line, lineNumber);
    else block = createTable(heading, unwrapper.record, unwrapper.text);
  }

  function readLines(): void {
    const all = lines;
    [lines, size] = [[], 0];
    width = widthOf(all, width);
    for (const line of all) read(line);
  }

  function add(piece: string): void {
    if (long === undefined) rest += piece;
    else long.write(piece, lineNumber);
    if (rest.length <= longestLine) return;
    readLines();
    wrapped.end();
    lineNumber += 1;
    const beginning = beginningOf(rest);
    if (/^\s*[[{]\s*["[{]/.test(beginning)) long = createJsonDocument(unwrapper.text);
    else unwrapper.line(plainText(beginning), aroundLine(lineNumber, 'too-long'));
    long ??= { write: () => undefined, end: () => undefined };
    long.write(rest, lineNumber);
    rest = '';
  }

  function endLine(): void {
    if (long === undefined) {
      const line = plainText(rest.includes(zeros) ? rest.replace(/\0{8,}/g, '') : rest);
      // As a mail and Markdown quote it; the rest of a wrapped line may begin so too.
      const quoted = line.startsWith('>') ? line.replace(/^(?:> ?){1,9}/, '') : undefined;
      isQuote =
        quoted !== undefined &&
        (isQuote || lengthBefore < narrowest || (quoted !== '' && beginsLine(quoted)) || quoted.includes('"level"'));
      lengthBefore = line.length;
      lines.push(isQuote ? (quoted ?? line) : line);
      size += line.length;
      if (lines.length >= mostLines || size > longestLine) readLines();
    }
    long?.end();
    long = undefined;
    rest = '';
  }

  return {
    write(piece) {
      let from = 0;
      for (let end = piece.indexOf('\n'); end >= 0; end = piece.indexOf('\n', from)) {
        add(piece.slice(from, end));
        endLine();
        from = end + 1;
      }
      add(piece.slice(from));
    },
    end() {
      if (rest !== '' || long !== undefined) endLine();
      readLines();
      endRecord();
      unwrapper.end();
    },
  };
}
