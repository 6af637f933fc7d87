import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { type BoltFile, readBoltFile } from '../../../etcd/files/bolt/bolt-file.ts';
import { type BoltMeta, hasBoltPages, readMetas } from '../../../etcd/files/bolt/meta.ts';
import { createTrailingChecksum, getDatabaseBytes, hasChecksum } from '../../../etcd/files/snapshot-checksum.ts';
import { isWalFile } from '../../../etcd/files/wal-file.ts';
import type { DatabaseOutline } from '../../../model/stored/database.ts';
import { InputError } from '../../../system/input/input-error.ts';
import { type InputFile, openInputFiles } from '../../../system/input/input-files.ts';
import { standardInput } from '../../../system/input/open-file.ts';
import { clamp } from '../../../util/math.ts';
import { shorten } from '../../../util/shorten.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { type ArchiveInfo, summarizeNames } from '../model/archive.ts';
import type { OnProgress } from '../progress.ts';
import {
  classifyUnknownFile,
  detectForeignBolt,
  failAsDamaged,
  failAsOtherFile,
  failAsUnopenable,
  type SnapshotFailure,
} from './snapshot-failure.ts';

export type UnpackOptions = {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: OnProgress | undefined;
  /** A larger database is streamed, even if more memory is available. */
  readonly maxMemoryBytes?: number | undefined;
  /** Called before streaming a database that does not fit in memory. Throw to abort. */
  readonly onTooLarge?: ((bytes: number, unpackCommand: string) => void) | undefined;
  /** Lets the caller see the files in the same pass. */
  readonly tap?: ((files: AsyncIterable<InputFile>) => AsyncIterable<InputFile>) | undefined;
};

export type UnpackResult = {
  readonly snapshot: StreamedDatabase | SnapshotFailure;
  readonly packed: ArchiveInfo | undefined;
};

/** Unless the database is in memory, `bolt` can only list the bucket names. */
type StreamedDatabase = {
  readonly outline: DatabaseOutline;
  readonly bolt: BoltFile;
  readonly isInMemory: boolean;
};

type ProbeResult = { readonly snapshot: StreamedDatabase | SnapshotFailure; readonly fault?: string | undefined };

/** `index` is the position among the archive's snapshots. */
type Candidate = ProbeResult & { readonly file: InputFile; readonly index: number };

type ArchiveScan = {
  readonly names: Record<'snapshots' | 'unopenable' | 'other', string[]>;
  walFiles: number;
  best?: Candidate;
  fault?: string | undefined;
  refusal?: InputError;
};

/** Enough to recognize a database by its pages if its header is lost. */
const headBytes = 1024 * 1024;
const progressIntervalMs = 100;
const snapshotName = /(?:^db|\.db|snapshot[^.]*)(?:\.(?:gz|zst|xz|bz2|lz4|enc|aes))?$/i;
/** The maximum number of entry names retained per category. */
const maxNames = 10_000;

/** Streams a file through its compression and archive layers, and finds the newest snapshot in it by content. */
export async function unpackSnapshot(path: string, options: UnpackOptions): Promise<UnpackResult> {
  const { signal, onProgress } = options;
  let reportedAt = 0;
  const onRead = (bytes: number): void => {
    if (performance.now() - reportedAt < progressIntervalMs) return;
    reportedAt = performance.now();
    onProgress?.(bytes);
  };
  const scan: ArchiveScan = { names: { snapshots: [], unopenable: [], other: [] }, walFiles: 0 };
  // Shared by all databases in an archive, because one is not yet freed when the next is read.
  const budget = { bytes: getMemoryBudget(options.maxMemoryBytes) };
  try {
    const files = openInputFiles(path, { signal, onRead, reportsLinks: options.tap !== undefined });
    for await (const file of options.tap?.(files) ?? files) {
      const probe = await probeFile(file, path, budget, options);
      if (file.entry === undefined && 'state' in probe.snapshot) return { snapshot: probe.snapshot, packed: undefined };
      addCandidate(scan, { ...probe, file, index: scan.names.snapshots.length }, path);
    }
  } catch (error) {
    signal?.throwIfAborted();
    if (!(error instanceof InputError)) throw error;
    if (error.kind === 'refused') scan.refusal = error;
    else scan.fault = error.message;
  }
  return summarizeScan(scan, path);
}

function addCandidate(scan: ArchiveScan, candidate: Candidate, path: string): void {
  const { snapshot, file } = candidate;
  const category = 'state' in snapshot && snapshot.state !== 'damaged' ? snapshot.state : 'snapshots';
  if (category !== 'snapshots') scan.fault ??= candidate.fault;
  else if (scan.best === undefined || rankCandidate(candidate) >= rankCandidate(scan.best)) scan.best = candidate;
  if (scan.names[category].length < maxNames) scan.names[category].push(shorten(file.entry ?? path));
  if (isWalFile(basename(file.entry ?? ''))) scan.walFiles += 1;
}

function summarizeScan(scan: ArchiveScan, path: string): UnpackResult {
  const { names, walFiles, best, fault, refusal } = scan;
  if (best === undefined) return { snapshot: explainMissingSnapshot(scan), packed: undefined };
  const { formats, entry } = best.file;
  const packed = {
    packing: formats,
    entry: entry === undefined ? undefined : shorten(entry),
    unpack: path === standardInput ? undefined : buildUnpackCommand(path, best.file),
    fault: 'state' in best.snapshot ? undefined : (best.fault ?? fault),
    unverified: refusal?.message,
    others: names.snapshots.toSpliced(best.index, 1),
    closed: names.unopenable,
    logFiles: walFiles,
  };
  return { snapshot: best.snapshot, packed };
}

/** The newest file wins, but a file that only has a snapshot's name ranks last. */
const rankCandidate = ({ snapshot, file }: Candidate): number =>
  'state' in snapshot && !hasBoltPages(file.head) ? -1 : (file.mtimeMs ?? 0);

function explainMissingSnapshot({ names, fault, refusal }: ArchiveScan): SnapshotFailure {
  if (fault !== undefined) return failAsDamaged(fault);
  if (refusal !== undefined) return failAsUnopenable(refusal.reason, refusal.fix);
  const advice = 'unpack the archive and the files in it';
  if (names.unopenable.length > 0)
    return failAsUnopenable(`${summarizeNames(names.unopenable)} in it cannot be opened here`, advice);
  const contents = names.other.length === 0 ? 'without files' : `of ${summarizeNames(names.other)}`;
  return failAsOtherFile(`an archive ${contents}`);
}

/** Reads just enough to identify a file. A database is read to its end. */
async function probeFile(
  file: InputFile,
  path: string,
  budget: { bytes: number },
  { signal, onTooLarge }: UnpackOptions,
): Promise<ProbeResult> {
  const { kind, entry, formats } = file;
  if (kind !== undefined && kind.isContainer !== true) {
    const hint = kind.id === 'sqlite' ? ', which K3s uses when it does not run etcd' : '';
    return { snapshot: failAsOtherFile(kind.name + hint) };
  }
  const { head, rest, failure } = await splitHead(file.bytes, signal);
  const [meta] = readMetas(head);
  let snapshot: StreamedDatabase | SnapshotFailure | undefined;
  if (meta !== undefined) {
    const bytes = meta.pageCount * meta.pageBytes;
    const isInMemory = bytes <= budget.bytes;
    if (isInMemory) budget.bytes -= bytes;
    else onTooLarge?.(bytes, buildUnpackCommand(path, file));
    const streamed = await streamDatabase(head, rest, meta, isInMemory);
    snapshot = streamed && ((await detectForeignBolt(streamed.bolt)) ?? streamed);
  }
  snapshot ??= classifyUnknownFile(head, path);
  // A corrupt compressed stream yields garbage, and only fails at its end.
  if ('state' in snapshot && snapshot.state === 'unopenable' && entry === undefined && formats.length > 0)
    for await (const _ of rest);
  const error = failure();
  if (error?.kind === 'refused') return { snapshot: failAsUnopenable(error.reason, error.fix) };
  const fault = error?.message;
  if (!('state' in snapshot) || snapshot.state === 'other') return { snapshot, fault };
  // Empty and unknown files are normal in an archive, and do not count as damaged snapshots.
  if (entry !== undefined && !hasBoltPages(head) && !snapshotName.test(basename(entry).slice(-255)))
    return { snapshot: failAsOtherFile('a file'), fault };
  return { snapshot: fault === undefined ? snapshot : failAsDamaged(fault) };
}

/** Splits off the head of a stream. `rest` ends early on an input error, which `failure` then returns. */
async function splitHead(bytes: AsyncIterable<Buffer>, signal: AbortSignal | undefined) {
  let failure: InputError | undefined;
  async function* readUntilFailure(): AsyncGenerator<Buffer, void> {
    try {
      for await (const chunk of bytes) {
        // One chunk of the file can decompress to gigabytes.
        signal?.throwIfAborted();
        yield chunk;
      }
    } catch (error) {
      signal?.throwIfAborted();
      if (!(error instanceof InputError)) throw error;
      failure = error;
    }
  }
  const rest = readUntilFailure();
  const chunks: Buffer[] = [];
  for (let length = 0; length < headBytes;) {
    const next = await rest.next();
    if (next.done === true) break;
    chunks.push(next.value);
    length += next.value.length;
  }
  return { head: Buffer.concat(chunks), rest, failure: () => failure };
}

/** The bytes of database to keep in memory. etcdoc often runs next to an etcd that needs the rest. */
function getMemoryBudget(maxBytes = 128 * 2 ** 20): number {
  // Not every runtime applies the container limit to `availableMemory`. `constrainedMemory` is 0 without a limit.
  const available = Math.min(process.availableMemory(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  return clamp(available / 4, 8 * 2 ** 20, maxBytes);
}

/** Consumes the stream. Pages need random access, so this buffers either the whole database or only its root page. */
async function streamDatabase(
  head: Buffer,
  rest: AsyncIterable<Buffer>,
  { pageCount, pageBytes, rootPage }: BoltMeta,
  isInMemory: boolean,
): Promise<StreamedDatabase | undefined> {
  const neededBytes = pageCount * pageBytes;
  const from = isInMemory ? 0 : rootPage * pageBytes;
  // The page after the last one shows whether a checksum was there.
  const buffer = Buffer.allocUnsafe((isInMemory ? neededBytes : 0) + pageBytes);
  const verifier = createTrailingChecksum();
  let [fileBytes, filled] = [0, 0];
  const add = (chunk: Buffer): void => {
    if (filled < buffer.length) filled += chunk.subarray(Math.max(0, from - fileBytes)).copy(buffer, filled);
    verifier.add(chunk);
    fileBytes += chunk.length;
  };
  add(head);
  for await (const chunk of rest) add(chunk);
  const parts = [
    { offset: 0, bytes: head },
    { offset: from, bytes: buffer.subarray(0, filled) },
  ];
  const bolt = readBoltFile(parts, getDatabaseBytes(fileBytes));
  const verify = () => (verifier.verify().isValid ? 'right' : 'wrong');
  const checksum = hasChecksum(fileBytes) ? verify() : 'none';
  return bolt && { outline: { fileBytes, neededBytes, pageBytes, checksum, metas: bolt.metas }, bolt, isInMemory };
}

const isArchive = (format: string): boolean => format === 'tar' || format === 'zip';

/** Builds a shell command that extracts into the working directory. For nested archives, it extracts the outer one. */
function buildUnpackCommand(
  path: string,
  { formats: packing, entry = '' }: Pick<InputFile, 'formats' | 'entry'>,
): string {
  const isNested = packing.filter(isArchive).length > 1;
  const formats = isNested ? packing.slice(0, packing.findIndex(isArchive) + 1) : packing;
  const commands = formats.map((format, i) => {
    const file = i > 0 ? '-' : quoteShellArg(path.replace(/^-/, './-'));
    if (!isArchive(format)) return `${format} -dc${i > 0 ? '' : ` ${file}`}`;
    if (isNested) return format === 'tar' ? `tar -xkf ${file}` : `unzip -n ${file}`;
    if (format === 'tar') return `tar -xOf ${file} ${entry.startsWith('-') ? '-- ' : ''}${quoteShellArg(entry)}`;
    // unzip treats the name as a glob.
    return `unzip -p ${file} ${quoteShellArg(entry.replace(/[[*?\\]|^-/g, '\\$&'))}`;
  });
  return commands.join(' | ') + (isNested ? '' : ` > ${findUnusedName()}`);
}

/** A shell redirection would silently overwrite an existing file. */
function findUnusedName(): string {
  for (let count = 1; ; count += 1) {
    const name = count === 1 ? 'unpacked.db' : `unpacked-${count}.db`;
    if (!existsSync(name)) return name;
  }
}
