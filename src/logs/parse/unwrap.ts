import { stripFormatting } from '../../system/input/lines/markup.ts';
import { isLineStart, stripEnvelope, stripUnknownPrefix } from './envelopes.ts';
import {
  classifyTruncation,
  detectUnparsedLine,
  type ParsedLogLine,
  parseBareMessage,
  parseTextLine,
  parseZapLine,
} from './formats.ts';
import { type LeadingObject, type LogObject, parseLeadingObject } from './json-text.ts';
import {
  type LineMeta,
  type LogRecordHandler,
  type LogTextHandler,
  maxLogLineChars,
  takeLineHead,
} from './line-meta.ts';
import type { LogProgram } from './programs.ts';
import { isBareZapObject, unwrapRecord } from './record.ts';

/** Strips all envelopes from lines. */
export type Unwrapper = {
  readonly addLine: LogTextHandler;
  /** Accepts text from a record, which can have several lines. */
  readonly addText: LogTextHandler;
  readonly addRecord: LogRecordHandler;
  readonly end: () => void;
};

const maxEnvelopes = 12;
const maxStreams = 16;
/** Per line, for logs that have lost their newlines. */
const maxObjects = 1000;

export function createUnwrapper(
  getProgram: (name: string) => LogProgram,
  emit: (text: string, meta: LineMeta, parsed: ParsedLogLine | undefined) => void,
): Unwrapper {
  const parts = createPartJoiner(readLines);
  const getKind = ({ program }: LineMeta) => (program === undefined ? undefined : getProgram(program).kind);
  let previous: LineMeta | undefined;

  function readLines(content: string, meta: LineMeta, depth = 0): void {
    const plain = stripFormatting(content).trimEnd();
    if (!plain.includes('\n')) readLine(plain, meta, depth);
    else if (/^\{\r?\n/.test(plain)) readLine(plain.replaceAll('\n', ''), meta, depth);
    else
      for (const [index, line] of plain.split(/\r?\n/).entries())
        readLine(line, { ...meta, truncation: index === 0 ? meta.truncation : undefined }, depth);
  }

  function readInner(inner: string, meta: LineMeta, depth: number, isPlain = false): void {
    if (parts.consume(inner, meta)) return;
    if (isPlain) readLine(inner.trimEnd(), meta, depth + 1);
    else readLines(inner, meta, depth + 1);
  }

  function readLine(line: string, meta: LineMeta, depth: number): void {
    if (depth > maxEnvelopes) emit(line, meta, detectUnparsedLine(line, meta));
    else if (meta.isSyslog && getKind(meta) === 'other') emit(line, meta, undefined);
    else if (!(line.startsWith('{') && readObjects(line, meta, depth))) {
      const parsed = parseTextLine(line, meta);
      const inner = parsed === undefined ? (stripEnvelope(line, meta) ?? stripUnknownPrefix(line, meta)) : undefined;
      if (typeof inner === 'string') readInner(inner, meta, depth, line.endsWith(inner));
      else if (inner !== undefined) readRecord(inner, meta, line, depth + 1);
      else emit(line, meta, parsed ?? parseFallback(line, meta));
    }
  }

  function parseFallback(line: string, meta: LineMeta): ParsedLogLine | undefined {
    // Reading can start in the middle of a line.
    const isBareStart = meta.lineNumber === 1 && (meta.truncation ?? meta.program) === undefined;
    if (isBareStart && !/level|^\{/.test(line) && !isLineStart(line)) return undefined;
    const bare = meta.isSyslog && getKind(meta) === 'etcd' ? parseBareMessage(line, meta) : undefined;
    return bare ?? detectUnparsedLine(line, meta);
  }

  /** Returns false if the line does not start with JSON. */
  function readObjects(line: string, meta: LineMeta, depth: number): boolean {
    if (!/^\{\s*"/.test(line)) return false;
    // journalctl can elide the middle of a line.
    const gap = line.indexOf('\u2026', line.length - 60);
    let rest = gap < 0 ? line : line.slice(0, gap);
    for (let count = 0; ; count++) {
      const found = count < maxObjects ? parseLeadingObject(rest) : undefined;
      if (found === undefined) {
        emit(rest, meta, detectUnparsedLine(rest, meta));
        return true;
      }
      const { rest: after } = found;
      if (after === undefined) meta.truncation ??= classifyTruncation(line);
      readObject(found, rest, meta, depth + 1);
      const next = after?.indexOf('{"') ?? -1;
      if (after === undefined || next < 0) return true;
      rest = after.slice(next);
    }
  }

  function readObject({ object, partial, rest }: LeadingObject, source: string, meta: LineMeta, depth: number): void {
    // The start of a truncated inner line is useful, but a truncated field is not.
    const hasLine = partial !== undefined && partial[0] !== 'msg' && (object.msg ?? object.level) === undefined;
    const raw = rest ? source.slice(0, -rest.length) : source;
    readRecord(hasLine ? { ...object, [partial[0]]: partial[1] } : object, rest ? { ...meta } : meta, raw, depth);
  }

  function readRecord(object: LogObject, meta: LineMeta, raw: string, depth = 0): void {
    const inner = (isBareZapObject(object) ? object : unwrapRecord(object, meta)) ?? findEtcdLine(object) ?? object;
    if (typeof inner === 'string') readInner(inner, meta, depth);
    else {
      const isKnown = (inner.msg ?? inner.level) !== undefined;
      const zap = parseZapLine(inner, meta.truncation, getKind(meta) === 'etcd');
      emit(raw, meta, zap ?? (isKnown ? undefined : detectUnparsedLine(raw, meta)));
    }
  }

  return {
    addLine(line, meta) {
      // journalctl indents the continuation lines of a message to align with the first.
      const first = line.startsWith('          ') && previous?.isSyslog ? previous : undefined;
      if (first === undefined) {
        previous = meta;
        readLine(line, meta, 0);
      } else
        readLine(line.replace(/^ +/, ''), { ...first, lineNumber: meta.lineNumber, truncation: meta.truncation }, 1);
    },
    addText: readLines,
    addRecord: readRecord,
    end: parts.end,
  };
}

const findEtcdLine = (object: LogObject): string | undefined =>
  Object.values(object).find((value): value is string => typeof value === 'string' && isEtcdLineStart(value));

const isEtcdLineStart = (text: string): boolean =>
  /^(?:\{"level":|\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+ [A-Z] \| |panic: |fatal error: )/.test(text);

/** Reassembles long lines that containerd, Docker or journald has split. Streams can be interleaved. */
function createPartJoiner(emit: LogTextHandler) {
  const pending = new Map<string, { text: string; readonly meta: LineMeta }>();

  function flush(key: string): void {
    const line = pending.get(key);
    pending.delete(key);
    if (line !== undefined) emit(line.text, line.meta);
  }

  return {
    /** Returns whether the text was consumed. The line is emitted once it is complete. */
    consume(text: string, meta: LineMeta): boolean {
      const { stream, isPartial } = meta;
      meta.stream = undefined;
      meta.isPartial = false;
      if (stream === undefined || (!isPartial && pending.size === 0)) return false;
      const key = `${meta.source} ${meta.program} ${stream}`;
      // The last part of the previous line was lost.
      if (isEtcdLineStart(text)) flush(key);
      if (!isPartial && !pending.has(key)) return false;
      const line = pending.get(key) ?? { text: '', meta };
      if (line.meta.truncation !== 'too-long') line.text += text;
      line.meta.truncation ??= meta.truncation;
      if (line.text.length > maxLogLineChars) [line.text, line.meta.truncation] = [takeLineHead(line.text), 'too-long'];
      pending.set(key, line);
      if (!isPartial) flush(key);
      if (pending.size > maxStreams) flush(pending.keys().next().value ?? '');
      return true;
    },
    end() {
      for (const key of [...pending.keys()]) flush(key);
    },
  };
}
