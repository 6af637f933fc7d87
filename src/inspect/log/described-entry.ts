import { kindOf } from '../../collector/etcd-files/entry-kinds.ts';
import { textOf } from '../../collector/etcd-files/fields.ts';
import { placeOf } from '../../collector/etcd-files/key-place.ts';
import type { Entry } from '../../collector/etcd-files/log-file.ts';
import { readRequest } from '../../collector/etcd-files/requests.ts';
import { whoWrote } from '../../collector/etcd-files/who-wrote.ts';
import type { Write } from '../../collector/wire/write.ts';
import type { DescribedEntry, DescribedWrite } from '../../model/files/entry.ts';
import { shorten } from '../../text/shorten.ts';

const writingKinds: ReadonlySet<string> = new Set(['put', 'delete', 'transaction']);

/** Retains only the size and writer of each value. */
export function describeEntry(entry: Entry, resolveAuthor = whoWrote): DescribedEntry {
  const { index, term, data } = entry;
  const kind = kindOf(entry);
  return {
    index,
    term,
    kind,
    bytes: data.length,
    writes: writingKinds.has(kind) ? describeWrites(data, resolveAuthor) : [],
  };
}

function describeWrites(data: Uint8Array, resolveAuthor: typeof whoWrote): DescribedWrite[] {
  try {
    const { writes, user } = readRequest(data);
    return writes.map((write) => describeWrite(write, user, resolveAuthor));
  } catch {
    return [];
  }
}

/** `user` is the authenticated etcd user. */
export function describeWrite(write: Write, user: string | undefined, resolveAuthor = whoWrote): DescribedWrite {
  const key = textOf(write.key);
  const scope = placeOf(key);
  const { resource, namespace } = scope;
  const { writer, changedAt } = resolveAuthor(write, scope, user);
  return {
    kind: write.kind,
    key: shorten(key),
    resource: shorten(resource),
    namespace: namespace && shorten(namespace),
    bytes: write.bytes,
    writer: writer && shorten(writer),
    changedAt,
  };
}
