import type { ListenAddress } from '../../daemon/state/settings.ts';
import { timeOfDay } from '../../model/basics/clock.ts';
import { suggestion } from '../../model/basics/did-you-mean.ts';
import { parseDuration } from '../../text/duration.ts';
import { UsageError } from '../../text/errors.ts';
import { valueInstead } from './etcdctl-usage.ts';
import { listOf, numberCure, numberOf, switchOf, wordOf } from './typed-text.ts';

/** Reads the text of a setting; `from` is where it was given, for errors: flag, variable, or line of the config file. */
export type Parser<T> = (from: string) => (text: string) => T;

/** The longest time that may be asked for, in ms: two of them still fit a timer, which beyond 24 days fires at once. */
const longestMs = 12 * 24 * 3_600_000;

/** A parser of seconds, `60`, `60s` or `1m`, of at least `least` and at most twelve days. */
export const seconds =
  (least: number): Parser<number> =>
  (from) =>
  (text) => {
    const value = parseSeconds(text);
    if (value === undefined) {
      const what = valueInstead(from, text) ?? numberCure(text, 'use 5, 0.5 or 1m');
      throw new UsageError(from, `invalid duration "${text}"`, what);
    }
    if (value < least) throw new UsageError(from, `${text} is too short`, `use ${least} or more`);
    if (value * 1000 > longestMs) throw new UsageError(from, `${text} is too long`, 'use 288h or less');
    return value;
  };

/** A parser of durations with a unit, as etcdctl has them, to ms. */
export const milliseconds: Parser<number> = (from) => (text) => {
  const ms = parseDuration(text);
  if (ms === undefined) throw new UsageError(from, `invalid duration "${text}"`, 'add a unit, such as 5s or 500ms');
  if (ms < 1) throw new UsageError(from, `${text} is too short`, 'use 1ms or more');
  if (ms > longestMs) throw new UsageError(from, `${text} is too long`, 'use 288h or less');
  return ms;
};

export const count: Parser<number> = (from) => (text) => {
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new UsageError(from, `invalid count "${text}"`, 'use a positive integer');
  return Number(text);
};

export const oneOf =
  <const T extends string>(words: readonly T[]): Parser<T> =>
  (from) =>
  (text) => {
    const found = wordOf(text, words);
    if (found === undefined) throw new UsageError(from, `unknown value ${text}`, suggestion(text, words));
    return found;
  };

/** A parser of a comma list; what is there twice is taken once. */
export const commaList =
  <T>(read: Parser<T>): Parser<readonly T[]> =>
  (from) =>
  (text) => {
    const parts = listOf(text);
    if (parts.length === 0) throw new UsageError(from, 'the list is empty', 'add a value, or remove the flag');
    return [...new Set(parts.map(read(from)))];
  };

export const onOrOff: Parser<boolean> = (from) => (text) => {
  const isOn = switchOf(text.trim());
  if (isOn !== undefined) return isOn;
  throw new UsageError(from, `invalid boolean "${text}"`, 'use true or false');
};

/** A parser of speeds: 0 holds, 1 is the recording's own pace. */
export const speed: Parser<number> = (from) => (text) => {
  const value = Number(text.replace(/x$/, ''));
  if (text === '' || !(value >= 0) || !Number.isFinite(value))
    throw new UsageError(from, `invalid speed "${text}"`, 'use a factor such as 1, 10 or 0.5');
  return value;
};

/** A parser of moments, RFC 3339 or seconds since 1970, to wall ms. */
export const moment: Parser<number> = (from) => (text) => {
  const at = /^\d{9,11}(\.\d+)?$/.test(text) ? Number(text) * 1000 : Date.parse(text);
  if (Number.isNaN(at)) throw new UsageError(from, `invalid time "${text}"`, 'use the format 2026-11-21T14:02:11Z');
  return at;
};

/** A date, or seconds since 1970. `Date.parse` alone takes `5` for a day too. */
const looksLikeMoment = /^(\d{4}-\d\d-\d\d|\d{9,11}(\.\d+)?$)/;

/** Wall ms, or a time of day in UTC whose day is not known yet. */
export type MomentOrClock = number | { readonly msOfDay: number };

/** A parser of moments that also takes a time of day as etcdoc prints it, 14:02 or 14:02:11. */
export const momentOrClock: Parser<MomentOrClock> = (from) => (text) => {
  const msOfDay = timeOfDay(text.replace(/Z$/, ''));
  if (msOfDay !== undefined) return { msOfDay };
  if (looksLikeMoment.test(text)) return moment(from)(text);
  throw new UsageError(from, `invalid time "${text}"`, 'use 14:02 (UTC) or 2026-11-21T14:02:11Z');
};

/** A parser of moments in the past to wall ms: RFC 3339, seconds since 1970, or an age with its unit, as 10m. */
export const momentOrAge: Parser<number> = (from) => (text) => {
  const age = parseDuration(text);
  const at = age === undefined && looksLikeMoment.test(text) ? moment(from)(text) : undefined;
  if (at === undefined && age === undefined)
    throw new UsageError(from, `invalid time "${text}"`, 'use 10m or 2026-11-21T14:02:11Z');
  return at ?? Date.now() - (age ?? 0);
};

export const daemonPort: Parser<number> = (from) => (text) => {
  const port = numberOf(text) ?? -1;
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new UsageError(from, `invalid port "${text}"`, 'use a port such as 8080, or 0 to query no daemon');
  return port;
};

/** A parser of `ADDR:PORT`, `[::]:PORT`, `:PORT` or `PORT`; port 0 is any free one. */
export const listenAddress: Parser<ListenAddress> = (from) => (text) => {
  const [, bracketed, plain, port] =
    /^(?:(?:\[([0-9a-fA-F:.%\w]+)\]|([^\s:[\]/]*)):)?(\d{1,5})$/.exec(text.trim()) ?? [];
  if (port === undefined || Number(port) > 65_535)
    throw new UsageError(from, `invalid listen address "${text}"`, 'use ADDR:PORT, :PORT or [::]:PORT');
  return { host: bracketed ?? (plain || '::'), port: Number(port) };
};

export const hostName: Parser<string> = (from) => (text) => {
  if (/^[\w.:-]+$/.test(text)) return text;
  throw new UsageError(from, `invalid host name "${text}"`, 'use only the name, such as etcdoc.kube-system.svc');
};

/** Seconds of `60`, `0.5` or a duration with units; undefined when it is neither. */
export function parseSeconds(text: string): number | undefined {
  const plain = numberOf(text);
  if (plain !== undefined && plain >= 0) return plain;
  const ms = parseDuration(text);
  return ms === undefined ? undefined : ms / 1000;
}
