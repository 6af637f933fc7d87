import {
  closeSync,
  constants,
  fstatSync,
  fsyncSync,
  lstatSync,
  openSync,
  renameSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { MetricSet, PageShape } from '../../model/sample/metric-set.ts';
import type { ClusterSample, Mark } from '../../model/sample/sample.ts';
import { getErrnoCode } from '../../system/errno.ts';
import { formatJson } from '../../text/clean.ts';
import { describeWriteError } from '../../text/errors.ts';
import { getOrCreate } from '../../util/collections.ts';
import { recordingFormat, toRecordedSample } from './recording-format.ts';

export type RecorderOptions = {
  /** The size at which a file is rotated. Defaults to 64 MiB. */
  readonly maxBytes?: number | undefined;
  /** How many files are retained, including the current one. Defaults to 16. */
  readonly maxFiles?: number | undefined;
  /** Called when a file is rotated or deleted. */
  readonly notify?: ((text: string) => void) | undefined;
};

/**
 * Writes samples to a file that only its owner can read. A recording has the names of the most written keys, but no
 * values or secrets. A full file is rotated to the next free numeric suffix. Files that the recorder did not create are
 * never changed or deleted.
 */
export type Recorder = ReturnType<typeof openRecorder>;

/** Throws if the file exists or cannot be created. Symlinks are not followed. */
export function openRecorder(path: string, options: RecorderOptions = {}) {
  const { maxBytes = 64 * 1024 * 1024, maxFiles = 16, notify = () => {} } = options;
  const run = Date.now();
  let file = createFile(path);
  let isOpen = true;
  let part = 0;
  let bytes = 0;
  let rotatedBytes = 0;
  /** Oldest first. */
  const rotatedFiles: RotatedFile[] = [];
  let problem: string | undefined;
  let marks: Mark[] = [];
  let shapes = new Map<PageShape, number>();

  const writeLine = (line: object) => {
    // One gzip member per line keeps the file readable at any moment, even after a crash.
    const data = path.endsWith('.gz') ? gzipSync(formatJson(line)) : Buffer.from(formatJson(line));
    for (let offset = 0; offset < data.length; ) {
      const count = writeSync(file, data, offset);
      offset += count;
      bytes += count;
    }
  };
  const startFile = () => {
    rotatedBytes += bytes;
    bytes = 0;
    part += 1;
    shapes = new Map();
    writeLine({ etcdoc: recordingFormat, startedAt: Date.now(), run, part });
  };
  const rotate = () => {
    const { ino } = fstatSync(file);
    closeFile();
    const full = { path: renameWithSuffix(path, part), ino };
    try {
      file = openExclusive(path);
    } catch (error) {
      renameSync(full.path, path);
      throw error;
    }
    isOpen = true;
    startFile();
    rotatedFiles.push(full);
    notify(`${path} was full and was rotated to ${full.path}`);
    while (rotatedFiles.length >= maxFiles) deleteFile(rotatedFiles.shift());
  };
  const deleteFile = (oldest: RotatedFile | undefined) => {
    if (oldest === undefined || lstatSync(oldest.path, { throwIfNoEntry: false })?.ino !== oldest.ino) return;
    rmSync(oldest.path);
    notify(`${oldest.path} was deleted: a recording keeps its newest ${maxFiles} files`);
  };
  const shapeId = (set: MetricSet): number => getShapeId(shapes, set, writeLine);
  const closeFile = () => {
    if (!isOpen) return;
    isOpen = false;
    closeSync(file);
  };
  const stopOnError = (work: () => void) => {
    if (problem !== undefined) return;
    try {
      work();
    } catch (error) {
      problem = `recording to ${path} stopped: ${describeWriteError(error)}`;
      try {
        closeFile();
      } catch {
        // The first error is the one to report.
      }
    }
  };

  stopOnError(startFile);
  return {
    path,
    write: (sample: ClusterSample) =>
      stopOnError(() => {
        if (!isOpen) return;
        if (bytes >= maxBytes) rotate();
        const allMarks = [...(sample.marks ?? []), ...marks];
        const marked = allMarks.length === 0 ? sample : { ...sample, marks: allMarks };
        writeLine({ sample: toRecordedSample(marked, shapeId) });
        marks = [];
      }),
    /** Puts a mark into the next sample. */
    mark: (mark: Mark) => {
      marks.push(mark);
    },
    close: () =>
      stopOnError(() => {
        if (isOpen) fsyncSync(file);
        closeFile();
      }),
    /** The total across all files. */
    bytes: () => rotatedBytes + bytes,
    files: () => rotatedFiles.length + 1,
    /** Why the recording stopped, or undefined while it is running. */
    problem: () => problem,
  };
}

/** A whole recording of a few samples, without a file. */
export function formatRecording(samples: readonly ClusterSample[]): string {
  const startedAt = samples[0]?.at ?? Date.now();
  const lines: object[] = [{ etcdoc: recordingFormat, startedAt, run: startedAt, part: 1 }];
  const shapes = new Map<PageShape, number>();
  const shapeId = (set: MetricSet) => getShapeId(shapes, set, (line) => lines.push(line));
  for (const sample of samples) lines.push({ sample: toRecordedSample(sample, shapeId) });
  return lines.map((line) => formatJson(line)).join('');
}

/** Writes the keys of a metrics page the first time that a file needs them. */
const getShapeId = (shapes: Map<PageShape, number>, { shape }: MetricSet, writeLine: (line: object) => void): number =>
  getOrCreate(shapes, shape, () => {
    writeLine({ shape: shapes.size, keys: shape.keys });
    return shapes.size;
  });

type RotatedFile = { readonly path: string; readonly ino: number };

function createFile(path: string): number {
  try {
    return openExclusive(path);
  } catch (error) {
    throw new Error(`cannot record to ${path}: ${describeWriteError(error)}`, { cause: error });
  }
}

function openExclusive(path: string): number {
  const { O_CREAT, O_EXCL, O_NOFOLLOW, O_WRONLY } = constants;
  return openSync(path, O_CREAT | O_EXCL | O_NOFOLLOW | O_WRONLY, 0o600);
}

/** Appends the first free number from `minNumber` to the file's name, and returns the new name. */
function renameWithSuffix(path: string, minNumber: number): string {
  for (let number = minNumber; ; number += 1) {
    const name = `${path}.${number}`;
    try {
      // A rename overwrites its target, so the name is claimed first with an exclusive create.
      closeSync(openExclusive(name));
    } catch (error) {
      if (getErrnoCode(error) === 'EEXIST') continue;
      throw error;
    }
    renameSync(path, name);
    return name;
  }
}
