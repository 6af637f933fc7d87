import { basename } from 'node:path';
import { isConfigFile } from '../../../etcd/files/list-folder.ts';
import type { LogEvidence } from '../../../logs/evidence.ts';
import { bundleFiles, bundleReports } from '../../../logs/sources/bundle-layout.ts';
import type { OnRecordingProgress } from '../../../loop/read-recording.ts';
import { formatStep } from '../../../model/core/step.ts';
import { createFileKindError } from '../../../system/input/file-kinds.ts';
import { createFailingStream, describeFileError } from '../../../system/input/input-error.ts';
import type { InputFile } from '../../../system/input/input-files.ts';
import { decodeText, isText } from '../../../system/input/text.ts';
import {
  addEmptyFile,
  type BundleScan,
  collectSavedOutput,
  createBundleScan,
} from '../../../tools/inspect/saved/collect.ts';
import { shorten } from '../../../util/shorten.ts';
import type { LogReader } from './log-part.ts';
import type { RecordingPart } from './recording-part.ts';
import type { SavedJsonReport } from './report-part.ts';

/** `path` is the file or archive on disk. `isNamed` means that the user named this very file. */
type FileOrigin = { readonly path: string; readonly isNamed: boolean };

type SeenFile = {
  readonly isEmpty?: boolean;
  readonly isText?: boolean;
  /** Whether it should be etcd's log, so that it must not be skipped. */
  readonly isExpectedLog?: boolean;
};

export type TextResults = {
  readonly log: LogEvidence | undefined;
  readonly recordings: readonly RecordingPart[];
  readonly reports: readonly SavedJsonReport[];
  /** The files of the recordings and reports, and those that are listed as unread. */
  readonly used: ReadonlySet<string>;
  /** All files other than etcd's data and config files. */
  readonly files: ReadonlyMap<string, SeenFile>;
  /** The path on disk of each file that was read, by name. For an archive entry, it is that of the archive. */
  readonly diskPaths: ReadonlyMap<string, string>;
  readonly unread: readonly string[];
};

export type TextReaders = {
  readonly scan: BundleScan;
  /** Returns the file. If a reader has consumed it, only its head is left. */
  readonly read: (file: InputFile, origin: FileOrigin) => Promise<InputFile>;
  readonly addUnread: (text: string) => void;
  readonly addSkipped: (name: string) => void;
  readonly finish: () => Promise<TextResults>;
};

/** These bound the memory for an archive of countless files. */
const [maxFiles, maxUnread, maxParts] = [50_000, 1000, 20];
const maxReportBytes = 16 * 2 ** 20;

const isRepeatedReport = (name: string): boolean => bundleReports.has(name) && name !== bundleFiles.diagnosticsJson;

/**
 * Matches `etcd.log.1`, a container's `etcd/0.log` and the pod logs of Rancher's collector. If a pod has never
 * restarted, its `-previous` file has only an error of kubectl.
 */
const etcdLogName =
  /(?:^|\/)(?:etcd(?:[-_]?\d+)?\.log|etcd\/\d+\.log|kube-system-etcd-(?!backup|snapshot|defrag|[^/]*-previous$))[^/]*$/;

/** These can hold a log or a ticket. */
const documentKinds: ReadonlySet<string> = new Set(['journal', 'utf-32', 'rtf', 'pdf']);

/** Each reader is loaded when its first file arrives, so that verifying a snapshot loads none. */
export function createTextReaders(paths: readonly string[], trackRecording: OnRecordingProgress): TextReaders {
  const scan = createBundleScan();
  const files = new Map<string, SeenFile>();
  const diskPaths = new Map<string, string>();
  const [used, unread] = [new Set<string>(), new Set<string>()];
  const recordings = new Map<string, { readonly part: RecordingPart; readonly number: number }>();
  const partNumbers = new Map<string, Set<number>>();
  const reports: SavedJsonReport[] = [];
  let logReader: LogReader | undefined;
  const addUnread = (text: string) => void (unread.size < maxUnread && unread.add(shorten(text)));
  const readOwnFile = async (file: InputFile, origin: FileOrigin, own: OwnFile) => {
    used.add(file.name);
    const earlier = own.kind === 'recording' ? recordings.get(own.run) : undefined;
    if (recordings.size + reports.length >= maxParts && earlier === undefined)
      return addUnread(`${file.name}: there are more than ${maxParts} recordings and reports: pass fewer at a time`);
    if (own.kind === 'report') {
      const report = await readReport(file, origin);
      return typeof report === 'string' ? addUnread(report) : void reports.push(report);
    }
    if (!origin.isNamed) partNumbers.getOrInsertComputed(own.run, () => new Set()).add(own.number);
    // The last part of a rotated recording has its end, so an earlier one is only verified.
    if (own.number < (earlier?.number ?? 0))
      return (await import('./recording-part.ts')).verifyRecording(file, addUnread);
    const { part, error } = await inspectRecording(file, origin, addUnread, trackRecording);
    if (part !== undefined) recordings.set(own.run, { part, number: own.number });
    if (error !== undefined) addUnread(error);
  };
  const reject = (name: string, { isNamed }: FileOrigin, error: unknown) => {
    // A file that the user named gets a report of its own, with the remedy.
    if (isNamed) return;
    addUnread(`${name}: ${describeFileError(error)}`);
    used.add(name);
  };
  /** A file also has no head if its first read failed. */
  const readEmptyFile = async (file: InputFile, origin: FileOrigin): Promise<InputFile> => {
    try {
      for await (const _ of file.bytes);
      files.set(file.name, { isEmpty: true, isText: true });
      addEmptyFile(file, scan);
      return file;
    } catch (error) {
      reject(file.name, origin, error);
      return { ...file, bytes: createFailingStream(error) };
    }
  };
  const readText = async (file: InputFile, origin: FileOrigin) => {
    const own = identifyOwnFile(file);
    if (own !== undefined) return readOwnFile(file, origin, own);
    logReader ??= (await import('./log-part.ts')).openLogReader(paths, (content) => collectSavedOutput(content, scan));
    // A ticket can have both a log and the output of a command.
    await logReader.read(file);
  };
  return {
    scan,
    addUnread,
    addSkipped: (name) => void files.set(name, {}),
    async read(file, origin) {
      const { name, entry = name, kind, head } = file;
      if (!origin.isNamed && (isConfigFile(entry) || isRepeatedReport(basename(entry)))) return file;
      if (files.size >= maxFiles) {
        addUnread(`${origin.path}: only the first ${maxFiles} files were read: unpack it and pass a part`);
        return file;
      }
      diskPaths.set(name, origin.path);
      if (head.length === 0) return readEmptyFile(file, origin);
      const isExpectedLog = (paths.length > 1 || !origin.isNamed) && etcdLogName.test(entry);
      files.set(name, { isText: kind === undefined && isText(head), isExpectedLog });
      if (kind !== undefined) {
        if (kind.isContainer || documentKinds.has(kind.id)) reject(name, origin, createFileKindError(kind));
        return file;
      }
      let isConsumed = false;
      async function* consume(): AsyncGenerator<Buffer, void> {
        isConsumed = true;
        yield* file.bytes;
      }
      await readText({ ...file, bytes: consume() }, origin);
      return isConsumed ? { ...file, bytes: replayHead(head) } : file;
    },
    async finish() {
      const log = await logReader?.finish();
      for (const gap of [...(log?.read.failures ?? []), ...scan.gaps]) addUnread(formatStep(gap));
      for (const [run, numbers] of partNumbers) {
        const missing = Math.max(...numbers) - Math.min(...numbers) + 1 - numbers.size;
        if (missing > 0)
          addUnread(
            `${recordings.get(run)?.part.path ?? paths[0]}: ${(await import('./recording-part.ts')).describeMissingParts(missing)}`,
          );
      }
      return {
        log,
        recordings: [...recordings.values()].map(({ part }) => part),
        reports,
        used,
        files,
        diskPaths,
        unread: [...unread],
      };
    },
  };
}

async function* replayHead(head: Buffer): AsyncGenerator<Buffer, void> {
  yield head;
}

/** `run` is the same for all parts of a rotated recording. */
type OwnFile =
  { readonly kind: 'report' } | { readonly kind: 'recording'; readonly run: string; readonly number: number };

function identifyOwnFile({ name, head }: InputFile): OwnFile | undefined {
  const start = isText(head.subarray(0, 16)) ? decodeText(head.subarray(0, 512)) : '';
  if (/^\s*\{\s*"schema": *"etcdoc\.(?:check|diagnose)\/v1"/.test(start)) return { kind: 'report' };
  const [header] = /^\s*[[\s]*\{[^{}]*"etcdoc": *"etcdoc\/recording\/[^{}]*/m.exec(start) ?? [];
  if (header === undefined) return undefined;
  const readNumber = (field: string) => new RegExp(`"${field}": *(\\d+)`).exec(header)?.[1];
  return { kind: 'recording', run: readNumber('run') ?? name, number: Number(readNumber('part') ?? 1) };
}

async function inspectRecording(
  file: InputFile,
  { path, isNamed }: FileOrigin,
  onGap: (text: string) => void,
  onProgress: OnRecordingProgress,
) {
  const { assessRecording, readFileSamples, readSamples } = await import('./recording-part.ts');
  // A regular file can have rotated parts next to it.
  const samples =
    isNamed && file.mtimeMs !== undefined
      ? readSamples(path, undefined, onGap)
      : readFileSamples(file, undefined, onGap);
  return assessRecording(samples, file.name, path, onProgress);
}

/** Returns the report, or the reason why it is unreadable. */
async function readReport({ name, entry, bytes }: InputFile, { path }: FileOrigin): Promise<SavedJsonReport | string> {
  const chunks: Buffer[] = [];
  let length = 0;
  try {
    for await (const chunk of bytes) {
      length += chunk.length;
      if (length > maxReportBytes) return `${name}: it is too large for a report of etcdoc`;
      chunks.push(chunk);
    }
  } catch (error) {
    return `${name}: ${describeFileError(error)}`;
  }
  const results = (await import('./report-part.ts')).parseJsonReport(decodeText(Buffer.concat(chunks)));
  return results.length > 0
    ? { name, entry, path, results }
    : `${name}: it is a report of etcdoc, but truncated or edited`;
}
