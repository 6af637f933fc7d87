import { formatDuration } from '../basics/format.ts';
import { getOrCreate, rememberRecent } from '../basics/get-or-create.ts';
import { median } from '../basics/median.ts';
import { takesWrites } from '../sample/access.ts';
import type { ClusterSample } from '../sample/sample.ts';
import type { ColumnDefinition, Moment } from './moment.ts';

/**
 * A rate is measured over blocks of this many seconds, or of one interval when that is longer. The latest block is
 * compared with the median of those before it, or before the burst that it belongs to, of which there must be at least `leastBlocks`. While nobody
 * could write nothing was usual.
 */
const shortestBlock = 10;
const leastBlocks = 2;
const mostBlocks = 90;

/** How fast a counter grows now, how fast it usually grows, and the rate of each block. */
export type RateOverTime = {
  readonly now: number;
  readonly usual: number;
  readonly usualSeconds: number;
  /** The rate of each block, newest first. */
  readonly blocks: readonly number[];
  readonly blockSeconds: number;
};

/**
 * The growth of a counter over time; undefined with too little history. The median keeps a short burst from becoming
 * the usual rate.
 */
export const rateOverTime = (moment: Moment, counter: Counter): RateOverTime | undefined =>
  getOrCreate(rates(moment), counter, () => measureRate(moment, counter));

type Counter = (sample: ClusterSample) => number | bigint | undefined;

/** Several checks and causes ask for the same rate of the same moment. */
const rates = rememberRecent<Moment, Map<Counter, RateOverTime | undefined>>(() => new Map());

const blockSecondsOf = ({ sample }: Moment): number => Math.max(shortestBlock, sample.intervalSeconds);

const counterColumns = new WeakMap<Counter, ColumnDefinition>();

const columnOf = (counter: Counter): ColumnDefinition =>
  getOrCreate(counterColumns, counter, () => (moment) => Number(counter(moment.sample)));

const writableColumn: ColumnDefinition = ({ sample }) => Number(takesWrites(sample));

/** The first moment of each block, newest first. */
const blockStarts = rememberRecent((moment: Moment): readonly Moment[] => {
  const blockSeconds = blockSecondsOf(moment);
  const starts: Moment[] = [];
  for (let block = 1; block <= mostBlocks; block += 1) starts.push(moment.since(block * blockSeconds));
  return starts;
});

function measureRate(moment: Moment, counter: Counter): RateOverTime | undefined {
  const blockSeconds = blockSecondsOf(moment);
  const blocks: Block[] = [];
  const pauses = moment.changes('writes').filter(({ value }) => value !== 'work');
  const back = moment.changes('anyAnswered').at(-1);
  // A restore may have raised the revision while nobody answered.
  if (back?.previousAt !== undefined && back.sampleNumber > moment.since(blockSeconds).sampleNumber) return undefined;
  const counts = moment.column(columnOf(counter));
  const writable = moment.column(writableColumn);
  let later = moment;
  for (const earlier of blockStarts(moment)) {
    const [from, to] = [earlier.sampleNumber, later.sampleNumber];
    const rate = rateBetween(counts.at(from), counts.at(to), later.secondsSince(earlier));
    if (rate === undefined) break;
    const hasPause = pauses.some(({ sampleNumber }) => sampleNumber > from && sampleNumber < to);
    blocks.push({ rate, counts: !hasPause && writable.at(from) === 1 && writable.at(to) === 1 });
    later = earlier;
  }
  const [latest, ...others] = blocks;
  if (latest === undefined) return undefined;
  const before = beforeBurst(blocks, latest.rate) ?? ratesOf(others);
  if (before.length < leastBlocks) return undefined;
  return {
    now: latest.rate,
    usual: median(before),
    usualSeconds: before.length * blockSeconds,
    blocks: blocks.map(({ rate }) => rate),
    blockSeconds,
  };
}

/** `counts`: whether its rate can be a usual one. */
type Block = { readonly rate: number; readonly counts: boolean };

const ratesOf = (blocks: readonly Block[]): readonly number[] =>
  blocks.filter(({ counts }) => counts).map(({ rate }) => rate);

/** What was before the rate went up to what it is now: however long that lasts, it is not the usual rate. Undefined when it did not, or too early. */
function beforeBurst(blocks: readonly Block[], now: number): readonly number[] | undefined {
  const end = blocks.findIndex(({ rate, counts }) => counts && rate < now / 2);
  const before = end < 0 ? [] : ratesOf(blocks.slice(end));
  return before.length < leastBlocks ? undefined : before;
}

function rateBetween(from: number | undefined, to: number | undefined, seconds: number): number | undefined {
  if (from === undefined || to === undefined || from > to || seconds < shortestBlock / 2) return undefined;
  return (to - from) / seconds;
}

/** Returns how fast a counter grew up to a moment, since the sample before it. `now` is the latest moment to ask about. */
export function ratesPerSample(now: Moment, counter: Counter): (moment: Moment) => number | undefined {
  const counts = now.column(columnOf(counter));
  return (moment) => {
    const { before } = moment;
    const from = before && counts.at(before.sampleNumber);
    const to = counts.at(moment.sampleNumber);
    return before && from !== undefined && to !== undefined ? (to - from) / moment.secondsSince(before) : undefined;
  };
}

/** How much more history it takes before a rate can be compared with the usual one; at most 0 when there is enough. */
export function secondsToCompare(moment: Moment): number {
  const needed = (1 + leastBlocks) * blockSecondsOf(moment);
  return needed - moment.secondsWhile(({ sample }) => takesWrites(sample), needed);
}

/** For how many seconds up to now the rate has fulfilled a condition without a break. */
export function secondsWhile({ blocks, blockSeconds }: RateOverTime, holds: (rate: number) => boolean): number {
  const end = blocks.findIndex((rate) => !holds(rate));
  return (end < 0 ? blocks.length : end) * blockSeconds;
}

/** "48/s revisions now, 5/s over 10m00s before". */
export const rateText = (rate: RateOverTime, format: (value: number) => string, what = ''): string =>
  `${format(rate.now)}${what} now, ${format(rate.usual)} in the previous ${formatDuration(rate.usualSeconds)}`;

/** A revision grows by so much per second, over so many seconds; it falls when a backup is restored. */
type Growth = { readonly perSecond: number; readonly seconds: number };

/** Short enough to follow the load, long enough to be steady. */
const growthSeconds = 10;

/** How a revision grows, over about ten seconds or since the sample before; undefined without an earlier one. */
export function revisionGrowth(moment: Moment, read: (then: Moment) => bigint | undefined): Growth | undefined {
  const first = moment.first((then) => read(then) !== undefined, growthSeconds);
  const before = first === moment ? moment.before : first;
  const [from, to] = [before && read(before), read(moment)];
  if (before === undefined || from === undefined || to === undefined) return undefined;
  const seconds = moment.secondsSince(before);
  return { perSecond: Number(to - from) / seconds, seconds };
}
