import { dayMs, formatClock, formatDay, parseTimeOfDay, resolveTimeOfDay } from '../../util/time.ts';
import type { Host } from '../host.ts';
import { closeOverlay, type JumpTime, type UiState, withMessage } from '../state.ts';

/** `index` is undefined if the time is outside the samples. `problem` says why no sample has that time. */
type JumpResult = { readonly index?: number; readonly problem?: string };

const secondMs = 1000;
const minGapMs = 10_000;

/** Parses `-5m` or `+5m`, which count from `fromAt`, or a UTC time such as `14:01` or `14:01:30`. */
export function parseJumpTime(text: string, fromAt: number): JumpTime | undefined {
  const [, amount, unit = ''] = /^([-+]\d+(?:\.\d+)?)\s*([smh]?)$/.exec(text) ?? [];
  if (amount !== undefined) return { text, at: fromAt + Number(amount) * secondMs * ({ m: 60, h: 3600 }[unit] ?? 1) };
  const msOfDay = parseTimeOfDay(text);
  // The screen's clock shows whole seconds, so include samples from anywhere within the typed second.
  return msOfDay === undefined ? undefined : { text, msOfDay: msOfDay + secondMs - 1 };
}

/** Returns the samples that a step can reach. In a replay, they extend beyond the history. */
export function getReach({ monitor, playback }: Host): { readonly first: number; readonly last: number } {
  return playback ? { first: 0, last: playback.last } : { first: monitor.oldest, last: monitor.newest };
}

/** Returns the time of each sample in the history (epoch ms). */
export function listSampleTimes({ monitor }: Host): readonly number[] {
  const { oldest, newest } = monitor;
  return Array.from({ length: newest - oldest + 1 }, (_, index) => monitor.momentAt(oldest + index)?.at ?? []).flat();
}

/** Pauses at a time in the history. A replay looks for any other time in its recording. */
export function jumpTo(state: UiState, time: JumpTime, host: Host): UiState {
  const { oldest, newest } = host.monitor;
  const { index, problem } = locateTime(time, listSampleTimes(host), (state.paused ?? newest) - oldest, 'history');
  const closed = closeOverlay(state);
  // A time of day can occur again in the part of the recording that the history lacks.
  if (host.playback && (index === undefined || 'msOfDay' in time)) return { ...closed, jumpRequest: time };
  const moved = index === undefined ? state : { ...closed, paused: oldest + index };
  return problem === undefined ? moved : withMessage(moved, problem, 'warning');
}

/**
 * Finds the last sample at or before a time, given the time of each sample. If the time occurs more than once, on
 * several days or around a clock step, the occurrence nearest to the index `shown` wins.
 */
export function locateTime(
  time: JumpTime,
  times: readonly number[],
  shown: number,
  source: 'history' | 'recording',
): JumpResult {
  const matches = times.flatMap((from, index) => {
    const next = times[index + 1] ?? from;
    const to = next > from ? next : from + secondMs;
    const at = 'at' in time ? time.at : resolveTimeOfDay(time.msOfDay, from + dayMs - 1);
    if (at >= to || at < (index === 0 ? from - secondMs : from)) return [];
    const intervalMs = from - (times[index - 1] ?? from);
    return [{ index, from, to, isInGap: at - from > Math.max(minGapMs, 3 * intervalMs) }];
  });
  matches.sort((a, b) => Math.abs(a.index - shown) - Math.abs(b.index - shown));
  const match = matches.find(({ isInGap }) => !isInGap) ?? matches[0];
  if (match === undefined)
    return { problem: `${time.text} is outside the ${source} (${formatTimeRange(times[0], times.at(-1))})` };
  if (!match.isInGap) return { index: match.index };
  return { index: match.index, problem: `the ${source} has no sample from ${formatTimeRange(match.from, match.to)}` };
}

function formatTimeRange(from = 0, to = 0): string {
  const lastDay = to - from >= dayMs ? `${formatDay(to)} ` : '';
  return `${formatDay(from)} ${formatClock(from)} to ${lastDay}${formatClock(to)} UTC`;
}
