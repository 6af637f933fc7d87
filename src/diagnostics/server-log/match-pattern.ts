import { getOrCreate } from '../../util/collections.ts';
import { parseDuration } from '../../util/duration.ts';
import type { LogPattern } from './log-pattern.ts';
import type { LogLine } from './parse/log-entry.ts';
import { logPatterns } from './patterns.ts';
import { parseSlowRequest } from './slow-requests.ts';

export const storageError = /\b(?:wal|walpb|snap:|snapshot|backend|database|b?bolt|mvcc)(?![\w/-])/i;

export const fatalPattern: LogPattern = {
  id: 'fatal',
  title: 'etcd exited',
  regex: /^/,
  severity: 'critical',
  advice:
    'etcd exited with this message, which gives the reason. It will exit again at each start until that is fixed.',
  variant: {
    regex: storageError,
    advice: 'etcd exited with an error about its data. To check the files for damage, run etcdoc inspect DATA-DIR.',
  },
};

export const otherErrorPattern: LogPattern = {
  id: 'other-error',
  title: 'other error',
  regex: /^/,
  severity: 'warning',
  advice: 'etcd logged these lines as errors, and they match no other row.',
};

/** Newer releases log this error at every shutdown. */
const shutdownPattern: LogPattern = {
  id: 'closing',
  title: 'port closed at shutdown',
  regex: /^setting up serving from embedded etcd failed.*(?:server closed|use of closed network connection)/i,
  severity: 'info',
  advice: 'etcd logs this error at every shutdown. It is harmless.',
};

const fallbacks: Readonly<Partial<Record<LogLine['level'], readonly LogPattern[]>>> = {
  fatal: [fatalPattern],
  error: [shutdownPattern, otherErrorPattern],
};

/** These fields are matched along with the message. */
const matchedFields = ['alarm', 'reason', 'error'] as const;

export function matchLogPattern(line: LogLine): LogPattern | undefined {
  const { message, fields, level } = line;
  // Debug lines are harmless and include every request, so only slow requests are kept.
  if (level === 'debug' && parseSlowRequest(line) === undefined) return undefined;
  const text = [message, ...matchedFields.flatMap((name) => fields[name] ?? [])].join(' ');
  const isMatch = ({ regex }: LogPattern) => regex.test(text);
  if (cache.size >= maxCacheSize) cache.clear();
  return getOrCreate(cache, text, () => logPatterns.find(isMatch)) ?? fallbacks[level]?.find(isMatch);
}

/** Most lines of a long log repeat a few messages. */
const cache = new Map<string, LogPattern | undefined>();
const maxCacheSize = 200;

export function extractLoggedSeconds({ duration }: LogPattern, { message, fields }: LogLine): number | undefined {
  const texts = [...(duration?.fields.map((name) => fields[name]) ?? []), duration?.text?.exec(message)?.[1]];
  const durations = texts
    .flatMap((text) => (text === undefined ? [] : (parseDuration(text) ?? [])))
    .map((ms) => ms / 1000);
  return durations.find((seconds) => seconds >= (duration?.minSeconds ?? 0));
}
