import { memoizeRecent } from '../../util/collections.ts';
import { formatDuration } from '../../util/format.ts';
import { median } from '../../util/math.ts';
import { canAcceptWrites } from '../sample/access.ts';
import type { ClusterSample } from '../sample/sample.ts';
import type { ColumnDefinition, Moment } from './moment.ts';

/**
 * Rates are measured in blocks of this length, or of one poll interval if that is longer. The baseline is the median of
 * at least `minBlocks` blocks before the latest one or its burst, excluding those in which writes were impossible.
 */
const minBlockSeconds = 10;
const minBlocks = 2;
const maxBlocks = 90;

type Counter = (sample: ClusterSample) => number | bigint | undefined;

/** Only blocks in which the cluster accepted writes count toward the baseline. */
type Block = { readonly rate: number; readonly isWritable: boolean };

/** The current and the baseline rate of a counter, per second. */
export type RateOverTime = {
  readonly current: number;
  readonly baseline: number;
  readonly baselineSeconds: number;
  /** The rate of each block, newest first. */
  readonly blocks: readonly number[];
  readonly blockSeconds: number;
};

/** Returns undefined if the history is too short. The median keeps a short burst from becoming the baseline. */
export const getRateOverTime = (moment: Moment, counter: Counter): RateOverTime | undefined =>
  getCache(moment).getOrInsertComputed(counter, () => measureRate(moment, counter));

/** Several checks and causes request the same rate at the same moment. */
const getCache = memoizeRecent<Moment, Map<Counter, RateOverTime | undefined>>(() => new Map());

const getBlockSeconds = ({ sample }: Moment): number => Math.max(minBlockSeconds, sample.intervalSeconds);

const counterColumns = new WeakMap<Counter, ColumnDefinition>();

const getCounterColumn = (counter: Counter): ColumnDefinition =>
  counterColumns.getOrInsertComputed(counter, () => (moment) => Number(counter(moment.sample)));

const writableColumn: ColumnDefinition = ({ sample }) => Number(canAcceptWrites(sample));

/** The first moment of each block, newest first. */
const listBlockStarts = memoizeRecent((moment: Moment): readonly Moment[] => {
  const blockSeconds = getBlockSeconds(moment);
  const starts: Moment[] = [];
  for (let block = 1; block <= maxBlocks; block += 1) starts.push(moment.since(block * blockSeconds));
  return starts;
});

function measureRate(moment: Moment, counter: Counter): RateOverTime | undefined {
  const blockSeconds = getBlockSeconds(moment);
  const blocks: Block[] = [];
  const pauses = moment.changes('writes').flatMap(({ value, sampleNumber }) => (value === 'ok' ? [] : sampleNumber));
  const recovery = moment.changes('anyResponded').at(-1);
  // A restore may have raised the revision while all members were down.
  if (recovery?.previousAt !== undefined && recovery.sampleNumber > moment.since(blockSeconds).sampleNumber)
    return undefined;
  const counts = moment.column(getCounterColumn(counter));
  const writable = moment.column(writableColumn);
  let later = moment;
  for (const earlier of listBlockStarts(moment)) {
    const [from, to] = [earlier.sampleNumber, later.sampleNumber];
    const rate = computeRate(counts.at(from), counts.at(to), later.secondsSince(earlier));
    if (rate === undefined) break;
    while ((pauses.at(-1) ?? Number.NEGATIVE_INFINITY) >= to) pauses.pop();
    const hasPause = (pauses.at(-1) ?? from) > from;
    blocks.push({ rate, isWritable: !hasPause && writable.at(from) === 1 && writable.at(to) === 1 });
    later = earlier;
  }
  const [latest, ...others] = blocks;
  if (latest === undefined) return undefined;
  const before = listRatesBeforeBurst(blocks, latest.rate) ?? listWritableRates(others);
  if (before.length < minBlocks) return undefined;
  return {
    current: latest.rate,
    baseline: median(before),
    baselineSeconds: before.length * blockSeconds,
    blocks: blocks.map(({ rate }) => rate),
    blockSeconds,
  };
}

const listWritableRates = (blocks: readonly Block[]): readonly number[] =>
  blocks.filter(({ isWritable }) => isWritable).map(({ rate }) => rate);

/** Returns the rates before the current burst, however long it has lasted. Undefined if there are too few. */
function listRatesBeforeBurst(blocks: readonly Block[], currentRate: number): readonly number[] | undefined {
  const end = blocks.findIndex(({ rate, isWritable }) => isWritable && rate < currentRate / 2);
  const before = end < 0 ? [] : listWritableRates(blocks.slice(end));
  return before.length < minBlocks ? undefined : before;
}

function computeRate(from: number | undefined, to: number | undefined, seconds: number): number | undefined {
  if (from === undefined || to === undefined || from > to || seconds < minBlockSeconds / 2) return undefined;
  return (to - from) / seconds;
}

/** Returns a function that gives a counter's rate since the previous sample, for any moment up to `now`. */
export function createRateReader(now: Moment, counter: Counter): (moment: Moment) => number | undefined {
  const counts = now.column(getCounterColumn(counter));
  return (moment) => {
    const { previous } = moment;
    const from = previous && counts.at(previous.sampleNumber);
    const to = counts.at(moment.sampleNumber);
    return previous && from !== undefined && to !== undefined ? (to - from) / moment.secondsSince(previous) : undefined;
  };
}

/** Returns how much more history a baseline needs. The result is at most 0 if there is enough. */
export function getSecondsToBaseline(moment: Moment): number {
  const needed = (1 + minBlocks) * getBlockSeconds(moment);
  return needed - moment.secondsWhile(({ sample }) => canAcceptWrites(sample), needed);
}

/** Returns for how many seconds the rate has continuously matched. */
export function measureRateStreak({ blocks, blockSeconds }: RateOverTime, matches: (rate: number) => boolean): number {
  const end = blocks.findIndex((rate) => !matches(rate));
  return (end < 0 ? blocks.length : end) * blockSeconds;
}

/** "48/s revisions now, 5/s in the previous 10m00s". */
export const describeRateChange = (rate: RateOverTime, format: (value: number) => string, suffix = ''): string =>
  `${format(rate.current)}${suffix} now, ${format(rate.baseline)} in the previous ${formatDuration(rate.baselineSeconds)}`;

/** `perSecond` is negative after a restore. */
type RevisionRate = { readonly perSecond: number; readonly seconds: number };

/** Short enough to follow the load, long enough to be steady. */
const revisionWindowSeconds = 10;

/** Measures over about ten seconds, or since the previous sample. Returns undefined without an earlier revision. */
export function measureRevisionRate(
  moment: Moment,
  read: (past: Moment) => bigint | undefined,
): RevisionRate | undefined {
  const first = moment.findFirst((past) => read(past) !== undefined, revisionWindowSeconds);
  const before = first === moment ? moment.previous : first;
  const [from, to] = [before && read(before), read(moment)];
  if (before === undefined || from === undefined || to === undefined) return undefined;
  const seconds = moment.secondsSince(before);
  return { perSecond: Number(to - from) / seconds, seconds };
}
