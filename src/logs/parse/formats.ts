import { shorten } from '../../util/shorten.ts';
import { isStackOrUsage, loggedCrashRank, rankCrashLine } from './crash.ts';
import { type LogObject, parseLeadingObject } from './json-text.ts';
import { copyString, type LineMeta } from './line-meta.ts';
import type { LogLine, UnparsedReason } from './log-entry.ts';
import { hasEtcdCaller, hasEtcdFields, hasEtcdPackage } from './programs.ts';
import { findTimestamp, type LogTimestamp } from './timestamp.ts';

/** A line parsed as if etcd wrote it. The classifier decides whether etcd did, using the program name. */
export type ParsedLogLine = {
  /** Undefined if parsing failed. */
  readonly line: Omit<LogLine, 'at'> | undefined;
  readonly time?: LogTimestamp | undefined;
  /** Why the line is incomplete or could not be parsed. */
  readonly reason?: UnparsedReason | undefined;
  /** `etcd` if only etcd writes such a line, and `other` if etcd does not write this format by default. */
  readonly author?: 'etcd' | 'other' | undefined;
  readonly crashRank?: number | undefined;
};

const levels = new Map<string, LogLine['level']>([
  // The letters are the legacy levels: debug, trace, info, notice, warning, error and critical.
  ...['debug', 'D', 'T'].map((name) => [name, 'debug'] as const),
  ...['info', 'I', 'N'].map((name) => [name, 'info'] as const),
  ...['warn', 'warning', 'W'].map((name) => [name, 'warning'] as const),
  ...['error', 'E'].map((name) => [name, 'error'] as const),
  ...['dpanic', 'panic', 'fatal', 'critical', 'C', 'F'].map((name) => [name, 'fatal'] as const),
]);

export const parseLevel = (name: string): LogLine['level'] =>
  levels.get(name) ?? levels.get(name.toLowerCase()) ?? 'unknown';

/** etcd's text formats. Each regex captures the time and the level, and `read` gets the rest of the line. */
const formats: readonly {
  readonly regex: RegExp;
  readonly read: (rest: string, level: string, time: string, meta: LineMeta) => ParsedLogLine | undefined;
}[] = [
  // The legacy format (capnslog) of 3.3 and older, which is still the default in 3.4.
  { regex: /^(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{1,9}) ([CEWNIDT]) \| /, read: parseMessage },
  // The raft library's own lines in those releases.
  {
    regex: /^raft(\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d) ([A-Z]{1,9}): /,
    read: (...args) => ({ ...parseMessage(...args), author: 'etcd' }),
  },
  // zap's console format, with tabs between time, level, logger, caller, message and fields.
  { regex: /^(\d[\w:.+-]{9,40})(?:\t| {2,8})(debug|info|warn|error|d?panic|fatal)(?:\t| {1,8})/i, read: parseConsole },
];

/** K3s embeds etcd, so this fatal line is etcd's exit too. */
const k3sFatal = /^time="([^"]{1,40})" level=fatal msg="(.{1,2000})"/;

/** Parses one of the text formats, or Go's crash output. */
export function parseTextLine(text: string, meta: LineMeta): ParsedLogLine | undefined {
  for (const { regex, read } of formats) {
    const match = regex.exec(text);
    if (match !== null) return read(text.slice(match[0].length), match[2] ?? '', match[1] ?? '', meta);
  }
  const [, time = '', message] = (meta.program === 'k3s' && k3sFatal.exec(text)) || [];
  if (message !== undefined) {
    const parsed = parseMessage(message, 'fatal', time, meta);
    return { ...parsed, author: undefined, line: parsed.line && { ...parsed.line, program: 'K3s' } };
  }
  const crashRank = rankCrashLine(text);
  if (crashRank === undefined) return undefined;
  const { line, reason } = parseMessage(text.trim(), 'fatal', '', meta);
  return { line, reason, crashRank };
}

/** 3.3 and older write only the message to the journal, which stores time and level separately. */
export function parseBareMessage(text: string, meta: LineMeta): ParsedLogLine | undefined {
  if (isStackOrUsage(text) || etcdLike.test(text.slice(0, 99))) return undefined;
  // A fragment of a JSON line.
  return /","[\w -]{1,40}":/.test(text)
    ? { line: undefined, reason: meta.truncation ?? 'form' }
    : parseMessage(text, '', '', meta);
}

/** The truncation markers of less, journalctl, nano and others. Some complete messages end the same way. */
const pagerMark = /(?:(?<!<nil)>|\$|(?<!peer \w{1,16}|shutting down|etcd (?:member|proxy)|ing)\.\.\.)$|\u2026/;
const truncatedDuration = /(?:too long [([]|too high \[|duration of |timeout for )[^\s,)\]]*$/;

function parseMessage(rest: string, levelName: string, timeText: string, meta: LineMeta): ParsedLogLine {
  const text = rest.trimEnd();
  const tail = text.slice(-60);
  const mark = parseLevel(levelName) === 'info' && tail.endsWith('...') ? -1 : tail.search(pagerMark);
  const reason = mark >= 0 ? 'pager' : (meta.truncation ?? (truncatedDuration.test(tail) ? 'cut' : undefined));
  const end = mark < 0 ? text.length : text.length - tail.length + mark;
  // Drop the last word, which could be a truncated number.
  const message = reason === undefined ? text : text.slice(0, Math.max(0, text.lastIndexOf(' ', end)));
  const time = findTimestamp(timeText);
  const level = parseLevel(levelName);
  const author = hasEtcdPackage(text) ? 'etcd' : undefined;
  // The outcome of a request follows its body, so truncation loses it.
  const isLost = /^(?:etcdserver: )?(?:read-only range )?request "/.test(text) && !message.includes(' took too long');
  if (isLost || message === '' || (reason !== undefined && level !== 'fatal' && !message.includes(' ')))
    return { line: undefined, time, author, reason: reason ?? 'cut' };
  const line = { level, message: copyString(redact(message)), fields: {} };
  return { line, time, author, reason, crashRank: level === 'fatal' ? loggedCrashRank : undefined };
}

function parseConsole(rest: string, level: string, ts: string, meta: LineMeta): ParsedLogLine | undefined {
  const start = rest.search(/(?:\t| {2})\{"/);
  const columns = (start < 0 ? rest : rest.slice(0, start)).trim().split(/\t| {2,8}/, 9);
  const index = columns.findIndex((column) => /^\S{1,200}\.go:\d+$/.test(column));
  const [logger, caller, msg] = [columns[index - 1], columns[index], columns.slice(index + 1).join(' ')];
  const json = start < 0 ? undefined : parseLeadingObject(rest.slice(start).trim());
  const isTruncated = start < 0 ? pagerMark.test(rest.slice(-60)) : json?.rest === undefined;
  const reason = meta.truncation ?? (isTruncated ? classifyTruncation(rest) : undefined);
  const message = start < 0 && reason !== undefined ? '' : copyString(msg);
  const object = { ...json?.object, level, ts, logger, caller: caller && copyString(caller), msg: message };
  return parseZapLine(object, reason ?? (message ? undefined : 'cut'));
}

export const classifyTruncation = (text: string): UnparsedReason =>
  /(?:[>$]|\.\.\.)\s{0,9}$|\u2026/.test(text.slice(-60)) ? 'pager' : 'cut';

/** Parses a zap line (3.4 and later). `reason` is set if it is truncated, and `isEtcd` if its envelope names etcd. */
export function parseZapLine(object: LogObject, reason?: UnparsedReason, isEtcd = false): ParsedLogLine | undefined {
  const { level, ts, msg, logger } = object;
  const fields = collectFields(object);
  // The etcd client of an embedded kube-apiserver logs in the same format.
  if (logger === 'etcd-client' || fields.caller?.includes('retry_interceptor.go')) return undefined;
  const time = ts === undefined ? undefined : findTimestamp(stringify(ts).slice(0, 60));
  const author = guessAuthor(object, fields);
  if (typeof level !== 'string' || typeof msg !== 'string' || msg === '') {
    const isEtcdLike =
      author === 'etcd' || (reason === undefined ? isEtcd && ts !== undefined : (level ?? ts) !== undefined);
    if (!isEtcdLike) return undefined;
    return { line: undefined, time, reason: reason ?? 'form', author: author === 'etcd' ? author : undefined };
  }
  const line = { level: parseLevel(level), message: redact(msg), fields };
  return { line, time, author, reason, crashRank: line.level === 'fatal' ? loggedCrashRank : undefined };
}

function guessAuthor({ level, ts }: LogObject, fields: LogLine['fields']): ParsedLogLine['author'] {
  if (hasEtcdFields(fields)) return 'etcd';
  const hasDefaultTime = ts === undefined ? !fields.time : typeof ts === 'string';
  return typeof level === 'string' && levels.has(level) && hasDefaultTime ? undefined : 'other';
}

function collectFields(object: LogObject): Record<string, string> {
  const fields: Record<string, string> = {};
  for (const name in object) {
    if (name === 'level' || name === 'ts' || name === 'msg' || name === 'logger') continue;
    const value = object[name];
    if (typeof value === 'number') fields[name] = String(value);
    else if (value !== undefined) fields[name] = redact(stringify(value));
  }
  return fields;
}

const etcdLike =
  /^\[[\w.]{1,12} blob data\]$|(?<![\w-])level(?:&quot;|[\\"'\u201c\u201d]){1,9} ?(?::|=>)|\d\d:\d\d\.\d{6}\s{1,9}[CEWNID]\b|^\{\\{0,9}"l(?:e(?:v(?:el?)?)?)?\W{0,4}$/;

/** Detects a line that matches no format but might still be etcd's. */
export function detectUnparsedLine(text: string, meta: LineMeta): ParsedLogLine | undefined {
  const head = text.slice(0, 2000);
  // A log collector can add a long prefix.
  const index = text.indexOf('caller', 1900);
  const author = hasEtcdCaller(index < 0 ? head : head + text.slice(index, index + 200)) ? 'etcd' : undefined;
  if (meta.truncation === undefined && author === undefined && !etcdLike.test(head)) return undefined;
  const isTruncated = classifyTruncation(text) === 'pager' || (text.startsWith('{') && !text.includes('}'));
  return { line: undefined, author, reason: meta.truncation ?? (isTruncated ? classifyTruncation(text) : 'form') };
}

function stringify(value: unknown): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return String(value);
  try {
    return JSON.stringify(value);
  } catch {
    // The value is nested too deeply.
    return '';
  }
}

/** Removes the values of keys, which releases before 3.3.9 logged. */
const redact = (text: string): string =>
  text.includes('value:') ? copyString(shorten(text.replace(loggedValue, 'value:...'))) : shorten(text);

const loggedValue = /\bvalue:\\*".*?(?=(?<!\\)" (?:with result|took too long)|$)/gs;
