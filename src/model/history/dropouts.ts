import { clamp } from '../../util/math.ts';
import { timings } from '../core/timings.ts';
import type { Absence } from '../sample/absence.ts';
import type { Moment } from './moment.ts';

/** `at` is wall ms. The way in which a member is missing can change during one dropout. */
export type Dropout = { readonly absences: readonly Absence[]; readonly at: number; readonly seconds: number };

/** Interruptions of one process in short succession. The last one can still be going on. */
export type DropoutSeries = { readonly dropouts: readonly Dropout[]; readonly isAbsent: boolean };

/** Dropouts further apart than this are separate problems. */
const maxPauseSeconds = 300;
const minWaitSeconds = 60;

/** Returns the series while another dropout is expected, unless the current one is much longer than the others. */
export function findDropouts(moment: Moment, id: string): DropoutSeries | undefined {
  const changes = moment.memberChanges(id, 'absence');
  const lastChange = changes.at(-1);
  if (changes.length < 3 || lastChange === undefined || moment.secondsSince(lastChange) > maxPauseSeconds)
    return undefined;
  const dropouts = listDropouts(moment, id);
  const [before, last] = dropouts.slice(-2);
  if (before === undefined || last === undefined) return undefined;
  const isAbsent = lastChange.value !== undefined;
  const longestSeconds = Math.max(...dropouts.slice(0, -1).map(({ seconds }) => seconds));
  const secondsSinceLast = (moment.at - last.at) / 1000;
  const isCurrent = secondsSinceLast <= last.seconds;
  if (isAbsent && isCurrent && last.seconds > Math.max(minWaitSeconds, 3 * longestSeconds)) return undefined;
  const waitSeconds = clamp((2.5 * (last.at - before.at)) / 1000, minWaitSeconds, maxPauseSeconds);
  return secondsSinceLast - last.seconds < waitSeconds ? { dropouts, isAbsent } : undefined;
}

/** The latest series of absences since the member last restarted. Shorter ones than a busy host causes are ignored. */
function listDropouts(moment: Moment, id: string): readonly Dropout[] {
  const run = moment.memberChanges(id, 'comeback').findLast(({ value }) => value.outcome === 'restarted');
  const changes = moment.memberChanges(id, 'absence').slice(-100);
  const access = moment.memberChanges(id, 'access');
  const wasDownBefore = (start: number) =>
    access.findLast(({ sampleNumber }) => sampleNumber < start)?.value === 'down';
  let dropouts: Dropout[] = [];
  for (const [index, { value: absence, at, sampleNumber }] of changes.entries()) {
    if (absence === undefined || changes[index - 1]?.value !== undefined) continue;
    // A member that refused connections until now was not back. A rebooting host can alternate between both errors.
    if (wasDownBefore(sampleNumber)) continue;
    if (run !== undefined && at < run.at + timings.startSeconds * 1000) continue;
    const end = changes.slice(index).find(({ value }) => value === undefined) ?? moment;
    const seconds = (end.at - at) / 1000;
    if (seconds < timings.pauseSeconds || end.sampleNumber - sampleNumber < 2) continue;
    const previous = dropouts.at(-1);
    if (previous && (at - previous.at) / 1000 - previous.seconds > maxPauseSeconds) dropouts = [];
    const during = changes.slice(index).filter((change) => change.sampleNumber <= end.sampleNumber);
    dropouts.push({ absences: during.flatMap(({ value }) => value ?? []), at, seconds });
  }
  return dropouts;
}
