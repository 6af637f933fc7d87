/** A time as it is written, which may lack its year and its zone. */
export type Stamp = {
  /** What the clock showed, in ms as if that were UTC; without a year, in a leap year. */
  readonly shown: number;
  readonly hasYear: boolean;
  /** How many ms that clock is ahead of UTC. */
  readonly offset: number | undefined;
};

export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Hours ahead of UTC. Names with several common meanings, such as CST and IST, are left out. */
const zones: Readonly<Record<string, number>> = {
  ...{ Z: 0, UTC: 0, GMT: 0, WET: 0, WEST: 1, BST: 1, CET: 1, CEST: 2, EET: 2, EEST: 3, MSK: 3 },
  ...{ HKT: 8, JST: 9, KST: 9, AEST: 10, AEDT: 11, NZST: 12, NZDT: 13 },
  ...{ EDT: -4, EST: -5, CDT: -5, MDT: -6, MST: -7, PDT: -7, PST: -8 },
};

const withDate =
  /(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d):(\d\d):(\d\d)(?:[.,](\d{1,9}))?(?: ?([+-]\d\d(?::?\d\d)?|Z|[A-Z]{3,4})\b)?/;
/** `Dec 22 07:19:17` of the system log, `Dec 22, 2026 @ 07:19:17.123` of Kibana. */
const withMonth = /\b([A-Z][a-z]{2}) {1,2}(\d\d?),? (?:(\d{4}) (?:@ )?)?(\d\d):(\d\d):(\d\d)(?:\.(\d{1,9}))?\b/;
const ofKlog = /^[IWEF](\d\d)(\d\d) (\d\d):(\d\d):(\d\d)\.(\d{1,9})/;
const since1970 = /^(\d{9,10})(?:\.(\d{1,9})|(\d{3})(?:\d{3}){0,2})?\b/;

/** The first time in a short text: of ISO 8601, as the system log writes it, or in seconds, ms, µs or ns since 1970. */
export function stampIn(text: string): Stamp | undefined {
  if (usual.test(text)) return usualStamp(text);
  const count = since1970.exec(text);
  if (count) return { shown: Number(count[1]) * 1000 + msOf(count[2] ?? count[3]), hasYear: true, offset: 0 };
  const date = withDate.exec(text);
  if (date) return stampOf(date[1], Number(date[2]), date[3], date, 4, offsetOf(date[8]));
  const named = withMonth.exec(text);
  return named ? stampOf(named[3], months.indexOf(named[1] ?? '') + 1, named[2], named, 4) : undefined;
}

const usual = /^\d{4}-\d\d-\d\d[T ](?:[01]\d|2[0-3]):\d\d:\d\d\.\d{3,9}Z?$/;
let lastDay = { text: '?', shown: 0 };

/** Nearly each line has one or two of these, and of the same day as the line before: they are read by their digits. */
function usualStamp(text: string): Stamp | undefined {
  if (!text.startsWith(lastDay.text)) {
    const shown = Date.parse(text.slice(0, 10));
    if (Number.isNaN(shown)) return undefined;
    lastDay = { text: text.slice(0, 10), shown };
  }
  const two = (at: number) => (text.charCodeAt(at) - 48) * 10 + text.charCodeAt(at + 1) - 48;
  const ms = ((two(11) * 60 + two(14)) * 60 + two(17)) * 1000 + two(20) * 10 + text.charCodeAt(22) - 48;
  return { shown: lastDay.shown + ms, hasYear: true, offset: text.endsWith('Z') ? 0 : undefined };
}

/** The time with which a line of klog begins. */
export function klogStamp(text: string): Stamp | undefined {
  const match = ofKlog.exec(text);
  return match ? stampOf(undefined, Number(match[1]), match[2], match, 3) : undefined;
}

function stampOf(
  year: string | undefined,
  month: number,
  day: string | undefined,
  parts: readonly string[],
  hourAt: number,
  offset?: number,
): Stamp | undefined {
  const [date, hour] = [Number(day), Number(parts[hourAt])];
  if (month < 1 || month > 12 || date < 1 || date > 31 || hour > 23) return undefined;
  const seconds = Number(parts[hourAt + 1]) * 60 + Number(parts[hourAt + 2]);
  const shown = Date.UTC(Number(year ?? 2000), month - 1, date, hour) + seconds * 1000 + msOf(parts[hourAt + 3]);
  return { shown, hasYear: year !== undefined, offset };
}

const msOf = (fraction: string | undefined): number => (fraction ? Number(fraction.slice(0, 3).padEnd(3, '0')) : 0);

function offsetOf(zone: string | undefined): number | undefined {
  if (zone === undefined) return undefined;
  if (zone[0] !== '+' && zone[0] !== '-') return zones[zone] === undefined ? undefined : zones[zone] * hourMs;
  const minutes = Number(zone.slice(1, 3)) * 60 + (zone.length > 3 ? Number(zone.slice(-2)) : 0);
  return (zone[0] === '-' ? -minutes : minutes) * 60_000;
}

/** What the clock showed, in the year that brings it nearest to another time. */
export function shownNear({ shown, hasYear }: Stamp, near: number): number {
  if (hasYear) return shown;
  const year = new Date(near).getUTCFullYear();
  const at = new Date(shown).setUTCFullYear(year);
  return Math.abs(at - near) <= 183 * dayMs ? at : new Date(shown).setUTCFullYear(year + (at > near ? -1 : 1));
}

/** How many ms the clock of this host is ahead of UTC when it shows this. */
export const hostOffset = (shown: number): number =>
  -60_000 * new Date(shown + new Date(shown).getTimezoneOffset() * 60_000).getTimezoneOffset();
