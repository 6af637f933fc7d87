import { sum } from '../../util/math.ts';
import { getProcessAge } from '../history/episodes/process-start.ts';
import type { Moment } from '../history/moment.ts';
import { getPast } from '../history/past/past.ts';

/** Whether every step is at least a third of the mean step. That rules out single steps and cycles. */
export function isSteadyRise(values: readonly number[]): boolean {
  const steps = values.slice(1).map((value, index) => value - (values[index] ?? value));
  const mean = sum(steps) / steps.length;
  return steps.every((step) => step >= mean / 3);
}

/** A gauge that has risen steadily for `seconds`, until now. Between only two samples, it can be a single step. */
export type Rise = { readonly perSecond: number; readonly seconds: number; readonly isSingleStep: boolean };

/** In a shorter time, one request would look like a trend. */
const minRiseSeconds = 4;

/** Returns the rise over the last `maxSeconds`, or over the whole history if that is shorter. */
export function measureRise(
  moment: Moment,
  read: (past: Moment) => number | undefined,
  maxSeconds: number,
): Rise | undefined {
  const seconds = moment.historySeconds(maxSeconds);
  const points = [...new Set([1, 2 / 3, 1 / 3].map((share) => moment.since(share * seconds + 0.001))), moment];
  const rates = points.slice(1).flatMap((to, index) => {
    const from = points[index];
    return from === undefined || from === to
      ? []
      : ((read(to) ?? Number.NaN) - (read(from) ?? Number.NaN)) / to.secondsSince(from);
  });
  const perSecond = ((read(moment) ?? Number.NaN) - (read(points[0] ?? moment) ?? Number.NaN)) / seconds;
  return seconds >= minRiseSeconds && perSecond > 0 && rates.every((rate) => rate >= perSecond / 3)
    ? { perSecond, seconds, isSingleStep: rates.length < 2 }
    : undefined;
}

/** The WAL's write rate in bytes per second, in the slowest third of the `seconds` before the first sample. */
export function measureEarlierWalRate(moment: Moment, seconds: number): number {
  const { clock, until = 0, facts } = getPast(moment) ?? {};
  const partMs = (seconds * 1000) / 3;
  if (clock === undefined || (facts?.wal?.ticks[0]?.[0] ?? until) > until - 3 * partMs) return 0;
  return Math.min(
    ...[1, 2, 3].map(
      (part) => clock.measureRates({ from: until - part * partMs, to: until - (part - 1) * partMs })?.bytes ?? 0,
    ),
  );
}

/** The mean growth per second of a value that was about 0 at the member's start, if that is `seconds` ago. */
export function measureRateSinceStart(moment: Moment, id: string, value: number, seconds: number): number {
  const age = getProcessAge(moment.member(id)?.metrics, moment.at);
  return age >= seconds ? value / age : 0;
}
