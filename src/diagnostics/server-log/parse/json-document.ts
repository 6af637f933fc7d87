import { type Around, aroundLine, type Block, beginningOf, longestLine, type TakeText } from './around.ts';
import { isObject, nextMark, noNesting, objectAt, parsed } from './json-text.ts';
import { openRecord } from './record.ts';
import { stampIn } from './stamp.ts';

/** ★ The keys under which an answer has its list of records: Elasticsearch, Loki, CloudWatch and others. */
const listKeys = '"(?:hits|responses|results?|streams|values|entries|events|logs|records|items|data)"\\s{0,9}:\\s{0,9}';
const beforeList = new RegExp(`${listKeys}$`);
const withList = new RegExp(`${listKeys}\\[\\s{0,9}[[{]`);

/** Whether a line begins JSON that is more than one record on one line: a list, an answer with a list in it, or what is printed for people. */
export function beginsDocument(line: string): boolean {
  if (line.startsWith('{"level"') || line.startsWith('{"log":"') || !/^\s{0,99}[[{]/.test(line)) return false;
  if (/^\s*(?:[[{]\s*$|\[\s*(?:\{\s*(?:"|$)|\[\s*"|"))/.test(line)) return true;
  const beginning = beginningOf(line);
  return /^\s*\{/.test(beginning) && withList.test(beginning) && !beginning.includes('"msg"');
}

const lineOfJson = /^\s*(?:["{}\],]|\[\s*(?:["{[\]]|$)|(?:-?\d[\d.e+-]*|true|false|null),?\s*$|$)/;
const deepestList = 16;

/** A document, which can also be given the pieces of a line of any length. */
export type JsonDocument = Block & { readonly write: (piece: string, lineNumber: number) => void };

/** Gives the records of a document one by one, and holds no more than one of them. */
export function createJsonDocument(take: TakeText): JsonDocument {
  const nesting = noNesting();
  /** The lists that are open, each with what was said before it, as Loki says the pod. */
  const lists: { readonly depth: number; readonly around: Around }[] = [];
  let record: { text: string; readonly around: Around } | undefined;
  let hasBegun = false;
  const listDepth = () => lists.at(-1)?.depth ?? 0;
  const aroundAt = (lineNumber: number) => ({ ...(lists.at(-1)?.around ?? aroundLine(0)), lineNumber });

  function give(): void {
    if (record === undefined) return;
    const { text, around } = record;
    record = undefined;
    const row = text.startsWith('{') ? undefined : parsed(text);
    if (typeof row === 'string') take(row, around);
    else if (Array.isArray(row) && typeof row[1] === 'string') take(row[1], { ...around, time: stampIn(`${row[0]}`) });
    else take(text, around);
  }

  function add(text: string): void {
    if (record === undefined) return;
    record.text += text;
    if (record.text.length <= longestLine) return;
    take(beginningOf(record.text), { ...record.around, cut: 'too-long' });
    record = undefined;
  }

  function openList(lineNumber: number): void {
    const around = aroundAt(lineNumber);
    const said = record && objectAt(record.text)?.object;
    if (isObject(said)) openRecord(said, around);
    lists.push({ depth: nesting.depth, around });
    record = undefined;
  }

  /** The last characters before this piece, where a key may stand. */
  let before = '';
  const isList = (piece: string, at: number) =>
    lists.length < deepestList &&
    (nesting.depth === 1 || beforeList.test((before + piece.slice(Math.max(0, at - 40), at)).slice(-40)));

  function write(piece: string, lineNumber: number): void {
    hasBegun = true;
    for (let from = 0; from < piece.length; ) {
      const isBetween = nesting.depth === listDepth();
      let at = nextMark(piece, from, nesting);
      // Inside of a record, only its end and a list matter.
      while (!isBetween && at >= 0 && nesting.depth > listDepth() && !(piece[at] === '[' && isList(piece, at)))
        at = nextMark(piece, at + 1, nesting);
      const [passed, mark] = [piece.slice(from, at < 0 ? undefined : at), piece.charAt(at)];
      from = at < 0 ? piece.length : at + 1;
      // A list may have lines as plain strings.
      if (isBetween && record === undefined && lists.length > 0 && passed.trim() !== '')
        record = { text: '', around: aroundAt(lineNumber) };
      add(isBetween || mark === '[' ? passed : passed + mark);
      if (at < 0) break;
      if (isBetween || mark !== '[') give();
      if (mark === '[' && isList(piece, at)) openList(lineNumber);
      else if (mark === '{' || mark === '[') record = { text: mark, around: aroundAt(lineNumber) };
      else if (isBetween && mark !== ',') nesting.depth = Math.max(0, (lists.pop()?.depth ?? 0) - 1);
    }
    before = (before + piece.slice(-40)).slice(-40);
  }

  return {
    write,
    take(line, lineNumber) {
      const isNext = nesting.depth > listDepth() && /^[[{]/.test(line);
      if (hasBegun && (nesting.depth === 0 || nesting.isInString || isNext || !lineOfJson.test(line))) return false;
      write(line.trim(), lineNumber);
      return true;
    },
    end: give,
  };
}
