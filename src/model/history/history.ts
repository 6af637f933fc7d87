import { sumBy } from '../../util/math.ts';
import type { PageShape } from '../sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import type { WritesSample } from '../sample/writes-sample.ts';
import { createClusterChanges } from './cluster-changes.ts';
import { type ColumnDefinition, type HistoryState, Moment } from './moment.ts';
import { ColumnStore } from './store/column.ts';
import { createElapsedClock, shiftSampleClock } from './store/elapsed-time.ts';
import { SampleStore } from './store/sample-store.ts';
import { createTunnelGapFiller } from './tunnel-gaps.ts';

/** One hour of seven members, polled every two seconds. */
const defaultMemberSamples = 1800 * 7;

/** Nearly three times the size of such an hour, so only very large metrics pages reach this limit. */
const defaultMaxBytes = 96 * 1024 * 1024;

/** The fixed size of a member sample, measured on real clusters. */
const memberBytes = 1400;
/** The size of one series in a shape (key, labels and index entries), excluding its text. */
const seriesBytes = 300;

/** The size of a writer and of each of its keys. Samples share the text of a key. */
const writerBytes = 250;
const keyBytes = 80;

/** On average, clock steps cost at most this many old samples for each new one. */
const rebuildsPerSample = 8;

/**
 * The retained moments, numbered from 0. The oldest are evicted when the member-sample or byte limit is reached. All
 * are on one clock: the difference between two of their times is the elapsed time, even if the wall clock was set.
 */
export type History = {
  push(sample: ClusterSample): Moment;
  /** The sample numbers of the oldest and newest moment, or -1 while the history is empty. */
  readonly oldest: number;
  readonly newest: number;
  at(sampleNumber: number): Moment | undefined;
  /** Returns the last sample number at or before wall time `at`, clamped to the retained range. */
  sampleNumberAt(at: number): number;
};

export function createHistory(maxMemberSamples = defaultMemberSamples, maxBytes = defaultMaxBytes): History {
  let state = createState();
  let { moments } = state;
  let totalMembers = 0;
  /** Each sample's share of the two limits. The bytes are those of the unpacked sample. */
  const memberCounts: number[] = [];
  const sizes: number[] = [];
  const estimateSize = createSizeEstimator();
  let bytes = 0;
  const fillTunnelGaps = createTunnelGapFiller();
  const readClock = createElapsedClock();
  let clockShiftMs = 0;
  /** If the clock is set again and again, new samples stay on the old one until a rebuild is affordable. */
  let pendingStepMs = 0;
  let rebuildDebt = 0;

  function add(sample: ClusterSample, sampleNumber: number, firstAfterGap: number): Moment {
    const gapFrom = firstAfterGap === sampleNumber ? moments.at(-1)?.at : undefined;
    const moment = new Moment(state, sample, { sampleNumber, firstAfterGap, clockShiftMs });
    moments.push(moment);
    state.changes.record(moment, sample, gapFrom);
    return moment;
  }

  /** Rebuilds the history on the new clock, so that no tracker has to know about steps. */
  function applyClockStep(): void {
    const old = state;
    state = createState();
    ({ moments } = state);
    clockShiftMs += pendingStepMs;
    for (const { sample, sampleNumber, firstAfterGap } of old.moments) {
      add(shiftSampleClock(sample, pendingStepMs), sampleNumber, firstAfterGap);
      old.samples.release();
    }
    rebuildDebt += moments.length;
    pendingStepMs = 0;
  }

  function evictOldest() {
    while ((totalMembers > maxMemberSamples || bytes > maxBytes) && moments.length > 1) {
      moments.shift();
      totalMembers -= memberCounts.shift() ?? 0;
      bytes -= sizes.shift() ?? 0;
    }
  }

  const oldest = () => moments[0]?.sampleNumber ?? -1;
  return {
    push(raw) {
      const { sample, stepMs, followsGap } = readClock(raw);
      pendingStepMs += stepMs;
      rebuildDebt = Math.max(0, rebuildDebt - rebuildsPerSample);
      if (pendingStepMs !== 0 && rebuildDebt <= moments.length) applyClockStep();
      const before = moments.at(-1);
      const shared = shareLists(fillTunnelGaps(shiftSampleClock(sample, -pendingStepMs)), before?.sample);
      const sampleNumber = before ? before.sampleNumber + 1 : 0;
      const moment = add(shared, sampleNumber, before && !followsGap ? before.firstAfterGap : sampleNumber);
      state.columns.keepMembers(shared.members);
      // Samples without members count toward the limit too.
      const memberCount = Math.max(1, shared.members.length);
      memberCounts.push(memberCount);
      totalMembers += memberCount;
      const size = estimateSize(shared, before?.sample);
      sizes.push(size);
      bytes += size;
      evictOldest();
      return moment;
    },
    get oldest() {
      return oldest();
    },
    get newest() {
      return moments.at(-1)?.sampleNumber ?? -1;
    },
    at: (sampleNumber) => moments[sampleNumber - oldest()],
    sampleNumberAt: (at) => moments.findLast((moment) => moment.at <= at)?.sampleNumber ?? oldest(),
  };
}

const createState = () =>
  ({
    moments: [] as Moment[],
    changes: createClusterChanges(),
    samples: new SampleStore(),
    columns: new ColumnStore<ColumnDefinition>(),
  }) satisfies HistoryState;

/** Reuses equal lists from the previous sample to save memory. */
function shareLists(sample: ClusterSample, before: ClusterSample | undefined): ClusterSample {
  if (!before) return sample;
  return { ...sample, members: sample.members.map((member) => shareMember(member, before)) };
}

function shareMember(member: MemberSample, before: ClusterSample): MemberSample {
  const old = before.members.find(({ id }) => id === member.id);
  if (!old) return member;
  return {
    ...member,
    peerUrls: reuseIfEqual(member.peerUrls, old.peerUrls),
    clientUrls: reuseIfEqual(member.clientUrls, old.clientUrls),
    ...(member.status && old.status
      ? { status: { ...member.status, errors: reuseIfEqual(member.status.errors, old.status.errors) } }
      : {}),
  };
}

function reuseIfEqual(list: readonly string[], before: readonly string[]): readonly string[] {
  return list.length === before.length && list.every((text, index) => text === before[index]) ? before : list;
}

const estimateWritesSize = (writes: WritesSample | undefined): number =>
  sumBy(writes?.writers ?? [], ({ keys }) => writerBytes + keyBytes * keys.length);

/** Estimates the memory use of samples. Data that is shared with earlier samples is counted once. */
function createSizeEstimator(): (sample: ClusterSample, before: ClusterSample | undefined) => number {
  const counted = new WeakSet<PageShape>();
  const estimateShapeSize = (shape: PageShape | undefined): number => {
    if (shape === undefined || counted.has(shape)) return 0;
    counted.add(shape);
    return seriesBytes * shape.keys.length + sumLengths(shape.keys);
  };
  return (sample, before) => {
    let bytes =
      memberBytes +
      estimateWritesSize(sample.writes) +
      sumLengths(sample.endpoints.map(({ error }) => error.text)) +
      sumLengths(sample.notices);
    for (const member of sample.members) {
      const { name, metrics, statusError, metricsError } = member;
      const texts = [name, statusError?.text ?? '', metricsError?.text ?? ''];
      bytes +=
        memberBytes + 8 * (metrics?.set.values.length ?? 0) + estimateShapeSize(metrics?.set.shape) + sumLengths(texts);
      const old = getSharedLists(before?.members.find(({ id }) => id === member.id));
      for (const list of getSharedLists(member)) if (!old.includes(list)) bytes += sumLengths(list);
    }
    return bytes;
  };
}

const getSharedLists = (member: MemberSample | undefined) => [
  member?.peerUrls,
  member?.clientUrls,
  member?.status?.errors,
];

function sumLengths(texts: readonly string[] = []): number {
  let length = 0;
  for (const text of texts) length += text.length;
  return length;
}
