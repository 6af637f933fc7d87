import type { HostCounter, HostGauge } from '../sample/host-sample.ts';
import type { Where } from '../sample/metric-set.ts';
import type { StatusSample } from '../sample/sample.ts';

/** How to compute a value from raw samples. Queries are data, so the parser can tell which families they need. */
export type Recipe =
  /** The sum of the matching series. With `isLazy`, etcd exposes the gauge only after its first use. */
  | (Selector & { readonly kind: 'gauge'; readonly appears?: boolean | undefined })
  /** Increase of a counter per second over the window. With `persists`, the counter survives restarts. */
  | (RangeSelector & { readonly kind: 'rate'; readonly persists?: boolean | undefined })
  | (RangeSelector & { readonly kind: 'increase' })
  | (RangeSelector & { readonly kind: 'quantile'; readonly q: number })
  /** The RTT to one peer, or else the highest RTT, as the member measures it. */
  | { readonly kind: 'roundTrip'; readonly to?: string | undefined }
  /** A field of Maintenance.Status. */
  | { readonly kind: 'status'; readonly field: StatusNumber }
  | { readonly kind: 'hostGauge'; readonly field: HostGauge }
  | { readonly kind: 'hostRate'; readonly field: HostCounter }
  /** `over` divided by `under`; unknown when `under` is 0. */
  | { readonly kind: 'ratio'; readonly over: Recipe; readonly under: Recipe }
  /** `left` minus `right`, never below 0. */
  | { readonly kind: 'difference'; readonly left: Recipe; readonly right: Recipe }
  /** The first query that yields a value. */
  | { readonly kind: 'first'; readonly of: readonly Recipe[] }
  /** Revisions per second according to Status, which works without metrics. */
  | { readonly kind: 'revisionRate' }
  /** The lag behind the most advanced member in the same sample. */
  | { readonly kind: 'behind'; readonly field: 'raftIndex' | 'revision' }
  /** Seconds for which the member has stored no raft entry although others had more. */
  | { readonly kind: 'standstill' }
  /** Seconds since the unix time in a gauge; unknown when that is 0. */
  | { readonly kind: 'since'; readonly family: string }
  /** Data growth in bytes per second. `of` is the size. */
  | { readonly kind: 'growth'; readonly of: Recipe }
  /** Seconds until the data reaches the quota at the current growth rate. */
  | { readonly kind: 'untilFull'; readonly inUse: Recipe; readonly quota: Recipe }
  /** The value of `of`, or unknown if that is -1, which means no quota. */
  | { readonly kind: 'quota'; readonly of: Recipe }
  /** How long the last linearizable read took, in seconds. */
  | { readonly kind: 'linearizable' };

export type RecipeOf<Kind extends Recipe['kind']> = Extract<Recipe, { kind: Kind }>;

type Selector = { readonly family: string; readonly where?: Where | undefined };

type RangeSelector = Selector & { readonly window?: Window | undefined };

/** In seconds. `atLeast` is a minimum for the configured window, and `exactly` overrides it. */
export type Window = { readonly atLeast: number } | { readonly exactly: number };

export type StatusNumber = Extract<
  keyof StatusSample,
  'raftIndex' | 'appliedIndex' | 'dbSizeBytes' | 'dbInUseBytes' | 'quotaBytes' | 'rttSeconds'
>;

export const gauge = (family: string, where?: Where): Recipe => ({ kind: 'gauge', family, where });
export const rate = (family: string, where?: Where, window?: Window): Recipe => ({
  kind: 'rate',
  family,
  where,
  window,
});
export const indexRate = (family: string): Recipe => ({ kind: 'rate', family, persists: true, window: shortWindow });
export const increase = (family: string, window?: Window): Recipe => ({ kind: 'increase', family, window });
export const quantile = (q: number, family: string, window?: Window, where?: Where): Recipe => ({
  kind: 'quantile',
  q,
  family,
  where,
  window,
});
export const status = (field: StatusNumber): Recipe => ({ kind: 'status', field });
export const hostGauge = (field: HostGauge): Recipe => ({ kind: 'hostGauge', field });
export const hostRate = (field: HostCounter): Recipe => ({ kind: 'hostRate', field });
export const ratio = (over: Recipe, under: Recipe): Recipe => ({ kind: 'ratio', over, under });
export const difference = (left: Recipe, right: Recipe): Recipe => ({ kind: 'difference', left, right });
export const first = (...of: readonly Recipe[]): Recipe => ({ kind: 'first', of });
export const behind = (field: RecipeOf<'behind'>['field']): Recipe => ({ kind: 'behind', field });
export const since = (family: string): Recipe => ({ kind: 'since', family });
export const growth = (of: Recipe): Recipe => ({ kind: 'growth', of });
export const quota = (of: Recipe): Recipe => ({ kind: 'quota', of });
export const untilFull = (inUse: Recipe, quota: Recipe): Recipe => ({ kind: 'untilFull', inUse, quota });

/** For current values: long enough to be steady, and short enough to forget past events quickly. */
export const shortWindow: Window = { exactly: 10 };

export const minutes = (count: number): number => count * 60;

export function partsOf(query: Recipe): readonly Recipe[] {
  switch (query.kind) {
    case 'ratio':
      return [query.over, query.under];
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
export function familiesOf(query: Recipe): readonly string[] {
  return 'family' in query ? [query.family] : partsOf(query).flatMap(familiesOf);
}
