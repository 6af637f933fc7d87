import { parseKeyScope, unescapeKey } from '../../../etcd/files/keys.ts';
import { type DetailedEntry, type DetailedWrite, getEntrySender, type WalCoverage } from '../model/wal.ts';
import { describeWrite } from '../wal/describe-entry.ts';
import { createRangeMatcher, type EntryFilter, isKeySelected } from './entry-filter.ts';

/** About 40 MB. Every Kubernetes event is attached to a lease for an hour. */
const maxLeasedKeys = 100_000;

/** Tracks which selected keys are attached to which lease, because a revocation does not list its keys. */
export function createLeaseTracker(filter: EntryFilter) {
  /** A key can have several candidate leases, because a conditional put may have failed. */
  const leasesByKey = new Map<string, readonly string[]>();
  const keysByLease = new Map<string, Map<string, DetailedWrite['branch']>>();
  const granted = new Set<string>();
  let olderLeases = 0;
  let hasTooManyLeasedKeys = false;

  const detach = (key: string): void => {
    for (const lease of leasesByKey.get(key) ?? []) keysByLease.get(lease)?.delete(key);
    leasesByKey.delete(key);
  };

  /** After a conditional write, it is unknown whether the key is still attached to its earlier leases. */
  const markUncertain = (key: string): void => {
    for (const lease of leasesByKey.get(key) ?? []) keysByLease.get(lease)?.set(key, 'then');
  };

  const trackWrite = (write: DetailedWrite): void => {
    const { key, end, lease, branch, keepsLease } = write;
    if (keepsLease || (lease === undefined && leasesByKey.size === 0) || !isKeySelected(write, filter)) return;
    const isInRange = createRangeMatcher(write);
    const keys = end === undefined ? [key] : [...leasesByKey.keys()].filter((name) => isInRange(unescapeKey(name)));
    // An API server retries a write until its comparison succeeds.
    const isCertain = branch === undefined || parseKeyScope(key).kubernetes;
    for (const name of keys) (isCertain ? detach : markUncertain)(name);
    if (lease !== undefined) attach(write, lease);
  };

  const attach = ({ key, branch }: DetailedWrite, lease: string): void => {
    const leases = leasesByKey.get(key);
    if (leases === undefined && leasesByKey.size >= maxLeasedKeys) hasTooManyLeasedKeys = true;
    else {
      if (!leases?.includes(lease)) leasesByKey.set(key, [...(leases ?? []), lease]);
      keysByLease.getOrInsertComputed(lease, () => new Map()).set(key, branch && 'then');
    }
  };

  const revoke = (lease: string, user: string | undefined): DetailedWrite[] => {
    if (!granted.delete(lease)) olderLeases += 1;
    const keys = [...(keysByLease.get(lease) ?? [])];
    keysByLease.delete(lease);
    return keys.map(([key, branch]) => {
      const others = leasesByKey.get(key)?.filter((name) => name !== lease) ?? [];
      if (others.length === 0) leasesByKey.delete(key);
      else leasesByKey.set(key, others);
      return { ...describeWrite({ kind: 'delete', key: unescapeKey(key), bytes: 0 }, user), key, lease, branch };
    });
  };

  return {
    /** Call in WAL order. Adds a delete to a revocation for each key that was attached to the lease. */
    addDeletes: (entry: DetailedEntry): DetailedEntry => {
      const { kind, lease, writes } = entry;
      for (const write of writes) trackWrite(write);
      if (lease === undefined) return entry;
      if (kind === 'lease revoke') return { ...entry, writes: revoke(lease, getEntrySender(entry)) };
      granted.add(lease);
      return entry;
    },
    getCoverage: (): Pick<WalCoverage, 'olderLeases' | 'hasTooManyLeasedKeys'> => ({
      olderLeases,
      hasTooManyLeasedKeys,
    }),
  };
}
