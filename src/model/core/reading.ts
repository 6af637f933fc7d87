import type { Level } from './severity.ts';

/** The long and short text for each reason why a value is missing. */
export const unknownReasons = {
  down: { text: 'the member is unreachable', short: 'down' },
  'no-metrics': { text: 'its metrics cannot be read', short: 'no metrics' },
  'no-api': { text: "needs etcd's API", short: "needs etcd's API" },
  'not-exposed': { text: 'not exposed by this version', short: 'not exposed by this version' },
  'not-read': { text: 'the metric family was not collected', short: 'no such family' },
  collecting: {
    text: (time: string) => `needs ${time} more history`,
    short: (time: string) => `collecting, ${time} left`,
  },
  'no-peers': { text: 'it is the only member', short: 'no peers' },
  'no-observations': { text: 'no activity to measure', short: 'no activity' },
  'not-allowed': { text: 'this user is not allowed to read it', short: 'permission denied' },
  'not-asked': { text: 'not queried yet', short: 'not queried' },
  'no-host': { text: 'needs etcdoc on that host', short: 'needs etcdoc on that host' },
  'no-quota': { text: 'no quota is set', short: 'no quota is set' },
} as const;

/** Why a value is missing. The screen and reports show the reason instead of a pass. */
export type UnknownValue =
  | { readonly reason: Exclude<keyof typeof unknownReasons, 'collecting'> }
  | { readonly reason: 'collecting'; readonly secondsLeft: number };

/** Whether the value is missing because of --quota-backend-bytes=-1, which does not count as unknown. */
export const hasNoQuota = ({ unknown }: Pick<Reading, 'unknown'>): boolean => unknown?.reason === 'no-quota';

/** One metric of one member at one moment, in the unit of its registry entry. */
export type Reading = {
  readonly value?: number | undefined;
  readonly level: Level;
  readonly unknown?: UnknownValue | undefined;
  /** For quantiles: the number of observations in the window, and the bucket (low, high] of the quantile. */
  readonly observations?: number | undefined;
  readonly bucket?: readonly [number, number] | undefined;
  /** For quantiles: the observations in the window, per bucket. */
  readonly buckets?: { readonly bounds: readonly number[]; readonly counts: readonly number[] } | undefined;
  /** For an unconfirmed quantile: how many observations are above the threshold, and how many a warning needs. */
  readonly slow?: { readonly count: number; readonly needed: number; readonly isExact: boolean } | undefined;
  /** For a latency above its default threshold: the member's usual value. */
  readonly usual?: number | undefined;
  /** For a disk that has not changed: the same measurement over a longer period, which is the one to display. */
  readonly steady?: Reading | undefined;
  /** For a slow disk: its median now, and its usual one. */
  readonly median?: { readonly value: number; readonly usual: number } | undefined;
  /** The time actually covered, which is less than the window while the history is short. */
  readonly windowSeconds?: number | undefined;
};

/** The measurement for people to read. Programs get `value`. */
export const getShownReading = (reading: Reading): Reading => reading.steady ?? reading;

export const getShownValue = (reading: Reading): number | undefined => getShownReading(reading).value;
