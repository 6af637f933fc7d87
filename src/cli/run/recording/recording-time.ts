import { statSync } from 'node:fs';
import { readSamples } from '../../../collector/recording/read-samples.ts';
import { tryOr } from '../../../system/try-or.ts';
import { toUsageError, UsageError } from '../../../text/errors.ts';
import { dayMs, hourMs, resolveTimeOfDay } from '../../../util/time.ts';

/** Returns the first occurrence of a UTC time of day in a recording, in ms since the epoch. */
export async function findTimeInRecording(path: string, msOfDay: number, flag: string): Promise<number> {
  if (tryOr(() => statSync(path).isFIFO() || statSync(path).isSocket(), false))
    throw new UsageError(flag, 'a time of day needs a file, not a pipe', 'add the date, as in 2026-11-21T14:02:11Z');
  return resolveTimeOfDay(msOfDay, (await readStartTime(path)) - slackMs + dayMs - 1);
}

/** Users pick round times, which can be slightly before the first sample. */
const slackMs = hourMs;

async function readStartTime(path: string): Promise<number> {
  try {
    for await (const { at } of readSamples(path)) return at;
  } catch (error) {
    throw toUsageError(error);
  }
  throw new UsageError(`${path} has no sample`);
}
