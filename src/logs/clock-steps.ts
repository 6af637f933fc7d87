import { sumBy } from '../util/math.ts';
import { readMemberId } from './members.ts';
import { isCommandLine } from './parse/line-kinds.ts';
import type { LogLine, ServerLogEntry } from './parse/log-entry.ts';

/**
 * A break in the timestamps of a log. `from` and `to` are the times on both sides, and `end` is that of the log's last
 * line, all in epoch ms as logged.
 *
 * - `corrected`: the clock was stepped back, and the times of the earlier lines were moved back by as much.
 * - `back`: the times go back, which can be a clock step.
 * - `ahead`: the times skip ahead, which can be a clock step.
 */
export type TimeJump = {
  readonly kind: 'corrected' | 'back' | 'ahead';
  readonly from: number;
  readonly to: number;
  readonly end: number;
};

/** How an entry takes part in the search for clock steps. */
export type ClockReading = {
  /** Names the clock, such as a host. */
  readonly clock: string;
  /** Whether all lines with this clock are known to be from one host. */
  readonly isOneHost: boolean;
  /** Set for a line whose time shows the order of the log. Other entries only follow a correction. */
  readonly line: LogLine | undefined;
};

/** A line at the start or the end of a run, with the nearest facts in that run. */
type Edge = {
  at: number;
  index: number;
  id?: string | undefined;
  name?: string | undefined;
  term?: number | undefined;
};

/** Lines in the order of their times. `isSeparate` means that a shell prompt or a repeated line starts the run. */
type Run = { readonly head: Edge; readonly tail: Edge; readonly isSeparate: boolean };

/** The runs of a log if it is read oldest first, or newest first. `steps` counts the lines that confirm the order. */
type Ordering = { readonly sign: 1 | -1; readonly runs: Run[]; steps: number; silence?: Pick<TimeJump, 'from' | 'to'> };

type Clock = { readonly isOneHost: boolean; readonly orderings: readonly [Ordering, Ordering]; previous?: number };

type Held<Entry> = { readonly entry: Entry; at: number | undefined; readonly clock: string; readonly isLine: boolean };

/** Concurrent writers and envelopes with whole seconds reorder lines by less than this. */
const maxDisorderMs = 10_000;
/** A log with more runs is not in the order in which it was written. */
const maxRuns = 10;
/** A rotated file or an earlier container ends within this time of the next: the kubelet's backoff, plus a margin. */
const maxHandoverMs = 360_000;
/** A shorter silence cannot make a current problem look like an earlier one. */
const minSilenceMs = 600_000;
const maxClocks = 200;
/** An entry retains the text around it, so these limits count all input. A larger log is not corrected. */
const maxInput = { lines: 20_000, chars: 8_000_000 };

/**
 * Finds the clock steps in one file, and emits its entries with times that follow the order of its lines. Everything
 * downstream compares times. The entries are held back, because a step changes the times of those before it.
 */
export function createClockCorrector<Entry>(emit: (entry: Entry, at: number | undefined) => void) {
  const clocks = new Map<string, Clock>();
  /** The length of the first message at each time, which recognizes a repeated line. */
  const seen = new Map<number, number>();
  let held: Held<Entry>[] | undefined = [];
  let [index, inputLines, inputChars] = [0, 0, 0];
  let hasPrompt = false;

  const release = (): void => {
    for (const { entry, at } of held ?? []) emit(entry, at);
    held = undefined;
  };

  const track = ({ clock: name, isOneHost }: ClockReading, line: LogLine, at: number): void => {
    if (clocks.size >= maxClocks && !clocks.has(name)) return;
    const clock = clocks.getOrInsertComputed(name, () => createClock(isOneHost));
    const isSeparate = hasPrompt || seen.get(at) === line.message.length;
    if (held !== undefined && !seen.has(at)) seen.set(at, line.message.length);
    const edge = readEdge(line, at, index);
    for (const ordering of clock.orderings) extendOrdering(ordering, edge, at - (clock.previous ?? at), isSeparate);
    clock.previous = at;
    hasPrompt = false;
  };

  return {
    /** Must be called for every line of the input. */
    count(input: ServerLogEntry): void {
      hasPrompt ||= input.kind === 'other' && input.at === undefined && isCommandLine(input.text);
      if (held === undefined) return;
      inputLines += 1;
      inputChars += measureEntry(input);
      if (inputLines > maxInput.lines || inputChars > maxInput.chars) release();
    },
    add(entry: Entry, at: number | undefined, reading: ClockReading): void {
      const { clock, line } = reading;
      if (line !== undefined && at !== undefined) track(reading, line, at);
      index += 1;
      if (held === undefined) emit(entry, at);
      else held.push({ entry, at, clock, isLine: line !== undefined });
    },
    finish(): readonly TimeJump[] {
      const jumps = [...clocks].flatMap(([name, clock]) => resolveJumps(name, clock, held));
      release();
      return jumps;
    },
  };
}

/** Returns the approximate length of the line. */
function measureEntry(entry: ServerLogEntry): number {
  if (entry.kind !== 'etcd') return entry.kind === 'other' ? entry.text.length : 0;
  return entry.line.message.length + sumBy(Object.values(entry.line.fields), ({ length }) => length);
}

const createClock = (isOneHost: boolean): Clock => ({
  isOneHost,
  orderings: [
    { sign: 1, runs: [], steps: 0 },
    { sign: -1, runs: [], steps: 0 },
  ],
});

const raftSubject = /\b([0-9a-f]{12,16}) (?:became|is starting|\[logterm|received)/;

function readEdge(line: LogLine, at: number, index: number): Edge {
  const { message, fields } = line;
  const term = message.includes(' at term ') ? / at term (\d+)/.exec(message)?.[1] : undefined;
  const id = readMemberId(line) ?? (term === undefined ? undefined : raftSubject.exec(message)?.[1]);
  const name = message === 'starting an etcd server' && fields.name !== 'default' ? fields.name : undefined;
  return { at, index, id: id === '0' ? undefined : id, name, term: term === undefined ? undefined : Number(term) };
}

function extendOrdering(ordering: Ordering, edge: Edge, deltaMs: number, isSeparate: boolean): void {
  const { sign, runs } = ordering;
  const elapsedMs = sign * deltaMs;
  if (elapsedMs > 0) ordering.steps += 1;
  if (runs.length > maxRuns) return;
  // The latest silence is the last one in a log that starts with its oldest line, and otherwise the first.
  if (elapsedMs >= minSilenceMs && (sign === 1 || ordering.silence === undefined))
    ordering.silence = { from: Math.min(edge.at, edge.at - deltaMs), to: Math.max(edge.at, edge.at - deltaMs) };
  const run = runs.at(-1);
  if (run === undefined || elapsedMs < -maxDisorderMs) {
    runs.push({ head: { ...edge }, tail: { ...edge }, isSeparate });
    return;
  }
  const { head, tail } = run;
  head.id ??= edge.id;
  head.name ??= edge.name;
  head.term ??= edge.term;
  tail.at = edge.at;
  tail.index = edge.index;
  tail.id = edge.id ?? tail.id;
  tail.name = edge.name ?? tail.name;
  tail.term = edge.term ?? tail.term;
}

/** Corrects the held entries of one clock. */
function resolveJumps<Entry>(
  name: string,
  { orderings, isOneHost }: Clock,
  held: Held<Entry>[] | undefined,
): TimeJump[] {
  const [forward, backward] = orderings;
  const { sign, runs: asRead, silence } = backward.steps > forward.steps ? backward : forward;
  if (asRead.length > maxRuns) return [];
  const runs = sign === 1 ? asRead : reverseRuns(asRead);
  const end = runs.at(-1)?.tail.at ?? 0;
  const jumps: TimeJump[] = silence === undefined ? [] : [{ kind: 'ahead', ...silence, end }];
  const isStepAfter = new Map<number, boolean>();
  for (const [position, before] of runs.entries()) {
    const after = runs[position + 1];
    if (after === undefined) break;
    const isStep = !areSeparateLogs(before, after);
    const isCorrected = isStep && held !== undefined && (isOneHost || isSameMember(before.tail, after.head));
    isStepAfter.set(before.tail.index, isCorrected);
    if (isStep) jumps.push({ kind: isCorrected ? 'corrected' : 'back', from: before.tail.at, to: after.head.at, end });
  }
  if (held !== undefined && jumps.some(({ kind }) => kind === 'corrected')) {
    const own = [...held.entries()].filter(([, { clock }]) => clock === name);
    shiftEarlierEntries(sign === 1 ? own.toReversed() : own, isStepAfter);
  }
  return jumps;
}

const reverseRuns = (runs: readonly Run[]): Run[] =>
  runs
    .map(({ head, tail }, index) => ({ head: tail, tail: head, isSeparate: runs[index + 1]?.isSeparate ?? false }))
    .toReversed();

const isSameMember = (a: Edge, b: Edge): boolean =>
  (a.id !== undefined && a.id === b.id) || (a.name !== undefined && a.name === b.name);

/** Whether the later run is another member's log, or an older log of the same member. */
function areSeparateLogs(before: Run, after: Run): boolean {
  const differs = (a: string | undefined, b: string | undefined) => a !== undefined && b !== undefined && a !== b;
  const isLower = ({ term: a }: Edge, { term: b }: Edge) => a !== undefined && b !== undefined && a < b;
  if (after.isSeparate || differs(before.tail.id, after.head.id) || differs(before.tail.name, after.head.name))
    return true;
  // A member's term never decreases.
  if (isLower(after.head, before.tail)) return true;
  const handoverMs = before.head.at - after.tail.at;
  return handoverMs >= 0 && handoverMs <= maxHandoverMs && !isLower(before.head, after.tail);
}

/** Takes the newest entry first. A correction ends where the times are in order without it, as before a reboot. */
function shiftEarlierEntries<Entry>(
  entries: readonly (readonly [number, Held<Entry>])[],
  isStepAfter: ReadonlyMap<number, boolean>,
): void {
  let [shiftMs, nextAt] = [0, Number.POSITIVE_INFINITY];
  for (const [index, held] of entries) {
    const { at, isLine } = held;
    if (at === undefined) continue;
    const isStep = isStepAfter.get(index);
    if (isStep) shiftMs = at - nextAt + 1;
    else if (isStep === false || (isLine && at <= nextAt)) shiftMs = 0;
    held.at = at - shiftMs;
    if (isLine) nextAt = held.at;
  }
}
