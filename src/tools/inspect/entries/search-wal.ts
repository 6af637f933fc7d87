import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  listWalFiles,
  parseFirstIndex,
  type RaftEntry,
  readHardState,
  readRaftEntry,
  readSnapshotIndex,
} from '../../../etcd/files/wal-file.ts';
import { createWalFollower } from '../../../etcd/wal/wal-follower.ts';
import { toDisposable } from '../../../system/disposable.ts';
import { findFileLock } from '../file-lock.ts';
import { type DetailedEntry, isUncoveredGap, type WalCoverage } from '../model/wal.ts';
import type { OnProgress } from '../progress.ts';
import { readWalFiles, type WalVisitor } from '../wal/read-records.ts';
import type { WalCluster } from '../wal/wal-cluster.ts';
import { createEntryDecoder, type DecodeOptions } from './decode-entry.ts';
import { applyEntryFilter, canBeInTimeRange, type EntryFilter, hasKeyFilter } from './entry-filter.ts';
import { createLeaseTracker } from './lease-tracker.ts';
import { countFilesBefore, createEntryClock, readWalMtime, timeResolutionMs, type WalFiles } from './wal-time.ts';

const pollIntervalMs = 200;
/** The maximum number of entries that wait for a later timestamp to bound their time. */
const maxUntimed = 20_000;
/** The limit for their size, if they hold their values. */
const maxUntimedBytes = 16 * 1024 * 1024;
/** The time and the writer of an entry depend on the entries shortly before it. */
const leadInEntries = 5000;
/** Matches are yielded after this many WAL bytes, or after this many entries when following. */
const batchSize = { bytes: 1024 * 1024, entries: 500 };

/** Called when entries were missed while following. */
type OnGap = () => void;

/** A single-use search of existing or new WAL entries. Yields matches in batches, which can be empty. */
export function createWalSearch(
  wal: WalFiles,
  filter: EntryFilter,
  options: WalCluster & DecodeOptions,
  onProgress: OnProgress,
) {
  const { directory } = wal;
  const leases = hasKeyFilter(filter) || filter.kinds?.includes('delete') ? createLeaseTracker(filter) : undefined;
  const clock = createEntryClock(readWalMtime(wal));
  const addMemberName = createMemberNamer(options.memberNames);
  const matchEntry = (entry: DetailedEntry) =>
    applyEntryFilter(addMemberName(leases?.addDeletes(entry) ?? entry), filter);
  const decode = createEntryDecoder(options);
  const untimed: DetailedEntry[] = [];
  const matches: DetailedEntry[] = [];
  let untimedBytes = 0;

  const flushUntimed = (latest: number | undefined): void => {
    untimedBytes = 0;
    const timed = untimed.splice(0).map((entry) => ({ ...entry, latest }));
    for (const entry of timed) if (canBeInTimeRange(entry, filter)) matches.push(entry);
  };

  // Only earlier entries show which keys have leases.
  const skipBelow = leases === undefined ? (filter.fromIndex ?? 0) - leadInEntries : 0;
  let isPartial = false;
  let lacksStart = false;
  let lastEmitted = 0;
  /** Whether no later entry can match, and all matches have their times. */
  const isPastRange = () =>
    untimed.length === 0 &&
    (lastEmitted > (filter.toIndex ?? Number.POSITIVE_INFINITY) ||
      (clock.now() ?? 0) > (filter.to ?? Number.POSITIVE_INFINITY));

  const commitBuffer = createCommitBuffer(options, skipBelow, (entry) => {
    lastEmitted = entry.index;
    const latest = clock.add(entry);
    if (latest !== undefined || untimed.length >= maxUntimed || untimedBytes >= maxUntimedBytes) flushUntimed(latest);
    const match = isPastRange() ? undefined : matchEntry(entry);
    if (match === undefined) return;
    untimed.push({ ...match, earliest: clock.now() });
    if (options.withValues) untimedBytes += match.bytes;
  });

  async function* readPast(
    allFiles: readonly string[],
    { canStop }: { readonly canStop: boolean },
  ): AsyncGenerator<readonly DetailedEntry[]> {
    const skippedByTime =
      leases === undefined ? await countFilesBefore({ directory, files: allFiles }, filter.from) : 0;
    const files = allFiles.slice(
      Math.max(
        skippedByTime,
        allFiles.findLastIndex((name) => parseFirstIndex(name) <= skipBelow),
      ),
    );
    isPartial = files.length < allFiles.length || skipBelow > Math.max(1, parseFirstIndex(files[0] ?? ''));
    const isLive = findFileLock(join(directory, files.at(-1) ?? '')) !== undefined;
    let reportedBytes = 0;
    for (const bytes of readWalFiles(directory, files, commitBuffer.visitor, { isLive, isExcerpt: wal.isExcerpt })) {
      if (bytes - reportedBytes < batchSize.bytes) continue;
      reportedBytes = bytes;
      onProgress(bytes);
      yield matches.splice(0);
      if (!canStop || !isPastRange()) continue;
      isPartial = true;
      return;
    }
    commitBuffer.flush();
    lacksStart = !wal.isExcerpt && files.length === allFiles.length && canStop && commitBuffer.lacksStart();
    flushUntimed(Math.max(readWalMtime({ directory, files }), (clock.now() ?? 0) + timeResolutionMs));
    yield matches.splice(0);
  }

  /** Collects the entries after `lastIndex` from the follower's current chunk, and yields each full batch. */
  function* collectLoaded(follower: ReturnType<typeof createWalFollower>, lastIndex: number, earliest: number) {
    for (let entry = follower.next('verified'); entry !== undefined; entry = follower.next('verified')) {
      const match = entry.index > lastIndex ? matchEntry(decode(entry)) : undefined;
      const timed = match && { ...match, earliest, latest: Date.now() };
      if (timed !== undefined && canBeInTimeRange(timed, filter)) matches.push(timed);
      if (matches.length >= (options.withValues ? 1 : batchSize.entries)) yield matches.splice(0);
    }
  }

  /** Yields new entries until the end of the filter's range. Starts with past entries if the range has a start. */
  async function* follow(onGap: OnGap): AsyncGenerator<readonly DetailedEntry[]> {
    using follower = toDisposable(createWalFollower(directory));
    const startedAt = Date.now();
    await follower.openAtEnd();
    const includePast = filter.from !== undefined || filter.fromIndex !== undefined;
    const files = listWalFiles(directory);
    // The newest file may have no entry yet.
    const start = follower.index() || parseFirstIndex(files.at(-1) ?? '') - 1;
    // Past entries also show which keys have leases. Entries written during this scan reach the follower too.
    const past = includePast || leases !== undefined ? files : files.slice(-1);
    // The follower stops at a break and waits there forever, so the entries behind it are not new.
    const isStuck = () => commitBuffer.hasBreakIn(files.at(-1));
    for await (const batch of readPast(past, { canStop: false }))
      yield batch.filter(({ index }) => includePast || (index > start && !isStuck()));
    if (!isStuck()) yield* pollEntries(follower, startedAt, onGap);
  }

  async function* pollEntries(follower: ReturnType<typeof createWalFollower>, startedAt: number, onGap: OnGap) {
    let earliest = startedAt;
    let lastIndex = commitBuffer.getCoverage().last ?? 0;
    for (let gaps = follower.gaps(); ; gaps = follower.gaps()) {
      const polledAt = Date.now();
      for await (const _ of follower.loadNew()) yield* collectLoaded(follower, lastIndex, earliest);
      if (await follower.openAtEnd()) lastIndex = 0;
      yield matches.splice(0);
      if (follower.gaps() > gaps) onGap();
      if (polledAt > (filter.to ?? polledAt) || follower.index() >= (filter.toIndex ?? Number.POSITIVE_INFINITY))
        return;
      earliest = polledAt;
      await sleep(pollIntervalMs);
    }
  }

  return {
    readPast: () => readPast(wal.files, { canStop: true }),
    follow,
    /** Describes the part of the existing WAL that has been read. */
    getCoverage: (): WalCoverage => ({
      isPartial,
      lacksStart,
      olderLeases: 0,
      hasTooManyLeasedKeys: false,
      ...commitBuffer.getCoverage(),
      ...clock.getCoverage(),
      ...leases?.getCoverage(),
    }),
  };
}

/** Most requests have only a member's ID. The name of a removed member is known only from earlier entries. */
function createMemberNamer(known: ReadonlyMap<string, string>): (entry: DetailedEntry) => DetailedEntry {
  const names = new Map(known);
  return (entry) => {
    const { details } = entry;
    if (details?.memberId === undefined) return entry;
    if (details.name !== undefined) names.set(details.memberId, details.name);
    return { ...entry, details: { ...details, name: names.get(details.memberId) } };
  };
}

/** Ample, because etcd rejects writes once 5000 entries are unapplied. */
const maxUncommitted = 20_000;

/** Buffers WAL entries and emits them once committed, so that entries overwritten by a new leader never appear. */
function createCommitBuffer(options: DecodeOptions, skipBelow: number, emit: (entry: DetailedEntry) => void) {
  const decode = createEntryDecoder(options);
  const uncommitted: DetailedEntry[] = [];
  let lastBrokenFile: string | undefined;
  let first: number | undefined;
  let last: number | undefined;
  let [committed, missing, broken] = [0, 0, 0];
  let [lastMissing, snapshotIndex] = [0, 0];

  const emitUpTo = (index: number): void => {
    const count = uncommitted.findIndex((entry) => entry.index > index);
    for (const entry of uncommitted.splice(0, count < 0 ? uncommitted.length : count))
      emit(entry.index > committed ? { ...entry, pending: true } : entry);
  };

  const append = (raftEntry: RaftEntry): void => {
    const { index } = raftEntry;
    const entry = index < skipBelow ? undefined : decode(raftEntry);
    while ((uncommitted.at(-1)?.index ?? 0) >= index) uncommitted.pop();
    if (last !== undefined && index > last + 1) {
      missing += index - last - 1;
      lastMissing = index - 1;
      // A gap means that the leader sent a snapshot, so earlier uncommitted entries may have been replaced.
      emitUpTo(last);
    }
    first ??= index;
    last = index;
    if (entry !== undefined) uncommitted.push(entry);
    if (uncommitted.length > maxUncommitted) emitUpTo(index - maxUncommitted / 2);
  };

  const visitor: WalVisitor = {
    add: ({ type, data }) => {
      try {
        if (type === 'entry') append(readRaftEntry(data));
        else if (type === 'state') committed = readHardState(data).committed;
        else if (type === 'snapshot') snapshotIndex = Math.max(snapshotIndex, readSnapshotIndex(data));
      } catch {
        return false;
      }
      // A commit index beyond the last entry comes from a leader's snapshot, and does not cover these entries.
      if (type === 'state' && committed <= (last ?? 0)) emitUpTo(committed);
      else if (type === 'state') committed = 0;
      return true;
    },
    onCorrupt: (file, _offset, kind) => {
      // A torn record was never acknowledged.
      if (kind === 'torn') return;
      broken += 1;
      lastBrokenFile = file;
    },
  };

  return {
    visitor,
    hasBreakIn: (file: string | undefined): boolean => broken > 0 && file === lastBrokenFile,
    /** etcd purges a file only after a snapshot, whose record is in a later file. */
    lacksStart: (): boolean => isUncoveredGap((first ?? 1) - 1, [snapshotIndex]),
    /** Emits the remaining entries at the end of the WAL. */
    flush: (): void => emitUpTo(Number.POSITIVE_INFINITY),
    getCoverage: (): Pick<WalCoverage, 'first' | 'last' | 'missing' | 'broken'> => ({
      first,
      last,
      missing,
      broken: broken + Number(isUncoveredGap(lastMissing, [snapshotIndex])),
    }),
  };
}
