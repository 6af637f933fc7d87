import type { LogObject } from './json-text.ts';
import type { UnparsedReason } from './log-entry.ts';
import type { LogTimestamp } from './timestamp.ts';

/** Metadata from the envelopes of a line, such as a journald prefix. Each stripped envelope adds to it. */
export type LineMeta = {
  lineNumber: number;
  time: LogTimestamp | undefined;
  program: string | undefined;
  pid: string | undefined;
  source: string | undefined;
  /** Whether the line comes from syslog or the journal, where old releases write only the bare message. */
  isSyslog: boolean;
  truncation: UnparsedReason | undefined;
  /** For a long line that was split, the stream of this part and whether more parts follow. */
  stream: string | undefined;
  isPartial: boolean;
};

export const createLineMeta = (lineNumber: number, truncation?: UnparsedReason): LineMeta => ({
  lineNumber,
  time: undefined,
  program: undefined,
  pid: undefined,
  source: undefined,
  isSyslog: false,
  truncation,
  stream: undefined,
  isPartial: false,
});

/** The names by which an envelope identifies the writer of a line. */
export type WriterNames = { [name in 'host' | 'pod' | 'container' | 'program' | 'pid' | 'path']?: string | undefined };

const kubeletLogPath =
  /\/pods\/[^/_]+_([^/_]+)_[^/_]+\/([^/]+)\/|\/containers\/([^/_]+)_[^/_]+_([^/_]+)-[0-9a-f]{64}\.log/;

/** The most specific name wins. */
export function applyWriterNames(meta: LineMeta, names: WriterNames): void {
  const file = names.path === undefined ? null : kubeletLogPath.exec(names.path.slice(0, 1000));
  const pod = names.pod ?? file?.[1] ?? file?.[3];
  const container = names.container?.replace(/^\//, '') ?? file?.[2] ?? file?.[4];
  const program = container ?? names.program ?? pod;
  meta.source = pod ?? container ?? meta.source ?? names.host;
  if (program === undefined) return;
  meta.program = program;
  meta.pid = names.pid;
}

/** etcd accepts requests of 1.5 MB and can log one in full. */
export const maxLogLineChars = 4 * 1024 * 1024;

/** Enough of an overlong line to identify its writer. */
export const takeLineHead = (text: string): string => text.slice(0, 2000);

/** A slice keeps its whole parent string in memory, but a copy does not. */
export const copyString = (text: string): string => Buffer.from(text).toString();

export type LogTextHandler = (text: string, meta: LineMeta) => void;

export type LogRecordHandler = (record: LogObject, meta: LineMeta, text: string) => void;

/** Parses a format whose records span several lines. */
export type BlockParser = {
  /** Returns false if the line does not belong to the block, which has then ended. */
  readonly consume: (line: string, lineNumber: number) => boolean;
  readonly end: () => void;
};
