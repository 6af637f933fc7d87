import { monthSource } from '../../system/input/lines/prefixes.ts';
import { dayMs, hourMs } from '../../util/time.ts';

/** A timestamp as written, which can lack its year and time zone. */
export type LogTimestamp = {
  /** The wall clock reading, in ms as if it were UTC. A missing year is replaced by a leap year. */
  readonly clockMs: number;
  readonly hasYear: boolean;
  /** Positive east of UTC. */
  readonly offsetMs: number | undefined;
};

/** Hours ahead of UTC. Names with several common meanings, such as CST and IST, are left out. */
const zones: Readonly<Record<string, number>> = {
  ...{ Z: 0, UTC: 0, GMT: 0, WET: 0, WEST: 1, BST: 1, CET: 1, CEST: 2, EET: 2, EEST: 3, MSK: 3 },
  ...{ HKT: 8, JST: 9, KST: 9, AEST: 10, AEDT: 11, NZST: 12, NZDT: 13 },
  ...{ EDT: -4, EST: -5, CDT: -5, MDT: -6, MST: -7, PDT: -7, PST: -8 },
};

const numericDate =
  /(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d):(\d\d):(\d\d)(?:[.,](\d{1,9}))?(?: ?([+-]\d\d(?::?\d\d)?|Z|[A-Z]{3,4})\b)?/;
/** Syslog's `Dec 22 07:19:17`, or Kibana's `Dec 22, 2026 @ 07:19:17.123`. */
const namedMonth = new RegExp(
  String.raw`(${monthSource}) {1,3}(\d\d?),? (?:(\d{4}) (?:@ )?)?(\d\d):(\d\d):(\d\d)(?:\.(\d{1,9}))?\b`,
);
const klogTime = /^[IWEF](\d\d)(\d\d) (\d\d):(\d\d):(\d\d)\.(\d{1,9})/;
const unixTime = /^(\d{9,10})(?:\.(\d{1,9})|(\d{3})(?:\d{3}){0,2})?\b/;

/** Finds the first timestamp in a short text: ISO 8601, syslog, or Unix time in s, ms, µs or ns. */
export function findTimestamp(text: string): LogTimestamp | undefined {
  if (commonIso.test(text)) return parseCommonIso(text);
  const unix = unixTime.exec(text);
  if (unix) return { clockMs: Number(unix[1]) * 1000 + fractionToMs(unix[2] ?? unix[3]), hasYear: true, offsetMs: 0 };
  const date = numericDate.exec(text);
  if (date) return buildTimestamp(date[1], Number(date[2]), date[3], date, 4, parseZone(date[8]));
  const named = namedMonth.exec(text);
  return named ? buildTimestamp(named[3], parseMonth(named[1] ?? ''), named[2], named, 4) : undefined;
}

const commonIso = /^\d{4}-\d\d-\d\d[T ](?:[01]\d|2[0-3]):\d\d:\d\d\.\d{3,9}Z?$/;
let lastDay = { text: '?', clockMs: 0 };

/** Fast path. Almost every line has one or two ISO timestamps with the same date as the previous line. */
function parseCommonIso(text: string): LogTimestamp | undefined {
  if (!text.startsWith(lastDay.text)) {
    const clockMs = Date.parse(text.slice(0, 10));
    if (Number.isNaN(clockMs)) return undefined;
    lastDay = { text: text.slice(0, 10), clockMs };
  }
  const readPair = (index: number) => (text.charCodeAt(index) - 48) * 10 + text.charCodeAt(index + 1) - 48;
  const ms =
    ((readPair(11) * 60 + readPair(14)) * 60 + readPair(17)) * 1000 + readPair(20) * 10 + text.charCodeAt(22) - 48;
  return { clockMs: lastDay.clockMs + ms, hasYear: true, offsetMs: text.endsWith('Z') ? 0 : undefined };
}

export function parseKlogTimestamp(text: string): LogTimestamp | undefined {
  const match = klogTime.exec(text);
  return match ? buildTimestamp(undefined, Number(match[1]), match[2], match, 3) : undefined;
}

function buildTimestamp(
  year: string | undefined,
  month: number,
  day: string | undefined,
  parts: readonly string[],
  hourIndex: number,
  offsetMs?: number,
): LogTimestamp | undefined {
  const [date, hour] = [Number(day), Number(parts[hourIndex])];
  if (month < 1 || month > 12 || date < 1 || date > 31 || hour > 23) return undefined;
  const seconds = Number(parts[hourIndex + 1]) * 60 + Number(parts[hourIndex + 2]);
  const clockMs =
    Date.UTC(Number(year ?? 2000), month - 1, date, hour) + seconds * 1000 + fractionToMs(parts[hourIndex + 3]);
  return { clockMs, hasYear: year !== undefined, offsetMs };
}

const fractionToMs = (fraction: string | undefined): number =>
  fraction ? Number(fraction.slice(0, 3).padEnd(3, '0')) : 0;

function parseZone(zone: string | undefined): number | undefined {
  if (zone === undefined) return undefined;
  if (zone[0] !== '+' && zone[0] !== '-') return zones[zone] === undefined ? undefined : zones[zone] * hourMs;
  const minutes = Number(zone.slice(1, 3)) * 60 + (zone.length > 3 ? Number(zone.slice(-2)) : 0);
  return (zone[0] === '-' ? -minutes : minutes) * 60_000;
}

/** Returns `clockMs`, with a missing year chosen to be closest to `near`. */
export function inferYear({ clockMs, hasYear }: LogTimestamp, near: number): number {
  if (hasYear) return clockMs;
  const year = new Date(near).getUTCFullYear();
  const at = new Date(clockMs).setUTCFullYear(year);
  return Math.abs(at - near) <= 183 * dayMs ? at : new Date(clockMs).setUTCFullYear(year + (at > near ? -1 : 1));
}

/** The local time zone's offset from UTC in ms at this clock reading. */
export const getLocalOffset = (clockMs: number): number =>
  -60_000 * new Date(clockMs + new Date(clockMs).getTimezoneOffset() * 60_000).getTimezoneOffset();

const englishMonths = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
/** If a name has several meanings, the first language wins. */
const languages = 'en de fr es pt it nl ru pl tr uk sv nb fi cs sk hu ro el id ca de-AT th he ar'.split(' ');
const namesByLanguage = new Map<string, readonly (readonly string[])[]>();
let previous = { name: '', month: 0 };

/** Returns 1 to 12, or 0 for an unknown name. */
function parseMonth(name: string): number {
  if (name !== previous.name)
    previous = {
      name,
      month: englishMonths.indexOf(name) + 1 || Number(/\d+/.exec(name)?.[0] ?? findMonth(normalizeMonth(name))),
    };
  return previous.month;
}

/** The C library and ICU abbreviate differently, so any prefix of a name matches. */
function findMonth(prefix: string): number {
  for (const language of languages) {
    const months = namesByLanguage.getOrInsertComputed(language, () => listMonthNames(language));
    const index = months.findIndex((names) => names.some((name) => name.startsWith(prefix)));
    if (index >= 0) return index + 1;
  }
  return 0;
}

function listMonthNames(language: string): readonly (readonly string[])[] {
  // Some languages inflect the month if a day comes with it.
  const formats = ([{ month: 'short' }, { month: 'long' }, { month: 'long', day: 'numeric' }] as const).map(
    (options) => new Intl.DateTimeFormat(language, { ...options, calendar: 'gregory' }),
  );
  return englishMonths.map((_, month) =>
    formats.map((format) => normalizeMonth(format.format(Date.UTC(2000, month, 15)))),
  );
}

const normalizeMonth = (name: string): string => name.toLowerCase().replace(/\bde |[\d\s.]/g, '');
