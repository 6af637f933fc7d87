import { timings } from '../model/core/timings.ts';
import type { StepContext } from './action-context.ts';

const prefix = 'etcdoc/waiting/';
const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

/**
 * A cordoned node can go down at any moment, unless its own `drain-ready` is still waiting. Such a run says so in a key
 * with a lease. Otherwise, runs on several cordoned nodes would wait for each other forever.
 */
export function createWaitList(memberId: string, { client, writer, deadlineMs }: StepContext) {
  let entry: { readonly lease: bigint; readonly via: string } | undefined;
  let renewAt = 0;

  async function join(via: string): Promise<void> {
    if (performance.now() < renewAt) return;
    renewAt = performance.now() + (timings.lockLeaseSeconds * 1000) / 4;
    if (entry !== undefined && (await writer(via).renewLease(entry.lease, deadlineMs))) {
      entry = { ...entry, via };
      return;
    }
    const lease = await writer(via).grantLease(timings.lockLeaseSeconds, deadlineMs);
    await writer(via).put({ key: encode(prefix + memberId), value: new Uint8Array(), lease }, deadlineMs);
    entry = { lease, via };
  }

  async function list(via: string): Promise<readonly string[]> {
    // "0" follows "/".
    const range = { key: encode(prefix), end: encode(`${prefix.slice(0, -1)}0`) };
    const { kvs } = await client(via).values({ ...range, limit: 100, serializable: false }, deadlineMs);
    return kvs.flatMap(({ key, lease }) => (lease === 0n ? [] : new TextDecoder().decode(key).slice(prefix.length)));
  }

  return {
    /** Adds or renews this run's key. A failure only makes the other runs wait. */
    join: (via: string): Promise<void> => join(via).catch(() => undefined),
    /** Returns the ids of the members whose runs are waiting, or none if that is unknown. */
    list: (via: string): Promise<readonly string[]> => list(via).catch(() => []),
    async leave(): Promise<void> {
      if (entry === undefined) return;
      await writer(entry.via)
        .revokeLease(entry.lease, deadlineMs)
        .catch(() => undefined);
    },
  };
}
