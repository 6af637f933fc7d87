import type { ListenAddress } from '../../daemon/state/settings.ts';
import type { LogStart } from '../../logs/sources/log-selection.ts';
import { UsageError } from '../../text/errors.ts';
import { findSecrets } from '../../text/secrets.ts';
import { parseDuration } from '../../util/duration.ts';
import { suggestValue } from '../../util/strings.ts';
import { dayMs, parseTimeOfDay } from '../../util/time.ts';
import { findEquivalentFormat, getValueHint } from './etcdctl-hints.ts';
import { pointToHelp } from './help-pointer.ts';
import {
  getNumberHint,
  matchChoice,
  parseBoolean,
  parseFiniteNumber,
  removeQuotesHint,
  splitCommaList,
} from './user-input.ts';

/** Parses the text of a setting. `from` names its source for errors: a flag, a variable or a config file line. */
export type SettingParser<T> = (from: string) => (text: string) => T;

/** Twice this duration still fits in a timer, which fires immediately beyond 24 days. */
const maxDurationMs = 12 * dayMs;

/** Parses `60`, `60s` or `1m` to seconds. */
export const asSeconds =
  (min: number): SettingParser<number> =>
  (from) =>
  (text) => {
    const value = parseSeconds(text);
    if (value === undefined) {
      const hint = getValueHint(from, text) ?? getNumberHint(text, 'use 5, 0.5 or 1m');
      throw new UsageError(from, `invalid duration "${text}"`, hint);
    }
    if (value < min) throw new UsageError(from, `${text} is too short`, `use ${min} or more`);
    if (value * 1000 > maxDurationMs) throw new UsageError(from, `${text} is too long`, 'use 288h or less');
    return value;
  };

/** Parses a duration to ms. As in etcdctl, the unit is required. */
export const asMilliseconds: SettingParser<number> = (from) => (text) => {
  const ms = parseDuration(text);
  if (ms === undefined) throw new UsageError(from, `invalid duration "${text}"`, 'add a unit, such as 5s or 500ms');
  if (ms < 1) throw new UsageError(from, `${text} is too short`, 'use 1ms or more');
  if (ms > maxDurationMs) throw new UsageError(from, `${text} is too long`, 'use 288h or less');
  return ms;
};

export const asCount: SettingParser<number> = (from) => (text) => {
  if (!/^[1-9]\d{0,8}$/.test(text))
    throw new UsageError(from, `invalid count "${text}"`, getValueHint(from, text) ?? 'use a positive integer');
  return Number(text);
};

/** Parses `3.6`, `v3.6.5` or an image tag such as `3.6.5-0`. Keeps a suffix only if it marks a pre-release. */
export const asEtcdVersion: SettingParser<string> = (from) => (text) => {
  const match = /^v?(\d{1,3})\.(\d{1,3})(?:\.x|\.(\d{1,4})([-+][\w.+-]{1,40})?)?$/.exec(text.toLowerCase());
  if (match === null)
    throw new UsageError(from, `invalid version "${text}"`, 'use an etcd version, such as 3.6 or 3.6.5');
  const [, major, minor, patch, suffix = ''] = match;
  if (Number(major) < 3)
    throw new UsageError(
      from,
      `${text} is not an etcd 3 version`,
      'for a Kubernetes, RKE2 or K3s release, pass the etcd version from its release notes, such as 3.6.5',
    );
  const numbers = [major, minor, patch].filter((part) => part !== undefined).map(Number);
  return numbers.join('.') + (/^-(alpha|beta|rc)/.test(suffix) ? suffix : '');
};

export const asEnum =
  <const T extends string>(choices: readonly T[]): SettingParser<T> =>
  (from) =>
  (text) => {
    const found = matchChoice(text, choices);
    if (found !== undefined) return found;
    const format = from === '--output' ? findEquivalentFormat(text, choices) : undefined;
    const hint = format === undefined ? suggestValue(text, choices) : `use -o ${format}`;
    throw pointToHelp(new UsageError(from, `unknown value ${text}`, hint));
  };

/** Parses a comma-separated list and removes duplicates. */
export const asList =
  <T>(parser: SettingParser<T>): SettingParser<readonly T[]> =>
  (from) =>
  (text) => {
    const parts = splitCommaList(text);
    if (parts.length === 0) throw new UsageError(from, 'the list is empty', 'add a value, or remove the flag');
    return [...new Set(parts.map(parser(from)))];
  };

export const asBoolean: SettingParser<boolean> = (from) => (text) => {
  const isOn = parseBoolean(text.trim());
  if (isOn !== undefined) return isOn;
  throw new UsageError(from, `invalid boolean "${text}"`, 'use true or false');
};

/** 0 pauses the replay, and 1 is real time. */
export const asSpeed: SettingParser<number> = (from) => (text) => {
  const value = Number(text.replace(/x$/, ''));
  if (text === '' || !(value >= 0) || !Number.isFinite(value))
    throw new UsageError(from, `invalid speed "${text}"`, 'use a factor such as 1, 10 or 0.5');
  return value;
};

/** Parses RFC 3339 or Unix seconds to ms since the epoch. */
const asTime: SettingParser<number> = (from) => (text) => {
  const at = /^\d{9,11}(\.\d+)?$/.test(text) ? Number(text) * 1000 : Date.parse(text);
  if (Number.isNaN(at)) throw new UsageError(from, `invalid time "${text}"`, 'use the format 2026-11-21T14:02:11Z');
  return at;
};

/** Matches a date or Unix seconds. `Date.parse` alone would also accept `5`. */
const timestampPattern = /^(\d{4}-\d\d-\d\d|\d{9,11}(\.\d+)?$)/;

/** Milliseconds since the epoch, or a UTC time of day whose date is not known yet. */
export type TimeOrClock = number | { readonly msOfDay: number };

/** Like `asTime`, but also accepts a time of day as etcdoc prints it, such as 14:02 or 14:02:11. */
export const asTimeOrClock: SettingParser<TimeOrClock> = (from) => (text) => {
  const msOfDay = parseTimeOfDay(text.replace(/Z$/, ''));
  if (msOfDay !== undefined) return { msOfDay };
  if (timestampPattern.test(text)) return asTime(from)(text);
  throw new UsageError(from, `invalid time "${text}"`, 'use 14:02 (UTC) or 2026-11-21T14:02:11Z');
};

/** Like `asTimeOrClock`, but accepts every date format of `asTime`. */
export const asReplayTime: SettingParser<TimeOrClock> = (from) => (text) =>
  (/^\d\d?:[\d:]+Z?$/.test(text) || Number.isNaN(Date.parse(text)) ? asTimeOrClock : asTime)(from)(text);

/** Like `asTime`, but also accepts an age with a unit, such as 10m. */
export const asTimeOrAge: SettingParser<number> = (from) => (text) => {
  const age = parseDuration(text);
  if (age !== undefined) return Date.now() - age;
  if (timestampPattern.test(text)) return asTime(from)(text);
  throw new UsageError(from, `invalid time "${text}"`, 'use 10m or 2026-11-21T14:02:11Z');
};

export const asDaemonPort: SettingParser<number> = (from) => (text) => {
  const port = parseFiniteNumber(text) ?? -1;
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new UsageError(from, `invalid port "${text}"`, 'use a port such as 8080, or 0 to query no daemon');
  return port;
};

/** Parses `ADDR:PORT`, `[::]:PORT`, `:PORT` or `PORT`. Port 0 picks a free port. */
export const asListenAddress: SettingParser<ListenAddress> = (from) => (text) => {
  const [, bracketed, plain, port] =
    /^(?:(?:\[([0-9a-fA-F:.%\w]+)\]|([^\s:[\]/]*)):)?(\d{1,5})$/.exec(text.trim()) ?? [];
  if (port === undefined || Number(port) > 65_535)
    throw new UsageError(from, `invalid listen address "${text}"`, 'use ADDR:PORT, :PORT or [::]:PORT');
  return { host: bracketed ?? (plain || '::'), port: Number(port) };
};

export const asHostName: SettingParser<string> = (from) => (text) => {
  if (/^[\w.:-]+$/.test(text)) return text;
  throw new UsageError(from, `invalid host name "${text}"`, 'use only the name, such as etcdoc.kube-system.svc');
};

/** Parses `60`, `0.5` or a duration with units. Returns undefined for anything else. */
export function parseSeconds(text: string): number | undefined {
  const plain = parseFiniteNumber(text);
  if (plain !== undefined && plain >= 0) return plain;
  const ms = parseDuration(text);
  return ms === undefined ? undefined : ms / 1000;
}

const dateTimePattern = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d(?:\.\d{1,9})?)? ?(?:Z|UTC|([+-]\d\d):?(\d\d))?)?$/i;
/** A number this long is a Unix time. As a duration it would be over three years. */
const unixTimePattern = /^@?(\d{9,10}(?:\.\d+)?)$/;
const maxAgeSeconds = 100 * 365 * 86_400;

/** Parses `90`, `2h`, `7d`, a date or a timestamp. The default zone is UTC, to match the printed times. */
export const asSince: SettingParser<LogStart> = (from) => (text) => {
  const at = parseUtcTime(text);
  if (at !== undefined) return { at };
  // journalctl writes ages with a leading minus.
  const seconds = parseSeconds(text.replace(/^-(?=.*[a-z]$)/, ''));
  if (seconds === undefined)
    throw new UsageError(from, `invalid time "${text}"`, 'use 2h, 7d, 2026-12-01 or 2026-12-01T14:02:11Z');
  if (seconds < 1) throw new UsageError(from, `${text} is too short`, 'use 1 or more');
  return { seconds: Math.min(seconds, maxAgeSeconds) };
};

function parseUtcTime(text: string): number | undefined {
  const epoch = unixTimePattern.exec(text)?.[1];
  if (epoch !== undefined) return Number(epoch) * 1000;
  const [, day, time = '00:00', seconds = ':00', hours, minutes] = dateTimePattern.exec(text) ?? [];
  const at = Date.parse(`${day}T${time}${seconds.slice(0, 7)}${hours === undefined ? 'Z' : `${hours}:${minutes}`}`);
  // `Date.parse` accepts February 30.
  return day !== undefined && !Number.isNaN(at) && new Date(day).toISOString().startsWith(day) ? at : undefined;
}

const defaultPort = '2379';

/** Returns a URL with scheme, host and port. `secure` selects the default scheme. */
export function normalizeEndpoint(text: string, secure: boolean, from: string): string {
  const input = text.trim();
  if (/^[^?]*["'\u201c\u201d\u2018\u2019]/.test(input))
    throw new UsageError(from, 'an endpoint contains quotes', removeQuotesHint);
  const invalid = (problem: string, hint: string) => new UsageError(from, `${redact(input)} ${problem}`, hint);
  const [member] = /^[\w.-]+=(?=[^@]*$)/.exec(input) ?? [];
  if (member !== undefined)
    throw invalid(
      'is in --initial-cluster format, which lists peer ports',
      `remove ${member} and use the client port, usually 2379`,
    );
  if (/^unixs?:/.test(input))
    throw invalid('is a unix socket', 'use an http or https endpoint, because unix sockets are not supported');
  const withScheme = /^[a-z][a-z0-9+.-]*:\/\//i.test(input) ? input : `${secure ? 'https' : 'http'}://${input}`;
  const url = URL.parse(withScheme);
  if (withScheme.includes('@'))
    throw new UsageError(from, 'an endpoint contains a user name or password', 'use --user or ETCDCTL_USER instead');
  // A token is a valid host name, but must not reach a DNS server or a report.
  if (url === null || url.hostname === '' || findSecrets(input).includes(input))
    throw new UsageError(
      from,
      `invalid endpoint ${redact(input)}`,
      'use HOST:PORT or https://HOST:PORT, and [::1]:2379 for IPv6',
    );
  if (url.protocol !== 'http:' && url.protocol !== 'https:')
    throw invalid(`has the unknown scheme ${url.protocol}//`, 'use http:// or https://');
  return `${url.protocol}//${url.hostname}:${resolvePort(withScheme, url)}`;
}

/** Requires http or https without credentials. The path defaults to `/metrics`. */
export function normalizeMetricsUrl(text: string, from: string): string {
  if (text.includes('@')) throw new UsageError(from, 'a metrics URL contains a user name or password', 'remove it');
  if (/^["'\u201c\u2018]/.test(text)) throw new UsageError(from, 'a metrics URL contains quotes', removeQuotesHint);
  const url = URL.parse(text.trim());
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new UsageError(
      from,
      `${redact(text.trim())} is not an http or https URL`,
      'use a URL such as http://127.0.0.1:2381/metrics',
    );
  if (url.pathname === '/') url.pathname = '/metrics';
  return url.href;
}

/** Removes the credentials and the query, which can be secret. */
function redact(input: string): string {
  return input.replace(/^([^/]*:\/\/)?[^/]*@/, '$1').replace(/\?.*/s, '?...');
}

/** `URL` drops the scheme's default port even if it is explicit. */
function resolvePort(input: string, url: URL): string {
  if (url.port !== '') return url.port;
  const explicit = /^[a-z]+:\/\/(?:\[[^\]]*\]|[^/:?#]*):(\d+)/i.exec(input)?.[1];
  return explicit ?? defaultPort;
}

/** The link must leave room for the message in a Kubernetes Event, whose note has 1024 bytes. */
const maxRunbookUrlLength = 500;

/** Errors omit the text, which can contain a secret. */
export const asRunbookUrl: SettingParser<string> = (from) => (text) => {
  const url = URL.parse(text.trim());
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new UsageError(from, 'the value is not an http or https URL', 'use a URL such as http://HOST:8080/runbooks');
  if (url.username !== '' || url.password !== '')
    throw new UsageError(from, 'the URL contains a user name or password', 'remove it: every alert shows this URL');
  // Every output redacts queries, which would break the link.
  if (url.href.includes('?')) throw new UsageError(from, 'the URL has a query', 'use a URL without "?"');
  if (url.href.includes('#'))
    throw new UsageError(from, 'the URL has a fragment', 'remove "#" and the rest: each alert adds its own section');
  if (url.href.length > maxRunbookUrlLength)
    throw new UsageError(from, `the URL is longer than ${maxRunbookUrlLength} characters`, 'use a shorter URL');
  return url.href;
};
