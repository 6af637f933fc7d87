import { formatDuration } from '../basics/format.ts';
import type { Moment } from './moment.ts';

/** How long something has lasted; of what was found so, only the least is known. */
export const lastedText = (duration: string, wasFound: boolean | undefined): string =>
  wasFound ? `at least ${duration}` : duration;

/** The same of what has been so for these seconds: "at least 5s" where that is all the time that was watched. */
export const lastedAt = (moment: Moment, seconds: number): string =>
  lastedText(formatDuration(seconds), seconds > moment.historySeconds() - moment.sample.intervalSeconds / 2);
