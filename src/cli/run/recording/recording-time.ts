import { statSync } from 'node:fs';
import { readSamples, readSampleTimes } from '../../../collector/recording/read-samples.ts';
import { readRecording, toRecordingError } from '../../../loop/read-recording.ts';
import { tryOr } from '../../../system/try-or.ts';
import { UsageError } from '../../../text/errors.ts';
import { dayMs, hourMs, resolveTimeOfDay } from '../../../util/time.ts';

/** Returns the first occurrence of a UTC time of day in a recording, in ms since the epoch. */
export async function findTimeInRecording(path: string, msOfDay: number, flag: string): Promise<number> {
  return resolveTimeOfDay(msOfDay, (await readRecordingTime(path, 'first', flag)) - slackMs + dayMs - 1);
}

/** Users pick round times, which can be slightly before the first sample. */
const slackMs = hourMs;

/** Returns the time of the first or last sample. The caller reads the recording again, so it cannot be a pipe. */
export async function readRecordingTime(path: string, sample: 'first' | 'last', flag: string): Promise<number> {
  if (tryOr(() => statSync(path).isFIFO() || statSync(path).isSocket(), false))
    throw new UsageError(
      flag,
      'a time without a date needs a file, not a pipe',
      'add the date, as in 2026-11-21T14:02:11Z',
    );
  let time: number | undefined;
  try {
    time =
      sample === 'first'
        ? (await readRecording(readSamples(path), { until: Number.NEGATIVE_INFINITY }, () => {})).nextAt
        : (await readSampleTimes((skip) => readSamples(path, skip))).at(-1);
  } catch (error) {
    throw toRecordingError(error);
  }
  if (time === undefined) throw new UsageError(`${path} has no sample`);
  return time;
}
