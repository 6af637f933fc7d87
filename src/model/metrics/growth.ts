import { getOrCreate, rememberRecent } from '../basics/get-or-create.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { total } from '../sample/series-index.ts';

/** Growth is not computed from less history than this. */
const leastGrowthSeconds = 600;
/** The most history that is used, as in etcdExcessiveDatabaseGrowth of the etcd mixin. */
const mostSeconds = 4 * 3600;
/** A forecast reaches at most this many times as far as the history behind it. */
const growthReach = 24;
/** How many points a line is fitted through: fewer say nothing, and more make it no better. */
const [leastPoints, mostPoints] = [10, 60];
/** The last minutes, which limit the growth: data that grew faster before does so no longer. */
const lateSeconds = 180;
const latePoints = 12;

/** How the data of a database grows, in bytes per second; undefined while the history is too short. */
export type Growth = {
  readonly historySeconds: number;
  readonly perSecond?: number | undefined;
  /** By how much `perSecond` may be wrong. */
  readonly unsure?: number | undefined;
  /** Seconds until there is enough history; 0 when there is. */
  readonly secondsLeft: number;
};

/** In how many seconds a database reaches its quota, at the soonest and at the latest. */
type Forecast = { readonly seconds: number; readonly soonest: number; readonly latest: number };

/** Seconds from now (negative), and bytes in use. */
type Point = { readonly seconds: number; readonly bytes: number };

/**
 * How a member's data grows, over at most four hours. It is computed from the bytes in use, because a file with free
 * pages takes new data without growing, and is never more than in the last minutes, because growth may have stopped.
 */
export const growthOf = (moment: Moment, id: string): Growth =>
  getOrCreate(growths(moment), id, () => readGrowth(moment, id));

/** Two metrics and a check ask for the same growth. */
const growths = rememberRecent<Moment, Map<string, Growth>>(() => new Map());

function readGrowth(moment: Moment, id: string): Growth {
  const all = pointsOf(moment, id, mostSeconds, mostPoints);
  const historySeconds = spanOf(all);
  const secondsLeft = Math.max(
    0,
    leastGrowthSeconds - historySeconds,
    (leastPoints - all.length) * moment.sample.intervalSeconds,
  );
  if (secondsLeft > 0) return { historySeconds, secondsLeft };
  const seen = sinceFall(all);
  const { slope, error } = fitLine(seen);
  // Data changes in steps, as with each compaction. A single step may be chance; in the middle of the history it changes the slope by 1.5 times its size.
  const highestStep = seen.reduce((highest, _, at) => Math.max(highest, Math.abs(riseAfter(seen, at))), 0);
  const unsure = 2 * error + (1.5 * highestStep) / spanOf(seen);
  const late = risePerSecond(pointsOf(moment, id, lateSeconds, latePoints));
  return { historySeconds, secondsLeft, perSecond: Math.min(slope, late), unsure };
}

/** When the quota is reached at this growth; undefined while the growth may be chance, or when it is further away than a forecast reaches. */
export function forecastOf(growth: Growth, inUse: number, quota: number): Forecast | undefined {
  const { perSecond = 0, unsure = 0, historySeconds } = growth;
  if (perSecond <= unsure) return undefined;
  const free = Math.max(0, quota - inUse);
  if (free / perSecond >= growthReach * historySeconds) return undefined;
  return { seconds: free / perSecond, soonest: free / (perSecond + unsure), latest: free / (perSecond - unsure) };
}

/** About `count` points, evenly spread over the last `seconds`, newest first. */
function pointsOf(moment: Moment, id: string, seconds: number, count: number): readonly Point[] {
  const start = moment.since(seconds).sampleNumber;
  const step = Math.max(1, Math.floor((moment.sampleNumber - start) / count));
  const inUse = moment.column(inUseColumn, id);
  const seen: Point[] = [];
  for (let sampleNumber = moment.sampleNumber; sampleNumber >= start; sampleNumber -= step) {
    const then = moment.earlier(sampleNumber);
    const bytes = inUse.at(sampleNumber);
    if (then && bytes) seen.push({ seconds: -moment.secondsSince(then), bytes });
  }
  return seen;
}

const inUseColumn: ColumnDefinition = (moment, id) => {
  const member = moment.member(id);
  const gauge = (family: string) => member?.metrics && total(member.metrics.set, family);
  return (
    member?.status?.dbInUseBytes ||
    gauge('etcd_mvcc_db_total_size_in_use_in_bytes') ||
    member?.status?.dbSizeBytes ||
    gauge('etcd_mvcc_db_total_size_in_bytes')
  );
};

/** How much the data grew from a point to the next newer one. */
const riseAfter = (points: readonly Point[], at: number): number =>
  at === 0 ? 0 : (points[at - 1]?.bytes ?? 0) - (points[at]?.bytes ?? 0);

/** The points since the data last fell by half, if there are enough of them; else all. */
function sinceFall(points: readonly Point[]): readonly Point[] {
  const fall = points.findIndex(({ bytes }, at) => at > 0 && bytes > 2 * (points[at - 1]?.bytes ?? bytes));
  const rest = fall < 0 ? points : points.slice(0, fall);
  return rest.length >= leastPoints && spanOf(rest) >= leastGrowthSeconds ? rest : points;
}

/** How fast the data grew, without what was deleted in between. */
function risePerSecond(points: readonly Point[]): number {
  const seconds = spanOf(points);
  return seconds > 0 ? points.reduce((sum, _, at) => sum + Math.max(0, riseAfter(points, at)), 0) / seconds : 0;
}

const spanOf = (points: readonly Point[]): number => -(points.at(-1)?.seconds ?? 0);

/** A straight line through points by least squares: its slope and the standard error of that; a slope of 0 without two different x. */
function fitLine(points: readonly Point[]): { readonly slope: number; readonly error: number } {
  const count = points.length;
  const meanX = points.reduce((sum, { seconds }) => sum + seconds, 0) / count;
  const meanY = points.reduce((sum, { bytes }) => sum + bytes, 0) / count;
  let over = 0;
  let under = 0;
  for (const { seconds: x, bytes: y } of points) {
    over += (x - meanX) * (y - meanY);
    under += (x - meanX) ** 2;
  }
  if (count < 2 || under === 0) return { slope: 0, error: 0 };
  const slope = over / under;
  const left = points.reduce((sum, { seconds: x, bytes: y }) => sum + (y - meanY - slope * (x - meanX)) ** 2, 0);
  return { slope, error: count > 2 ? Math.sqrt(left / (count - 2) / under) : 0 };
}
