import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { perfKeyPrefix } from '../../../etcd/transport/key-write.ts';
import type { MemberView } from '../../../model/view/view.ts';
import { formatCount, formatDuration, plural } from '../../../util/format.ts';
import type { WritingContext } from '../diagnostic.ts';

/** Sizes as in `etcdctl check perf`. */
const keyBytes = 256;
const valueBytes = 1024;
/** Database growth per put, including etcd's overhead. */
export const bytesPerPut = keyBytes + valueBytes + 100;
/** The same keys are overwritten repeatedly, so that deleting them is quick. */
const maxKeys = 1000;

/** If removal times out, the lease still expires `leaseGraceSeconds` after the load. */
const removalTimeoutMs = 15_000;
const leaseGraceSeconds = 60;
/** A member is skipped for this long after a failed put. */
const backoffMs = 1000;

/** Attaches all keys of a run to one lease, so that they expire even if etcdoc is killed. */
export async function createPerfKeys(
  members: readonly MemberView[],
  seconds: number,
  { client, writer, deadlineMs, signal }: WritingContext,
) {
  const prefix = `${perfKeyPrefix}${randomBytes(4).toString('hex')}/`;
  const leaseSeconds = Math.ceil(seconds) + leaseGraceSeconds;
  const lease = await tryMembers(members, ({ id }) => writer(id).grantLease(leaseSeconds, deadlineMs, signal));
  const value = Buffer.alloc(valueBytes, 'etcdoc ');
  const range = { key: Buffer.from(prefix), end: Buffer.from(prefix.replace(/\/$/, '0')) };
  const backoffUntil = new Map<string, number>();
  let cursor = 0;

  const pickMember = (): MemberView => {
    const now = performance.now();
    const ready = members.filter(({ id }) => (backoffUntil.get(id) ?? 0) <= now);
    const candidates = ready.length > 0 ? ready : members;
    cursor += 1;
    return candidates[cursor % candidates.length] ?? throwNoMember();
  };
  const countKeys = async ({ id }: MemberView) =>
    (await client(id).keys({ ...range, limit: 0, want: 'count' }, deadlineMs)).count;

  return {
    /** Uses the members round-robin. Returns the latency in seconds. */
    async put(index: number, stop: AbortSignal) {
      const { id } = pickMember();
      const key = Buffer.from(prefix + String(index % maxKeys).padStart(keyBytes - prefix.length, '0'));
      try {
        return await writer(id).put({ key, value, lease }, deadlineMs, stop);
      } catch (error) {
        backoffUntil.set(id, performance.now() + backoffMs);
        throw error;
      }
    },
    /** Runs even after cancellation. On failure, returns a message on how to delete the remaining keys. */
    async remove() {
      const timeout = AbortSignal.timeout(removalTimeoutMs);
      while (!timeout.aborted) {
        try {
          await tryMembers(members, ({ id }) => writer(id).revokeLease(lease, deadlineMs, timeout));
          return undefined;
        } catch {
          await sleep(200);
        }
      }
      const remaining = await tryMembers(members, countKeys).catch(() => undefined);
      const subject =
        remaining === undefined
          ? `up to ${formatCount(maxKeys)} keys are`
          : plural(remaining, '# key is', '# keys are');
      return `${subject} left under ${prefix}, because no member could delete them. Run etcdctl del --prefix ${prefix}, or etcd deletes them ${formatDuration(leaseSeconds)} after quorum is restored.`;
    },
  };
}

/** Tries the members in order until a call succeeds. */
async function tryMembers<T>(members: readonly MemberView[], call: (member: MemberView) => Promise<T>): Promise<T> {
  let lastError: unknown = throwNoMember;
  for (const member of members) {
    try {
      return await call(member);
    } catch (error) {
      lastError = error;
    }
  }
  throw lastError;
}

const throwNoMember = (): never => {
  throw new Error('no member accepts writes');
};
