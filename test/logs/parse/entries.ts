import type { LogLine, ServerLogEntry } from '../../../src/logs/parse/log-entry.ts';
import { createEntryReader, type LogOrigin } from '../../../src/logs/parse/read-entries.ts';

const defaultOrigin: LogOrigin = { isLocal: false, changedAt: Date.parse('2026-12-24T00:00:00Z') };

/** Parses a log that arrives as one string or in chunks. */
export function parseLogText(
  text: string | readonly string[],
  origin = defaultOrigin,
): { entries: ServerLogEntry[]; notes: readonly string[] } {
  const entries: ServerLogEntry[] = [];
  const reader = createEntryReader(origin, (entry) => entries.push(entry));
  for (const chunk of [text].flat()) reader.write(chunk);
  reader.end();
  return { entries, notes: reader.notes() };
}

export const parseEntries = (...lines: readonly string[]): ServerLogEntry[] =>
  parseLogText(`${lines.join('\n')}\n`).entries;

/** Returns only the lines that etcd wrote. */
export const parseEtcdLines = (...lines: readonly string[]): LogLine[] =>
  parseEntries(...lines).flatMap((entry) => (entry.kind === 'etcd' ? entry.line : []));

/** Parses a single line. Returns undefined if etcd did not write it. */
export const parseOneLine = (text: string): LogLine | undefined => parseEtcdLines(text)[0];

/** Summarizes each entry in a short string, and skips the lines of other programs. */
export const summarizeEntries = (entries: readonly ServerLogEntry[]): string[] =>
  entries.flatMap((entry) => {
    if (entry.kind === 'other') return [];
    return entry.kind === 'unparsed'
      ? `unread: ${entry.reason}`
      : `${entry.isTruncated ? 'cut ' : ''}${entry.line.level}: ${entry.line.message}`;
  });

export const lineTimeIso = '2026-12-22T07:19:19.631Z';
export const lineTimeMs = Date.parse(lineTimeIso);
export const slowFsyncLine = `{"level":"warn","ts":"${lineTimeIso}","caller":"wal/wal.go:808","msg":"slow fdatasync","took":"1.300960047s","expected-duration":"1s"}`;
export const capnslogMessage =
  'etcdserver: read-only range request "key:\\"/registry/health\\" " with result "size:4" took too long (150ms) to execute';
export const capnslogLine = `2026-12-22 07:19:19.631000 W | ${capnslogMessage}`;
export const panicLine = 'panic: tocommit(11) is out of range [lastIndex(9)]';
export const stackTrace = [
  '',
  'goroutine 99 [running]:',
  'go.etcd.io/bbolt.(*DB).freepages.func2()',
  '\t/go/db.go:1 +0x1',
];
