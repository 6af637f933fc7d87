import { join } from 'node:path';
import { createAuthorFinder } from '../../../etcd/files/authorship.ts';
import type { WalRecord } from '../../../etcd/files/record-parser.ts';
import {
  readHardState,
  readRaftEntry,
  readSnapshotIndex,
  readWalOwner,
  type WalOwner,
} from '../../../etcd/files/wal-file.ts';
import { runInSlices } from '../../../system/slices.ts';
import { dropLightestEntries } from '../../../util/collections.ts';
import { findFileLock } from '../file-lock.ts';
import type { BrokenRecord, DescribedEntry, WalSpan, WalSummary, WalUsage } from '../model/wal.ts';
import type { OnProgress } from '../progress.ts';
import { describeWalEntry } from './describe-entry.ts';
import { readWalFiles } from './read-records.ts';
import { findWalCluster, type WalCluster } from './wal-cluster.ts';

const maxCorruptRecords = 20;

/** Reports and skips corrupt records. Throws if a file cannot be opened. An excerpt can lack the newest files. */
export async function readWal(
  directory: string,
  files: readonly string[],
  onProgress: OnProgress = () => undefined,
  { isExcerpt = false } = {},
): Promise<WalSummary> {
  const newest = files.at(-1);
  const lock = newest === undefined ? undefined : findFileLock(join(directory, newest));
  const collector = createWalCollector(await findWalCluster(directory, files));
  const options = { isLive: lock !== undefined, isExcerpt };
  const bytes = await runInSlices(readWalFiles(directory, files, collector, options), onProgress);
  return { files, bytes, lock, ...collector.result() };
}

function createWalCollector({ isServerName }: WalCluster) {
  const findAuthor = createAuthorFinder(isServerName);
  const totals = createWalTotals();
  const snapshots: number[] = [];
  const corrupt: BrokenRecord[] = [];
  let ids: Partial<WalOwner> = {};
  let state = { term: 0, committed: 0 };
  let corruptCount = 0;

  const readers: Readonly<Record<WalRecord['type'], (data: Uint8Array) => void>> = {
    metadata: (data) => {
      ids = readWalOwner(data);
    },
    entry: (data) => totals.add(describeWalEntry(readRaftEntry(data), findAuthor)),
    state: (data) => {
      state = readHardState(data);
    },
    snapshot: (data) => {
      const index = readSnapshotIndex(data);
      if (index > 0) snapshots.push(index);
    },
    crc: () => undefined,
    unknown: () => undefined,
  };

  return {
    add: ({ type, data }: WalRecord): boolean => {
      try {
        readers[type](data);
        return true;
      } catch {
        return false;
      }
    },
    onCorrupt: (file: string, offset: number, kind: BrokenRecord['kind']): void => {
      corruptCount += 1;
      if (corrupt.length < maxCorruptRecords) corrupt.push({ file, at: offset, kind });
    },
    result: () => ({
      ...ids,
      ...state,
      ...totals.result(),
      snapshots,
      broken: { count: corruptCount, first: corrupt },
    }),
  };
}

type WriteTotals = { writes: number; bytes: number };

/** Keys that are not paths can each have a different prefix. */
const maxUsageGroups = 20_000;
const maxElections = 1000;
const maxGaps = 100;

type Totals = Pick<
  WalSummary,
  'first' | 'last' | 'entries' | 'replaced' | 'elections' | 'gaps' | 'kinds' | 'uses' | 'spans'
>;

/** Entries must be added in WAL order. */
function createWalTotals() {
  const kinds = new Map<string, WriteTotals>();
  const usageGroups = new Map<string, WriteTotals & Pick<WalUsage, 'resource' | 'writer'>>();
  const histogram = createWriteHistogram();
  const elections: WalSummary['elections'][number][] = [];
  const gaps: WalSummary['gaps'][number][] = [];
  let first: number | undefined;
  let last: number | undefined;
  let [entries, replaced, lastTerm] = [0, 0, 0];

  const addUsage = (resource: string, writer: string | undefined, bytes: number): void => {
    const id = `${resource}\n${writer ?? ''}`;
    const usage =
      usageGroups.size < maxUsageGroups || usageGroups.has(id)
        ? usageGroups.getOrInsertComputed(id, () => ({ resource, writer, writes: 0, bytes: 0 }))
        : usageGroups.getOrInsertComputed('', () => ({ resource: '(others)', writer: undefined, writes: 0, bytes: 0 }));
    usage.writes += 1;
    usage.bytes += bytes;
  };

  return {
    add: (entry: DescribedEntry): void => {
      const { index, term, kind, bytes, writes } = entry;
      histogram.add(entry);
      // After a leader change, an index can appear twice. The later entry wins.
      if (last !== undefined && index <= last) replaced += last - index + 1;
      else if (last !== undefined && index > last + 1) gaps.push({ from: last + 1, to: index - 1 });
      // Only a gap after the last snapshot keeps etcd from starting, so the newest gaps are kept.
      if (gaps.length > maxGaps) gaps.shift();
      first = Math.min(first ?? index, index);
      last = index;
      entries += 1;
      if (term > lastTerm) elections.push({ term, index });
      if (elections.length > maxElections) elections.shift();
      lastTerm = term;
      const sum = kinds.getOrInsertComputed(kind, () => ({ writes: 0, bytes: 0 }));
      sum.writes += 1;
      sum.bytes += bytes;
      for (const { resource, writer, bytes: size } of writes) addUsage(resource, writer, size);
    },
    result: (): Totals => ({
      first,
      last,
      entries,
      replaced,
      elections,
      gaps,
      kinds: [...kinds]
        .map(([kind, sum]) => ({ kind, entries: sum.writes, bytes: sum.bytes }))
        .toSorted((a, b) => b.bytes - a.bytes),
      spans: histogram.spans(),
      uses: [...usageGroups.values()].toSorted((a, b) => b.bytes - a.bytes),
    }),
  };
}

type Usage = Pick<WalUsage, 'resource' | 'writer'> & { bytes: number };
type Span = { entries: number; bytes: number; readonly groups: Map<string, Usage> };

/** Adjacent spans are merged when there are too many, both while reading and for the report. */
const maxSpans = { reported: 12, retained: 240 };
const maxGroupsPerSpan = 500;
const minSpanSeconds = 60;

/**
 * Groups writes into time spans by the timestamps of their Kubernetes objects. An entry without one inherits the time
 * of the preceding entries. There are no spans if the WAL has no such objects.
 */
export function createWriteHistogram() {
  let seconds = minSpanSeconds;
  let spans = new Map<number, Span>();
  let now: number | undefined;

  const widen = () => {
    seconds *= 2;
    const wider = new Map<number, Span>();
    for (const [index, span] of spans) {
      const half = wider.get(Math.floor(index / 2));
      if (half === undefined) wider.set(Math.floor(index / 2), span);
      else mergeSpans(half, span);
    }
    spans = wider;
  };

  return {
    add: ({ bytes, writes }: DescribedEntry): void => {
      for (const { changedAt } of writes) if (changedAt !== undefined && changedAt > (now ?? 0)) now = changedAt;
      if (now === undefined) return;
      const index = Math.floor(now / seconds);
      const span = spans.getOrInsertComputed(index, () => ({ entries: 0, bytes: 0, groups: new Map() }));
      span.entries += 1;
      span.bytes += bytes;
      for (const write of writes) addSpanUsage(span, write);
      if (spans.size > maxSpans.retained) widen();
    },
    spans: (): readonly WalSpan[] => {
      while (countSpans(spans) > maxSpans.reported) widen();
      return [...spans]
        .toSorted(([a], [b]) => a - b)
        .map(([index, { entries, bytes, groups }]) => {
          const [largest] = [...groups.values()].toSorted((a, b) => b.bytes - a.bytes);
          const from = index * seconds * 1000;
          const topUsage = largest && { resource: largest.resource, writer: largest.writer };
          return { from, to: from + seconds * 1000, entries, bytes, mostly: topUsage };
        });
    },
  };
}

/** Includes the empty spans in between. */
function countSpans(spans: ReadonlyMap<number, Span>): number {
  const indexes = [...spans.keys()];
  return indexes.length === 0 ? 0 : Math.max(...indexes) - Math.min(...indexes) + 1;
}

function addSpanUsage({ groups }: Span, { resource, writer, bytes }: Usage) {
  const id = `${resource}\n${writer ?? ''}`;
  const usage = groups.get(id);
  if (usage !== undefined) usage.bytes += bytes;
  else groups.set(id, { resource, writer, bytes });
  dropLightestEntries(groups, maxGroupsPerSpan, (group) => group.bytes);
}

function mergeSpans(span: Span, other: Span) {
  span.entries += other.entries;
  span.bytes += other.bytes;
  for (const usage of other.groups.values()) addSpanUsage(span, usage);
}
