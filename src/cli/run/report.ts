import { basename } from 'node:path';
import { readSamples } from '../../collector/recording/replay.ts';
import { dayTime } from '../../model/basics/clock.ts';
import { usualWindow } from '../../model/basics/screen-options.ts';
import { createMonitor } from '../../model/monitor.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { createPeriod } from '../../model/summary/period/period.ts';
import { type PeriodFormat, periodReport } from '../../report/period/period-report.ts';
import { errorMessage, UsageError } from '../../text/errors.ts';
import { readConfigFile } from '../options/config-file.ts';
import { readThresholds } from '../options/thresholds.ts';
import { print } from '../process/standard-output.ts';
import { openProgress } from './progress.ts';

type ReportFlags = {
  readonly output: PeriodFormat;
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  readonly config?: string | undefined;
};

/** Prints the report on a recording. */
export async function report(path: string, flags: ReportFlags): Promise<number> {
  const { from = Number.NEGATIVE_INFINITY, to = Number.POSITIVE_INFINITY } = flags;
  if (from > to) throw new UsageError('--from', 'it is later than --to', 'name an earlier moment');
  const thresholds = readThresholds(process.env, await readConfigFile(flags.config, process.env));
  const monitor = createMonitor({ windowSeconds: usualWindow, thresholds });
  const counter = createPeriod(from);
  let nextAt: number | undefined;
  for await (const sample of samplesOf(path)) {
    if (sample.at > to) {
      nextAt = sample.at;
      break;
    }
    counter.add(sample);
    counter.note(monitor.push(sample));
  }
  const period = counter.result();
  if (period === undefined) throw noSample(path, monitor.latest?.at, nextAt);
  await print(periodReport(period, flags.output, basename(path)));
  return 0;
}

async function* samplesOf(path: string): AsyncGenerator<ClusterSample> {
  const progress = openProgress();
  let count = 0;
  try {
    for await (const sample of readSamples(path)) {
      if (count % 100 === 0) progress.show(`reading the recording: ${dayTime(sample.at)} ...`);
      count += 1;
      yield sample;
    }
  } catch (error) {
    throw new UsageError(errorMessage(error));
  } finally {
    progress.clear();
  }
}

/** By the wall ms of the samples before and after the time that was asked for. */
function noSample(path: string, lastAt: number | undefined, nextAt: number | undefined): UsageError {
  const [last, next] = [lastAt, nextAt].map((at) => (at === undefined ? undefined : new Date(at).toISOString()));
  if (last && next)
    return new UsageError('--from', `there is no sample between ${last} and ${next}`, 'name a longer time');
  if (last) return new UsageError('--from', `the recording ends at ${last}`, 'name an earlier moment');
  if (next) return new UsageError('--to', `the recording begins at ${next}`, 'name a later moment');
  return new UsageError(`${path} has no sample`);
}
