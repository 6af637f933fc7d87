export const hourMs = 3_600_000;
export const dayMs = 86_400_000;
/** A Date, and therefore a recording, cannot hold a time further from the epoch. */
export const maxDateMs = 8.64e15;

/** Formats wall ms as ISO 8601 in UTC. */
export const formatIsoTime = (at: number): string => new Date(at).toISOString();

/** Formats wall ms as HH:MM:SS in UTC, like etcd's server log. */
export function formatClock(at: number): string {
  return isValidTime(at) ? formatIsoTime(at).slice(11, 19) : '--:--:--';
}

/** Formats wall ms as YYYY-MM-DD HH:MM in UTC. */
export function formatDayTime(at: number): string {
  return isValidTime(at) ? formatIsoTime(at).slice(0, 16).replace('T', ' ') : '-';
}

/** Parses `14:01` or `14:01:30` into ms since midnight. Returns undefined for any other text. */
export function parseTimeOfDay(text: string): number | undefined {
  const [, hours, minutes, seconds = 0] = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(text) ?? [];
  return hours === undefined ? undefined : ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
}

/** Returns the latest time at or before `at` with the given time of day, in wall ms. */
export function resolveTimeOfDay(msOfDay: number, at: number): number {
  const sameDay = Math.floor(at / dayMs) * dayMs + msOfDay;
  return sameDay > at ? sameDay - dayMs : sameDay;
}

const isValidTime = (at: number): boolean => Math.abs(at) <= maxDateMs;

/** Whether a periodic task is due, in monotonic ms. It can run half a poll early, so it is never a whole poll late. */
export function isDue(
  mono: number,
  lastMono: number | undefined,
  everySeconds: number,
  intervalSeconds: number,
): boolean {
  return lastMono === undefined || mono - lastMono >= everySeconds * 1000 - intervalSeconds * 500;
}

/** Formats wall ms as YYYY-MM-DD in UTC. */
export const formatDay = (at: number): string => formatIsoTime(at).slice(0, 10);

/** Omits fractions of a second. */
export function formatRfc3339(at: number): string {
  return formatIsoTime(at).replace(/\.\d+Z$/, 'Z');
}

export const toIsoOrNull = (at: number | undefined): string | null => (at === undefined ? null : formatIsoTime(at));
