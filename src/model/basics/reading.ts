import type { Level } from './severity.ts';

/** ★ Why a number is missing, in a sentence (`text`) and in a few words (`short`); `time` is how much more history it needs. */
export const unknownReasons = {
  down: { text: 'the member is unreachable', short: 'down' },
  'no-metrics': { text: 'its metrics cannot be read', short: 'no metrics' },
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

/** Why a number is missing; said on screen and in reports instead of a pass. */
export type Unknown =
  | { readonly reason: Exclude<keyof typeof unknownReasons, 'collecting'> }
  | { readonly reason: 'collecting'; readonly secondsLeft: number };

/** Whether a number is missing because the member has no quota (--quota-backend-bytes=-1): nothing is unknown then. */
export const hasNoQuota = ({ unknown }: Pick<Reading, 'unknown'>): boolean => unknown?.reason === 'no-quota';

/** One metric of one member at one moment: the number in the unit of the registry, its level, and how it was computed. */
export type Reading = {
  readonly value?: number | undefined;
  readonly level: Level;
  readonly unknown?: Unknown | undefined;
  /** For quantiles: how many observations the window has, and the bucket (low, high] of the quantile. */
  readonly observations?: number | undefined;
  readonly bucket?: readonly [number, number] | undefined;
  /** For a quantile over its threshold without a level: how many observations are known to be over it, and how many a warning needs. */
  readonly slow?: { readonly count: number; readonly needed: number; readonly isExact: boolean } | undefined;
  /** Over how many seconds it was computed: less than the window while there is not enough history. */
  readonly windowSeconds?: number | undefined;
};
