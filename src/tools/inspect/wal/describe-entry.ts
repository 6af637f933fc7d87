import { findAuthor } from '../../../etcd/files/authorship.ts';
import { parseKeyScope } from '../../../etcd/files/keys.ts';
import { decodeUtf8 } from '../../../etcd/files/protobuf-fields.ts';
import { classifyEntry, readRequest } from '../../../etcd/files/raft-requests.ts';
import type { RaftEntry } from '../../../etcd/files/wal-file.ts';
import type { KeyWrite } from '../../../etcd/transport/key-write.ts';
import { maskKey } from '../../../text/key-mask.ts';
import { shorten } from '../../../util/shorten.ts';
import type { DescribedEntry, DescribedWrite } from '../model/wal.ts';

const writingKinds: ReadonlySet<string> = new Set(['put', 'delete', 'transaction']);

/** Retains only the size and writer of each value. */
export function describeWalEntry(entry: RaftEntry, resolveAuthor = findAuthor): DescribedEntry {
  const { index, term, data } = entry;
  const kind = classifyEntry(entry);
  const writes = writingKinds.has(kind) ? describeWrites(data, resolveAuthor) : [];
  return { index, term, kind, bytes: data.length, writes };
}

function describeWrites(data: Uint8Array, resolveAuthor: typeof findAuthor): DescribedWrite[] {
  try {
    const { writes, user } = readRequest(data);
    return writes.map((write) => describeWrite(write, user, resolveAuthor));
  } catch {
    return [];
  }
}

/** `user` is the authenticated etcd user. */
export function describeWrite(write: KeyWrite, user: string | undefined, resolveAuthor = findAuthor): DescribedWrite {
  const key = decodeUtf8(maskKey(write.key));
  const scope = parseKeyScope(key);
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
