import { prefixesOf } from '../../collector/etcd-files/key-place.ts';
import { keyBytes, keyText } from '../../collector/etcd-files/key-text.ts';
import { bucketsIn, entriesIn } from '../../inspect/keys/buckets.ts';
import { keysInFile } from '../../inspect/keys/keys-in-file.ts';
import { openDatabase } from '../../inspect/keys/open-database.ts';
import type { WantedKeys } from '../../inspect/keys/wanted-keys.ts';
import { formatBytes, formatInteger, joinNames } from '../../model/basics/format.ts';
import type { KeyOrder } from '../../model/basics/key-order.ts';
import type { BucketEntry, BucketSum, KeyList, ListedKey } from '../../model/files/key-list.ts';
import { listAsJson, listAsText, listColumns } from '../../report/files/list-text.ts';
import type { ConnectionFlags } from '../options/connection-flags.ts';
import { databaseOf } from '../options/database-flag.ts';
import { printList } from './print-list.ts';
import { openProgress } from './progress.ts';

export type KeysFlags = ConnectionFlags & {
  readonly output: 'text' | 'json';
  readonly file?: string | undefined;
  readonly long?: boolean | undefined;
  readonly sort: KeyOrder;
  readonly limit?: number | undefined;
  readonly after?: string | undefined;
  readonly deleted?: boolean | undefined;
  readonly buckets?: boolean | undefined;
  readonly bucket?: string | undefined;
};

const onlyInFiles =
  "A running etcd does not report the number or size of a key's versions. Use a snapshot: etcdoc keys --long --file FILE.";

/** Prints the keys that begin so, of a running cluster or of a file, or the buckets of a file; gives the exit code. */
export async function listKeys(prefix: string | undefined, flags: KeysFlags): Promise<number> {
  const { sort: order, after } = flags;
  const file = flags.file === undefined ? undefined : databaseOf(flags.file);
  if (file !== undefined && (flags.buckets || flags.bucket !== undefined)) return listBuckets(file, flags);
  const isLong = flags.long === true || order !== 'key';
  const wanted: WantedKeys = {
    prefixes: prefixesOf(prefix ?? '').map(keyBytes),
    after: order === 'key' && after !== undefined ? keyBytes(after) : undefined,
    order,
  };
  const { show, clear } = openProgress();
  if (file !== undefined) {
    const progress = (bytes: number) => show(`reading ${file}: ${formatBytes(bytes)} ...`);
    const list = await keysInFile(file, { ...wanted, withDeleted: flags.deleted === true }, progress).finally(clear);
    return printKeys(list, wanted, isLong ? 'file' : 'names', flags);
  }
  const { withKeysOfCluster } = await import('./keys-of-cluster.ts');
  const counted = (keys: number | undefined) =>
    keys === undefined ? clear() : show(`reading: ${formatInteger(keys)} keys ...`);
  return withKeysOfCluster(flags, { ...wanted, withSizes: isLong }, counted, (list) => {
    const notes = isLong ? [...list.notes, onlyInFiles] : list.notes;
    return printKeys({ ...list, notes }, wanted, isLong ? 'cluster' : 'names', flags);
  });
}

function printKeys(list: KeyList, wanted: WantedKeys, columns: 'names' | 'cluster' | 'file', flags: KeysFlags) {
  const { source, revision, pages } = list;
  const known = { schema: 'etcdoc.keys/v1', source, revision, prefixes: wanted.prefixes.map(keyText) };
  const beginning = known.prefixes.join('') === '' ? '' : ` with the prefix ${joinNames(known.prefixes, 'or')}`;
  const none = `No keys found${beginning}${flags.after === undefined ? '' : ` after ${flags.after}`}.`;
  return printList<ListedKey>(
    {
      pages,
      nameOf: ({ key }) => key,
      notes: (count) => (count === 0 ? [none, ...list.notes] : list.notes),
      problem: () => list.problem,
    },
    flags.output === 'json' ? listAsJson(known, 'keys') : listAsText(listColumns[columns]),
    // In the order of names the source begins there by itself, also behind a key that is gone.
    { limit: flags.limit, after: wanted.after === undefined ? flags.after : undefined },
  );
}

async function listBuckets(source: string, flags: KeysFlags): Promise<number> {
  const { show, clear } = openProgress();
  const progress = (bytes: number) => show(`reading ${source}: ${formatBytes(bytes)} ...`);
  using database = await openDatabase(source, { progress, ofAnyProgram: true }).finally(clear);
  const { bucket } = flags;
  const isJson = flags.output === 'json';
  const list = { nameOf: ({ name }: { readonly name: string }) => name, problem: database.problem };
  if (bucket === undefined)
    return await printList<BucketSum>(
      { ...list, pages: [await bucketsIn(database.bolt)], notes: () => [] },
      isJson ? listAsJson({ schema: 'etcdoc.buckets/v1', source }, 'buckets') : listAsText(listColumns.buckets),
      flags,
    );
  return await printList<BucketEntry>(
    { ...list, pages: entriesIn(database.bolt, bucket), notes: (count) => (count > 0 ? [] : ['The bucket is empty.']) },
    isJson ? listAsJson({ schema: 'etcdoc.bucket/v1', source, bucket }, 'entries') : listAsText(listColumns.bucket),
    flags,
  );
}
