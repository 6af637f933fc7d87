import { type Counted, oneLine, together } from './counted.ts';
import { type Ending, endingsOf, endingText, stoppingMs, type Witness } from './ending.ts';
import type { LogLine } from './line.ts';
import type { LogKind } from './log-pattern.ts';

/** A time, wall ms; between equal times the place in the log decides. */
type Mark = Pick<Witness, 'at' | 'order'>;

/** What is gathered of one member while its log is read. */
export type Gathered = {
  readonly kinds: Map<LogKind, Counted>;
  witnesses: Witness[];
  starts: number[];
  lastStart?: Mark | undefined;
  /** The time of its last line. */
  lastAt?: number | undefined;
  /** The highest that systemd has told. */
  restartCounter?: number | undefined;
};

export const newGathered = (): Gathered => ({ kinds: new Map(), witnesses: [], starts: [] });

export const count = ({ kinds }: Pick<Gathered, 'kinds'>, kind: LogKind, more: Counted): void =>
  void kinds.set(kind, together(kinds.get(kind), more));

export const lineOf = (message: string, at: number | undefined): LogLine => ({
  at,
  level: 'unknown',
  message,
  fields: {},
});

const compare = (a: Mark, b: Mark): number => (a.at ?? 0) - (b.at ?? 0) || (a.order ?? 0) - (b.order ?? 0);
export const later = (a: Mark | undefined, b: Mark): Mark => (a !== undefined && compare(a, b) > 0 ? a : b);

/** A week of failing starts has more than is worth keeping. */
const mostWitnesses = 2000;
const mostStarts = 100_000;
const keptEndings = 20;

const countEnding = (into: Pick<Gathered, 'kinds'>, ending: Ending) =>
  count(into, ending.kind, oneLine(ending.line ?? lineOf(endingText(ending), ending.at)));

export function addWitness(into: Gathered, witness: Witness): void {
  if (into.witnesses.push(witness) < mostWitnesses) return;
  // More may still be told of those that were heard last, also where a log begins with its newest line.
  const open = new Set(into.witnesses.slice(-keptEndings));
  const endings = endingsOf(into.witnesses);
  into.witnesses = [];
  for (const [index, ending] of endings.entries())
    if (index < endings.length - keptEndings && !ending.witnesses.some((one) => open.has(one)))
      countEnding(into, ending);
    else into.witnesses.push(...ending.witnesses);
}

export function addStart(into: Gathered, at: number): void {
  if (into.starts.push(at) > mostStarts) into.starts = into.starts.toSorted((a, b) => a - b).slice(-mostStarts / 2);
}

/** Many starts, one soon after the other. Wall ms. */
type Burst = { readonly count: number; readonly from: number; readonly to: number };

/** What the log tells of one member. */
export type Life = Pick<Gathered, 'restartCounter'> & {
  readonly kinds: ReadonlyMap<LogKind, Counted>;
  /** The newest of them, the oldest first. */
  readonly endings: readonly Ending[];
  /** The last one. */
  readonly burst: Burst | undefined;
  /** The end after which the log has no sign of life. */
  readonly lastEnd: Ending | undefined;
};

export function lifeOf(parts: readonly Gathered[]): Life {
  const all = { kinds: new Map<LogKind, Counted>() };
  for (const { kinds } of parts) for (const [kind, more] of kinds) count(all, kind, more);
  const endings = endingsOf(parts.flatMap(({ witnesses }) => witnesses));
  for (const ending of endings) countEnding(all, ending);
  const last = endings.at(-1);
  const ended = last?.witnesses.reduce<Mark | undefined>(later, undefined);
  const livesOn = ({ lastStart, lastAt = 0 }: Gathered) =>
    ended === undefined ||
    (lastStart !== undefined && compare(lastStart, ended) > 0) ||
    lastAt > (ended.at ?? 0) + stoppingMs;
  const counters = parts.flatMap(({ restartCounter }) => restartCounter ?? []);
  return {
    kinds: all.kinds,
    endings: endings.slice(-keptEndings),
    burst: lastBurst(parts.flatMap(({ starts }) => starts)),
    lastEnd: parts.some(livesOn) ? undefined : last,
    restartCounter: counters.length === 0 ? undefined : Math.max(...counters),
  };
}

/** So many starts within this time are no maintenance. Kubelet waits up to five minutes before it starts a container again. */
export const manyStarts = 4;
const withinMs = 30 * 60_000;

function lastBurst(times: readonly number[]): Burst | undefined {
  // The same millisecond is the same line in another file.
  const starts = times.toSorted((a, b) => a - b).filter((at, index, all) => at !== all[index - 1] || at % 1000 === 0);
  const endsMany = (index: number) =>
    (starts[index] ?? 0) - (starts[index - manyStarts + 1] ?? Number.NEGATIVE_INFINITY) <= withinMs;
  const last = starts.findLastIndex((_, index) => endsMany(index));
  if (last < 0) return undefined;
  let before = last;
  while (endsMany(before - 1)) before -= 1;
  const first = before - manyStarts + 1;
  return { count: last - first + 1, from: starts[first] ?? 0, to: starts[last] ?? 0 };
}
