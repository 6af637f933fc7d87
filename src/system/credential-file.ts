import { basename, dirname, join, parse, resolve } from 'node:path';
import { AdvisedError } from '../util/advised-error.ts';
import { quoteShellArg } from '../util/strings.ts';
import { HungError } from './guarded-fs/call-queue.ts';
import { splitProcessRoot } from './guarded-fs/file-systems.ts';
import { createFileKindError, detectFileKind } from './input/file-kinds.ts';
import { describeFileError, type FileFix } from './input/input-error.ts';
import { decodeText, hasTooManyLines, isText, maxSmallFileLines } from './input/text.ts';
import { isWritable, pathExists, readRegularFile } from './regular-file.ts';

/** A certificate, key or token file. `from` is the flag, variable or config line that specified it. */
export type CredentialFile = { readonly path: string; readonly from?: string | undefined };

export const toCredentialFile = (path: string | undefined, from?: string): CredentialFile | undefined =>
  path === undefined ? undefined : { path, from };

/** `problem` is phrased to follow the path, as in `is empty`. */
export function createFileError({ path, from }: CredentialFile, problem: string, remedy?: string | FileFix): Error {
  const { where, command } = typeof remedy === 'object' ? remedy : { where: remedy, command: undefined };
  const text = `${path} ${problem}`;
  const { message } = joinError(from, text, where, command);
  return Object.assign(new AdvisedError(message, text, `${basename(path)} ${problem}`), command && { command });
}

const joinError = (...parts: readonly (string | undefined)[]): Error =>
  new Error(parts.filter((part) => part !== undefined).join(': '));

/** Throws an error with a remedy if the file is unreadable, compressed or a document. */
export function readCredentialFile(file: CredentialFile): Buffer {
  const bytes = readBytes(file);
  const kind = detectFileKind(bytes);
  if (kind === undefined && hasTooManyLines(bytes))
    throw createFileError(file, `has more than ${maxSmallFileLines} lines`, 'pass a certificate, key or token file');
  if (kind === undefined) return bytes;
  const { remedy } = kind;
  // A command with a remark needs more than a path, so it is shown as a template.
  if (typeof remedy !== 'object' || remedy.remark !== undefined)
    throw joinError(file.from, file.path, createFileKindError(kind, file.path).message);
  const { where: instruction, command } = remedy;
  // The output can be a secret. Archives set their own file modes, so extract them into a private directory.
  const outputPath = findUnusedPath(file, 'plain', '');
  const fillPlaceholder = (name: string) => (name === 'FILE' ? quotePathArgument(file.path) : outputPath);
  const fixCommand = command.includes('PLAIN')
    ? addPrivateUmask(command.replace(/FILE|PLAIN/g, fillPlaceholder))
    : `mkdir -m 700 ${outputPath} && (cd ${outputPath} && ${command.replace('FILE', () => quoteShellArg(resolve(file.path)))})`;
  throw createFileError(file, `is ${kind.name}`, { where: instruction, command: fixCommand });
}

const lastContents = new Map<string, Buffer>();
const maxProcessFiles = 64;

/** Returns the cached content if the disk hangs, so that alerts can still be sent with a token from that disk. */
export function readDespiteHang(path: string): Buffer {
  try {
    const bytes = readRegularFile(path);
    lastContents.set(path, bytes);
    // Each restart of an etcd in a container adds paths under its process root, so the oldest of those are evicted.
    const ofProcesses = [...lastContents.keys()].filter((key) => splitProcessRoot(key).procDir !== undefined);
    for (const key of ofProcesses.slice(0, -maxProcessFiles)) lastContents.delete(key);
    return bytes;
  } catch (error) {
    const last = lastContents.get(path);
    if (last === undefined || !(error instanceof HungError)) throw error;
    return last;
  }
}

function readBytes({ path, from }: CredentialFile): Buffer {
  try {
    return readDespiteHang(path);
  } catch (error) {
    const describe = (name: string) => `cannot read ${name}: ${describeFileError(error)}`;
    throw new AdvisedError(joinError(from, describe(path)).message, describe(path), describe(basename(path)));
  }
}

/** Quotes a path for the shell, and keeps it from being parsed as a flag. */
export const quotePathArgument = (path: string): string => quoteShellArg(path.startsWith('-') ? `./${path}` : path);

/** Wraps a command so that only the user can read the files that it creates. */
export const addPrivateUmask = (command: string): string => `(umask 077; ${command})`;

/** Returns an unused, shell-quoted path next to the file, or in the working directory if that is not writable. */
export function findUnusedPath({ path }: CredentialFile, suffix: string, extension: string): string {
  const { name } = parse(path);
  const directory = isWritable(dirname(path)) ? dirname(path) : '.';
  const stem = join(directory, name.endsWith(suffix) ? name : `${name}-${suffix}`);
  let candidate = stem + extension;
  for (let count = 2; pathExists(candidate); count += 1) candidate = `${stem}-${count}${extension}`;
  return quotePathArgument(candidate);
}

/** Reads and trims a one-line password or token. Errors never include the content. */
export function readSecret(file: CredentialFile, secretType: 'password' | 'token'): string {
  const bytes = readCredentialFile(file);
  const text = decodeText(bytes).trim();
  const createError = (reason: string, remedy: string) =>
    createFileError(file, `contains no ${secretType}`, `${reason}: ${remedy}`);
  if (!isText(bytes) || /[^\P{Cc}\t\n]/u.test(text))
    throw createError('it is not text', `pass a file with the ${secretType} on one line`);
  if (text === '') throw createError('it is empty', `write the ${secretType} into it`);
  if (text.startsWith('-----BEGIN '))
    throw createError('it is a certificate or a key', `pass the file with the ${secretType}`);
  const lines = text.split('\n').filter((line) => line.trim() !== '').length;
  if (lines > 1) throw createError(`it has ${lines} lines`, `keep only the ${secretType}, on one line`);
  if (text.length > maxSecretLength)
    throw createError(`it has ${text.length} characters`, `pass the file with the ${secretType}`);
  const invalidIndex = secretType === 'token' ? text.search(/[^ -~]/) : -1;
  if (invalidIndex >= 0)
    throw createError(`character ${invalidIndex + 1} is not printable ASCII`, 'remove it, or copy the token again');
  return text;
}

const maxSecretLength = 1 << 20;

/** A daemon token must not contain spaces. */
export function readDaemonToken(file: CredentialFile): string {
  const token = readSecret(file, 'token');
  if (!token.includes(' ')) return token;
  const reason = /^Bearer /i.test(token) ? 'it starts with the word Bearer' : 'it has several words';
  throw createFileError(file, 'contains no token', `${reason}: keep only the token`);
}
