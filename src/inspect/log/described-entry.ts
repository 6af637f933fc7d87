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

/** What an entry of the log does. Of the values in it only their size and their writer are kept. */
export function describeEntry(entry: Entry, findAuthor = whoWrote): DescribedEntry {
  const { index, term, data } = entry;
  const kind = kindOf(entry);
  return { index, term, kind, bytes: data.length, writes: writingKinds.has(kind) ? writesOf(data, findAuthor) : [] };
}

function writesOf(data: Uint8Array, findAuthor: typeof whoWrote): DescribedWrite[] {
  try {
    const { writes, user } = readRequest(data);
    return writes.map((write) => describeWrite(write, user, findAuthor));
  } catch {
    return [];
  }
}

/** `user` is the one that etcd knows. */
export function describeWrite(write: Write, user: string | undefined, findAuthor = whoWrote): DescribedWrite {
  const key = textOf(write.key);
  const place = placeOf(key);
  const { resource, namespace } = place;
  const { writer, changedAt } = findAuthor(write, place, user);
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
