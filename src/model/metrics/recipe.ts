import type { HostCounter, HostGauge } from '../sample/host-sample.ts';
import type { Where } from '../sample/metric-set.ts';
import type { StatusSample } from '../sample/sample.ts';

/** How a number is computed from raw samples. It is data, so that the parser can tell which families of a page are needed. */
export type Recipe =
  /** The value of a gauge; several series are added up. With `appears`, it is on the page only after something was counted. */
  | (Series & { readonly kind: 'gauge'; readonly appears?: boolean | undefined })
  /** Increase of a counter per second over the window. With `persists`, the counter does not start again at 0 with the process. */
  | (SeriesOverTime & { readonly kind: 'rate'; readonly persists?: boolean | undefined })
  /** Increase of a counter over the window. */
  | (SeriesOverTime & { readonly kind: 'increase' })
  /** Quantile `q` of the observations of a histogram over the window. */
  | (SeriesOverTime & { readonly kind: 'quantile'; readonly q: number })
  /** The round trip to one peer, or the longest to any, as the member itself measures it. */
  | { readonly kind: 'roundTrip'; readonly to?: string | undefined }
  /** A number of Maintenance.Status. */
  | { readonly kind: 'status'; readonly field: StatusNumber }
  /** A number of the host of the member, and by how much one grows per second over the window. */
  | { readonly kind: 'hostGauge'; readonly field: HostGauge }
  | { readonly kind: 'hostRate'; readonly field: HostCounter }
  /** `over` divided by `under`; unknown when `under` is 0. */
  | { readonly kind: 'ratio'; readonly over: Recipe; readonly under: Recipe }
  /** `left` minus `right`, never below 0. */
  | { readonly kind: 'difference'; readonly left: Recipe; readonly right: Recipe }
  /** The first recipe that yields a number. */
  | { readonly kind: 'first'; readonly of: readonly Recipe[] }
  /** By how many revisions a second the member's data moves on, by Status: also where it gives no metrics. */
  | { readonly kind: 'revisionRate' }
  /** How far this member is behind the furthest one, by a number of Status in the same sample. */
  | { readonly kind: 'behind'; readonly field: 'raftIndex' | 'revision' }
  /** For how many seconds this member has taken no entry of the log although others had more. */
  | { readonly kind: 'standstill' }
  /** Seconds since the unix time in a gauge; unknown when that is 0. */
  | { readonly kind: 'since'; readonly family: string }
  /** By how many bytes per second the data grows; `of` is its size. */
  | { readonly kind: 'growth'; readonly of: Recipe }
  /** Seconds until the data reaches the quota if it goes on growing like this. */
  | { readonly kind: 'untilFull'; readonly inUse: Recipe; readonly quota: Recipe }
  /** The quota that `of` gives; etcd says -1 where none is set. */
  | { readonly kind: 'quota'; readonly of: Recipe }
  /** How long the last linearizable read took, in seconds. */
  | { readonly kind: 'linearizable' };

export type RecipeOf<Kind extends Recipe['kind']> = Extract<Recipe, { kind: Kind }>;

/** The series of a family whose labels are those of `where`. */
type Series = { readonly family: string; readonly where?: Where | undefined };

type SeriesOverTime = Series & { readonly window?: Window | undefined };

/** Over how many seconds a recipe is computed: `atLeast` is the least for the window that the user sets, `exactly` does not depend on it. */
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

/** For numbers that describe the present: long enough to be steady, short enough to leave out what is over. */
export const shortWindow: Window = { exactly: 10 };

/** Minutes in seconds. */
export const minutes = (count: number): number => count * 60;

/** The recipes from whose numbers a recipe is computed. */
export function partsOf(recipe: Recipe): readonly Recipe[] {
  switch (recipe.kind) {
    case 'ratio':
      return [recipe.over, recipe.under];
    case 'difference':
      return [recipe.left, recipe.right];
    case 'first':
      return recipe.of;
    case 'growth':
    case 'quota':
      return [recipe.of];
    case 'untilFull':
      return [recipe.inUse, recipe.quota];
    default:
      return [];
  }
}

/** The metric families that a recipe reads; histograms by their base name. */
export function familiesOf(recipe: Recipe): readonly string[] {
  return 'family' in recipe ? [recipe.family] : partsOf(recipe).flatMap(familiesOf);
}
