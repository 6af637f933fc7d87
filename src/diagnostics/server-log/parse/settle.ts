import { type Around, copyOf } from './around.ts';
import { alone, logged } from './crash.ts';
import type { Said } from './forms.ts';
import type { LogEntry } from './log-entry.ts';
import { isShared, type Program, showsServer } from './programs.ts';
import { klogStamp } from './stamp.ts';
import type { Stamps, Times } from './times.ts';

/** A line that waits for those after it: they may tell its year, its zone, whose it is, and more of its crash. */
type Held = Stamps & {
  readonly text: string;
  readonly lineNumber: number;
  readonly program: Program | undefined;
  readonly source: string | undefined;
  /** One process, as far as the log tells. */
  readonly writer: string;
  said: Said | undefined;
};

/** The lines of one crash so far, and the one that stands for it. */
type Crash = { best: Held; readonly ranks: Set<number>; isLeft: boolean };

const mostHeld = 2000;
const mostHeldCharacters = 8 * 1024 * 1024;
const mostWriters = 10_000;
/** A trace of the API server has its time behind a long heading. */
const longestOther = 16 * 1024;
const crashMs = 5000;

/** Makes entries of lines. */
export type Settler = {
  readonly add: (text: string, around: Around, said: Said | undefined) => void;
  readonly end: () => void;
};

/** Decides whose each line is and when it was written, and gives it to `take` in its turn. */
export function createSettler(
  times: Times,
  names: { readonly programOf: (name: string) => Program; readonly sourceOf: (name: string) => string },
  take: (entry: LogEntry) => void,
): Settler {
  let held: Held[] = [];
  let size = 0;
  /** Those whose name says nothing, and who have written what only etcd writes. */
  const etcds = new Set<string>();
  const crashes = new Map<string, Crash>();

  function isOfEtcd({ program, writer }: Held, { sign, crash }: Said): boolean {
    if (program === undefined) return sign !== 'other';
    if (program.kind !== 'open') return program.kind === 'etcd' || (program.kind === 'around' && sign !== 'other');
    return sign === 'etcd' || (etcds.has(writer) && (!isShared(program.name) || (crash ?? logged) !== logged));
  }

  /** Of the lines that tell of one crash, leaves only the one that says most as a line of etcd. */
  function followCrash(line: Held, rank: number | undefined): void {
    const crash = crashes.get(line.writer);
    if (rank === undefined) {
      if (crash !== undefined) crash.isLeft = true;
    } else if (crash === undefined || !isSameCrash(crash, line, rank)) {
      if (crashes.size >= mostWriters) crashes.clear();
      crashes.set(line.writer, { best: line, ranks: new Set([rank]), isLeft: false });
    } else {
      const isBetter = rank < Math.min(...crash.ranks);
      (isBetter ? crash.best : line).said = undefined;
      if (isBetter) crash.best = line;
      crash.ranks.add(rank);
    }
  }

  function give(line: Held): void {
    const { said, source, text, lineNumber } = line;
    if (crashes.size > 0 && crashes.get(line.writer)?.best === line) crashes.delete(line.writer);
    if (said === undefined || !isOfEtcd(line, said)) {
      const program = line.program?.name;
      const at = times.timeOf(line, program === 'systemd' || program === 'kernel' || text.includes('(total time: '));
      take({ kind: 'other', text: copyOf(text.slice(0, longestOther)), program, source, at });
    } else if (said.line === undefined)
      take({ kind: 'unread', why: said.why ?? 'form', lineNumber, source, at: times.timeOf(line, true) });
    else {
      const { level, message, fields } = said.line;
      const isCut = said.why === undefined ? undefined : true;
      take({ kind: 'etcd', line: { at: times.timeOf(line, true), level, message, fields }, source, isCut });
    }
  }

  function giveFirst(count: number): void {
    const first = held.slice(0, count);
    held = held.slice(count);
    for (const line of first) {
      size -= line.text.length;
      give(line);
    }
  }

  return {
    add(text, around, read) {
      const program = around.program === undefined ? undefined : names.programOf(around.program);
      const source = around.source === undefined ? undefined : names.sourceOf(around.source);
      const writer = (program ?? source) === undefined ? '' : `${source} ${program?.name} ${around.pid}`;
      const said = around.cut === 'too-long' ? { ...read, line: undefined, why: around.cut, crash: undefined } : read;
      const own = said === undefined ? klogStamp(text) : said.time;
      const line = { text, lineNumber: around.lineNumber, program, source, writer, said, own, around: around.time };
      if (
        program?.kind === 'open' &&
        (said === undefined ? showsServer(text) : said.sign === 'etcd') &&
        !etcds.has(writer)
      ) {
        if (etcds.size >= mostWriters) etcds.clear();
        etcds.add(copyOf(writer));
      }
      if (said === undefined && /^-- (?:Logs|Journal) begins? at /.test(text)) times.readHeading(text.slice(0, 200));
      if (said?.line !== undefined && (said.crash !== undefined || crashes.size > 0)) followCrash(line, said.crash);
      times.foresee(line);
      held.push(line);
      size += text.length;
      if (held.length >= mostHeld || size > mostHeldCharacters) giveFirst(Math.ceil(held.length / 4));
    },
    end: () => giveFirst(held.length),
  };
}

function isSameCrash({ best, ranks, isLeft }: Crash, line: Held, rank: number): boolean {
  if (ranks.has(rank) || rank === alone || ranks.has(alone)) return false;
  if (best.around && line.around && Math.abs(best.around.shown - line.around.shown) > crashMs) return false;
  if (rank !== logged && (ranks.size > 1 || !ranks.has(logged))) return !isLeft;
  // Go prints once more what etcd has logged as its panic; other lines may come between the two.
  const [own, printed] = rank === logged ? [line, best] : [best, line];
  const again = printed.said?.line?.message.replace(/^panic: | \[recovered.*$/g, '') ?? '';
  return own.said?.line?.message.includes(again.slice(0, 60)) === true;
}
