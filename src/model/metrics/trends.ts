import type { Moment } from '../history/moment.ts';
import { olderPage, pageSpanBetween } from '../history/page-span.ts';
import { answered, refusesStatus } from '../sample/access.ts';
import { evaluate } from './evaluate-recipe.ts';
import { metricContextAt } from './evaluation.ts';
import { type AnyMetricId, metricOf, type OwnMetrics } from './own-metrics.ts';
import { partsOf, type Recipe } from './recipe.ts';

/** One value per chart column of `secondsPerColumn`, oldest first; undefined is drawn as a gap. */
export type Trend = {
  /** Start of the first column, wall ms. Columns start at multiples of secondsPerColumn, so that a chart moves by whole columns. */
  readonly startAt: number;
  readonly values: readonly (number | undefined)[];
  /** For each column, whether a poll of the member failed in it (drawn as x). */
  readonly failed: readonly boolean[];
};

/** Which trend to compute. */
export type TrendRequest = {
  readonly metric: AnyMetricId;
  readonly memberId: string;
  /** For round trips: those to this peer alone, instead of the longest. */
  readonly peerId?: string | undefined;
  readonly columns: number;
  readonly secondsPerColumn: number;
  /** Ends with the last complete column, so that the trend changes only once per column. */
  readonly isClosed?: boolean | undefined;
};

/** One column of a trend. */
type Column = { readonly value?: number | undefined; readonly failed: boolean };

/** A column that can no longer change, with the number of its first sample. */
type KnownColumn = Column & { readonly start: number };

/** A closed trend stays the same object until the next column is complete, so that it is cheap to compare. */
type TrendCache = { readonly known: Map<number, KnownColumn>; closed?: Trend };

/** A member at the moments of one column, oldest first; `windowSeconds` is for recipes that do not give their own window. */
type ColumnSpan = {
  readonly memberId: string;
  readonly moments: readonly Moment[];
  readonly windowSeconds: number;
};

/** More than a screen shows of one member: were there room for fewer, each would be forgotten just before it is asked for again. */
const trendsOfMember = 16;

/** Returns a function that computes a trend up to a moment. It remembers the columns that can no longer change. */
export function createTrends(ownMetrics?: OwnMetrics) {
  const memory = new Map<string, TrendCache>();

  function cacheOf({ metric, memberId, peerId, secondsPerColumn, columns }: TrendRequest, moment: Moment | undefined) {
    const key = `${moment?.forwardFrom} ${metric} ${secondsPerColumn} ${memberId} ${peerId}`;
    const cache = memory.get(key) ?? { known: new Map<number, KnownColumn>() };
    memory.delete(key);
    memory.set(key, cache);
    dropOldest(memory, trendsOfMember * Math.max(4, moment?.sample.members.length ?? 0));
    dropOldest(cache.known, 4 * columns);
    return cache;
  }

  return (request: TrendRequest, moment: Moment | undefined, windowSeconds: number): Trend => {
    const { metric, memberId, peerId, columns, secondsPerColumn } = request;
    const usual = metricOf({ ownMetrics }, metric).recipe;
    const recipe = usual.kind === 'roundTrip' ? { ...usual, to: peerId } : usual;
    const width = secondsPerColumn * 1000;
    const current = Math.floor((moment?.at ?? 0) / width);
    const newest = request.isClosed ? current - 1 : current;
    const startAt = (newest - columns + 1) * width;
    const cache = cacheOf(request, moment);
    const { known, closed } = cache;
    if (request.isClosed && closed?.startAt === startAt && closed.values.length === columns) return closed;
    const drawn: Column[] = [];
    let end = moment?.sampleNumber ?? -1;
    if (request.isClosed) end -= momentsSince(current * width, end, moment).length;
    for (let back = 0; back < columns; back++) {
      const column = newest - back;
      let drawnColumn = column < current ? known.get(column) : undefined;
      if (drawnColumn === undefined) {
        const moments = momentsSince(column * width, end, moment);
        const start = moments[0]?.sampleNumber ?? end + 1;
        drawnColumn = { ...columnOf(recipe, { memberId, moments, windowSeconds }), start };
        if (column < current) known.set(column, drawnColumn);
      }
      drawn.push(drawnColumn);
      end = drawnColumn.start - 1;
    }
    drawn.reverse();
    const trend = { startAt, values: drawn.map(({ value }) => value), failed: drawn.map(({ failed }) => failed) };
    if (request.isClosed) cache.closed = trend;
    return trend;
  };
}

/** Drops the entries that were added first until `most` are left. */
function dropOldest<Key>(entries: Map<Key, unknown>, most: number): void {
  for (const key of entries.keys()) {
    if (entries.size <= most) break;
    entries.delete(key);
  }
}

/** The moments from wall ms `at` to sample `end`, oldest first, without those from before the clock was set back. */
function momentsSince(at: number, end: number, now: Moment | undefined): readonly Moment[] {
  const moments: Moment[] = [];
  for (let sampleNumber = end; ; sampleNumber--) {
    const then = now?.earlier(sampleNumber);
    if (!then || then.at < at || then.forwardFrom !== now?.forwardFrom) return moments.reverse();
    moments.push(then);
  }
}

function columnOf(recipe: Recipe, span: ColumnSpan): Column {
  const failed = span.moments.some((then) => {
    const member = then.member(span.memberId);
    // Who refuses our user has answered.
    return member !== undefined && !refusesStatus(member) && (member.statusError !== undefined || !answered(member));
  });
  const value = isWindowed(recipe) ? (overColumn(recipe, span) ?? withoutPages(recipe, span)) : highestIn(recipe, span);
  return { value, failed };
}

/** A counter or histogram over this column alone: from the last page before it, or else the first in it, to the last page in it. */
function overColumn(recipe: Recipe, { memberId, moments }: ColumnSpan): number | undefined {
  const hasPage = (then: Moment) => then.member(memberId)?.metrics !== undefined;
  const last = moments.findLast(hasPage);
  const member = last?.member(memberId);
  if (!last || !member) return undefined;
  const isUsable = (then: Moment | undefined) => then?.comparableFrom === last.comparableFrom && hasPage(then);
  const first = olderPage([moments[0]?.before, ...moments].find(isUsable) ?? last, last, memberId);
  if (first === last) return undefined;
  const span = pageSpanBetween(first, last, memberId);
  return evaluate(recipe, { moment: last, member, pageSpan: () => span }).value;
}

/** What Status alone tells, for members that give no metrics. */
function withoutPages(recipe: Recipe, span: ColumnSpan): number | undefined {
  const byStatus = partsOf(recipe).find(({ kind }) => kind === 'revisionRate');
  return byStatus && highestIn(byStatus, span);
}

function highestIn(recipe: Recipe, { memberId, moments, windowSeconds }: ColumnSpan): number | undefined {
  return highest(
    moments.map((then) => {
      const member = then.member(memberId);
      return member && evaluate(recipe, metricContextAt(then, member, windowSeconds)).value;
    }),
  );
}

const isWindowed = (recipe: Recipe): boolean =>
  ['rate', 'increase', 'quantile'].includes(recipe.kind) || partsOf(recipe).some(isWindowed);

function highest(values: readonly (number | undefined)[]): number | undefined {
  let best: number | undefined;
  for (const value of values) if (value !== undefined && (best === undefined || value > best)) best = value;
  return best;
}
