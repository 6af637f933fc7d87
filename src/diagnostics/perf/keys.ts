import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { formatCount, formatDuration, plural } from '../../model/basics/format.ts';
import type { MemberView } from '../../model/view/view.ts';
import type { WritingContext } from '../diagnostic.ts';

/** Where all keys of all runs are. */
export const commonPrefix = 'etcdoc/perf/';
/** Sizes as in `etcdctl check perf`. */
const keyBytes = 256;
const valueBytes = 1024;
/** What a put adds to the database, with what etcd keeps beside it. */
export const bytesPerPut = keyBytes + valueBytes + 100;
/** The same keys are written again and again, so that to remove them is one short step. */
const mostKeys = 1000;

/** For how long it is tried to remove the keys; after `leaseSpareSeconds` beyond the load etcd removes them by itself. */
const mostRemovalMs = 15_000;
const leaseSpareSeconds = 60;
/** A member that did not take a put is left alone for so long. */
const restMs = 1000;

/** The keys that one run writes. Gets a lease for the keys: whatever happens, they end with it. */
export async function openKeys(
  members: readonly MemberView[],
  seconds: number,
  { client, writer, deadlineMs, signal }: WritingContext,
) {
  const prefix = `${commonPrefix}${randomBytes(4).toString('hex')}/`;
  const leaseSeconds = Math.ceil(seconds) + leaseSpareSeconds;
  const lease = await firstOf(members, ({ id }) => writer(id).grantLease(leaseSeconds, deadlineMs, signal));
  const value = Buffer.alloc(valueBytes, 'etcdoc ');
  const range = { key: Buffer.from(prefix), end: Buffer.from(prefix.replace(/\/$/, '0')) };
  const restsUntil = new Map<string, number>();
  let turn = 0;

  const next = (): MemberView => {
    const now = performance.now();
    const ready = members.filter(({ id }) => (restsUntil.get(id) ?? 0) <= now);
    const among = ready.length > 0 ? ready : members;
    turn += 1;
    return among[turn % among.length] ?? missing();
  };
  const count = () =>
    firstOf(
      members,
      async ({ id }) => (await client(id).keys({ ...range, limit: 0, want: 'count' }, deadlineMs)).count,
    );

  return {
    /** Writes one of them and gives how many seconds that took; the members take turns. */
    async put(number: number, stop: AbortSignal) {
      const { id } = next();
      const key = Buffer.from(prefix + String(number % mostKeys).padStart(keyBytes - prefix.length, '0'));
      try {
        return await writer(id).put({ key, value, lease }, deadlineMs, stop);
      } catch (error) {
        restsUntil.set(id, performance.now() + restMs);
        throw error;
      }
    },
    // Not ended by the signal of the run: a cancelled run has keys to remove, too.
    /** Removes them all. Gives what is left and how to remove it, when that failed. */
    async remove() {
      const over = AbortSignal.timeout(mostRemovalMs);
      while (!over.aborted) {
        try {
          await firstOf(members, ({ id }) => writer(id).revokeLease(lease, deadlineMs, over));
          return undefined;
        } catch {
          await pause(200);
        }
      }
      const left = await count().catch(() => undefined);
      const many =
        left === undefined ? `up to ${formatCount(mostKeys)} keys are` : plural(left, '# key is', '# keys are');
      return `${many} left under ${prefix}, because no member could delete them. Run etcdctl del --prefix ${prefix}, or etcd deletes them ${formatDuration(leaseSeconds)} after quorum is restored.`;
    },
  };
}

/** The first answer that is no error, asking one member after the other. */
async function firstOf<T>(members: readonly MemberView[], ask: (member: MemberView) => Promise<T>): Promise<T> {
  let failure: unknown = missing;
  for (const member of members) {
    try {
      return await ask(member);
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

const missing = (): never => {
  throw new Error('no member accepts writes');
};
