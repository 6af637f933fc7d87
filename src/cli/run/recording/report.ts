import { basename } from 'node:path';
import { readSamples } from '../../../collector/recording/read-samples.ts';
import { readRecording, toRecordingError } from '../../../loop/read-recording.ts';
import { createMonitor, screenOptions } from '../../../model/monitor.ts';
import { createPeriod } from '../../../model/timeline/period/period.ts';
import { type PeriodFormat, renderPeriodReport } from '../../../report/period/period-report.ts';
import { UsageError } from '../../../text/errors.ts';
import { dayMs, formatIsoTime, resolveTimeOfDay } from '../../../util/time.ts';
import { readConfigFile } from '../../options/config-file.ts';
import type { TimeOrClock } from '../../options/parsers.ts';
import { readIgnoredReasons } from '../../options/read-settings.ts';
import { readThresholds } from '../../options/thresholds.ts';
import { print, printError } from '../../process/standard-output.ts';
import { openProgress } from '../progress.ts';
import { findTimeInRecording, readRecordingTime } from './recording-time.ts';

export type ReportStart = TimeOrClock | { readonly msBeforeEnd: number };

type ReportFlags = {
  readonly output: PeriodFormat;
  readonly from?: ReportStart | undefined;
  readonly to?: TimeOrClock | undefined;
  readonly config?: string | undefined;
};

/** A report never rewinds, so it keeps only as much history as the daemon. */
const memberSamples = 6300;

export async function runReportCommand(path: string, flags: ReportFlags): Promise<number> {
  const { from, to } = await resolveRange(path, flags);
  if (from > to) throw new UsageError('--from', 'it is later than --to', 'choose an earlier time');
  const config = await readConfigFile(flags.config, process.env);
  const thresholds = readThresholds(process.env, config);
  const ignoredReasons = readIgnoredReasons({}, process.env, config);
  const monitor = createMonitor({ ...screenOptions, thresholds, ignoredReasons, memberSamples });
  const builder = createPeriod(from);
  const gaps: string[] = [];
  const progress = openProgress();
  const samples = readSamples(path, undefined, (text) => gaps.push(text));
  const { nextAt } = await readRecording(samples, { until: to, onProgress: progress.trackRecording }, (sample) => {
    monitor.push(sample);
    builder.add(monitor);
  })
    .catch((error: unknown) => Promise.reject(toRecordingError(error)))
    .finally(progress.clear);
  const period = builder.result();
  if (period === undefined) throw noSampleError(path, monitor.latest?.at, nextAt);
  await print(renderPeriodReport(period, flags.output, basename(path)));
  for (const gap of gaps) printError(`the report is incomplete: ${gap}`);
  return gaps.length === 0 ? 0 : 3;
}

/** A time of day means its first occurrence in the recording, or after a `--from` that has a date. */
async function resolveRange(path: string, flags: ReportFlags): Promise<{ readonly from: number; readonly to: number }> {
  const { from = Number.NEGATIVE_INFINITY, to = Number.POSITIVE_INFINITY } = flags;
  const resolve = async (time: ReportStart, flag: string) => {
    if (typeof time === 'number') return time;
    if ('msBeforeEnd' in time) return (await readRecordingTime(path, 'last', flag)) - time.msBeforeEnd;
    if (typeof from === 'number' && Number.isFinite(from)) return resolveTimeOfDay(time.msOfDay, from + dayMs - 1);
    return findTimeInRecording(path, time.msOfDay, flag);
  };
  return { from: await resolve(from, '--from'), to: await resolve(to, '--to') };
}

/** `lastAt` and `nextAt` are the times of the samples before and after the requested period. */
function noSampleError(path: string, lastAt: number | undefined, nextAt: number | undefined): UsageError {
  const [last, next] = [lastAt, nextAt].map((at) => (at === undefined ? undefined : formatIsoTime(at)));
  if (last && next)
    return new UsageError('--from', `there is no sample between ${last} and ${next}`, 'choose a longer period');
  if (last) return new UsageError('--from', `the recording ends at ${last}`, 'choose an earlier time');
  if (next) return new UsageError('--to', `the recording starts at ${next}`, 'choose a later time');
  return new UsageError(`${path} has no sample`);
}
