import { setImmediate as nextTurn } from 'node:timers/promises';
import type { WritesSample } from '../../model/sample/writes-sample.ts';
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
/** What is told while nothing can be. */
export const withoutWrites: WritesSample = {
  seconds: 0,
  writers: [],
  others: { puts: 0, deletes: 0, bytes: 0 },
};

/** Who writes, from the log that a member keeps on the disk of this host. It is opened with the first call of `read`. */
export function createWriteLog(place: DataPlace, withoutNodes = false) {
  const directory = logDirectoryOf(place);
  const follower = createLogFollower(directory);
  const counter = createWriteCounter(withoutNodes);
  let readAt: number | undefined;
  let sliceEnds = 0;
  let closed = false;

  const pause = async () => {
    if (performance.now() < sliceEnds) return 0;
    const from = performance.now();
    await nextTurn();
    sliceEnds = performance.now() + sliceMs;
    return performance.now() - from;
  };

  const readNew = async (budgetMs: number, listener?: LogListener): Promise<WritesSample['unread']> => {
    let unread: WritesSample['unread'];
    let endsAt = performance.now() + budgetMs;
    sliceEnds = performance.now() + sliceMs;
    for (let count = 0; ; count += 1) {
      const hasBudget = count < leastEntries || performance.now() < endsAt;
      const entry = follower.next(hasBudget);
      if (entry === undefined) return unread;
      // Elections and changes of the members are no requests.
      if (entry.type !== 0 || entry.data.length === 0) continue;
      if (hasBudget) addRequest(entry.data, listener);
      else unread = { entries: (unread?.entries ?? 0) + 1, bytes: (unread?.bytes ?? 0) + entry.data.length };
      endsAt += await pause();
    }
  };

  const addRequest = (data: Uint8Array, listener?: LogListener) => {
    try {
      counter.add(readRequest(data), listener);
    } catch {
      // A request of the second API, with which 3.5 and older publish their members: no key is written.
    }
  };

  return {
    /** What was written since the last call; a problem is in the sample. The log of another cluster than this one is not read. */
    read: async (
      intervalSeconds: number,
      clusterId: string | undefined,
      listener?: LogListener,
    ): Promise<WritesSample> => {
      try {
        // A last sample may still be taken while the program ends.
        if (closed) return withoutWrites;
        const now = performance.now();
        const isNew = follower.openAtEnd();
        const owner = follower.owner();
        if (clusterId !== undefined && owner !== undefined && owner.clusterId !== clusterId) {
          follower.forget();
          return { ...withoutWrites, problem: `${directory} belongs to another cluster (${owner.clusterId})` };
        }
        const gaps = follower.gaps();
        const unread = isNew ? undefined : await readNew(intervalSeconds * 1000 * mostOfCore, listener);
        if (isNew || unread !== undefined || follower.gaps() > gaps) listener?.onMissed();
        follower.forget();
        const seconds = isNew ? 0 : (now - (readAt ?? now)) / 1000;
        readAt = now;
        const from = { memberId: owner?.memberId, index: follower.index() || undefined };
        return { seconds, ...from, ...counter.take(), ...(unread && { unread }) };
      } catch (error) {
        follower.close();
        counter.take();
        return { ...withoutWrites, problem: shorten(problemOf(error)) };
      }
    },
    close: () => {
      closed = true;
      follower.close();
    },
  };
}

function problemOf(error: unknown): string {
  const { code, path } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') return `only root can read the WAL in ${path}`;
  if (code === 'ENOENT') return `there is no WAL in ${path}`;
  return `the WAL cannot be read: ${errorMessage(error)}`;
}
