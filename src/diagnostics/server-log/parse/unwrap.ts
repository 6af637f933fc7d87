import { type Around, plainText, type TakeRecord, type TakeText } from './around.ts';
import { beginsLine, peel, peelUnknown } from './envelopes.ts';
import { cutWhy, readBare, readText, readUnknown, readZap, type Said } from './forms.ts';
import { type LogObject, objectAt } from './json-text.ts';
import { createParts, isNewLine } from './parts.ts';
import type { Program } from './programs.ts';
import { isBare, openRecord } from './record.ts';

/** Takes off all that stands around lines. */
export type Unwrapper = {
  /** A whole line of the log. */
  readonly line: TakeText;
  /** A text out of a record, which may have several lines. */
  readonly text: TakeText;
  readonly record: TakeRecord;
  readonly end: () => void;
};

const mostEnvelopes = 12;
/** Of one line whose line ends were lost. */
const mostObjects = 1000;

/** Gives each line to `take`: its text, and what it says if it is etcd's. */
export function createUnwrapper(
  programOf: (name: string) => Program,
  take: (text: string, around: Around, said: Said | undefined) => void,
): Unwrapper {
  const parts = createParts(text);
  const kindOf = ({ program }: Around) => (program === undefined ? undefined : programOf(program).kind);
  let before: Around | undefined;

  function text(all: string, around: Around, depth = 0): void {
    const plain = plainText(all).trimEnd();
    if (!plain.includes('\n')) read(plain, around, depth);
    else if (/^\{\r?\n/.test(plain)) read(plain.replaceAll('\n', ''), around, depth);
    else
      for (const [at, one] of plain.split(/\r?\n/).entries())
        read(one, { ...around, cut: at === 0 ? around.cut : undefined }, depth);
  }

  function inside(inner: string, around: Around, depth: number, isPlain = false): void {
    if (parts.keep(inner, around)) return;
    if (isPlain) read(inner.trimEnd(), around, depth + 1);
    else text(inner, around, depth + 1);
  }

  function read(line: string, around: Around, depth: number): void {
    if (depth > mostEnvelopes) take(line, around, readUnknown(line, around));
    else if (around.isSystemLog && kindOf(around) === 'other') take(line, around, undefined);
    else if (!(line.startsWith('{') && readObjects(line, around, depth))) {
      const said = readText(line, around);
      const inner = said === undefined ? (peel(line, around) ?? peelUnknown(line, around)) : undefined;
      if (typeof inner === 'string') inside(inner, around, depth, line.endsWith(inner));
      else if (inner !== undefined) record(inner, around, line, depth + 1);
      else take(line, around, said ?? withoutForm(line, around));
    }
  }

  function withoutForm(line: string, around: Around): Said | undefined {
    // A file may be read from a place in the middle of a line.
    if (
      around.lineNumber === 1 &&
      (around.cut ?? around.program) === undefined &&
      !/level|^\{/.test(line) &&
      !beginsLine(line)
    )
      return undefined;
    const bare = around.isSystemLog && kindOf(around) === 'etcd' ? readBare(line, around) : undefined;
    return bare ?? readUnknown(line, around);
  }

  /** Says whether the line begins with JSON. */
  function readObjects(line: string, around: Around, depth: number): boolean {
    if (!/^\{\s*"/.test(line)) return false;
    // journalctl may leave out the middle of a line.
    const gap = line.indexOf('\u2026', line.length - 60);
    let rest = gap < 0 ? line : line.slice(0, gap);
    for (let count = 0; ; count++) {
      const found = count < mostObjects ? objectAt(rest) : undefined;
      if (found === undefined) {
        take(rest, around, readUnknown(rest, around));
        return true;
      }
      const { object, open, rest: after } = found;
      const one = after ? { ...around } : around;
      if (after === undefined) one.cut ??= cutWhy(line);
      // Of a line inside, the beginning is of use; of a field it is not.
      const hasLine = open !== undefined && open[0] !== 'msg' && (object.msg ?? object.level) === undefined;
      const written = after ? rest.slice(0, -after.length) : rest;
      record(hasLine ? { ...object, [open[0]]: open[1] } : object, one, written, depth + 1);
      const next = after?.indexOf('{"') ?? -1;
      if (after === undefined || next < 0) return true;
      rest = after.slice(next);
    }
  }

  function record(object: LogObject, around: Around, written: string, depth = 0): void {
    const inner = (isBare(object) ? object : openRecord(object, around)) ?? lineUnderAnyKey(object) ?? object;
    if (typeof inner === 'string') inside(inner, around, depth);
    else {
      const isKnown = (inner.msg ?? inner.level) !== undefined;
      take(
        written,
        around,
        readZap(inner, around.cut, kindOf(around) === 'etcd') ?? (isKnown ? undefined : readUnknown(written, around)),
      );
    }
  }

  return {
    line(line, around) {
      // journalctl indents the further lines of a message as far as the first one.
      const first = line.startsWith('          ') && before?.isSystemLog ? before : undefined;
      if (first === undefined) {
        before = around;
        read(line, around, 0);
      } else read(line.replace(/^ +/, ''), { ...first, lineNumber: around.lineNumber, cut: around.cut }, 1);
    },
    text,
    record,
    end: parts.end,
  };
}

const lineUnderAnyKey = (object: LogObject): string | undefined =>
  Object.values(object).find((value): value is string => typeof value === 'string' && isNewLine(value));
