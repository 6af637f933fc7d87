import { gzipSync } from 'node:zlib';
import type { MetricSet, PageShape } from '../../model/sample/metric-set.ts';
import type { ClusterSample, Mark } from '../../model/sample/sample.ts';
import { createWriteQueue } from '../../system/guarded-fs/write-queue.ts';
import { formatJson } from '../../text/clean.ts';
import { describeWriteError } from '../../text/errors.ts';
import { plural } from '../../util/format.ts';
import { recordingFormat, toRecordedSample } from './recording-format.ts';
import { openRotatingFile } from './rotating-file.ts';

export type RecorderOptions = {
  /** The size at which a file is rotated. Defaults to 64 MiB. */
  readonly maxBytes?: number | undefined;
  /** How many files are retained, including the current one. Defaults to 16. */
  readonly maxFiles?: number | undefined;
  /** How much can wait for the disk before samples are dropped. */
  readonly maxQueuedBytes?: number | undefined;
  /** Called when a file is rotated or deleted, and after samples were dropped. */
  readonly notify?: ((text: string) => void) | undefined;
};

/**
 * Writes samples in the background, to a file that only its owner can read. A recording has the names of the most
 * written keys, but no values or secrets.
 */
export type Recorder = {
  readonly path: string;
  /** Never waits. While the queue is full, it drops the sample and keeps only its marks. */
  readonly write: (sample: ClusterSample) => void;
  /** Puts a mark into the next sample. */
  readonly mark: (mark: Mark) => void;
  readonly flush: () => Promise<unknown>;
  /** Resolves once the queued samples are on the disk. */
  readonly close: () => Promise<void>;
  /** The total across all files. */
  readonly bytes: () => number;
  readonly files: () => number;
  readonly isDropping: () => boolean;
  /** Why the recording stopped, or undefined while it is running. */
  readonly problem: () => string | undefined;
};

/** Rejects if the file exists or cannot be created. Symlinks are not followed. */
export async function openRecorder(path: string, options: RecorderOptions = {}): Promise<Recorder> {
  const { maxBytes = 64 * 1024 * 1024, maxFiles = 16, notify = () => {} } = options;
  const run = Date.now();
  const file = await openRotatingFile(path, maxFiles, notify).catch((error: unknown) => {
    throw new Error(`cannot record to ${path}: ${describeWriteError(error)}`, { cause: error });
  });
  const queue = createWriteQueue(options.maxQueuedBytes);
  let closing: Promise<void> | undefined;
  let part = 0;
  /** Includes the queued bytes. */
  let partBytes = 0;
  let writtenBytes = 0;
  let problem: string | undefined;
  let marks: Mark[] = [];
  let shapes = new Map<PageShape, number>();
  /** The samples that were dropped since the last queued one. */
  let gap: { readonly at: number; count: number } | undefined;

  const stop = (error: unknown) => {
    problem ??= `recording to ${path} stopped: ${describeWriteError(error)}`;
  };

  const enqueue = (bytes: number, work: () => Promise<void>) =>
    void queue.add(bytes, async () => {
      if (problem === undefined) await work().catch(stop);
    });

  const writeLine = (line: object) => {
    // One gzip member per line keeps the file readable at any moment, even after a crash.
    const data = path.endsWith('.gz') ? gzipSync(formatJson(line)) : Buffer.from(formatJson(line));
    partBytes += data.length;
    enqueue(data.length, async () => {
      await file.write(data);
      writtenBytes += data.length;
    });
  };

  const startPart = () => {
    if (part > 0) enqueue(0, file.rotate);
    partBytes = 0;
    part += 1;
    shapes = new Map();
    writeLine({ etcdoc: recordingFormat, startedAt: Date.now(), run, part });
  };

  const endGap = () => {
    if (gap === undefined) return;
    const text = `the recording lacks ${plural(gap.count, '# sample')}, because its disk was not responding`;
    marks.unshift({ at: gap.at, text });
    notify(`${path}: ${text}`);
    gap = undefined;
  };

  startPart();
  return {
    path,
    write: (sample: ClusterSample): void => {
      if (closing !== undefined || problem !== undefined) return;
      marks.push(...(sample.marks ?? []));
      if (queue.isFull()) {
        gap ??= { at: sample.at, count: 0 };
        gap.count += 1;
        return;
      }
      endGap();
      if (partBytes >= maxBytes) startPart();
      const marked = marks.length === 0 ? sample : { ...sample, marks };
      writeLine({ sample: toRecordedSample(marked, (set) => getShapeId(shapes, set, writeLine)) });
      marks = [];
    },
    mark: (mark: Mark) => {
      marks.push(mark);
    },
    flush: queue.flush,
    close: (): Promise<void> => {
      endGap();
      closing ??= queue.add(0, file.close).catch(stop);
      return closing;
    },
    bytes: () => writtenBytes,
    files: file.countFiles,
    isDropping: () => gap !== undefined,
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
  shapes.getOrInsertComputed(shape, () => {
    writeLine({ shape: shapes.size, keys: shape.keys });
    return shapes.size;
  });
