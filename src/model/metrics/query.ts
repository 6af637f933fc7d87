import type { HostCounter, HostGauge } from '../sample/host-sample.ts';
import type { LabelFilter } from '../sample/metric-set.ts';
import type { StatusSample } from '../sample/sample.ts';

/** How to compute a value from raw samples. Queries are data, so the parser can tell which families they need. */
export type MetricQuery =
  /** The sum of the matching series. With `isLazy`, etcd exposes the gauge only after its first use. */
  | (Selector & { readonly kind: 'gauge'; readonly isLazy?: boolean | undefined })
  /** Increase of a counter per second over the window. With `isPersistent`, the counter survives restarts. */
  | (RangeSelector & { readonly kind: 'rate'; readonly isPersistent?: boolean | undefined })
  | (RangeSelector & { readonly kind: 'increase' })
  | (RangeSelector & { readonly kind: 'quantile'; readonly q: number })
  /** The RTT to one peer, or else the highest RTT, as the member measures it. */
  | { readonly kind: 'roundTrip'; readonly to?: string | undefined }
  /** A field of Maintenance.Status. */
  | { readonly kind: 'status'; readonly field: StatusField }
  | { readonly kind: 'hostGauge'; readonly field: HostGauge }
  | { readonly kind: 'hostRate'; readonly field: HostCounter }
  /** Unknown if the denominator is 0. */
  | { readonly kind: 'ratio'; readonly numerator: MetricQuery; readonly denominator: MetricQuery }
  /** `left` minus `right`, never below 0. */
  | { readonly kind: 'difference'; readonly left: MetricQuery; readonly right: MetricQuery }
  /** The first query that yields a value. */
  | { readonly kind: 'first'; readonly of: readonly MetricQuery[] }
  /** Revisions per second according to Status, which works without metrics. */
  | { readonly kind: 'revisionRate' }
  /** The lag behind the most advanced member in the same sample. */
  | { readonly kind: 'lag'; readonly field: 'raftIndex' | 'revision' }
  /** Seconds for which the member has stored no entry although others had more, or has left one unapplied. */
  | { readonly kind: 'stall'; readonly of: 'stored' | 'applied' }
  /** Seconds since the unix time in a gauge; unknown when that is 0. */
  | { readonly kind: 'since'; readonly family: string }
  /** Data growth in bytes per second. `of` is the size. */
  | { readonly kind: 'growth'; readonly of: MetricQuery }
  /** Seconds until the data reaches the quota at the current growth rate. */
  | { readonly kind: 'untilFull'; readonly inUse: MetricQuery; readonly quota: MetricQuery }
  /** The value of `of`, or unknown if that is -1, which means no quota. */
  | { readonly kind: 'quota'; readonly of: MetricQuery }
  /** How long the last linearizable read took or has been waiting, in seconds. */
  | { readonly kind: 'linearizable' };

export type QueryOfKind<Kind extends MetricQuery['kind']> = Extract<MetricQuery, { kind: Kind }>;

type Selector = { readonly family: string; readonly where?: LabelFilter | undefined };

type RangeSelector = Selector & { readonly window?: QueryWindow | undefined };

/** In seconds. `atLeast` is a minimum for the configured window, and `exactly` overrides it. */
export type QueryWindow = { readonly atLeast: number } | { readonly exactly: number };

export type StatusField = Extract<
  keyof StatusSample,
  'raftIndex' | 'appliedIndex' | 'dbSizeBytes' | 'dbInUseBytes' | 'quotaBytes' | 'rttSeconds'
>;

export const gauge = (family: string, where?: LabelFilter): MetricQuery => ({ kind: 'gauge', family, where });
export function rate(family: string, where?: LabelFilter, window?: QueryWindow): MetricQuery {
  return { kind: 'rate', family, where, window };
}
export function indexRate(family: string): MetricQuery {
  return { kind: 'rate', family, isPersistent: true, window: shortWindow };
}
export const increase = (family: string, window?: QueryWindow): MetricQuery => ({ kind: 'increase', family, window });
export function quantile(q: number, family: string, window?: QueryWindow, where?: LabelFilter): MetricQuery {
  return { kind: 'quantile', q, family, where, window };
}
export const status = (field: StatusField): MetricQuery => ({ kind: 'status', field });
export const hostGauge = (field: HostGauge): MetricQuery => ({ kind: 'hostGauge', field });
export const hostRate = (field: HostCounter): MetricQuery => ({ kind: 'hostRate', field });
export function ratio(numerator: MetricQuery, denominator: MetricQuery): MetricQuery {
  return { kind: 'ratio', numerator, denominator };
}
export const difference = (left: MetricQuery, right: MetricQuery): MetricQuery => ({ kind: 'difference', left, right });
export const firstKnown = (...of: readonly MetricQuery[]): MetricQuery => ({ kind: 'first', of });
export const lagBehind = (field: QueryOfKind<'lag'>['field']): MetricQuery => ({ kind: 'lag', field });
export const timeSince = (family: string): MetricQuery => ({ kind: 'since', family });
export const growthRate = (of: MetricQuery): MetricQuery => ({ kind: 'growth', of });
export const quota = (of: MetricQuery): MetricQuery => ({ kind: 'quota', of });
export const untilFull = (inUse: MetricQuery, quota: MetricQuery): MetricQuery => ({ kind: 'untilFull', inUse, quota });

/** For current values: long enough to be steady, and short enough to forget past events quickly. */
export const shortWindow: QueryWindow = { exactly: 10 };

export const minutes = (count: number): number => count * 60;

export function listSubqueries(query: MetricQuery): readonly MetricQuery[] {
  switch (query.kind) {
    case 'ratio':
      return [query.numerator, query.denominator];
    case 'difference':
      return [query.left, query.right];
    case 'first':
      return query.of;
    case 'growth':
    case 'quota':
      return [query.of];
    case 'untilFull':
      return [query.inUse, query.quota];
    default:
      return [];
  }
}

/** Returns the families that a query reads. Histograms are listed by their base name. */
export function listQueryFamilies(query: MetricQuery): readonly string[] {
  return 'family' in query ? [query.family] : listSubqueries(query).flatMap(listQueryFamilies);
}
