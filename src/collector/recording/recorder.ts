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
import type { MetricSet, Shape } from '../../model/sample/metric-set.ts';
import type { ClusterSample, Mark } from '../../model/sample/sample.ts';
import { jsonText } from '../../text/clean.ts';
import { writeErrorText } from '../../text/errors.ts';
import { recordingFormat, toRecorded } from './recording-format.ts';

export type RecorderOptions = {
  /** When a file has this many bytes, the next one is begun (64 MiB). */
  readonly maxBytes?: number | undefined;
  /** The most files of one recording, the present one included (16). The oldest is deleted when there are more. */
  readonly maxFiles?: number | undefined;
  /** Called with one sentence when a file is full, and when one is deleted. */
  readonly tell?: ((text: string) => void) | undefined;
};

/**
 * Writes samples to a file that only its owner can read. It holds no values and no secrets; of keys the names of those that are written most.
 * When the file is full it is renamed to the same name with the next free number, and a new file is begun under the given name. Files of others are
 * never changed or deleted.
 */
export type Recorder = ReturnType<typeof openRecorder>;

/** Begins a recording. Throws one sentence when the file exists or cannot be created. Links are not followed. */
export function openRecorder(path: string, options: RecorderOptions = {}) {
  const { maxBytes = 64 * 1024 * 1024, maxFiles = 16, tell = () => {} } = options;
  const run = Date.now();
  let file = create(path);
  let open = true;
  let part = 0;
  let bytes = 0;
  let bytesBefore = 0;
  /** The files that are full, the oldest first. */
  const fullFiles: FullFile[] = [];
  let problem: string | undefined;
  let marks: Mark[] = [];
  let shapes = new Map<Shape, number>();

  const writeLine = (line: object) => {
    // One gzip member per line keeps the file readable at any moment, even after a crash.
    const data = path.endsWith('.gz') ? gzipSync(jsonText(line)) : Buffer.from(jsonText(line));
    for (let done = 0; done < data.length; ) {
      const count = writeSync(file, data, done);
      done += count;
      bytes += count;
    }
  };
  const begin = () => {
    bytesBefore += bytes;
    bytes = 0;
    part += 1;
    shapes = new Map();
    writeLine({ etcdoc: recordingFormat, startedAt: Date.now(), run, part });
  };
  const rotate = () => {
    const { ino } = fstatSync(file);
    open = false;
    closeSync(file);
    const full = { path: renameToFree(path, part), ino };
    try {
      file = openNew(path);
    } catch (error) {
      renameSync(full.path, path);
      throw error;
    }
    open = true;
    begin();
    fullFiles.push(full);
    tell(`${path} was full and was rotated to ${full.path}`);
    while (fullFiles.length >= maxFiles) drop(fullFiles.shift());
  };
  const drop = (oldest: FullFile | undefined) => {
    if (oldest === undefined || lstatSync(oldest.path, { throwIfNoEntry: false })?.ino !== oldest.ino) return;
    rmSync(oldest.path);
    tell(`${oldest.path} was deleted: a recording keeps its newest ${maxFiles} files`);
  };
  const shapeId = ({ shape }: MetricSet): number => {
    const known = shapes.get(shape);
    if (known !== undefined) return known;
    const id = shapes.size;
    writeLine({ shape: id, keys: shape.keys });
    shapes.set(shape, id);
    return id;
  };
  const end = () => {
    if (!open) return;
    open = false;
    closeSync(file);
  };
  const guarded = (work: () => void) => {
    if (problem !== undefined) return;
    try {
      work();
    } catch (error) {
      problem = `recording to ${path} stopped: ${writeErrorText(error)}`;
      try {
        end();
      } catch {
        // The first error is the one to report.
      }
    }
  };

  guarded(begin);
  return {
    path,
    write: (sample: ClusterSample) =>
      guarded(() => {
        if (!open) return;
        if (bytes >= maxBytes) rotate();
        const all = [...(sample.marks ?? []), ...marks];
        writeLine({ sample: toRecorded(all.length === 0 ? sample : { ...sample, marks: all }, shapeId) });
        marks = [];
      }),
    /** Puts a mark into the next sample. */
    mark: (mark: Mark) => {
      marks.push(mark);
    },
    close: () =>
      guarded(() => {
        if (open) fsyncSync(file);
        end();
      }),
    /** The bytes written, in all files together. */
    bytes: () => bytesBefore + bytes,
    files: () => fullFiles.length + 1,
    /** Why the recording has stopped, in one sentence; undefined while it goes on. */
    problem: () => problem,
  };
}

type FullFile = { readonly path: string; readonly ino: number };

function create(path: string): number {
  try {
    return openNew(path);
  } catch (error) {
    throw new Error(`cannot record to ${path}: ${writeErrorText(error)}`, { cause: error });
  }
}

function openNew(path: string): number {
  const { O_CREAT, O_EXCL, O_NOFOLLOW, O_WRONLY } = constants;
  return openSync(path, O_CREAT | O_EXCL | O_NOFOLLOW | O_WRONLY, 0o600);
}

/** Renames the file to its name with the first free number from `least` on, and returns the new name. */
function renameToFree(path: string, least: number): string {
  for (let number = least; ; number += 1) {
    const name = `${path}.${number}`;
    try {
      // Renaming replaces an existing file. By creating it first, we know that it is ours.
      closeSync(openNew(name));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EEXIST') continue;
      throw error;
    }
    renameSync(path, name);
    return name;
  }
}
