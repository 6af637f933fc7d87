import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { hasBoltPages } from '../../../etcd/files/bolt/meta.ts';
import { isConfigFile, listFolder } from '../../../etcd/files/list-folder.ts';
import { isWalFile } from '../../../etcd/files/wal-file.ts';
import type { OnRecordingProgress } from '../../../loop/read-recording.ts';
import { describeFileError } from '../../../system/input/input-error.ts';
import { getInputName, type InputFile } from '../../../system/input/input-files.ts';
import { standardInput } from '../../../system/input/open-file.ts';
import { UsageError } from '../../../text/errors.ts';
import { inspectPath } from '../../../tools/inspect/inspect.ts';
import { listUnverifiedData } from '../../../tools/inspect/model/archive.ts';
import type { Inspection } from '../../../tools/inspect/model/inspection.ts';
import type { OnProgress } from '../../../tools/inspect/progress.ts';
import { addEmptyFile } from '../../../tools/inspect/saved/collect.ts';
import { createTextReaders, type TextReaders } from './text-readers.ts';

/** A file or directory that was opened as etcd data. */
export type OpenedPath = {
  readonly inspection: Inspection;
  /** Whether it has the content or the name of a database, snapshot or WAL, or is an archive with such a file. */
  readonly hasData: boolean;
  /** Why the rest of an archive could not be read, with its name. */
  readonly error?: string | undefined;
};

export type Inputs = { readonly opened: readonly OpenedPath[]; readonly texts: TextReaders };

type ReadOptions = {
  readonly walDir: string | undefined;
  readonly trackRead: (path: string) => OnProgress;
  readonly trackRecording: OnRecordingProgress;
};

/** Limits the memory for the summaries of a large backup folder. */
const maxDataPaths = 100;

/** Reads every file once, because a pipe cannot be read again, and passes it to the readers that apply. */
export async function readInputs(
  paths: readonly string[],
  { walDir, trackRead, trackRecording }: ReadOptions,
): Promise<Inputs> {
  const texts = createTextReaders(paths, trackRecording);
  const opened: OpenedPath[] = [];
  const open = async (path: string, { isNamed }: { readonly isNamed: boolean }) => {
    const result = await openPath(path, isNamed, texts, { walDir, onProgress: trackRead(path) });
    if (result !== undefined) opened.push(result);
    return result?.inspection;
  };
  for (const path of paths) {
    const own = await open(path, { isNamed: true });
    if (walDir !== undefined && own?.kind !== 'member')
      throw new UsageError('--wal-dir', 'it applies to a data directory', `${path} is not one`);
    if (path === standardInput || walDir !== undefined || own?.kind === 'unread') continue;
    if (!statSync(path).isDirectory()) continue;
    for (const found of listPaths(path, own !== undefined, texts)) {
      if (opened.length < maxDataPaths) await open(found, { isNamed: false });
      else texts.addUnread(`${path}: it has more than ${maxDataPaths} snapshots: pass fewer at a time`);
    }
  }
  return { opened, texts };
}

/** Backups and old copies inside a data directory have no bearing on whether its member can start. */
function listPaths(directory: string, isDataDirectory: boolean, texts: TextReaders): readonly string[] {
  const { dataPaths, files, gaps } = listFolder(directory);
  for (const gap of gaps) texts.addUnread(gap);
  const paths = files.flatMap(({ path, name, stat }) => {
    if (isConfigFile(name) || name.startsWith('._') || (isDataDirectory && !canBeText(path))) return [];
    if (stat.size > 0 || hasDataName(name)) return [path];
    // The kernel's files have no size, and reading some of them blocks.
    addEmptyFile({ name: path }, texts.scan);
    return [];
  });
  return isDataDirectory ? paths : [...dataPaths, ...paths];
}

const canBeText = (path: string): boolean => /\.(?:log|txt|out|json|ndjson|md)\b|metrics/.test(basename(path));

async function openPath(
  path: string,
  isNamed: boolean,
  texts: TextReaders,
  options: { readonly walDir: string | undefined; readonly onProgress: OnProgress },
): Promise<OpenedPath | undefined> {
  const seen: { hasFiles?: boolean; hasData?: boolean; error?: string } = {};
  async function* tap(files: AsyncIterable<InputFile>): AsyncGenerator<InputFile, void> {
    seen.hasFiles = true;
    try {
      for await (const file of files) {
        const isData = file.kind === undefined && (hasDataName(file.entry ?? file.name) || hasBoltPages(file.head));
        seen.hasData ||= isData;
        yield isData ? file : await texts.read(file, { path, isNamed: isNamed && file.entry === undefined });
      }
    } catch (error) {
      seen.error = `${getInputName(path)}: ${describeFileError(error)}`;
      throw error;
    }
  }
  const inspection = await inspectPath(path, { ...options, tap });
  if (inspection === undefined) return undefined;
  const { packed } = inspection;
  // The other files that cannot be opened are already listed.
  const unverified = packed ? listUnverifiedData({ ...packed, closed: packed.closed.filter(hasDataName) }) : [];
  for (const reason of unverified) texts.addUnread(`${getInputName(path)}: ${reason}`);
  const { hasFiles = false, hasData = false, error } = seen;
  if (inspection.kind !== 'unread' || hasData) return { inspection, hasData: true, error };
  if (isNamed) return { inspection, hasData: !hasFiles, error };
  if (error !== undefined) texts.addUnread(error);
  if (hasFiles) return undefined;
  if (inspection.why.fileType) texts.addSkipped(path);
  else texts.addUnread(`${path}: ${inspection.why.text}`);
  return undefined;
}

/** Rancher's collector writes listings whose names end in "snapshots". */
function hasDataName(path: string): boolean {
  const name = basename(path).slice(-255);
  const dataName =
    /(?:^db|(?<!^thumbs)\.db|snapshot(?:[-_]?\d[^.]*|-[^.]*\d{8})?)(?:\.(?:gz|zst|xz|bz2|lz4|enc|aes))?$/i;
  return dataName.test(name) || isWalFile(name);
}
