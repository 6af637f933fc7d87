import { basename, dirname } from 'node:path';
import { hasBoltPages } from '../../collector/etcd-files/bolt/meta.ts';
import { savedOutputHeadLength } from '../../collector/etcd-files/saved-output.ts';
import { isWalFile } from '../../collector/etcd-files/wal-file.ts';
import { describeFileError } from '../../system/input/input-error.ts';
import { type InputFile, openInputFiles } from '../../system/input/input-files.ts';
import { decodeText, isText } from '../../system/input/text.ts';
import type { OnProgress } from '../progress.ts';
import { type WalkEntry, walkDirectory } from '../walk.ts';
import { hasAlarmListName, isLikelySavedOutput, type SavedText } from './detect.ts';

/** What one path contains besides snapshots. */
export type BundleScan = {
  readonly texts: SavedText[];
  /** The parts that could not be read, each with its name and the reason. */
  readonly gaps: string[];
  hasLogs: boolean;
  hasOtherText: boolean;
  /** Whether a file has the content or the name of a database, snapshot or WAL. */
  hasData: boolean;
  bytesLeft: number;
};

const maxFileBytes = 16 * 2 ** 20;

/** Backups and must-gathers have thousands of these. */
const configName = /\.(?:ya?ml|pem|crt|key|conf)$/;

export function createBundleScan(): BundleScan {
  return { texts: [], gaps: [], hasLogs: false, hasOtherText: false, hasData: false, bytesLeft: 4 * maxFileBytes };
}

/** Collects saved output while passing every file on unchanged, because a pipe can be read only once. */
export async function* tapSavedOutput(
  files: AsyncIterable<InputFile>,
  path: string,
  scan: BundleScan,
): AsyncGenerator<InputFile, void> {
  try {
    for await (const file of files) {
      scan.hasData ||= isDataFile(file);
      if (file.kind?.isContainer) scan.gaps.push(`${file.name}: ${file.kind.name} must be unpacked first`);
      const isCandidate = file.kind === undefined && isText(file.head) && !configName.test(file.entry ?? '');
      yield isCandidate ? { ...file, bytes: await scanText(file, scan) } : file;
    }
  } catch (error) {
    scan.gaps.push(`${path}: ${describeFileError(error)}`);
    throw error;
  }
}

export async function scanBundleDirectory(directory: string, scan: BundleScan, onRead?: OnProgress): Promise<void> {
  const walk = walkDirectory(directory, (folder) => !isUnrelatedFolder(folder));
  const files: WalkEntry[] = [];
  let next = walk.next();
  for (; !next.done; next = walk.next()) if (next.value.stat.isFile()) files.push(next.value);
  if (next.value.isTruncated) scan.gaps.push(`${directory}: it has too many files to search them all`);
  for (const path of next.value.denied) scan.gaps.push(`${path}: permission denied`);
  for (const { path, stat } of files.toReversed()) {
    // The kernel's files have no size, and reading some of them blocks.
    if (stat.size === 0) addText({ name: path, text: '' }, scan);
    else if (!configName.test(path)) await scanFile(path, scan, onRead);
  }
}

/** These hold most files of a must-gather or sos report. */
const isUnrelatedFolder = ({ name, path }: WalkEntry): boolean =>
  /^(?:cluster-scoped-resources|proc|sys|node_modules|\.git)$/.test(name) ||
  (basename(dirname(path)) === 'namespaces' && !/etcd|kube-system/.test(name));

async function scanFile(path: string, scan: BundleScan, onRead: OnProgress | undefined): Promise<void> {
  try {
    for await (const file of tapSavedOutput(openInputFiles(path, { onRead }), path, scan)) {
      if (!isDataFile(file)) continue;
      // Stop here, so that a folder of backups is not decompressed.
      scan.gaps.push(`${path}: to verify etcd data, pass its own path`);
      return;
    }
  } catch {
    // The tap has recorded the error as a gap.
  }
}

/** Rancher's collector writes listings whose names end in "snapshots". */
function isDataFile({ name, entry = name, head, kind }: InputFile): boolean {
  const base = basename(entry).slice(-255);
  const hasName = /^db$|\.db\b|snapshot(?:[-_]?\d[^.]*|-[^.]*\d{8})?$/i.test(base) || isWalFile(base);
  return kind === undefined && (hasName || hasBoltPages(head));
}

/** A line of the server's log, but not one of the warnings that etcdctl prints. */
const serverLogLine =
  /"caller":"(?:etcdserver|etcdmain|embed|mvcc|rafthttp|wal|traceutil)\/|"logger":"raft"|\d [INWEC] \| /;

/** Reads the head of a text, and all of it if it is saved output. Returns the whole stream again. */
async function scanText({ name, bytes }: InputFile, scan: BundleScan): Promise<AsyncIterable<Buffer>> {
  const source = bytes[Symbol.asyncIterator]();
  const chunks: Buffer[] = [];
  let length = 0;
  let end: { readonly error?: unknown } | undefined;
  async function readUpTo(limit: number): Promise<string> {
    try {
      while (end === undefined && length <= limit) {
        const next = await source.next();
        if (next.done === true) end = {};
        else {
          chunks.push(next.value);
          length += next.value.length;
        }
      }
    } catch (error) {
      end = { error };
      scan.gaps.push(`${name}: ${describeFileError(error)}`);
    }
    return decodeText(Buffer.concat(chunks, Math.min(length, limit)));
  }
  let text = await readUpTo(savedOutputHeadLength);
  if (end === undefined && isLikelySavedOutput(text, name)) {
    const limit = Math.min(maxFileBytes, scan.bytesLeft);
    text = await readUpTo(limit);
    if (length > limit) scan.gaps.push(`${name}: it is too large to read in full`);
  }
  if (length > 0 || end?.error === undefined) addText({ name, text }, scan);
  return (async function* replay() {
    yield* chunks;
    if (end?.error !== undefined) throw end.error;
    yield* { [Symbol.asyncIterator]: () => source };
  })();
}

function addText({ name, text: content }: SavedText, scan: BundleScan): void {
  scan.hasLogs ||= serverLogLine.test(content);
  if (isLikelySavedOutput(content, name) || (content === '' && hasAlarmListName(name))) {
    scan.texts.push({ name, text: content });
    scan.bytesLeft = Math.max(savedOutputHeadLength, scan.bytesLeft - content.length);
  } else scan.hasOtherText = true;
}
