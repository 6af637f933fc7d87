import { createWriteStream, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip, gunzipSync } from 'node:zlib';

/** 91 minutes of a real Kubernetes control plane, with reboots, a runaway writer and a loss of quorum. */
export const kubernetesRecording = join(
  import.meta.dirname,
  '../../../test/fixtures/recordings/maintenance/maintenance-hour.ndjson.gz',
);

export const hourMs = 3_600_000;
const samplesPerHour = 1_800;

/**
 * Writes a gzipped recording that repeats the first hour of the Kubernetes recording, and returns its start time. Times
 * and counters continue across each repetition, so the model sees no gap, restart or rollback there. It edits the JSON
 * directly, so that the file stays readable by older releases.
 */
export async function writeLongRecording(file: string, hours: number): Promise<number> {
  const lines = gunzipSync(readFileSync(kubernetesRecording)).toString().trimEnd().split('\n');
  const isSample = (line: string) => line.startsWith('{"sample"');
  const preamble = lines.filter((line) => !isSample(line));
  const hour = lines.filter(isSample).slice(0, samplesPerHour);
  const shapes: Shapes = new Map(preamble.map((line) => JSON.parse(line)).map(({ shape, keys }) => [shape, keys]));
  const first = parseSample(hour[0]);

  function* repeat(): Generator<string> {
    yield `${preamble.join('\n')}\n`;
    let last: Sample | undefined;
    for (let count = 0; count < hours; count += 1) {
      const shift = last && createShift(first, last, count * hourMs, shapes);
      const samples = hour.map(parseSample);
      if (shift) samples.forEach(shift);
      last = samples.at(-1);
      yield samples.map((sample) => `${JSON.stringify({ sample })}\n`).join('');
    }
  }
  await pipeline(repeat, createGzip({ level: 1 }), createWriteStream(file));
  return first.at;
}

const statusCounters = ['term', 'raftIndex', 'appliedIndex', 'revision'] as const;
const startTime = 'process_start_time_seconds';
/** These series count for the whole cluster and survive a restart. */
const clusterCounter = /^etcd_(debugging_mvcc_(current|compact)_revision|server_proposals_(committed|applied)_total)$/;
/** These series restart from zero with the process. The exceptions are gauges. */
const processCounter = /^(?!.*(keys|watcher|in_progress)_total)\w+_(total|bucket|count|sum)(\{|$)/;

type Shapes = ReadonlyMap<number, readonly string[]>;

/** The recorded fields that change with time. */
type Sample = {
  at: number;
  mono: number;
  members: Member[];
  writes?: { index?: number; nodes?: { cordonedAt?: number }[] };
};

type Member = {
  id: string;
  status?: Record<(typeof statusCounters)[number], string>;
  metrics?: { mono: number; shape: number; values: (number | null)[] };
  linearizable?: { at: number };
};

const parseSample = (line = ''): Sample => JSON.parse(line).sample;

/** Returns a function that edits a sample of the original hour, which starts with `first`, to continue from `last`. */
function createShift(first: Sample, last: Sample, ms: number, shapes: Shapes): (sample: Sample) => void {
  const growth = (name: (typeof statusCounters)[number]) =>
    Number(last.members[0]?.status?.[name]) - Number(first.members[0]?.status?.[name]);
  // The hour starts and ends with different leaders, so each repetition adds an election.
  const offsets = statusCounters.map((name) => [name, growth(name) + (name === 'term' ? 1 : 0)] as const);
  const seriesShifts = new Map(
    first.members.map((member) => {
      const atEnd = last.members.find(({ id }) => id === member.id);
      return [member.id, createSeriesShift(readSeries(member, shapes), readSeries(atEnd, shapes), ms)];
    }),
  );
  const shiftMember = ({ id, status, metrics, linearizable }: Member) => {
    if (linearizable) linearizable.at += ms;
    if (status) for (const [name, offset] of offsets) status[name] = String(Number(status[name]) + offset);
    if (metrics === undefined) return;
    metrics.mono += ms;
    metrics.values = seriesShifts.get(id)?.(shapes.get(metrics.shape) ?? [], metrics.values) ?? metrics.values;
  };
  return (sample) => {
    sample.at += ms;
    sample.mono += ms;
    sample.members.forEach(shiftMember);
    if (sample.writes?.index !== undefined) sample.writes.index += growth('raftIndex');
    for (const node of sample.writes?.nodes ?? []) if (node.cordonedAt !== undefined) node.cordonedAt += ms;
  };
}

type Series = ReadonlyMap<string, number>;

function readSeries(member: Member | undefined, shapes: Shapes): Series {
  if (member?.metrics === undefined) throw new Error('the hour must start and end with metrics of every member');
  const { shape, values } = member.metrics;
  return new Map(shapes.get(shape)?.map((key, index) => [key, values[index] ?? 0]));
}

/** The process that runs at the start of the hour continues the one that ran at the end of the previous hour. */
function createSeriesShift(first: Series, last: Series, ms: number) {
  const growth = (key: string) => (last.get(key) ?? 0) - (first.get(key) ?? 0);
  const shiftValue = (key: string, value: number | null, isContinued: boolean): number | null => {
    if (value === null) return null;
    if (key === startTime) return value + (isContinued ? growth(key) : ms / 1000);
    if (key.endsWith('_compaction_last')) return value > 0 ? value + ms / 1000 : value;
    return clusterCounter.test(key) || (isContinued && processCounter.test(key)) ? value + growth(key) : value;
  };
  return (keys: readonly string[], values: readonly (number | null)[]): (number | null)[] => {
    const isContinued = values[keys.indexOf(startTime)] === first.get(startTime);
    return keys.map((key, index) => shiftValue(key, values[index] ?? null, isContinued));
  };
}
