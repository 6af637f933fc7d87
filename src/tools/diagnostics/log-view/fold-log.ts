import type { EtcdLocation } from '../../../etcd/discovery/etcd-location.ts';
import { formatExampleLine, getPeerId } from '../../../logs/format-line.ts';
import { copyString } from '../../../logs/parse/line-meta.ts';
import type { LogLine, ServerLogEntry } from '../../../logs/parse/log-entry.ts';
import { reportsFailure } from '../../../logs/patterns/about-etcd.ts';
import { extractLoggedSeconds, matchLogPattern } from '../../../logs/patterns/match-pattern.ts';
import { parseSlowRequest } from '../../../logs/slow-requests.ts';
import type { FoldedMessage } from '../../../model/view/server-log.ts';
import { formatBytes } from '../../../util/format.ts';
import { createRecordFormatter } from '../bundle/copy-log.ts';
import type { LogListener } from './stream-log.ts';

type Level = FoldedMessage['level'];

type Group = {
  readonly id: string;
  readonly level: Level;
  count: number;
  firstAt: number;
  lastAt: number;
  /** The duration and time of the example. */
  seconds: number;
  exampleAt: number;
  /** Most examples are replaced before they are shown, so only `list` redacts one. */
  example: Example | (() => string | undefined);
};

type Example = Pick<FoldedMessage, 'summary' | 'record'>;

export const maxFoldedMessages = 1000;
const maxKeyLength = 300;
const maxRecordLength = 8000;
/** Messages that were logged this shortly before the newest line are ordered by count, so that they stay in place. */
const activeMs = 60_000;

const levels: Readonly<Record<LogLine['level'], Level>> = {
  fatal: 'error',
  error: 'error',
  warning: 'warning',
  info: 'info',
  debug: 'info',
  unknown: 'info',
};
const levelRanks: Readonly<Record<Level, number>> = { error: 0, warning: 1, info: 2 };

/** Folds repeated lines in bounded memory. It selects and redacts lines as a bundle does. */
export function createLogFolder(location: EtcdLocation) {
  const groups = new Map<string, Group>();
  const formatters = new Map<string, ReturnType<typeof createRecordFormatter>>();
  const counts = { lines: 0, dropped: 0, newestAt: 0, groups: 0 };

  const compare = (a: Group, b: Group) =>
    levelRanks[a.level] - levelRanks[b.level] ||
    Math.min(b.lastAt, counts.newestAt - activeMs) - Math.min(a.lastAt, counts.newestAt - activeMs) ||
    b.count - a.count ||
    b.firstAt - a.firstAt;

  function trim(): void {
    const dropped = new Set([...groups.values()].sort(compare).slice(maxFoldedMessages));
    for (const [key, group] of groups) if (dropped.has(group)) groups.delete(key);
    counts.dropped += dropped.size;
  }

  function createGroup(level: Level, at: number, example: Group['example']): Group {
    counts.groups += 1;
    return { id: String(counts.groups), level, count: 0, firstAt: at, lastAt: at, seconds: 0, exampleAt: at, example };
  }

  const add: LogListener = (entry, at, log) => {
    const format = formatters.getOrInsertComputed(log, () => createRecordFormatter(log, location));
    const line = classifyEntry(entry, () => format(entry, at));
    if (line === undefined) return;
    const { level, seconds, example } = line;
    const key = `${level} ${line.key.slice(0, maxKeyLength)}`;
    const group = groups.get(key) ?? groups.getOrInsert(copyString(key), createGroup(level, at, example));
    if ((seconds - group.seconds || at - group.exampleAt) >= 0)
      Object.assign(group, { seconds, exampleAt: at, example });
    group.count += 1;
    group.firstAt = Math.min(group.firstAt, at);
    group.lastAt = Math.max(group.lastAt, at);
    counts.lines += 1;
    counts.newestAt = Math.max(counts.newestAt, at);
    if (groups.size >= 2 * maxFoldedMessages) trim();
  };

  function list() {
    trim();
    const messages = [...groups.values()].sort(compare).map((group): FoldedMessage => {
      const { id, level, count, firstAt, lastAt } = group;
      if (typeof group.example === 'function') group.example = toExample(group.example() ?? '{}');
      return { id, level, count, firstAt, lastAt, ...group.example };
    });
    return { messages, lines: counts.lines, dropped: counts.dropped };
  }

  return { add, list };
}

/** Returns undefined for a line that a bundle leaves out. */
function classifyEntry(entry: ServerLogEntry, format: () => string | undefined) {
  if (entry.kind !== 'etcd') {
    const record = format();
    if (record === undefined) return undefined;
    const example = toExample(record);
    const isFailure = entry.kind === 'unparsed' || reportsFailure(entry.text);
    return { level: isFailure ? 'warning' : 'info', key: dropNumbers(example.summary), seconds: 0, example } as const;
  }
  const { line } = entry;
  const pattern = matchLogPattern(line);
  if (line.level === 'debug' && pattern === undefined) return undefined;
  // Old releases write no level to the journal.
  const level = line.level === 'unknown' && pattern && pattern.severity !== 'info' ? 'warning' : levels[line.level];
  return {
    level,
    key: toFoldKey(line),
    seconds: (pattern && extractLoggedSeconds(pattern, line)) ?? 0,
    example: format,
  };
}

/** Lines about another peer, client, resource or error stay apart. */
function toFoldKey(line: LogLine): string {
  const { message, fields } = line;
  const request = parseSlowRequest(line);
  const subject = request ? `${request.method} ${request.resource}` : getPeerId(line);
  const client = (fields['remote-addr'] ?? fields.remote ?? '').replace(/:\d+$/, '');
  return `${subject} ${client} ${dropNumbers(`${message.replace(/request ".*"/s, '')} ${fields.error ?? ''}`)}`;
}

const dropNumbers = (text: string): string => text.replace(/[0-9a-f]{8,}|\d+(?:\.\d+)?(?:[n\u00b5m]?s\b)?/g, '0');

/** Reads only the redacted record. */
function toExample(record: string): Example {
  const { msg, message, omitted, app, ...fields } = JSON.parse(record) as Readonly<Record<string, string>>;
  const line: LogLine = { level: 'unknown', message: msg ?? message ?? omitted ?? '', fields };
  const { method = '', resource, bytes = 0 } = parseSlowRequest(line) ?? {};
  const request = [method, resource, bytes > 0 && formatBytes(bytes)].filter(Boolean).join(' ');
  const author = app === undefined || app === 'etcd' ? '' : `${app}: `;
  return {
    summary: `${author}${request === '' ? '' : `${request}: `}${formatExampleLine(line, undefined)}`,
    record: copyString(record.length > maxRecordLength ? `${record.slice(0, maxRecordLength)}...` : record.trimEnd()),
  };
}
