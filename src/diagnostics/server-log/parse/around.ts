import type { LogObject } from './json-text.ts';
import type { UnreadWhy } from './log-entry.ts';
import type { Stamp } from './stamp.ts';

/** Metadata from the envelopes of a line, such as a journald prefix. Each stripped envelope adds to it. */
export type Around = {
  lineNumber: number;
  time: Stamp | undefined;
  program: string | undefined;
  pid: string | undefined;
  source: string | undefined;
  /** Whether the line comes from syslog or the journal, where old releases write only the bare message. */
  isSyslog: boolean;
  /** Why the line is truncated, if it is. */
  truncation: UnreadWhy | undefined;
  /** For a long line that was split, the stream of this part and whether more parts follow. */
  stream: string | undefined;
  isPart: boolean;
};

export const aroundLine = (lineNumber: number, truncation?: UnreadWhy): Around => ({
  lineNumber,
  time: undefined,
  program: undefined,
  pid: undefined,
  source: undefined,
  isSyslog: false,
  truncation,
  stream: undefined,
  isPart: false,
});

/** The names by which an envelope identifies the writer of a line. */
export type Names = { [name in 'host' | 'pod' | 'container' | 'program' | 'pid' | 'path']?: string | undefined };

const kubeletLogPath =
  /\/pods\/[^/_]+_([^/_]+)_[^/_]+\/([^/]+)\/|\/containers\/([^/_]+)_[^/_]+_([^/_]+)-[0-9a-f]{64}\.log/;

/** The most specific name wins. */
export function noteNames(meta: Around, names: Names): void {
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
export const longestLine = 4 * 1024 * 1024;

/** Enough of an overlong line to identify its writer. */
export const beginningOf = (text: string): string => text.slice(0, 2000);

/** A slice keeps its whole parent string in memory, but a copy does not. */
export const copyOf = (text: string): string => Buffer.from(text).toString();

export type TakeText = (text: string, meta: Around) => void;

export type TakeRecord = (record: LogObject, meta: Around, text: string) => void;

/** Parses a format whose records span several lines. */
export type Block = {
  /** Returns false if the line does not belong to the block, which has then ended. */
  readonly consume: (line: string, lineNumber: number) => boolean;
  readonly end: () => void;
};

// biome-ignore lint/suspicious/noControlCharactersInRegex: ANSI sequences start with ESC
const ansiSequence = /(?:\x1b|#033)\[[\d;?]{0,40}[A-Za-z]/g;

/** Removes ANSI colors, and replaces the non-breaking spaces that wikis insert. */
export function plainText(text: string): string {
  const stripped =
    text.includes('\x1b') || (text.includes('#') && text.includes('#033[')) ? text.replace(ansiSequence, '') : text;
  return stripped.includes('\u00a0') ? stripped.replaceAll('\u00a0', ' ') : stripped;
}
