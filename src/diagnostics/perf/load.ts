import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { LoadSize } from '../../model/core/diagnostic.ts';
import type { MemberView } from '../../model/view/view.ts';
import { errorMessage } from '../../text/errors.ts';
import { shorten } from '../../text/shorten.ts';
import { formatCount, formatDuration, plural } from '../../util/format.ts';
import type { WritingContext } from '../diagnostic.ts';

/** `clients` is the maximum number of puts in flight. */
type Load = { readonly perSecond: number; readonly clients: number };

/** The loads of `etcdctl check perf` (etcdctl/ctlv3/command/check.go). */
export const perfLoads: Readonly<Record<LoadSize, Load>> = {
  s: { perSecond: 150, clients: 50 },
  m: { perSecond: 1000, clients: 200 },
  l: { perSecond: 8000, clients: 500 },
  xl: { perSecond: 15_000, clients: 1000 },
};

export type LoadOutcome = {
  /** From the first put to the last response. */
  readonly seconds: number;
  /** The seconds that each successful put took, sorted. */
  readonly latencies: Float64Array;
  /** Counts by error message. */
  readonly errors: ReadonlyMap<string, number>;
};

const tickMs = 5;
/** After a delay, at most this many seconds' worth of puts are sent to catch up. */
const maxBurstSeconds = 0.1;
const maxErrorKinds = 20;

/** Sends rate-limited puts until time is up or `stop` aborts, then waits for those in flight. Counts failures. */
export async function runLoad(
  { perSecond, clients }: Load,
  seconds: number,
  put: (index: number) => Promise<number>,
  stop: AbortSignal,
): Promise<LoadOutcome> {
  const maxPuts = Math.floor(perSecond * seconds);
  const latencies = new Float64Array(maxPuts);
  const errors = new Map<string, number>();
  const inFlight = new Set<Promise<void>>();
  let [sent, completed, tokens] = [0, 0, 1];
  const send = async (index: number) => {
    try {
      const latency = await put(index);
      latencies[completed] = latency;
      completed += 1;
    } catch (error) {
      if (stop.aborted) return;
      const text = shorten(errorMessage(error));
      const name = errors.has(text) || errors.size < maxErrorKinds ? text : 'other errors';
      errors.set(name, (errors.get(name) ?? 0) + 1);
    }
  };
  const started = performance.now();
  let last = started;
  while (!stop.aborted && sent < maxPuts && last - started < seconds * 1000) {
    for (; tokens >= 1 && inFlight.size < clients && sent < maxPuts; tokens -= 1) {
      const request: Promise<void> = send(sent).finally(() => inFlight.delete(request));
      inFlight.add(request);
      sent += 1;
    }
    await pause(tickMs);
    const now = performance.now();
    tokens = Math.min(tokens + ((now - last) / 1000) * perSecond, Math.max(1, perSecond * maxBurstSeconds));
    last = now;
  }
  await Promise.all(inFlight);
  return { seconds: (performance.now() - started) / 1000, latencies: latencies.subarray(0, completed).sort(), errors };
}

export const perfKeyPrefix = 'etcdoc/perf/';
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
  const countKeys = () =>
    tryMembers(
      members,
      async ({ id }) => (await client(id).keys({ ...range, limit: 0, want: 'count' }, deadlineMs)).count,
    );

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
          await pause(200);
        }
      }
      const remaining = await countKeys().catch(() => undefined);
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
