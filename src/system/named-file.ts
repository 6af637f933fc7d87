import { existsSync } from 'node:fs';
import { dirname, join, parse, resolve } from 'node:path';
import { kindOf, rejectKind, shellWord } from './input/file-kinds.ts';
import { whyUnread } from './input/input-error.ts';
import { isWritable, readRegular } from './regular-file.ts';

/** A file with a certificate, a key or a token, and where it was given: a flag, a variable or a line of the config file. */
export type NamedFile = { readonly path: string; readonly from?: string | undefined };

/** The file, where a path is given. */
export const namedFile = (path: string | undefined, from?: string): NamedFile | undefined =>
  path === undefined ? undefined : { path, from };

/** The error for a file that cannot be used; `fault` follows its path: `is empty`. */
export const wrongFile = ({ path, from }: NamedFile, fault: string, cure?: string): Error =>
  refusal(from, `${path} ${fault}`, cure);

const refusal = (...parts: readonly (string | undefined)[]): Error =>
  new Error(parts.filter((part) => part !== undefined).join(': '));

/** The bytes of such a file. One that cannot be read, is packed or is a document is refused. */
export function bytesIn(file: NamedFile): Buffer {
  const bytes = read(file);
  const kind = kindOf(bytes);
  if (kind === undefined) return bytes;
  const { cure } = kind;
  // A command with a remark needs more than a path, so it is shown as a template.
  if (typeof cure !== 'object' || cure.remark !== undefined)
    throw refusal(file.from, file.path, rejectKind(kind, file.path).message);
  const { where: todo, command } = cure;
  // What comes out may be a secret, and an archive sets the modes of its files by itself.
  const made = freeName(file, 'plain', '');
  const mend = command.includes('PLAIN')
    ? privately(command.replace(/FILE|PLAIN/g, (word) => (word === 'FILE' ? pathWord(file.path) : made)))
    : `mkdir -m 700 ${made} && (cd ${made} && ${command.replace('FILE', () => shellWord(resolve(file.path)))})`;
  throw wrongFile(file, `is ${kind.name}`, `${todo}: ${mend}`);
}

function read({ path, from }: NamedFile): Buffer {
  try {
    return readRegular(path);
  } catch (error) {
    throw refusal(from, `cannot read ${path}`, whyUnread(error));
  }
}

/** A path in a command, where no program takes it for a flag. */
export const pathWord = (path: string): string => shellWord(path.startsWith('-') ? `./${path}` : path);

/** The command so that only its user may read what it writes. */
export const privately = (command: string): string => `(umask 077; ${command})`;

/** A name that no file has, as a word of a command: beside the file, or in the working directory where nothing can be written there. */
export function freeName({ path }: NamedFile, what: string, ending: string): string {
  const { name } = parse(path);
  const stem = join(isWritable(dirname(path)) ? dirname(path) : '.', name.endsWith(what) ? name : `${name}-${what}`);
  let free = stem + ending;
  for (let count = 2; existsSync(free); count += 1) free = `${stem}-${count}${ending}`;
  return pathWord(free);
}
