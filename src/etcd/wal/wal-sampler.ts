import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { WritesSample } from '../../model/sample/writes-sample.ts';
import { HungError } from '../../system/guarded-fs/call-queue.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { errorMessage } from '../../text/errors.ts';
import { shorten } from '../../util/shorten.ts';
import { readRequest } from '../files/raft-requests.ts';
import type { RecordCheck } from '../files/record-parser.ts';
import type { IsServerName } from '../files/server-names.ts';
import { findLocalWal, type LocalConnection } from './local-connection.ts';
import { type DataLocation, resolveWalDirectory } from './wal-files.ts';
import { createWalFollower } from './wal-follower.ts';
import { createWriteCounter, type WalListener } from './write-counter.ts';

/** The share of one core that decoding can use. Of the entries beyond this budget, only a sample is decoded. */
const maxCpuShare = 0.1;
/** The sampling rate halves after this many decoded entries, so the cost is logarithmic in the write rate. */
const entriesPerStride = 256;
/** Limits how long decoding blocks the event loop, and so how much it can skew a latency measurement. */
const sliceMs = 5;
/** A slow disk delays a sample by about this long at most. The next sample gets the remaining entries. */
const maxWaitMs = 1000;
/** Faster reads do not count as waiting, so that a large backlog on a healthy disk is read in full. */
const slowLoadMs = 50;
export const emptyWrites: WritesSample = { seconds: 0, writers: [], others: { puts: 0, deletes: 0, bytes: 0 } };

type Follower = ReturnType<typeof createWalFollower>;

/** Counts writes by writer in a local WAL, which is opened on the first `read`. */
export function createWalSampler(location: DataLocation, skipNodes = false, isServerName?: IsServerName) {
  let wal: { readonly directory: string; readonly follower: Follower } | undefined;
  const counter = createWriteCounter({ skipNodes, isServerName });
  let readAt: number | undefined;
  let isReading = false;
  let closed = false;

  /** Returns whether entries were skipped. */
  const readNew = async (follower: Follower, budgetMs: number, listener?: WalListener): Promise<boolean> => {
    const sampleWeights = generateWeights();
    /** How many entries the next one stands for. 0 skips it. */
    let weight = 1;
    let isEstimate = false;
    let remainingMs = budgetMs;
    let waitedMs = 0;
    /** Returns whether entries of the chunk are left. */
    const readSlice = (): boolean => {
      const start = performance.now();
      const startUsage = process.cpuUsage();
      let spentMs = 0;
      for (; spentMs < sliceMs; spentMs = performance.now() - start) {
        const entry = follower.next(pickRecordCheck(weight));
        if (entry === undefined) break;
        // Elections and membership changes are not client requests.
        if (entry.type !== 0 || entry.data.length === 0) continue;
        if (weight > 0) addRequest(entry.data, weight, listener);
        isEstimate ||= weight !== 1;
        if (remainingMs <= 0) weight = sampleWeights.next().value;
      }
      // The elapsed time includes waiting for a CPU, and the CPU time includes other threads.
      const { user, system } = process.cpuUsage(startUsage);
      remainingMs -= Math.min(spentMs, (user + system) / 1000);
      return spentMs >= sliceMs;
    };
    let loadStartedAt = performance.now();
    for await (const _ of follower.loadNew()) {
      const loadMs = performance.now() - loadStartedAt;
      if (loadMs > slowLoadMs) waitedMs += loadMs;
      while (readSlice()) await yieldToEventLoop();
      if (waitedMs > maxWaitMs) break;
      loadStartedAt = performance.now();
    }
    return isEstimate;
  };

  const addRequest = (data: Uint8Array, weight: number, listener?: WalListener) => {
    try {
      counter.add(readRequest(data), listener, weight);
    } catch {
      // A v2 request, with which etcd 3.5 and older publish their members. It writes no key.
    }
  };

  const readSample = async (intervalSeconds: number, clusterId: string | undefined, listener?: WalListener) => {
    const now = performance.now();
    const directory = wal?.directory ?? (await resolveWalDirectory(location));
    wal ??= { directory, follower: createWalFollower(directory) };
    const { follower } = wal;
    const isForeign = () => clusterId !== undefined && (follower.owner()?.clusterId ?? clusterId) !== clusterId;
    const gaps = follower.gaps();
    let isEstimate = false;
    if (isForeign()) for await (const _ of follower.loadNew()) follower.skipChunk();
    else isEstimate = await readNew(follower, intervalSeconds * 1000 * maxCpuShare, listener);
    const isNew = await follower.openAtEnd();
    follower.erase();
    const counts = counter.flush();
    const owner = follower.owner();
    if (isForeign())
      return { ...emptyWrites, problem: `${directory} belongs to another cluster (${owner?.clusterId})` };
    if (isNew || isEstimate || follower.gaps() > gaps) listener?.onMissed();
    const seconds = isNew ? 0 : (now - (readAt ?? now)) / 1000;
    readAt = now;
    const [index, searchedFrom] = [follower.index() || undefined, follower.searchedFrom() || undefined];
    const from = { memberId: owner?.memberId, index, searchedFrom };
    return isNew ? { ...emptyWrites, ...from } : { seconds, ...from, ...counts, ...(isEstimate && { isEstimate }) };
  };

  const closeWal = () => {
    wal?.follower.close();
    wal = undefined;
  };

  return {
    /** Returns the writes since the last call, with any failure in `problem`. Skips the WAL of another cluster. */
    read: async (
      intervalSeconds: number,
      clusterId: string | undefined,
      listener?: WalListener,
    ): Promise<WritesSample> => {
      // A last sample can still be taken during shutdown.
      if (closed) return emptyWrites;
      isReading = true;
      try {
        return await readSample(intervalSeconds, clusterId, listener);
      } catch (error) {
        closeWal();
        counter.flush();
        return { ...emptyWrites, problem: shorten(describeWalError(error)) };
      } finally {
        isReading = false;
        if (closed) closeWal();
      }
    },
    /** Returns the index of each member's last announcement. With `afterIndex`, older files are searched back to it. */
    readAnnouncements: async (afterIndex?: number): Promise<ReadonlyMap<string, number> | undefined> => {
      const follower = wal?.follower;
      const giveUpAt = performance.now() + maxWaitMs;
      let hasMore = true;
      // etcd can delete an old file at any time.
      while (follower && afterIndex !== undefined && hasMore && performance.now() < giveUpAt)
        hasMore = await follower.searchOlderFile(afterIndex).catch(() => false);
      return follower?.announcements();
    },
    close: () => {
      closed = true;
      if (!isReading) closeWal();
    },
  };
}

/** Picks one entry of each stride to stand for all of them. The pick is random, because clients can write in turns. */
export function* generateWeights(picksPerStride = entriesPerStride): Generator<number, never> {
  for (let picked = 0; ; picked += 1) {
    const stride = 2 ** Math.floor(picked / picksPerStride);
    const pick = Math.floor(Math.random() * stride);
    for (let position = 0; position < stride; position += 1) yield position === pick ? stride : 0;
  }
}

function describeWalError(error: unknown): string {
  if (error instanceof HungError) return 'the WAL cannot be read: its file system is not responding';
  const { code, path } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') return `only root can read the WAL in ${path}`;
  if (code === 'ENOENT') return `there is no WAL in ${path}`;
  return `the WAL cannot be read: ${errorMessage(error)}`;
}

/** Scanning the host's processes is slow, and a missing etcd rarely appears. */
const searchEveryMs = 60_000;

/** Counts writes in the WAL of the local member, and keeps searching until that WAL is found. */
export function createLocalWalSampler(connection: LocalConnection, isServerName?: IsServerName) {
  const { dataDir, walDir, skipNodes } = connection;
  const isPathFixed = connection.searchLocal === undefined;
  let sampler: ReturnType<typeof createWalSampler> | undefined;
  let isFirst = true;
  let problem: string | undefined;
  /** A failure triggers a new search, because a restarted container has its files elsewhere. */
  let hasFailed = false;
  let searchAt = isPathFixed ? Number.POSITIVE_INFINITY : 0;
  let isClosed = false;

  const openConfigured = async () => {
    isFirst = false;
    if (dataDir === undefined) return;
    const isMissing =
      !isPathFixed &&
      walDir === undefined &&
      (await guardedFs.exists(await resolveWalDirectory({ dataDir }))) === false;
    if (!isMissing && !isClosed) sampler = createWalSampler({ dataDir, walDir }, skipNodes, isServerName);
  };

  const search = async (clusterId: string | undefined) => {
    const { location, reason, couldBeLocal } = await findLocalWal(connection, clusterId);
    if (location !== undefined && !isClosed) {
      sampler?.close();
      sampler = createWalSampler(location, skipNodes, isServerName);
    }
    problem = couldBeLocal ? reason : undefined;
  };

  return {
    /** Returns the writes since the last call, or undefined if no queried member is local. */
    read: async (
      intervalSeconds: number,
      clusterId: string | undefined,
      listener?: WalListener,
    ): Promise<WritesSample | undefined> => {
      if (isFirst) await openConfigured();
      if ((sampler === undefined || hasFailed) && clusterId !== undefined && performance.now() >= searchAt) {
        searchAt = performance.now() + searchEveryMs;
        await search(clusterId);
      }
      if (sampler === undefined)
        return problem === undefined ? undefined : { ...emptyWrites, problem: shorten(problem) };
      const sample = await sampler.read(intervalSeconds, clusterId, listener);
      hasFailed = sample.problem !== undefined;
      return sample;
    },
    readAnnouncements: (afterIndex?: number) => sampler?.readAnnouncements(afterIndex),
    close: () => {
      isClosed = true;
      sampler?.close();
    },
  };
}

/** An entry of weight 0 is skipped, so its checksum does not matter. */
const pickRecordCheck = (weight: number): RecordCheck => (weight > 0 ? 'verified' : 'unverified');
