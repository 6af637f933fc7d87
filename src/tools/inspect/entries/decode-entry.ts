import { createAuthorFinder, type findAuthor } from '../../../etcd/files/authorship.ts';
import { escapeKey } from '../../../etcd/files/keys.ts';
import { parseLeaseRenewal } from '../../../etcd/files/kubernetes-objects.ts';
import { readBytesField, readUint64Field } from '../../../etcd/files/protobuf-fields.ts';
import { classifyEntry, decodeWrite, forEachOperation, type KeyOperation } from '../../../etcd/files/raft-requests.ts';
import { decodeRequestDetails, formatLeaseId } from '../../../etcd/files/request-details.ts';
import type { IsServerName } from '../../../etcd/files/server-names.ts';
import type { RaftEntry } from '../../../etcd/files/wal-file.ts';
import { shorten } from '../../../util/shorten.ts';
import type { DetailedEntry, DetailedWrite } from '../model/wal.ts';
import { describeWrite } from '../wal/describe-entry.ts';

export type DecodeOptions = {
  readonly isServerName?: IsServerName | undefined;
  readonly withValues?: boolean | undefined;
};

type DecodeContext = DecodeOptions & { readonly resolveAuthor: typeof findAuthor };

/** Call the decoder in WAL order. */
export function createEntryDecoder(options: DecodeOptions = {}): (entry: RaftEntry) => DetailedEntry {
  const context = { ...options, resolveAuthor: createAuthorFinder(options.isServerName) };
  return (entry) => decodeWalEntry(entry, context);
}

/** Includes both branches of a transaction. The result holds no reference to the entry's bytes. */
function decodeWalEntry(entry: RaftEntry, context: DecodeContext): DetailedEntry {
  const { index, term, type, data } = entry;
  const kind = classifyEntry(entry);
  const bytes = data.length;
  if (type !== 0) return { index, term, kind, bytes, writes: [], details: decodeRequestDetails(entry) };
  try {
    const operations: KeyOperation[] = [];
    const user = forEachOperation(data, (operation) => operations.push(operation));
    const writes = operations.map((operation) => decodeOperation(operation, user, context));
    const serverCertificate = (user !== undefined && context.isServerName?.(user)) || undefined;
    const lease = readLeaseId(kind, data);
    const details = writes.length === 0 ? decodeRequestDetails(entry) : undefined;
    return { index, term, kind, bytes, writes, user: user && shorten(user), serverCertificate, lease, details };
  } catch {
    return { index, term, kind, bytes, writes: [], details: decodeRequestDetails(entry) };
  }
}

const putFields = { lease: 3, ignoreValue: 5, ignoreLease: 6 };

function decodeOperation(
  operation: KeyOperation,
  user: string | undefined,
  { resolveAuthor, withValues }: DecodeContext,
): DetailedWrite {
  const { message, branch } = operation;
  const write = decodeWrite(operation);
  const described = { ...describeWrite(write, user, resolveAuthor), key: escapeKey(write.key), branch };
  if (write.kind === 'delete') {
    const end = readBytesField(message, 2);
    return { ...described, end: end?.length ? escapeKey(end) : undefined };
  }
  const lease = readUint64Field(message, putFields.lease);
  const ignoreValue = readUint64Field(message, putFields.ignoreValue) !== 0n;
  const ignoreLease = readUint64Field(message, putFields.ignoreLease) !== 0n;
  const renewed = controlPlaneLease.test(described.key) ? parseLeaseRenewal(write.value) : undefined;
  const renewedAt = renewed && Math.floor(renewed / 1000);
  return {
    ...described,
    renewedAt,
    lease: formatLeaseId(lease),
    keepsLease: ignoreLease || undefined,
    keepsValue: ignoreValue || undefined,
    rawValue: withValues && !ignoreValue ? new Uint8Array(write.value) : undefined,
  };
}

/** These leases provide a timestamp every two seconds, even when idle. Node leases use each node's own clock. */
const controlPlaneLease = /\/leases\/kube-system\/kube-(controller-manager|scheduler)$/;

/** The field numbers of the request and of the lease ID inside it. */
const leaseFields: Readonly<Record<string, readonly [request: number, lease: number]>> = {
  'lease grant': [8, 2],
  'lease revoke': [9, 1],
};

function readLeaseId(kind: string, data: Uint8Array): string | undefined {
  const fields = leaseFields[kind];
  const request = fields && readBytesField(data, fields[0]);
  return request && formatLeaseId(readUint64Field(request, fields[1]));
}
