import { memoizeRecent } from '../../util/collections.ts';
import { sumBy } from '../../util/math.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { sumSeries } from '../sample/series-index.ts';
import { measureEarlierWalRate, measureRise, type Rise } from './steady-rise.ts';

const minHistorySeconds = 600;
/** As in the etcd mixin's etcdExcessiveDatabaseGrowth. */
const maxHistorySeconds = 4 * 3600;
/** A forecast reaches at most this many times as far as its history. */
const horizonFactor = 24;
/** The number of points for the regression. Fewer are meaningless, and more do not improve it. */
const [minPoints, maxPoints] = [10, 60];
/** The rate in this recent window caps the result, because earlier growth may have stopped. */
const recentSeconds = 180;
const recentPoints = 12;

/** `perSecond` is in bytes, and undefined while the history is too short. */
export type DataGrowth = {
  readonly historySeconds: number;
  readonly perSecond?: number | undefined;
  /** The error margin of `perSecond`. */
  readonly margin?: number | undefined;
  /** Seconds until there is enough history; 0 when there is. */
  readonly secondsLeft: number;
  /** The steady rise of the last minute or less. Its `seconds` include the time before the first sample. */
  readonly rise?: Rise | undefined;
};

/** The seconds until a database reaches its quota, with lower and upper bounds. */
type Forecast = {
  readonly seconds: number;
  readonly soonest: number;
  readonly latest: number;
  readonly perSecond: number;
  /** Set if the quota is so close that the current rise decides. */
  readonly rise?: Rise | undefined;
};

/** Seconds from now (negative), and bytes in use. */
type Point = { readonly seconds: number; readonly bytes: number };

/** Measures the bytes in use, because a file with free pages takes new data without growing. */
export const getDataGrowth = (moment: Moment, id: string): DataGrowth =>
  getCache(moment).getOrInsertComputed(id, () => ({ ...measureGrowth(moment, id), rise: findRise(moment, id) }));

/** Two metrics and a check request the same growth. */
const getCache = memoizeRecent<Moment, Map<string, DataGrowth>>(() => new Map());

function measureGrowth(moment: Moment, id: string): DataGrowth {
  const allPoints = samplePoints(moment, id, maxHistorySeconds, maxPoints);
  const historySeconds = getSpanSeconds(allPoints);
  const secondsForPoints = (minPoints - allPoints.length) * moment.sample.intervalSeconds;
  const secondsLeft = Math.max(0, minHistorySeconds - historySeconds, secondsForPoints);
  if (secondsLeft > 0) return { historySeconds, secondsLeft };
  const points = trimToLastDrop(allPoints);
  const { slope, error } = fitLine(points);
  // Data changes in steps, as at a compaction. One chance step mid-history shifts the slope by 1.5 * size / span.
  const highestStep = points.reduce((highest, _, i) => Math.max(highest, Math.abs(getRiseAfter(points, i))), 0);
  const margin = 2 * error + (1.5 * highestStep) / getSpanSeconds(points);
  const recentRate = measureGrossRate(samplePoints(moment, id, recentSeconds, recentPoints));
  return { historySeconds, secondsLeft, perSecond: Math.min(slope, recentRate), margin };
}

/** The longest window comes first. A compaction interrupts the rise, and a shorter window recovers sooner. */
const riseWindows = [60, 30, 15];

function findRise(moment: Moment, id: string): Rise | undefined {
  const inUse = moment.column(inUseColumn, id);
  for (const window of riseWindows) {
    const rise = measureRise(moment, ({ sampleNumber }) => inUse.at(sampleNumber), window);
    if (rise === undefined) continue;
    // The database takes up to twice the bytes of a write, because its pages are not full.
    const isEarlier = (seconds: number) => measureEarlierWalRate(moment, seconds) >= rise.perSecond / 3;
    const earlierSeconds = rise.seconds < moment.historySeconds() ? undefined : riseWindows.find(isEarlier);
    return earlierSeconds ? { ...rise, seconds: rise.seconds + earlierSeconds, isSingleStep: false } : rise;
  }
  return undefined;
}

/** Kubernetes keeps up to ten minutes of history, so a compaction can still prevent a later quota breach. */
export const maxImminentSeconds = 600;
/** The history that such a forecast needs is in proportion to the time that is left. */
const imminentFactor = 40;

/** The current rise decides if the quota is minutes away, and otherwise the long trend. */
export function forecastQuota(growth: DataGrowth, inUse: number, quota: number): Forecast | undefined {
  const trend = forecastTrend(growth, inUse, quota);
  const { rise } = growth;
  if (rise === undefined || rise.isSingleStep) return trend;
  const seconds = Math.max(0, quota - inUse) / rise.perSecond;
  if (seconds > Math.min(maxImminentSeconds, imminentFactor * rise.seconds)) return trend;
  return { seconds, soonest: seconds, latest: seconds, perSecond: rise.perSecond, rise };
}

/** Returns undefined if the growth is within its error margin, or if the quota is beyond the forecast horizon. */
function forecastTrend(growth: DataGrowth, inUse: number, quota: number): Forecast | undefined {
  const { perSecond = 0, margin = 0, historySeconds } = growth;
  if (perSecond <= margin) return undefined;
  const free = Math.max(0, quota - inUse);
  if (free / perSecond >= horizonFactor * historySeconds) return undefined;
  return {
    seconds: free / perSecond,
    soonest: free / (perSecond + margin),
    latest: free / (perSecond - margin),
    perSecond,
  };
}

/**
 * About `count` points, evenly spread over the last `seconds`, newest first. All but the newest are on a fixed grid, so
 * that the next poll reads the same old samples.
 */
function samplePoints(moment: Moment, id: string, seconds: number, count: number): readonly Point[] {
  const start = moment.since(seconds).sampleNumber;
  const step = Math.max(1, Math.floor((moment.sampleNumber - start) / count));
  const inUse = moment.column(inUseColumn, id);
  const points: Point[] = [];
  for (let sampleNumber = moment.sampleNumber; sampleNumber >= start; sampleNumber -= sampleNumber % step || step) {
    const past = moment.earlier(sampleNumber);
    const bytes = inUse.at(sampleNumber);
    if (past && bytes) points.push({ seconds: -moment.secondsSince(past), bytes });
  }
  return points;
}

const inUseColumn: ColumnDefinition = (moment, id) => {
  const member = moment.member(id);
  const gauge = (family: string) => member?.metrics && sumSeries(member.metrics.set, family);
  return (
    member?.status?.dbInUseBytes ||
    gauge('etcd_mvcc_db_total_size_in_use_in_bytes') ||
    member?.status?.dbSizeBytes ||
    gauge('etcd_mvcc_db_total_size_in_bytes')
  );
};

const getRiseAfter = (points: readonly Point[], i: number): number =>
  i === 0 ? 0 : (points[i - 1]?.bytes ?? 0) - (points[i]?.bytes ?? 0);

/** Keeps only the points since the data last shrank by half, if there are enough of them. */
function trimToLastDrop(points: readonly Point[]): readonly Point[] {
  const dropIndex = points.findIndex(({ bytes }, i) => i > 0 && bytes > 2 * (points[i - 1]?.bytes ?? bytes));
  const rest = dropIndex < 0 ? points : points.slice(0, dropIndex);
  return rest.length >= minPoints && getSpanSeconds(rest) >= minHistorySeconds ? rest : points;
}

/** Returns the growth per second, ignoring decreases. */
function measureGrossRate(points: readonly Point[]): number {
  const seconds = getSpanSeconds(points);
  return seconds > 0 ? points.reduce((sum, _, i) => sum + Math.max(0, getRiseAfter(points, i)), 0) / seconds : 0;
}

const getSpanSeconds = (points: readonly Point[]): number => -(points.at(-1)?.seconds ?? 0);

/** Returns the least-squares slope and its standard error, or zeros without two distinct x values. */
function fitLine(points: readonly Point[]): { readonly slope: number; readonly error: number } {
  const count = points.length;
  const meanX = sumBy(points, ({ seconds }) => seconds) / count;
  const meanY = sumBy(points, ({ bytes }) => bytes) / count;
  let covariance = 0;
  let variance = 0;
  for (const { seconds: x, bytes: y } of points) {
    covariance += (x - meanX) * (y - meanY);
    variance += (x - meanX) ** 2;
  }
  if (count < 2 || variance === 0) return { slope: 0, error: 0 };
  const slope = covariance / variance;
  const residual = sumBy(points, ({ seconds: x, bytes: y }) => (y - meanY - slope * (x - meanX)) ** 2);
  return { slope, error: count > 2 ? Math.sqrt(residual / (count - 2) / variance) : 0 };
}
