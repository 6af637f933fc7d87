import { setImmediate as nextTurn } from 'node:timers/promises';
import type { WritesSample } from '../../model/sample/writes-sample.ts';
import { HungError } from '../../system/guarded-fs/call-queue.ts';
import { errorMessage } from '../../text/errors.ts';
import { shorten } from '../../text/shorten.ts';
import { readRequest } from '../etcd-files/requests.ts';
import { createLogFollower } from './log-follower.ts';
import { type DataPlace, logDirectoryOf } from './log-owner.ts';
import { createWriteCounter, type LogListener } from './write-counter.ts';

/** The part of one core that may be spent on looking into entries. What comes beyond it is only counted. */
const mostOfCore = 0.1;
/** So many are looked into whatever the clock says: on a busy host the time may pass while etcdoc waits for a processor. */
const leastEntries = 64;
/** Other work, such as taking the time of an answer, waits no longer than this. */
const sliceMs = 5;
/** A slow disk delays a sample by about this long at most. The next sample gets the remaining entries. */
const maxWaitMs = 1000;
/** Faster reads do not count as waiting, so that a large backlog on a healthy disk is read in full. */
const slowLoadMs = 50;
/** What is told while nothing can be. */
export const withoutWrites: WritesSample = {
  seconds: 0,
  writers: [],
  others: { puts: 0, deletes: 0, bytes: 0 },
};

type Follower = ReturnType<typeof createLogFollower>;

/** Who writes, from the log that a member keeps on the disk of this host. It is opened with the first call of `read`. */
export function createWriteLog(place: DataPlace, withoutNodes = false) {
  let wal: { readonly directory: string; readonly follower: Follower } | undefined;
  const counter = createWriteCounter(withoutNodes);
  let readAt: number | undefined;
  let [isReading, closed] = [false, false];

  const readNew = async (follower: Follower, budgetMs: number, listener?: LogListener) => {
    const unread = { entries: 0, bytes: 0 };
    let [count, leftMs, waitedMs] = [0, budgetMs, 0];

    /** Returns whether entries of the chunk are left. */
    const readSlice = (): boolean => {
      const start = performance.now();
      let spentMs = 0;
      for (; spentMs < sliceMs; spentMs = performance.now() - start) {
        const hasBudget = count < leastEntries || spentMs < leftMs;
        const entry = follower.next(hasBudget);
        if (entry === undefined) break;
        count += 1;
        // Elections and membership changes are not client requests.
        if (entry.type !== 0 || entry.data.length === 0) continue;
        if (hasBudget) addRequest(entry.data, listener);
        else [unread.entries, unread.bytes] = [unread.entries + 1, unread.bytes + entry.data.length];
      }
      leftMs -= spentMs;
      return spentMs >= sliceMs;
    };

    let askedAt = performance.now();
    for await (const _ of follower.loadNew()) {
      const loadMs = performance.now() - askedAt;
      if (loadMs > slowLoadMs) waitedMs += loadMs;
      while (readSlice()) await nextTurn();
      if (waitedMs > maxWaitMs) break;
      askedAt = performance.now();
    }
    return unread.entries > 0 ? unread : undefined;
  };

  const addRequest = (data: Uint8Array, listener?: LogListener) => {
    try {
      counter.add(readRequest(data), listener);
    } catch {
      // A request of the second API, with which 3.5 and older publish their members: no key is written.
    }
  };

  const openWal = async () => {
    const directory = await logDirectoryOf(place);
    return { directory, follower: createLogFollower(directory) };
  };

  const readSample = async (intervalSeconds: number, clusterId: string | undefined, listener?: LogListener) => {
    const now = performance.now();
    wal ??= await openWal();
    const { directory, follower } = wal;
    const isForeign = () => clusterId !== undefined && (follower.owner()?.clusterId ?? clusterId) !== clusterId;
    const gaps = follower.gaps();
    let unread: WritesSample['unread'];
    if (isForeign()) for await (const _ of follower.loadNew()) follower.skipChunk();
    else unread = await readNew(follower, intervalSeconds * 1000 * mostOfCore, listener);
    const isNew = await follower.openAtEnd();
    follower.forget();
    const counts = counter.take();
    const owner = follower.owner();
    if (isForeign())
      return { ...withoutWrites, problem: `${directory} belongs to another cluster (${owner?.clusterId})` };
    if (isNew || unread !== undefined || follower.gaps() > gaps) listener?.onMissed();
    const seconds = isNew ? 0 : (now - (readAt ?? now)) / 1000;
    readAt = now;
    const from = { memberId: owner?.memberId, index: follower.index() || undefined };
    return isNew ? { ...withoutWrites, ...from } : { seconds, ...from, ...counts, ...(unread && { unread }) };
  };

  const closeWal = () => {
    wal?.follower.close();
    wal = undefined;
  };

  return {
    /** What was written since the last call; a problem is in the sample. The log of another cluster than this one is not read. */
    read: async (
      intervalSeconds: number,
      clusterId: string | undefined,
      listener?: LogListener,
    ): Promise<WritesSample> => {
      // A last sample may still be taken while the program ends.
      if (closed) return withoutWrites;
      isReading = true;
      try {
        return await readSample(intervalSeconds, clusterId, listener);
      } catch (error) {
        closeWal();
        counter.take();
        return { ...withoutWrites, problem: shorten(problemOf(error)) };
      } finally {
        isReading = false;
        if (closed) closeWal();
      }
    },
    close: () => {
      closed = true;
      if (!isReading) closeWal();
    },
  };
}

function problemOf(error: unknown): string {
  if (error instanceof HungError) return 'the WAL cannot be read: its file system is not responding';
  const { code, path } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') return `only root can read the WAL in ${path}`;
  if (code === 'ENOENT') return `there is no WAL in ${path}`;
  return `the WAL cannot be read: ${errorMessage(error)}`;
}
