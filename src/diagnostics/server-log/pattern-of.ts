import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { parseDuration } from '../../text/duration.ts';
import type { LogLine } from './line.ts';
import type { LogPattern } from './log-pattern.ts';
import { patterns } from './patterns.ts';
import { requestIn } from './request.ts';

export const storageError = /\b(?:wal|walpb|snap:|snapshot|backend|database|b?bolt|mvcc)(?![\w/-])/i;

/** Any other message with which etcd ends. */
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

/** Any other message at the level of errors. */
export const otherError: LogPattern = {
  id: 'other-error',
  title: 'other error',
  says: /^/,
  severity: 'warning',
  means: 'etcd logged these lines as errors, and they match no other row.',
};

/** What newer releases call an error each time they are stopped. */
const closing: LogPattern = {
  id: 'closing',
  title: 'port closed at shutdown',
  says: /^setting up serving from embedded etcd failed.*(?:server closed|use of closed network connection)/i,
  severity: 'info',
  means: 'etcd logs this error at every shutdown. It is harmless.',
};

const byLevel: Readonly<Partial<Record<LogLine['level'], readonly LogPattern[]>>> = {
  fatal: [fatal],
  error: [closing, otherError],
};

/** The fields that say what a message is about. */
const telling = ['alarm', 'reason', 'error'] as const;

/** The pattern that a line belongs to. */
export function patternOf(line: LogLine): LogPattern | undefined {
  const { message, fields, level } = line;
  // What etcd itself holds for harmless, and each request, however quick.
  if (level === 'debug' && requestIn(line) === undefined) return undefined;
  const text = [message, ...telling.flatMap((name) => fields[name] ?? [])].join(' ');
  const fits = ({ says }: LogPattern) => says.test(text);
  if (known.size >= mostKnown) known.clear();
  return getOrCreate(known, text, () => patterns.find(fits)) ?? byLevel[level]?.find(fits);
}

/** Most lines of a long log say one of a few things. */
const known = new Map<string, LogPattern | undefined>();
const mostKnown = 200;

/** The duration that a line of this pattern tells, in seconds. */
export function secondsIn({ took }: LogPattern, { message, fields }: LogLine): number | undefined {
  const texts = [...(took?.fields.map((name) => fields[name]) ?? []), took?.text?.exec(message)?.[1]];
  const all = texts.flatMap((text) => (text === undefined ? [] : (parseDuration(text) ?? []))).map((ms) => ms / 1000);
  return all.find((seconds) => seconds >= (took?.least ?? 0));
}
