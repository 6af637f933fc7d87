import { createNesting, findJsonToken } from '../../system/input/lines/json-nesting.ts';
import { isRecord, tryParseJson } from '../../util/json.ts';
import { parseLeadingObject } from './json-text.ts';
import {
  type BlockParser,
  createLineMeta,
  type LineMeta,
  type LogTextHandler,
  maxLogLineChars,
  takeLineHead,
} from './line-meta.ts';
import { unwrapRecord } from './record.ts';
import { findTimestamp } from './timestamp.ts';

/** The keys under which Elasticsearch, Loki, CloudWatch and others return their records. */
const listKeys = '"(?:hits|responses|results?|streams|values|entries|events|logs|records|items|data)"\\s{0,9}:\\s{0,9}';
const listKeyAtEnd = new RegExp(`${listKeys}$`);
const listStart = new RegExp(`${listKeys}\\[\\s{0,9}[[{]`);

/** Whether the line starts a JSON array, a response that contains one, or pretty-printed JSON. */
export function isJsonDocumentStart(line: string): boolean {
  if (line.startsWith('{"level"') || line.startsWith('{"log":"') || !/^\s{0,99}[[{]/.test(line)) return false;
  if (/^\s*(?:[[{]\s*$|\[\s*(?:\{\s*(?:"|$)|\[\s*"|"))/.test(line)) return true;
  const head = takeLineHead(line);
  return /^\s*\{/.test(head) && listStart.test(head) && !head.includes('"msg"');
}

const jsonLine = /^\s*(?:["{}\],]|\[\s*(?:["{[\]]|$)|(?:-?\d[\d.e+-]*|true|false|null),?\s*$|$)/;
const maxListDepth = 16;

/** `write` accepts the chunks of a line of any length. */
export type JsonDocument = BlockParser & { readonly write: (chunk: string, lineNumber: number) => void };

/** Streams the records of a document, buffering only one at a time. */
export function createJsonDocument(emit: LogTextHandler): JsonDocument {
  const nesting = createNesting();
  /** The open arrays, each with the metadata that preceded it, such as Loki's pod label. */
  const lists: { readonly depth: number; readonly meta: LineMeta }[] = [];
  let record: { text: string; readonly meta: LineMeta } | undefined;
  let hasBegun = false;
  const listDepth = () => lists.at(-1)?.depth ?? 0;
  const inheritMeta = (lineNumber: number) => ({ ...(lists.at(-1)?.meta ?? createLineMeta(0)), lineNumber });

  function flush(): void {
    if (record === undefined) return;
    const { text, meta } = record;
    record = undefined;
    const row = text.startsWith('{') ? undefined : tryParseJson(text);
    if (typeof row === 'string') emit(row, meta);
    else if (Array.isArray(row) && typeof row[1] === 'string')
      emit(row[1], { ...meta, time: findTimestamp(`${row[0]}`) });
    else emit(text, meta);
  }

  function add(text: string): void {
    if (record === undefined) return;
    record.text += text;
    if (record.text.length <= maxLogLineChars) return;
    emit(takeLineHead(record.text), { ...record.meta, truncation: 'too-long' });
    record = undefined;
  }

  function openList(lineNumber: number): void {
    const meta = inheritMeta(lineNumber);
    const parent = record && parseLeadingObject(record.text)?.object;
    if (isRecord(parent)) unwrapRecord(parent, meta);
    lists.push({ depth: nesting.depth, meta });
    record = undefined;
  }

  /** The end of the previous chunk, which can contain the key of an array. */
  let previousTail = '';
  const isList = (chunk: string, index: number) =>
    lists.length < maxListDepth &&
    (nesting.depth === 1 || listKeyAtEnd.test((previousTail + chunk.slice(Math.max(0, index - 40), index)).slice(-40)));

  /** Inside a record, skips to its end or to a nested array of records. */
  function findBoundary(chunk: string, from: number, isOutside: boolean): number {
    let index = findJsonToken(chunk, from, nesting);
    while (!isOutside && index >= 0 && nesting.depth > listDepth() && !(chunk[index] === '[' && isList(chunk, index)))
      index = findJsonToken(chunk, index + 1, nesting);
    return index;
  }

  function crossBoundary(chunk: string, index: number, isOutside: boolean, lineNumber: number): void {
    const token = chunk.charAt(index);
    if (isOutside || token !== '[') flush();
    if (token === '[' && isList(chunk, index)) openList(lineNumber);
    else if (token === '{' || token === '[') record = { text: token, meta: inheritMeta(lineNumber) };
    else if (isOutside && token !== ',') nesting.depth = Math.max(0, (lists.pop()?.depth ?? 0) - 1);
  }

  function write(chunk: string, lineNumber: number): void {
    hasBegun = true;
    for (let from = 0; from < chunk.length;) {
      const isOutside = nesting.depth === listDepth();
      const index = findBoundary(chunk, from, isOutside);
      const [text, token] = [chunk.slice(from, index < 0 ? undefined : index), chunk.charAt(index)];
      // An array can hold lines as plain strings.
      if (isOutside && record === undefined && lists.length > 0 && text.trim() !== '')
        record = { text: '', meta: inheritMeta(lineNumber) };
      add(isOutside || token === '[' ? text : text + token);
      if (index < 0) break;
      crossBoundary(chunk, index, isOutside, lineNumber);
      from = index + 1;
    }
    previousTail = (previousTail + chunk.slice(-40)).slice(-40);
  }

  return {
    write,
    consume(line, lineNumber) {
      const isNext = nesting.depth > listDepth() && /^[[{]/.test(line);
      if (hasBegun && (nesting.depth === 0 || nesting.isInString || isNext || !jsonLine.test(line))) return false;
      write(line.trim(), lineNumber);
      return true;
    },
    end: flush,
  };
}
