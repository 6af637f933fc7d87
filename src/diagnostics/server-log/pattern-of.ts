import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { parseDuration } from '../../text/duration.ts';
import type { LogPattern } from './log-pattern.ts';
import type { LogLine } from './parse/log-entry.ts';
import { patterns } from './patterns.ts';
import { requestIn } from './request.ts';

export const storageError = /\b(?:wal|walpb|snap:|snapshot|backend|database|b?bolt|mvcc)(?![\w/-])/i;

/** The fallback for fatal messages. */
export const fatal: LogPattern = {
  id: 'fatal',
  title: 'etcd exited',
  says: /^/,
  severity: 'critical',
  means: 'etcd exited with this message, which gives the reason. It will exit again at each start until that is fixed.',
  variant: {
    says: storageError,
    means: 'etcd exited with an error about its data. To check the files for damage, run etcdoc inspect DATA-DIR.',
  },
};

/** The fallback for error messages. */
export const otherError: LogPattern = {
  id: 'other-error',
  title: 'other error',
  says: /^/,
  severity: 'warning',
  means: 'etcd logged these lines as errors, and they match no other row.',
};

/** Newer releases log this error at every shutdown. */
const shutdownPattern: LogPattern = {
  id: 'closing',
  title: 'port closed at shutdown',
  says: /^setting up serving from embedded etcd failed.*(?:server closed|use of closed network connection)/i,
  severity: 'info',
  means: 'etcd logs this error at every shutdown. It is harmless.',
};

const fallbacks: Readonly<Partial<Record<LogLine['level'], readonly LogPattern[]>>> = {
  fatal: [fatal],
  error: [shutdownPattern, otherError],
};

/** These fields are matched along with the message. */
const matchedFields = ['alarm', 'reason', 'error'] as const;

export function patternOf(line: LogLine): LogPattern | undefined {
  const { message, fields, level } = line;
  // Debug lines are harmless and include every request, so only slow requests are kept.
  if (level === 'debug' && requestIn(line) === undefined) return undefined;
  const text = [message, ...matchedFields.flatMap((name) => fields[name] ?? [])].join(' ');
  const isMatch = ({ says }: LogPattern) => says.test(text);
  if (cache.size >= maxCacheSize) cache.clear();
  return getOrCreate(cache, text, () => patterns.find(isMatch)) ?? fallbacks[level]?.find(isMatch);
}

/** Most lines of a long log repeat a few messages. */
const cache = new Map<string, LogPattern | undefined>();
const maxCacheSize = 200;

export function secondsIn({ took }: LogPattern, { message, fields }: LogLine): number | undefined {
  const texts = [...(took?.fields.map((name) => fields[name]) ?? []), took?.text?.exec(message)?.[1]];
  const durations = texts
    .flatMap((text) => (text === undefined ? [] : (parseDuration(text) ?? [])))
    .map((ms) => ms / 1000);
  return durations.find((seconds) => seconds >= (took?.least ?? 0));
}
