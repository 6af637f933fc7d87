import { formatDuration } from '../../util/format.ts';
import type { Moment } from './moment.ts';

/** A period in which an event kept recurring. */
export type EventStreak = {
  /** The sample before the first occurrence. `to` is the sample that shows the last one. */
  readonly from: Moment;
  readonly to: Moment;
  /** The number of poll intervals with an occurrence. */
  readonly intervals: number;
  readonly longestPauseSeconds: number;
  /** The streak reaches back to the start of the searched range, so it may have begun earlier. */
  readonly isPartial: boolean;
};

type StreakLimits = { readonly seconds: number; readonly pauseSeconds: number };

/** Returns the latest streak within `seconds` that has no pause longer than `pauseSeconds` in it or after it. */
export function findLastStreak(
  moment: Moment,
  { seconds, pauseSeconds }: StreakLimits,
  hasOccurred: (from: Moment, to: Moment) => boolean,
): EventStreak | undefined {
  let streak: EventStreak | undefined;
  for (let to = moment, from = to.previous; from !== undefined; to = from, from = to.previous) {
    const pause = (streak?.from ?? moment).secondsSince(to);
    if (pause > pauseSeconds) return streak && { ...streak, isPartial: false };
    if (moment.secondsSince(to) > seconds) break;
    if (!hasOccurred(from, to)) continue;
    const longestPauseSeconds = streak === undefined ? 0 : Math.max(streak.longestPauseSeconds, pause);
    streak = {
      from,
      to: streak?.to ?? to,
      intervals: (streak?.intervals ?? 0) + 1,
      longestPauseSeconds,
      isPartial: true,
    };
  }
  if (streak === undefined) return undefined;
  return { ...streak, isPartial: streak.from.previous === undefined || moment.secondsSince(streak.from) > seconds };
}

/** The duration of a preexisting condition is only a lower bound. */
export const qualifyDuration = (duration: string, preexisting: boolean | undefined): string =>
  preexisting ? `at least ${duration}` : duration;

/** Formats how long a condition has lasted, as "at least 5s" if that covers the whole history. */
export const formatObservedDuration = (moment: Moment, seconds: number): string =>
  qualifyDuration(formatDuration(seconds), seconds > moment.historySeconds() - moment.sample.intervalSeconds / 2);

/** The length of an episode or an outage. Its ends are known to about a second, so fractions would be false precision. */
export const formatSpanSeconds = (seconds: number, isPartial?: boolean): string =>
  qualifyDuration(formatDuration(Math.max(1, Math.round(seconds))), isPartial);
