import type { LogObject } from './json-text.ts';
import type { UnreadWhy } from './log-entry.ts';
import type { Stamp } from './stamp.ts';

/** What the envelopes of a line have told so far. Each one that is taken off adds to it. */
export type Around = {
  lineNumber: number;
  time: Stamp | undefined;
  program: string | undefined;
  pid: string | undefined;
  source: string | undefined;
  /** Whether the system log has it, to which old releases write their message alone. */
  isSystemLog: boolean;
  /** Why the end of the line is missing. */
  cut: UnreadWhy | undefined;
  /** Where long lines come in parts: of which stream this one is, and whether more of the line follows. */
  stream: string | undefined;
  isPart: boolean;
};

/** Before anything is taken off. */
export const aroundLine = (lineNumber: number, cut?: UnreadWhy): Around => ({
  lineNumber,
  time: undefined,
  program: undefined,
  pid: undefined,
  source: undefined,
  isSystemLog: false,
  cut,
  stream: undefined,
  isPart: false,
});

/** What an envelope may say of who wrote the line. */
export type Names = { [name in 'host' | 'pod' | 'container' | 'program' | 'pid' | 'path']?: string | undefined };

const ofKubelet = /\/pods\/[^/_]+_([^/_]+)_[^/_]+\/([^/]+)\/|\/containers\/([^/_]+)_[^/_]+_([^/_]+)-[0-9a-f]{64}\.log/;

/** Notes these names: the most exact one counts. */
export function noteNames(around: Around, names: Names): void {
  const file = names.path === undefined ? null : ofKubelet.exec(names.path.slice(0, 1000));
  const pod = names.pod ?? file?.[1] ?? file?.[3];
  const container = names.container?.replace(/^\//, '') ?? file?.[2] ?? file?.[4];
  const program = container ?? names.program ?? pod;
  around.source = pod ?? container ?? around.source ?? names.host;
  if (program === undefined) return;
  around.program = program;
  around.pid = names.pid;
}

/** The longest line that is read, in characters. etcd takes requests of 1.5 MB, and may write one down. */
export const longestLine = 4 * 1024 * 1024;

/** Of a line that is too long, so much is looked at to tell whose it is. */
export const beginningOf = (text: string): string => text.slice(0, 2000);

/** A part of a text keeps the whole of it in memory; a copy does not. */
export const copyOf = (text: string): string => Buffer.from(text).toString();

/** Where a reader of several lines gives what it has found. */
export type TakeText = (text: string, around: Around) => void;

/** The same for a record, with its text. */
export type TakeRecord = (record: LogObject, around: Around, text: string) => void;

/** Reads one record from several lines. */
export type Block = {
  /** Says whether the line is its own. If not, the block has ended. */
  readonly take: (line: string, lineNumber: number) => boolean;
  readonly end: () => void;
};

// biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with one
const colours = /(?:\x1b|#033)\[[\d;?]{0,40}[A-Za-z]/g;

/** Without colours, and with plain spaces for those that a wiki makes. */
export function plainText(text: string): string {
  const bare =
    text.includes('\x1b') || (text.includes('#') && text.includes('#033[')) ? text.replace(colours, '') : text;
  return bare.includes('\u00a0') ? bare.replaceAll('\u00a0', ' ') : bare;
}
