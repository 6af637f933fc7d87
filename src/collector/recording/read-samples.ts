import * as z from 'zod';
import { internPageShape } from '../../etcd/metrics/parse-metrics.ts';
import type { MetricSet, PageShape } from '../../model/sample/metric-set.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import type { InputFile } from '../../system/input/input-files.ts';
import { errorMessage } from '../../text/errors.ts';
import { memoizeOnce } from '../../util/collections.ts';
import { plural } from '../../util/format.ts';
import { tryParseJson } from '../../util/json.ts';
import { dayMs } from '../../util/time.ts';
import {
  damagedLineAdvice,
  jsonArrayAdvice,
  NotRecordingError,
  type OnRecordingGap,
  openRecordingFiles,
  otherFileAdvice,
  type RecordedLine,
  readRecordedLines,
} from './recording-files.ts';
import {
  bodyLineSchema,
  fromRecordedSample,
  headerLineSchema,
  type RecordingHeader,
  readableFormats,
  recordingFormat,
} from './recording-format.ts';
import { createOrderCheck, type OrderCheck } from './sample-order.ts';
import { createV1Migration } from './v1/migrate-sample.ts';

/**
 * Yields the samples of all files of a recording. Every sample after a missing file carries a notice. With `onGap`, an
 * error after the first sample ends the recording there.
 */
export async function* readSamples(
  path: string,
  skip?: SkipLine,
  onGap?: OnRecordingGap,
): AsyncGenerator<ClusterSample, void> {
  const checkOrder = createOrderCheck();
  let missing = 0;
  let hasSample = false;
  try {
    for await (const { content, missingBefore } of openRecordingFiles(path, onGap)) {
      missing += missingBefore;
      const notice = describeMissingParts(missing);
      if (missingBefore > 0) onGap?.(`${content.name}: ${describeMissingParts(missingBefore)} before it`);
      for await (const sample of readFileSamples(content, skip, onGap, checkOrder)) {
        hasSample = true;
        yield missing === 0 ? sample : addNotice(sample, notice);
      }
    }
  } catch (error) {
    if (onGap === undefined || !hasSample) throw error;
    onGap(errorMessage(error));
  }
}

export const describeMissingParts = (count: number): string =>
  `${plural(count, '# file')} of the recording ${plural(count, 'is', 'are')} missing`;

type SkipLine = (text: string) => boolean;

/** Reads one recording from its start. */
export type ReadRecording = (skip?: SkipLine) => AsyncGenerator<ClusterSample, void>;

const sampleTimePattern = /^\{"sample":\{"at":(\d+),/;

/** Returns the time of each sample (wall ms). Only lines that another program has reformatted are parsed. */
export async function readSampleTimes(read: ReadRecording): Promise<number[]> {
  const times: number[] = [];
  await read((text) => {
    const at = Number(sampleTimePattern.exec(text)?.[1] ?? Object(tryParseJson(text)).sample?.at);
    if (Number.isFinite(at)) times.push(at);
    return true;
  }).next();
  return times;
}

/** Yields the samples from about `from` (wall ms), with their positions. Earlier ones are counted but not parsed. */
export async function* readSamplesFrom(
  read: ReadRecording,
  from: number,
): AsyncGenerator<{ readonly number: number; readonly sample: ClusterSample }, void> {
  let number = 0;
  let hasStarted = false;
  const skip: SkipLine = (text) => {
    if (hasStarted || text.startsWith('{"shape"') || text.startsWith('{"etcdoc"')) return false;
    hasStarted = !(Number(sampleTimePattern.exec(text)?.[1]) < from);
    if (!hasStarted) number += 1;
    return !hasStarted;
  };
  for await (const sample of read(skip)) yield { number: number++, sample };
}

const addNotice = (sample: ClusterSample, notice: string): ClusterSample => ({
  ...sample,
  notices: [...(sample.notices ?? []), notice],
});

/** In a compressed file each sample is held back until the next, so that the last one can report a truncation. */
export async function* readFileSamples(
  content: InputFile,
  skip?: SkipLine,
  onGap?: OnRecordingGap,
  checkOrder: OrderCheck = createOrderCheck(),
): AsyncGenerator<ClusterSample, void> {
  const { name, formats } = content;
  let parseLine: ((line: RecordedLine) => ClusterSample | undefined) | undefined;
  let pending: ClusterSample | undefined;
  let isTruncated = false;
  const onTruncated = () => {
    isTruncated = true;
    onGap?.(`${name}: the recording is truncated, so its end is unknown`);
  };
  try {
    for await (const line of readRecordedLines(content, onTruncated, skip)) {
      const sample = parseLine?.(line);
      parseLine ??= createLineParser(name, parseHeader(name, line), checkOrder, onGap);
      if (sample === undefined) continue;
      if (pending !== undefined) yield pending;
      if (formats.length > 0) pending = sample;
      else yield sample;
    }
  } catch (error) {
    if (pending !== undefined) yield pending;
    throw error;
  }
  if (parseLine === undefined) throw new NotRecordingError(`${name} is empty, not a recording`);
  if (pending !== undefined)
    yield isTruncated ? addNotice(pending, 'the compressed recording is truncated here') : pending;
}

function parseHeader(name: string, { number, value }: RecordedLine): RecordingHeader {
  const { data, error } = headerLineSchema.safeParse(value);
  if (data !== undefined) return data;
  const location = `${name} line ${number}`;
  const { etcdoc: format, sample, shape } = Object(value) as Readonly<Record<string, unknown>>;
  if (readableFormats.some((readable) => readable === format))
    throw new Error(`${location}: ${formatSchemaError(error)}: use the unmodified recording`);
  if (String(format).startsWith('etcdoc/recording/'))
    throw new Error(`${location}: it was recorded by a newer etcdoc: upgrade etcdoc to read it`);
  if (sample !== undefined || shape !== undefined)
    throw new Error(`${location}: the start of the recording is missing: use the whole file`);
  if (Array.isArray(value) && 'etcdoc' in Object(value[0]))
    throw new NotRecordingError(`${location}: ${jsonArrayAdvice}`);
  throw new NotRecordingError(`${location}: not an etcdoc recording: ${otherFileAdvice}`);
}

/** The compiled schema is twice as fast, which repays the compilation after this many lines. */
const linesBeforeCompiling = 50;
const getCompiledSchema = memoizeOnce(() => z.compile(bodyLineSchema));

/** Returns a stateful parser for the lines after a header. It returns undefined for headers and shapes. */
function createLineParser(
  name: string,
  first: RecordingHeader,
  checkOrder: OrderCheck,
  onGap: OnRecordingGap | undefined,
): (line: RecordedLine) => ClusterSample | undefined {
  let header = first;
  let count = 0;
  const shapes = new Map<number, PageShape>();
  const migrate = createV1Migration((id) => shapes.get(Number(id)));
  const toMetricSet = (id: number, values: Float64Array): MetricSet => {
    const shape = shapes.get(id);
    if (shape === undefined) throw new Error(`refers to shape ${id}, which is not defined earlier`);
    if (shape.keys.length !== values.length)
      throw new Error(`has ${values.length} values for ${shape.keys.length} series`);
    return { shape, values };
  };
  const read = (value: unknown): ClusterSample | undefined => {
    const nextHeader = 'etcdoc' in Object(value) ? headerLineSchema.safeParse(value).data : undefined;
    if (nextHeader) {
      const missing = countMissingParts(header, nextHeader);
      if (missing > 0) onGap?.(`${name}: ${describeMissingParts(missing)}`);
      header = nextHeader;
      shapes.clear();
      return undefined;
    }
    if (header.etcdoc !== recordingFormat) migrate(Object(value).sample);
    const { data: body, error } = (++count > linesBeforeCompiling ? getCompiledSchema() : bodyLineSchema).safeParse(
      value,
    );
    if (body === undefined) throw new Error(`${formatSchemaError(error)}: ${damagedLineAdvice}`);
    if ('keys' in body) {
      shapes.set(body.shape, internPageShape(body.keys));
      return undefined;
    }
    if (isInSeconds(body.sample.at, header))
      throw new Error('sample.at is in seconds, not milliseconds: use the unmodified recording');
    const sample = fromRecordedSample(body.sample, toMetricSet);
    checkOrder(sample, header.run ?? header.startedAt);
    return sample;
  };
  return ({ number, value }) => {
    try {
      return read(value);
    } catch (error) {
      throw new Error(`${name} line ${number}: ${(error as Error).message}`);
    }
  };
}

/** Throws if the parts of one run are out of order. */
function countMissingParts({ run, part = 0 }: RecordingHeader, next: RecordingHeader): number {
  const step = next.run === run ? (next.part ?? 0) - part : 0;
  if (step < 0)
    throw new Error('an older part of the recording follows a newer one: concatenate FILE.1, FILE.2, ..., FILE');
  return Math.max(0, step - 1);
}

/** Detects timestamps that another program converted to seconds. No real clock jumps back that far. */
const isInSeconds = (at: number, { startedAt }: RecordingHeader): boolean =>
  startedAt > 1e12 && Math.abs(at * 1000 - startedAt) < 365 * dayMs;

type Issue = { readonly path: readonly PropertyKey[]; readonly message: string; readonly errors?: readonly Issue[][] };

/** Formats the first issue, with the path of its field. */
function formatSchemaError(error: { readonly issues: readonly unknown[] }): string {
  const issue = error.issues[0] as Issue;
  const deepest = issue.errors?.flat().toSorted((a, b) => b.path.length - a.path.length)[0] ?? issue;
  return `${deepest.path.join('.') || 'the line'}: ${deepest.message.replace('Invalid input: ', '')}`;
}
