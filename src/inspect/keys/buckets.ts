import type { BoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import { entryName, keyOfRevision } from '../../collector/etcd-files/database-entries.ts';
import { keyText } from '../../collector/etcd-files/key-text.ts';
import { suggestion } from '../../model/basics/did-you-mean.ts';
import type { BucketEntry, BucketSum } from '../../model/files/key-list.ts';
import { runInSlices } from '../../system/slices.ts';
import { UsageError } from '../../text/errors.ts';

const pageEntries = 1000;

/** The buckets of a database, by name. */
export async function bucketsIn(bolt: BoltFile): Promise<readonly BucketSum[]> {
  const buckets: BucketSum[] = [];
  const steps = bolt.read((name) => {
    const sum = { name, entries: 0, bytes: 0 };
    buckets.push(sum);
    return (key, value) => {
      sum.entries += 1;
      sum.bytes += key.length + value.length;
    };
  });
  await runInSlices(steps);
  return buckets;
}

/** What one bucket holds, some entries at a time. Of a value only its size is given: the hashes of passwords stand in some. */
export function* entriesIn(bolt: BoltFile, wanted: string): Generator<readonly BucketEntry[]> {
  const names: string[] = [];
  const page: BucketEntry[] = [];
  const add = (key: Buffer, value: Buffer): void => {
    const of = wanted === 'key' ? keyOfRevision(value) : undefined;
    page.push({ name: entryName(wanted, key), size: value.length, key: of && keyText(of) });
  };
  const steps = bolt.read((name) => {
    names.push(name);
    return name === wanted ? add : () => undefined;
  });
  for (const _ of steps) if (page.length >= pageEntries) yield page.splice(0);
  if (!names.includes(wanted) && bolt.faults().count === 0)
    throw new UsageError('--bucket', `bucket ${wanted} does not exist`, suggestion(wanted, names));
  yield page;
}
