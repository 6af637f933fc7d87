import type { Shape } from '../sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import type { WritesSample } from '../sample/writes-sample.ts';
import { createClusterChanges } from './cluster-changes.ts';
import { Columns } from './column.ts';
import { Moment, type Timeline } from './moment.ts';
import { SampleStore } from './sample-store.ts';

/** One hour of seven members, polled every two seconds. */
const defaultMemberSamples = 1800 * 7;

/** Nearly three times what such an hour takes, so that only members with very large metrics pages reach it. */
const mostHistoryBytes = 96 * 1024 * 1024;

/** The moments held, numbered from 0 as their samples come. They are limited by their number times members and by bytes; the oldest are dropped first. */
export type History = {
  push(sample: ClusterSample): Moment;
  /** Numbers of the oldest and the newest moment held; -1 while there is none. */
  readonly oldest: number;
  readonly newest: number;
  at(sampleNumber: number): Moment | undefined;
  /** The last number at or before wall time `at`, clamped to what is held. */
  numberAt(at: number): number;
};

export function createHistory(memberSamples = defaultMemberSamples, mostBytes = mostHistoryBytes): History {
  const held: Moment[] = [];
  const timeline: Timeline = {
    held,
    changes: createClusterChanges(),
    samples: new SampleStore(),
    columns: new Columns(),
  };
  let heldMembers = 0;
  /** What each sample counts against the two limits. The bytes are those of the unpacked sample. */
  const memberCounts: number[] = [];
  const sizes: number[] = [];
  const sizeOf = createSampleSizes();
  let bytes = 0;

  function drop() {
    while ((heldMembers > memberSamples || bytes > mostBytes) && held.length > 1) {
      held.shift();
      heldMembers -= memberCounts.shift() ?? 0;
      bytes -= sizes.shift() ?? 0;
    }
  }

  const oldest = () => held[0]?.sampleNumber ?? -1;
  return {
    push(sample) {
      const before = held.at(-1);
      const shared = shareLists(sample, before?.sample);
      const sampleNumber = before ? before.sampleNumber + 1 : 0;
      const comparableFrom = before && !isGapBetween(before.sample, sample) ? before.comparableFrom : sampleNumber;
      const forwardFrom = before && sample.at >= before.at ? before.forwardFrom : sampleNumber;
      const moment = new Moment(timeline, shared, { sampleNumber, comparableFrom, forwardFrom });
      held.push(moment);
      timeline.changes.record(moment, shared, comparableFrom === sampleNumber ? before?.at : undefined);
      timeline.columns.keepMembers(shared.members);
      memberCounts.push(memberCount(shared));
      heldMembers += memberCount(shared);
      const size = sizeOf(shared, before?.sample);
      sizes.push(size);
      bytes += size;
      drop();
      return moment;
    },
    get oldest() {
      return oldest();
    },
    get newest() {
      return held.at(-1)?.sampleNumber ?? -1;
    },
    at: (sampleNumber) => held[sampleNumber - oldest()],
    numberAt: (at) => held.findLast((moment) => moment.at <= at)?.sampleNumber ?? oldest(),
  };
}

/** At least 1, so that samples without members are limited too. */
function memberCount(sample: ClusterSample): number {
  return Math.max(1, sample.members.length);
}

/** Whether no rate may be computed between two samples in a row: a clock jumped, samples are missing, or the second is from another process. */
export function isGapBetween(before: ClusterSample, after: ClusterSample): boolean {
  const interval = Math.max(before.intervalSeconds, after.intervalSeconds) * 1000;
  const drift = after.at - before.at - (after.mono - before.mono);
  return !isContinuous(before, after) || Math.abs(drift) > Math.max(2_000, interval);
}

/** Whether the monotonic clock shows that no sample is missing between two samples. */
export function isContinuous(before: ClusterSample, after: ClusterSample): boolean {
  const elapsed = after.mono - before.mono;
  return elapsed > 0 && elapsed <= Math.max(10_000, 3000 * Math.max(before.intervalSeconds, after.intervalSeconds));
}

/** The sample, with its lists replaced by those of the sample before where they are equal, so that they take memory only once. */
function shareLists(sample: ClusterSample, before: ClusterSample | undefined): ClusterSample {
  if (!before) return sample;
  return { ...sample, members: sample.members.map((member) => shareMember(member, before)) };
}

function shareMember(member: MemberSample, before: ClusterSample): MemberSample {
  const old = before.members.find(({ id }) => id === member.id);
  if (!old) return member;
  return {
    ...member,
    peerUrls: share(member.peerUrls, old.peerUrls),
    clientUrls: share(member.clientUrls, old.clientUrls),
    ...(member.status && old.status
      ? { status: { ...member.status, errors: share(member.status.errors, old.status.errors) } }
      : {}),
  };
}

function share(now: readonly string[], before: readonly string[]): readonly string[] {
  return now.length === before.length && now.every((text, at) => text === before[at]) ? before : now;
}

/** What every member takes: its objects and numbers, measured on real clusters. */
const memberBytes = 1400;
/** What a series of a shape takes without its text: its key, its labels and its places in the indexes. */
const seriesBytes = 300;

/** What a writer and one of its keys take; the text of a key is shared by the samples that name it. */
const writerBytes = 250;
const keyBytes = 80;

function writesBytes(writes: WritesSample | undefined): number {
  let bytes = 0;
  for (const { keys } of writes?.writers ?? []) bytes += writerBytes + keyBytes * keys.length;
  return bytes;
}

/** Returns a function that estimates the bytes that a sample takes in memory; what it shares with samples before is counted once. */
function createSampleSizes(): (sample: ClusterSample, before: ClusterSample | undefined) => number {
  const counted = new WeakSet<Shape>();
  const shapeBytes = (shape: Shape | undefined): number => {
    if (shape === undefined || counted.has(shape)) return 0;
    counted.add(shape);
    return seriesBytes * shape.keys.length + lengthOf(shape.keys);
  };
  return (sample, before) => {
    let bytes =
      memberBytes +
      writesBytes(sample.writes) +
      lengthOf(sample.endpoints.map(({ error }) => error.text)) +
      lengthOf(sample.notices);
    for (const member of sample.members) {
      const { name, metrics, statusError, metricsError } = member;
      const own = [name, statusError?.text ?? '', metricsError?.text ?? ''];
      bytes += memberBytes + 8 * (metrics?.set.values.length ?? 0) + shapeBytes(metrics?.set.shape) + lengthOf(own);
      const old = listsOf(before?.members.find(({ id }) => id === member.id));
      for (const list of listsOf(member)) if (!old.includes(list)) bytes += lengthOf(list);
    }
    return bytes;
  };
}

const listsOf = (member: MemberSample | undefined) => [member?.peerUrls, member?.clientUrls, member?.status?.errors];

function lengthOf(texts: readonly string[] = []): number {
  let length = 0;
  for (const text of texts) length += text.length;
  return length;
}
