export const dayMs = 86_400_000;

/** Time of day as HH:MM:SS, UTC like etcd's own log; wall ms. */
export function clockTime(at: number): string {
  return valid(at) ? new Date(at).toISOString().slice(11, 19) : '--:--:--';
}

/** Day and minute, for what may lie days back. */
export function dayTime(at: number): string {
  return valid(at) ? new Date(at).toISOString().slice(0, 16).replace('T', ' ') : '-';
}

/** The ms since midnight that `14:01` or `14:01:30` means; undefined for anything else. */
export function timeOfDay(text: string): number | undefined {
  const [, hours, minutes, seconds = 0] = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(text) ?? [];
  return hours === undefined ? undefined : ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
}

/** The last moment up to `at` at which the clock showed that time of day; wall ms. */
export function lastShown(msOfDay: number, at: number): number {
  const sameDay = Math.floor(at / dayMs) * dayMs + msOfDay;
  return sameDay > at ? sameDay - dayMs : sameDay;
}

function valid(at: number): boolean {
  return Math.abs(at) <= 8.64e15;
}
