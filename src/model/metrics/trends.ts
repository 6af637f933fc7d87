import { dropOldestEntries } from '../../util/collections.ts';
import type { BucketIncrease } from '../history/increase.ts';
import type { Moment } from '../history/moment.ts';
import { findOlderPage, getPageSpanBetween } from '../history/page-span.ts';
import { getPast } from '../history/past/past.ts';
import { hasResponded, isOutOfReach, isStatusDenied } from '../sample/access.ts';
import { type AnyMetricId, type CustomMetrics, getMetric } from './custom-metrics.ts';
import { evaluateQuery } from './evaluate-query.ts';
import { createMetricContext, type Evaluation } from './evaluation.ts';
import { listSubqueries, type MetricQuery } from './query.ts';

/** One value per chart column of `secondsPerColumn`, oldest first; undefined is drawn as a gap. */
export type Trend = {
  /** The start of the first column (wall ms), aligned to the column width so that charts scroll by whole columns. */
  readonly startAt: number;
  readonly values: readonly (number | undefined)[];
  /** For each column, whether a poll of the member failed in it (drawn as x). */
  readonly failed: readonly boolean[];
  /** For a quantile: the mean and the histogram of each column. */
  readonly means?: readonly (number | undefined)[] | undefined;
  readonly histograms?: readonly (BucketIncrease | undefined)[] | undefined;
};

export type TrendRequest = {
  readonly metric: AnyMetricId;
  readonly memberId: string;
  /** For RTTs: selects one peer instead of the slowest. */
  readonly peerId?: string | undefined;
  readonly columns: number;
  readonly secondsPerColumn: number;
  /** Ends with the last complete column, so that the trend changes only once per column. */
  readonly isClosed?: boolean | undefined;
};

type Column = Pick<Evaluation, 'value' | 'buckets'> & { readonly mean?: number | undefined; readonly failed: boolean };

/** A column that can no longer change, with the number of its first sample. */
type FinalColumn = Column & { readonly start: number };

/** A closed trend stays the same object until the next column is complete, so that it is cheap to compare. */
type TrendCache = { readonly finalColumns: Map<number, FinalColumn>; closed?: Trend };

/** The moments of one column, oldest first. `windowSeconds` applies to queries without a window of their own. */
type ColumnSpan = {
  readonly memberId: string;
  readonly moments: readonly Moment[];
  readonly windowSeconds: number;
};

/** Must exceed the trends that a screen shows per member, or the LRU cache would evict each one just before its use. */
const maxTrendsPerMember = 16;

/** Returns a function that computes a trend up to a moment, and caches the columns that can no longer change. */
export function createTrends(customMetrics?: CustomMetrics) {
  const caches = new Map<string, TrendCache>();

  function getCache({ metric, memberId, peerId, secondsPerColumn, columns }: TrendRequest, moment: Moment | undefined) {
    const key = `${moment?.clockShiftMs} ${moment?.changes('past').length} ${metric} ${secondsPerColumn} ${memberId} ${peerId}`;
    const cache = caches.get(key) ?? { finalColumns: new Map<number, FinalColumn>() };
    caches.delete(key);
    caches.set(key, cache);
    dropOldestEntries(caches, maxTrendsPerMember * Math.max(4, moment?.sample.members.length ?? 0));
    dropOldestEntries(cache.finalColumns, 4 * columns);
    return cache;
  }

  return (request: TrendRequest, moment: Moment | undefined, windowSeconds: number): Trend => {
    const { metric, peerId, columns, secondsPerColumn } = request;
    const baseQuery = getMetric({ customMetrics }, metric).query;
    const query = baseQuery.kind === 'roundTrip' ? { ...baseQuery, to: peerId } : baseQuery;
    const width = secondsPerColumn * 1000;
    const current = Math.floor((moment?.at ?? 0) / width);
    const newest = request.isClosed ? current - 1 : current;
    const startAt = (newest - columns + 1) * width;
    const cache = getCache(request, moment);
    const { finalColumns, closed } = cache;
    if (request.isClosed && closed?.startAt === startAt && closed.values.length === columns) return closed;
    const computed = computeColumns(request, query, moment, windowSeconds, finalColumns);
    const trend = {
      startAt,
      values: computed.map(({ value }) => value),
      failed: computed.map(({ failed }) => failed),
      ...(query.kind === 'quantile' && {
        means: computed.map(({ mean }) => mean),
        histograms: computed.map(({ buckets }) => buckets),
      }),
    };
    if (request.isClosed) cache.closed = trend;
    return trend;
  };
}

function computeColumns(
  { metric, memberId, columns, secondsPerColumn, isClosed }: TrendRequest,
  query: MetricQuery,
  moment: Moment | undefined,
  windowSeconds: number,
  cache: Map<number, FinalColumn>,
): Column[] {
  const width = secondsPerColumn * 1000;
  const current = Math.floor((moment?.at ?? 0) / width);
  const computed: Column[] = [];
  // Of all metrics, only the write rate leaves a trace in the WAL.
  const clock = moment && metric === 'writesPerSecond' ? getPast(moment)?.clock : undefined;
  let end = moment?.sampleNumber ?? -1;
  if (isClosed) end -= listMoments(current * width, end, moment).length;
  for (let index = isClosed ? current - 1 : current; computed.length < columns; index--) {
    let column = index < current ? cache.get(index) : undefined;
    if (column === undefined) {
      const moments = listMoments(index * width, end, moment);
      const start = moments[0]?.sampleNumber ?? end + 1;
      const { value, ...rest } = computeColumn(query, { memberId, moments, windowSeconds });
      const span = { from: index * width, to: (index + 1) * width };
      column = { ...rest, value: value ?? clock?.measureRates(span)?.writes, start };
      if (index < current) cache.set(index, column);
    }
    computed.push(column);
    end = column.start - 1;
  }
  return computed.reverse();
}

/** Returns the moments from wall ms `at` to sample `end`, oldest first. */
function listMoments(at: number, end: number, now: Moment | undefined): readonly Moment[] {
  const moments: Moment[] = [];
  for (let sampleNumber = end; ; sampleNumber--) {
    const moment = now?.earlier(sampleNumber);
    if (!moment || moment.at < at) return moments.reverse();
    moments.push(moment);
  }
}

function computeColumn(query: MetricQuery, span: ColumnSpan): Column {
  const failed = span.moments.some((moment) => {
    const member = moment.member(span.memberId);
    // An authentication error is a response, not a failed poll.
    if (member === undefined || isStatusDenied(member) || isOutOfReach(member)) return false;
    // Without a member list, the API has never been reachable, so its error says nothing about this poll.
    return (member.statusError !== undefined && moment.sample.clusterId !== undefined) || !hasResponded(member);
  });
  if (!isWindowed(query)) return { value: evaluateMax(query, span), failed };
  const { value = evaluateByStatus(query, span), buckets, sum, observations } = evaluateColumn(query, span) ?? {};
  return { value, buckets, mean: sum !== undefined && observations ? sum / observations : undefined, failed };
}

/** Evaluates a counter or histogram from the last page before the column (or its first page) to its last page. */
function evaluateColumn(query: MetricQuery, { memberId, moments }: ColumnSpan): Evaluation | undefined {
  const hasPage = (moment: Moment) => moment.member(memberId)?.metrics !== undefined;
  const last = moments.findLast(hasPage);
  const member = last?.member(memberId);
  if (!last || !member) return undefined;
  const isUsable = (moment: Moment | undefined) => moment?.firstAfterGap === last.firstAfterGap && hasPage(moment);
  const first = findOlderPage([moments[0]?.previous, ...moments].find(isUsable) ?? last, last, memberId);
  if (first === last) return undefined;
  const span = getPageSpanBetween(first, last, memberId);
  return evaluateQuery(query, { moment: last, member, pageSpan: () => span });
}

/** The fallback for members without metrics. */
function evaluateByStatus(query: MetricQuery, span: ColumnSpan): number | undefined {
  const byStatus = listSubqueries(query).find(({ kind }) => kind === 'revisionRate');
  return byStatus && evaluateMax(byStatus, span);
}

function evaluateMax(query: MetricQuery, { memberId, moments, windowSeconds }: ColumnSpan): number | undefined {
  let max: number | undefined;
  for (const moment of moments) {
    const member = moment.member(memberId);
    const value = member && evaluateQuery(query, createMetricContext(moment, member, windowSeconds)).value;
    if (value !== undefined && (max === undefined || value > max)) max = value;
  }
  return max;
}

const isWindowed = (query: MetricQuery): boolean =>
  ['rate', 'increase', 'quantile'].includes(query.kind) || listSubqueries(query).some(isWindowed);
