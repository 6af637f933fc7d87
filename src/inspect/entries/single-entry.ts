import { kindOf } from '../../collector/etcd-files/entry-kinds.ts';
import { bytesOf } from '../../collector/etcd-files/fields.ts';
import { keyText } from '../../collector/etcd-files/key-text.ts';
import type { Entry } from '../../collector/etcd-files/log-file.ts';
import { renewalOf } from '../../collector/etcd-files/node-objects.ts';
import { eachOperation, type Operation, writeOf } from '../../collector/etcd-files/requests.ts';
import { whoWrote } from '../../collector/etcd-files/who-wrote.ts';
import { bool, readMessage, unsigned64 } from '../../collector/wire/grpc/answers.ts';
import type { SingleEntry, SingleWrite } from '../../model/files/entry.ts';
import { shorten } from '../../text/shorten.ts';
import { describeWrite } from '../log/described-entry.ts';

/** Includes both branches of a transaction. The result holds no reference to the entry's bytes. */
export function singleEntry(entry: Entry, resolveAuthor = whoWrote): SingleEntry {
  const { index, term, type, data } = entry;
  const kind = kindOf(entry);
  const bytes = data.length;
  if (type !== 0) return { index, term, kind, bytes, writes: [] };
  try {
    const operations: Operation[] = [];
    const user = eachOperation(data, (operation) => operations.push(operation));
    const writes = operations.map((operation) => decodeOperation(operation, user, resolveAuthor));
    return { index, term, kind, bytes, writes, user: user && shorten(user), lease: readLeaseId(kind, data) };
  } catch {
    return { index, term, kind, bytes, writes: [] };
  }
}

const putLeaseFields = { lease: unsigned64(3), ignoreLease: bool(6) };

function decodeOperation(operation: Operation, user: string | undefined, resolveAuthor: typeof whoWrote): SingleWrite {
  const { message, branch } = operation;
  const write = writeOf(operation);
  const described = { ...describeWrite(write, user, resolveAuthor), key: keyText(write.key), branch };
  if (write.kind === 'delete') {
    const end = bytesOf(message, 2);
    return { ...described, end: end?.length ? keyText(end) : undefined };
  }
  const { lease, ignoreLease } = readMessage(putLeaseFields, message);
  const renewed = controlPlaneLease.test(described.key) ? renewalOf(write.value) : undefined;
  const renewedAt = renewed && Math.floor(renewed / 1000);
  return { ...described, renewedAt, lease: formatLeaseId(lease), keepsLease: ignoreLease || undefined };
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
  const request = fields && bytesOf(data, fields[0]);
  return request && formatLeaseId(readMessage({ id: unsigned64(fields[1]) }, request).id);
}

/** Matches the output of etcdctl. */
const formatLeaseId = (id: bigint): string | undefined => (id === 0n ? undefined : id.toString(16).padStart(16, '0'));
