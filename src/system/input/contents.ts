import { statSync } from 'node:fs';
import type { ArchiveEntry } from './archive-entry.ts';
import { beginningBytes, type FileKind, kindOf, rejectKind } from './file-kinds.ts';
import { bytesOf, type OpenOptions, standardInput } from './open-file.ts';

/** What is in a file once it is unpacked; an archive has many. */
export type Content = {
  /** For people: `etcd.log.gz`, `standard input`, `pods/0.log in bundle.zip`. */
  readonly name: string;
  /** Its name in the archive; undefined where it is the file itself. */
  readonly entry: string | undefined;
  /** What it was packed with, the outermost first: `['gzip', 'tar']`. */
  readonly packing: readonly string[];
  /** When it was last written, wall ms; a pipe does not tell. */
  readonly changedAt: number | undefined;
  /** Its first 512 bytes or more. Shorter where it has no more, or where no more can be read: `bytes` then throws why. */
  readonly beginning: Buffer;
  /** Where it is of a kind that is not opened, such as an encrypted file: `bytes` then throws what to do. */
  readonly kind: FileKind | undefined;
  /** From the beginning on. Is read before the next content is asked for, or not at all. Throws an `InputError`, or the error of the file system. */
  readonly bytes: AsyncIterable<Buffer>;
};

type Origin = Pick<Content, 'name' | 'entry' | 'packing' | 'changedAt'> & {
  /** The file, where these are its own bytes. */
  readonly path: string | undefined;
};

/**
 * The one way in for a file that a person names, or `-`: unpacks it by what its bytes say, whatever it is called, as a stream. It writes nothing
 * and holds nothing. It throws by itself only where the next file of an archive cannot be reached.
 */
export function contentsOf(path: string, options: OpenOptions = {}): AsyncGenerator<Content, void> {
  const changedAt = path === standardInput ? undefined : changeTimeOf(path);
  const name = path === standardInput ? 'standard input' : path;
  const origin = { name, entry: undefined, packing: [], changedAt, path: changedAt === undefined ? undefined : path };
  return unpack(bytesOf(path, options), origin, options);
}

/** Undefined for all but a regular file. */
function changeTimeOf(path: string): number | undefined {
  try {
    const stat = statSync(path);
    return stat.isFile() ? stat.mtimeMs : undefined;
  } catch {
    return undefined;
  }
}

/** A bundle for support has rotated logs in a tar in a zip; a file that holds itself has no end. */
const deepest = 6;
const programs = ['zstd', 'xz', 'bzip2', 'lz4'];

async function* unpack(
  source: AsyncIterable<Buffer>,
  { path, ...origin }: Origin,
  options: OpenOptions,
): AsyncGenerator<Content, void> {
  const pieces = source[Symbol.asyncIterator]();
  try {
    const { beginning, bytes } = await peek(pieces);
    const kind = kindOf(beginning);
    if (kind === undefined) return yield { ...origin, beginning, kind, bytes };
    const { id } = kind;
    const refusal = rejectKind(kind, path);
    const inner = { ...origin, packing: [...origin.packing, id], path: undefined };
    const opens = origin.packing.length < deepest;
    if (opens && (id === 'gzip' || programs.includes(id))) {
      const { gunzipped, unpackedBy } = await import('./decompress.ts');
      yield* unpack(id === 'gzip' ? gunzipped(bytes) : unpackedBy(id, bytes, refusal), inner, options);
    } else if (opens && id === 'tar') yield* unpackEach((await import('./tar.ts')).tarEntries(bytes), inner, options);
    else if (id === 'zip' && path !== undefined)
      yield* unpackEach((await import('./zip.ts')).zipEntries(path, options), inner, options);
    else yield { ...origin, beginning, kind, bytes: failing(refusal) };
  } finally {
    // Not waited for: a pipe may be in a read that nobody answers.
    pieces.return?.().catch(() => {});
  }
}

async function* unpackEach(
  entries: AsyncIterable<ArchiveEntry>,
  archive: Origin,
  options: OpenOptions,
): AsyncGenerator<Content, void> {
  for await (const { name, changedAt, bytes } of entries) {
    // What macOS adds to each file of an archive.
    if (/(?:^|\/)(?:__MACOSX\/|\._)/.test(name)) continue;
    yield* unpack(bytes, { ...archive, name: `${name} in ${archive.name}`, entry: name, changedAt }, options);
  }
}

/** The beginning of a stream, and all of it. An error in the beginning is thrown where the bytes are read. */
async function peek(pieces: AsyncIterator<Buffer>): Promise<Pick<Content, 'beginning' | 'bytes'>> {
  let beginning: Buffer = Buffer.alloc(0);
  let rest: AsyncIterable<Buffer> | undefined = { [Symbol.asyncIterator]: () => ({ next: () => pieces.next() }) };
  try {
    while (beginning.length < beginningBytes && rest !== undefined) {
      const next = await pieces.next();
      if (next.done === true) rest = undefined;
      else beginning = Buffer.concat([beginning, next.value]);
    }
  } catch (error) {
    rest = failing(error);
  }
  async function* all(): AsyncGenerator<Buffer, void> {
    if (beginning.length > 0) yield beginning;
    if (rest !== undefined) yield* rest;
  }
  return { beginning, bytes: all() };
}

const failing = (error: unknown): AsyncIterable<Buffer> => ({
  [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(error) }),
});
