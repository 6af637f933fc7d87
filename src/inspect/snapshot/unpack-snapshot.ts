import { basename } from 'node:path';
import { hasBoltPages, readMetas } from '../../collector/etcd-files/bolt/meta.ts';
import { isLogFile } from '../../collector/etcd-files/log-file.ts';
import { type Packed, someOf } from '../../model/files/packed.ts';
import { type Content, contentsOf } from '../../system/input/contents.ts';
import { InputError } from '../../system/input/input-error.ts';
import { standardInput } from '../../system/input/open-file.ts';
import { shorten } from '../../text/shorten.ts';
import type { OnProgress } from '../progress.ts';
import { closed, damaged, type NoSnapshot, noSnapshotIn, other, otherProgramOf } from './no-snapshot.ts';
import { mostHeld, type Streamed, streamDatabase } from './stream-database.ts';
import { unpackCommand } from './unpack-command.ts';

export type UnpackOptions = {
  readonly signal?: AbortSignal | undefined;
  readonly progress?: OnProgress | undefined;
  /** Is told of a database that cannot be held before it is streamed, with its bytes and the command that unpacks it. May throw. */
  readonly onLarge?: ((bytes: number, unpack: string) => void) | undefined;
};

/** The snapshot in a file, or why there is none. */
export type Unpacked = { readonly found: Streamed | NoSnapshot; readonly packed: Packed | undefined };

type Looked = { readonly found: Streamed | NoSnapshot; readonly fault?: string | undefined };

/** `place`: how many snapshots came before it. */
type Candidate = Looked & { readonly content: Content; readonly place: number };

/** So much tells a database by its pages where its beginning is lost. */
const beginningBytes = 1024 * 1024;
const progressMs = 100;
const snapshotName = /(?:^db|\.db|snapshot[^.]*)(?:\.(?:gz|zst|xz|bz2|lz4|enc|aes))?$/i;
/** Of the names in an archive so many are kept. */
const mostNames = 10_000;

/** Streams a file through whatever it is packed with, and finds the snapshot in it by its bytes; of several the one that was written last. */
export async function unpackSnapshot(path: string, options: UnpackOptions): Promise<Unpacked> {
  const { signal, progress } = options;
  let toldAt = 0;
  const onRead = (bytes: number): void => {
    if (performance.now() - toldAt < progressMs) return;
    toldAt = performance.now();
    progress?.(bytes);
  };
  const names: Record<'snapshots' | 'closed' | 'other', string[]> = { snapshots: [], closed: [], other: [] };
  let chosen: Candidate | undefined;
  // For all databases of an archive together: the memory of one is not free when the next one comes.
  const room = { bytes: mostHeld() };
  let [logFiles, fault]: [number, string | undefined] = [0, undefined];
  try {
    for await (const content of contentsOf(path, { signal, onRead })) {
      const { entry } = content;
      const looked = await lookAt(content, path, room, options);
      if (entry === undefined && 'state' in looked.found) return { found: looked.found, packed: undefined };
      const list = 'state' in looked.found && looked.found.state !== 'damaged' ? looked.found.state : 'snapshots';
      const one = { ...looked, content, place: names.snapshots.length };
      if (list === 'snapshots' && (chosen === undefined || rankOf(one) >= rankOf(chosen))) chosen = one;
      if (names[list].length < mostNames) names[list].push(shorten(entry ?? path));
      if (isLogFile(basename(entry ?? ''))) logFiles += 1;
      if (list !== 'snapshots') fault ??= looked.fault;
    }
  } catch (error) {
    signal?.throwIfAborted();
    if (!(error instanceof InputError)) throw error;
    if (error.fault === 'refused') return { found: closed(error.reason, error.fix), packed: undefined };
    fault = error.message;
  }
  if (chosen === undefined) return { found: noneIn(names, fault), packed: undefined };
  const { packing, entry } = chosen.content;
  const packed = {
    packing,
    entry: entry === undefined ? undefined : shorten(entry),
    unpack: path === standardInput ? undefined : unpackCommand(path, chosen.content),
    fault: 'state' in chosen.found ? undefined : (chosen.fault ?? fault),
    others: names.snapshots.toSpliced(chosen.place, 1),
    closed: names.closed,
    logFiles,
  };
  return { found: chosen.found, packed };
}

/** The one that was written last counts, unless only its name makes it a snapshot. */
const rankOf = ({ found, content }: Candidate): number =>
  'state' in found && !hasBoltPages(content.beginning) ? -1 : (content.changedAt ?? 0);

function noneIn(names: Record<'closed' | 'other', string[]>, fault: string | undefined): NoSnapshot {
  if (fault !== undefined) return damaged(fault);
  const steps = ['unpack the archive and the files in it'];
  if (names.closed.length > 0) return { ...closed(`${someOf(names.closed)} in it cannot be opened here`), steps };
  return other(`an archive ${names.other.length === 0 ? 'without files' : `of ${someOf(names.other)}`}`);
}

/** Reads one file as far as is needed to tell what it is, and a database to its end. */
async function lookAt(
  content: Content,
  path: string,
  room: { bytes: number },
  { signal, onLarge }: UnpackOptions,
): Promise<Looked> {
  const { kind, entry, packing } = content;
  if (kind !== undefined && kind.hasInside !== true)
    return {
      found: other(kind.id === 'sqlite' ? `${kind.name}, which K3s uses when it does not run etcd` : kind.name),
    };
  const { beginning, rest, failure } = await begin(content.bytes, signal);
  const [meta] = readMetas(beginning);
  let found: Streamed | NoSnapshot | undefined;
  if (meta !== undefined) {
    const bytes = meta.pages * meta.pageBytes;
    const isHeld = bytes <= room.bytes;
    if (isHeld) room.bytes -= bytes;
    else onLarge?.(bytes, unpackCommand(path, content));
    const streamed = await streamDatabase(beginning, rest, meta, isHeld);
    found = streamed && ((await otherProgramOf(streamed.bolt)) ?? streamed);
  }
  found ??= noSnapshotIn(beginning, path);
  // Broken compression gives any bytes, and tells so only at its end.
  if ('state' in found && found.state === 'closed' && entry === undefined && packing.length > 0)
    for await (const _ of rest);
  const error = failure();
  if (error?.fault === 'refused') return { found: closed(error.reason, error.fix) };
  const fault = error?.message;
  if (!('state' in found) || found.state === 'other') return { found, fault };
  // An archive has empty files, and files of unknown kinds, that nobody took for a snapshot.
  if (entry !== undefined && !hasBoltPages(beginning) && !snapshotName.test(basename(entry).slice(-255)))
    return { found: other('a file'), fault };
  return { found: fault === undefined ? found : damaged(fault) };
}

/** The beginning of a stream and its rest, which ends where it cannot be unpacked further; `failure` then tells why. */
async function begin(bytes: AsyncIterable<Buffer>, signal: AbortSignal | undefined) {
  let failure: InputError | undefined;
  async function* untilFailure(): AsyncGenerator<Buffer, void> {
    try {
      for await (const piece of bytes) {
        // One piece of the file may unpack to gigabytes.
        signal?.throwIfAborted();
        yield piece;
      }
    } catch (error) {
      signal?.throwIfAborted();
      if (!(error instanceof InputError)) throw error;
      failure = error;
    }
  }
  const rest = untilFailure();
  const pieces: Buffer[] = [];
  for (let length = 0; length < beginningBytes; ) {
    const next = await rest.next();
    if (next.done === true) break;
    pieces.push(next.value);
    length += next.value.length;
  }
  return { beginning: Buffer.concat(pieces), rest, failure: () => failure };
}
