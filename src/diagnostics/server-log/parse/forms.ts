import { shorten } from '../../../text/shorten.ts';
import type { LogLine } from '../line.ts';
import { type Around, copyOf } from './around.ts';
import { crashRank, isTrace, logged } from './crash.ts';
import { type LogObject, objectAt } from './json-text.ts';
import type { UnreadWhy } from './log-entry.ts';
import { hasSignOfEtcd, namesCallerOfEtcd, namesPackageOfEtcd } from './programs.ts';
import { type Stamp, stampIn } from './stamp.ts';

/** What a text says if it is etcd's. Whether it is, is decided with the name of its program. */
export type Said = {
  /** Undefined when it cannot be read. */
  readonly line: Omit<LogLine, 'at'> | undefined;
  readonly time?: Stamp | undefined;
  /** Why it is not whole, or not understood. */
  readonly why?: UnreadWhy | undefined;
  /** `etcd`: no other program writes this. `other`: etcd does not write so unless it is told to. */
  readonly sign?: 'etcd' | 'other' | undefined;
  /** See `crashRank`. */
  readonly crash?: number | undefined;
};

const levels = new Map<string, LogLine['level']>([
  // The letters are of the older form: debug, trace, information, notice, warning, error, critical.
  ...['debug', 'D', 'T'].map((name) => [name, 'debug'] as const),
  ...['info', 'I', 'N'].map((name) => [name, 'info'] as const),
  ...['warn', 'warning', 'W'].map((name) => [name, 'warning'] as const),
  ...['error', 'E'].map((name) => [name, 'error'] as const),
  ...['dpanic', 'panic', 'fatal', 'C'].map((name) => [name, 'fatal'] as const),
]);

const levelOf = (name: string): LogLine['level'] => levels.get(name) ?? levels.get(name.toLowerCase()) ?? 'unknown';

/** ★ The forms in which etcd writes text. Each has the groups time and level; the rest of the line is given to `read`. */
const forms: readonly {
  readonly sign: RegExp;
  readonly read: (rest: string, level: string, time: string, around: Around) => Said | undefined;
}[] = [
  // 3.3 and older, and 3.4 unless it is told otherwise.
  { sign: /^(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{1,9}) ([CEWNIDT]) \| /, read: readMessage },
  // What raft itself says there.
  {
    sign: /^raft(\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d) ([A-Z]{1,9}): /,
    read: (...all) => ({ ...readMessage(...all), sign: 'etcd' }),
  },
  // zap for people: tabs between time, level, logger, caller, message and fields.
  { sign: /^(\d[\w:.+-]{9,40})(?:\t| {2,8})(debug|info|warn|error|d?panic|fatal)(?:\t| {1,8})/i, read: readColumns },
];

/** K3s has etcd in its process, and ends with this. */
const lastOfK3s = /^time="([^"]{1,40})" level=fatal msg="(.{1,2000})"/;

/** A line in one of the forms of text, or one that Go prints at the end. */
export function readText(text: string, around: Around): Said | undefined {
  for (const { sign, read } of forms) {
    const match = sign.exec(text);
    if (match !== null) return read(text.slice(match[0].length), match[2] ?? '', match[1] ?? '', around);
  }
  const [, time = '', words] = (around.program === 'k3s' && lastOfK3s.exec(text)) || [];
  if (words !== undefined) return readMessage(`k3s, and etcd in it: ${words}`, 'fatal', time, around);
  const crash = crashRank(text);
  if (crash === undefined) return undefined;
  const { line, why } = readMessage(text.trim(), 'fatal', '', around);
  return { line, why, crash };
}

/** The message alone, as 3.3 and older write it to the journal, which has time and level for itself. */
export function readBare(text: string, around: Around): Said | undefined {
  if (isTrace(text) || likeEtcd.test(text.slice(0, 99))) return undefined;
  // A piece of a line of JSON.
  return /","[\w -]{1,40}":/.test(text)
    ? { line: undefined, why: around.cut ?? 'form' }
    : readMessage(text, '', '', around);
}

/** The marks of less, journalctl, nano and others. Some whole messages end so too. */
const pagerMark = /(?:(?<!<nil)>|\$|(?<!peer \w{1,16}|shutting down|etcd (?:member|proxy)|ing)\.\.\.)$|\u2026/;
const inDuration = /(?:too long [([]|too high \[|duration of |timeout for )[^\s,)\]]*$/;

function readMessage(rest: string, name: string, written: string, around: Around): Said {
  const text = rest.trimEnd();
  const tail = text.slice(-60);
  const mark = levelOf(name) === 'info' && tail.endsWith('...') ? -1 : tail.search(pagerMark);
  const why = mark >= 0 ? 'pager' : (around.cut ?? (inDuration.test(tail) ? 'cut' : undefined));
  const end = mark < 0 ? text.length : text.length - tail.length + mark;
  // The last word may be the beginning of a number.
  const message = why === undefined ? text : text.slice(0, Math.max(0, text.lastIndexOf(' ', end)));
  const [time, level, sign] = [
    stampIn(written),
    levelOf(name),
    namesPackageOfEtcd(text) ? ('etcd' as const) : undefined,
  ];
  // What became of a request stands behind it.
  const isLost = /^(?:etcdserver: )?(?:read-only range )?request "/.test(text) && !message.includes(' took too long');
  if (isLost || message === '' || (why !== undefined && level !== 'fatal' && !message.includes(' ')))
    return { line: undefined, time, sign, why: why ?? 'cut' };
  const line = { level, message: copyOf(kept(message)), fields: {} };
  return { line, time, sign, why, crash: level === 'fatal' ? logged : undefined };
}

function readColumns(rest: string, level: string, ts: string, around: Around): Said | undefined {
  const start = rest.search(/(?:\t| {2})\{"/);
  const columns = (start < 0 ? rest : rest.slice(0, start)).trim().split(/\t| {2,8}/, 9);
  const at = columns.findIndex((column) => /^\S{1,200}\.go:\d+$/.test(column));
  const [logger, caller, msg] = [columns[at - 1], columns[at], columns.slice(at + 1).join(' ')];
  const found = start < 0 ? undefined : objectAt(rest.slice(start).trim());
  const isCut = start < 0 ? pagerMark.test(rest.slice(-60)) : found?.rest === undefined;
  const why = around.cut ?? (isCut ? cutWhy(rest) : undefined);
  const message = start < 0 && why !== undefined ? '' : copyOf(msg);
  return readZap(
    { ...found?.object, level, ts, logger, caller: caller && copyOf(caller), msg: message },
    why ?? (message ? undefined : 'cut'),
  );
}

/** Why a line of JSON has no end. */
export const cutWhy = (text: string): UnreadWhy =>
  /(?:[>$]|\.\.\.)\s{0,9}$|\u2026/.test(text.slice(-60)) ? 'pager' : 'cut';

/** A line of zap, which etcd writes since 3.4; `why` says that it is cut off, `isOfEtcd` that its envelope names etcd. */
export function readZap(object: LogObject, why: UnreadWhy | undefined, isOfEtcd = false): Said | undefined {
  const { level, ts, msg, logger } = object;
  const fields: Record<string, string> = {};
  for (const name in object) {
    if (name === 'level' || name === 'ts' || name === 'msg' || name === 'logger' || object[name] === undefined)
      continue;
    fields[name] = kept(textOf(object[name]));
  }
  // The client of a kube-apiserver in the same process logs in the same form.
  if (logger === 'etcd-client' || fields.caller?.includes('retry_interceptor.go')) return undefined;
  const time = ts === undefined ? undefined : stampIn(textOf(ts).slice(0, 60));
  const isUsual =
    typeof level === 'string' && levels.has(level) && (ts === undefined ? !fields.time : typeof ts === 'string');
  const sign = hasSignOfEtcd(fields) ? 'etcd' : isUsual ? undefined : 'other';
  if (typeof level !== 'string' || typeof msg !== 'string' || msg === '') {
    const isLike = sign === 'etcd' || (why === undefined ? isOfEtcd && ts !== undefined : (level ?? ts) !== undefined);
    return isLike ? { line: undefined, time, why: why ?? 'form', sign: sign === 'etcd' ? sign : undefined } : undefined;
  }
  const line = { level: levelOf(level), message: kept(msg), fields };
  return { line, time, sign, why, crash: line.level === 'fatal' ? logged : undefined };
}

const likeEtcd =
  /^\[[\w.]{1,12} blob data\]$|\blevel(?:&quot;|[\\"'\u201c\u201d]){1,9} ?(?::|=>)|\d\d:\d\d\.\d{6}\s{1,9}[CEWNID]\b|^\{\\{0,9}"l(?:e(?:v(?:el?)?)?)?\W{0,4}$/;

/** A line in none of the forms that may be etcd's all the same. */
export function readUnknown(text: string, around: Around): Said | undefined {
  const beginning = text.slice(0, 2000);
  // A collector may put much before the line.
  const later = text.indexOf('caller', 1900);
  const sign = namesCallerOfEtcd(later < 0 ? beginning : beginning + text.slice(later, later + 200))
    ? 'etcd'
    : undefined;
  if (around.cut === undefined && sign === undefined && !likeEtcd.test(beginning)) return undefined;
  const isCut = cutWhy(text) === 'pager' || (text.startsWith('{') && !text.includes('}'));
  return { line: undefined, sign, why: around.cut ?? (isCut ? cutWhy(text) : 'form') };
}

function textOf(value: unknown): string {
  if (typeof value === 'string') return value;
  try {
    return JSON.stringify(value);
  } catch {
    // It is nested too deep.
    return '';
  }
}

/** A text without the value of a key, which releases before 3.3.9 wrote out. */
const kept = (text: string): string =>
  text.includes('value:') ? copyOf(shorten(text.replace(written, 'value:...'))) : shorten(text);

const written = /\bvalue:\\*".*?(?=(?<!\\)" (?:with result|took too long)|$)/gs;
