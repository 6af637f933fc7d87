import { formatDuration, joinNames } from '../basics/format.ts';
import { withDetails } from '../basics/message.ts';
import type { Optional } from '../basics/step.ts';
import type { Moment } from '../history/moment.ts';
import { writesPause } from '../history/writes-pause.ts';
import type { Words } from './thread.ts';

/** "cp-2 restarted: away 50s, writes went on": what it was, then what is known of it. */
export function wordsOf(short: string, details: readonly Optional<string>[], what = short): Words {
  return { short, ...withDetails(what, details) };
}

/** "cp-1 and cp-2"; more than `most` are counted: "3 members". */
export function fewNames(names: Iterable<string>, noun: string, most = 2): string {
  const sorted = [...new Set(names)].sort();
  return sorted.length > most ? `${sorted.length} ${noun}` : joinNames(sorted);
}

/** Samples come seconds apart: tenths would say more than is known. */
export const wholeSeconds = (seconds: number): string => formatDuration(Math.max(1, Math.round(seconds)));

/** For how many seconds writes have failed since a wall time; undefined when a part of that time was not seen. */
export function pauseSince(at: number, moment: Moment): number | undefined {
  const { failedSeconds, unknownSeconds } = writesPause(moment, at, moment.at);
  // The sample before a pause is often unclear: followers still name the leader that has ended.
  const unclearSeconds = failedSeconds > 0 ? 2 * moment.sample.intervalSeconds : 0;
  return unknownSeconds > unclearSeconds ? undefined : failedSeconds;
}

/** What became of the writes, by the seconds of their pause; nothing where that is not known. */
export function writesText(pauseSeconds: number | undefined): string | undefined {
  if (pauseSeconds === undefined) return undefined;
  return pauseSeconds === 0 ? 'writes continued' : `no writes for ${wholeSeconds(pauseSeconds)}`;
}
