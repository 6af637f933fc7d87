import { placeOf } from '../../collector/etcd-files/key-place.ts';
import { keyBytes } from '../../collector/etcd-files/key-text.ts';
import { getOrCreate } from '../../model/basics/get-or-create.ts';
import type { LogReach, SingleEntry, SingleWrite } from '../../model/files/entry.ts';
import { describeWrite } from '../log/described-entry.ts';
import { coverOf, type EntryFilter, meets } from './entry-filter.ts';

/** Some 40 MB. The events of Kubernetes hang on leases, each for an hour. */
const mostKeys = 100_000;

/** The end of a lease names no key. This remembers which of the wanted keys were put on which lease. */
export function createLeasedKeys(filter: EntryFilter) {
  /** A put with a comparison may have failed: then the key is still where it was. So a key can have several leases here. */
  const leasesOf = new Map<string, readonly string[]>();
  const keysOf = new Map<string, Map<string, SingleWrite['branch']>>();
  const granted = new Set<string>();
  let olderLeases = 0;
  let tooManyLeased = false;

  const release = (key: string): void => {
    for (const lease of leasesOf.get(key) ?? []) keysOf.get(lease)?.delete(key);
    leasesOf.delete(key);
  };

  /** Keys whose put or delete may have failed go with the lease only perhaps. */
  const doubt = (key: string): void => {
    for (const lease of leasesOf.get(key) ?? []) keysOf.get(lease)?.set(key, 'then');
  };

  const note = (write: SingleWrite): void => {
    const { key, end, lease, branch, keepsLease } = write;
    if (keepsLease || (lease === undefined && leasesOf.size === 0) || !meets(write, filter)) return;
    const covers = coverOf(write);
    const keys = end === undefined ? [key] : [...leasesOf.keys()].filter((one) => covers(keyBytes(one)));
    // An API server repeats a write until its comparison holds.
    const isDone = branch === undefined || placeOf(key).kubernetes;
    for (const one of keys) (isDone ? release : doubt)(one);
    if (lease === undefined) return;
    const before = leasesOf.get(key);
    if (before === undefined && leasesOf.size >= mostKeys) tooManyLeased = true;
    else {
      if (!before?.includes(lease)) leasesOf.set(key, [...(before ?? []), lease]);
      getOrCreate(keysOf, lease, () => new Map()).set(key, branch && 'then');
    }
  };

  const end = (lease: string, user: string | undefined): SingleWrite[] => {
    if (!granted.delete(lease)) olderLeases += 1;
    const keys = [...(keysOf.get(lease) ?? [])];
    keysOf.delete(lease);
    return keys.map(([key, branch]) => {
      const others = leasesOf.get(key)?.filter((one) => one !== lease) ?? [];
      if (others.length === 0) leasesOf.delete(key);
      else leasesOf.set(key, others);
      return { ...describeWrite({ kind: 'delete', key: keyBytes(key), bytes: 0 }, user), key, lease, branch };
    });
  };

  return {
    /** Takes in the entries in their order. The end of a lease comes back with a delete for each key that goes with it. */
    withDeletes: (entry: SingleEntry): SingleEntry => {
      const { kind, lease, user, writes } = entry;
      for (const write of writes) note(write);
      if (lease === undefined) return entry;
      if (kind === 'lease revoke') return { ...entry, writes: end(lease, user) };
      granted.add(lease);
      return entry;
    },
    reach: (): Pick<LogReach, 'olderLeases' | 'tooManyLeased'> => ({ olderLeases, tooManyLeased }),
  };
}
