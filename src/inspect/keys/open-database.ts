import { closeSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type BoltFile, readBoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import { databaseBytes } from '../../collector/etcd-files/snapshot-checksum.ts';
import { formatBytes } from '../../model/basics/format.ts';
import { someOf } from '../../model/files/packed.ts';
import { type FileFix, InputError } from '../../system/input/input-error.ts';
import { openRegular } from '../../system/regular-file.ts';
import { UsageError } from '../../text/errors.ts';
import { noSnapshotLine } from '../snapshot/no-snapshot.ts';
import { otherProgramAt } from '../snapshot/read-snapshot.ts';
import { type UnpackOptions, unpackSnapshot } from '../snapshot/unpack-snapshot.ts';

/** The database that a path means: the file itself, or the one in a data directory. Undefined for a directory without one. */
export function databaseIn(path: string): string | undefined {
  if (!statSync(path).isDirectory()) return path;
  const places = ['member/snap/db', 'snap/db', 'db'].map((inside) => join(path, inside));
  return places.find((place) => statSync(place, { throwIfNoEntry: false })?.isFile());
}

export type OpenedDatabase = Disposable & {
  readonly bolt: BoltFile;
  /** Why something may be missing in what was read. */
  readonly problem: () => string | undefined;
};

/** `ofAnyProgram`: a plain database of bolt need not be etcd's. */
type OpenOptions = UnpackOptions & { readonly ofAnyProgram?: boolean | undefined };

/** Opens a database or a snapshot, to be read once. A packed one is held in memory, or refused with the command that unpacks it. */
export async function openDatabase(path: string, options: OpenOptions): Promise<OpenedDatabase> {
  const other = options.ofAnyProgram ? undefined : await otherProgramAt(path);
  if (other !== undefined) throw new UsageError(path, noSnapshotLine(other));
  const { handle, bytes } = openRegular(path);
  const close = () => closeSync(handle);
  const bolt = readBoltFile(handle, databaseBytes(bytes));
  if (bolt !== undefined) return { bolt, problem: () => problemOf(bolt, path, false), [Symbol.dispose]: close };
  close();
  return await openPacked(path, options);
}

/** The cause keeps the command apart from the reason, so that a report can print it as a step. */
function withFix(reason: string, fix: FileFix): UsageError {
  const cause = new InputError('refused', reason, fix);
  return Object.assign(new UsageError(cause.message), { cause });
}

async function openPacked(path: string, options: UnpackOptions): Promise<OpenedDatabase> {
  const onLarge = (bytes: number, unpack: string): never => {
    const what = `the snapshot in it is ${formatBytes(bytes)}, too large to hold in memory`;
    throw withFix(`${path}: ${what}`, { where: 'unpack it first', command: unpack });
  };
  const { found, packed } = await unpackSnapshot(path, { ...options, onLarge });
  if (packed !== undefined && packed.others.length > 0) {
    const what = `it contains several snapshots (${someOf([packed.entry ?? '', ...packed.others])})`;
    const where = 'unpack the one that you need first';
    throw packed.unpack === undefined
      ? new UsageError(path, what, where)
      : withFix(`${path}: ${what}`, { where, command: packed.unpack });
  }
  if ('state' in found) {
    const [step] = found.steps;
    if (typeof step !== 'object' || step.where === undefined) throw new UsageError(path, noSnapshotLine(found));
    throw withFix(`${path}: ${found.text}`, { ...step, where: step.where });
  }
  const { bolt, outline } = found;
  const isDamaged = outline.checksum === 'wrong' || (outline.checksum === 'none' && packed?.fault !== undefined);
  return { bolt, problem: () => problemOf(bolt, path, isDamaged), [Symbol.dispose]: () => {} };
}

function problemOf(bolt: BoltFile, path: string, isDamaged: boolean): string | undefined {
  if (bolt.hasChanged())
    return `a running etcd wrote to ${path} meanwhile: take a snapshot (etcdoc snapshot FILE) and read that`;
  return isDamaged || bolt.faults().count > 0 ? `${path} is damaged: run etcdoc inspect for details` : undefined;
}
