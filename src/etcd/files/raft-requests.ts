import type { KeyWrite } from '../transport/key-write.ts';
import {
  decodeUtf8,
  type FieldValue,
  forEachField,
  noBytes,
  readBytesField,
  readFieldPair,
  readStringField,
  readUint64Field,
} from './protobuf-fields.ts';
import type { RaftEntry } from './wal-file.ts';

/** The writes in a raft entry, and the user who sent them if auth is enabled. */
export type RaftRequest = { readonly writes: readonly KeyWrite[]; readonly user?: string | undefined };

/** An encoded put or delete. `branch` is set if it depends on the comparisons of a transaction. */
export type KeyOperation = {
  readonly kind: KeyWrite['kind'];
  readonly message: Uint8Array;
  readonly branch: 'then' | 'else' | undefined;
};

/** Transactions can be nested, but etcd itself never nests them deeper than this. */
const maxDepth = 8;

/** Assumes that transactions succeed, because the WAL does not record outcomes. Throws like `forEachOperation`. */
export function readRequest(data: Uint8Array): RaftRequest {
  const writes: KeyWrite[] = [];
  const user = forEachOperation(data, (operation) => {
    if (operation.branch !== 'else') writes.push(decodeWrite(operation));
  });
  return { writes, user };
}

/** A put has key=1 and value=2. A delete has key=1. */
export function decodeWrite({ kind, message }: KeyOperation): KeyWrite {
  const [key = noBytes, value = noBytes] = readFieldPair(message);
  const bytes = message.length;
  return kind === 'put' ? { kind, key, value, bytes } : { kind, key, bytes };
}

type OperationVisitor = (operation: KeyOperation) => void;

/**
 * Visits the puts and deletes in an InternalRaftRequest and returns its user. Never decodes auth fields, which contain
 * passwords. Throws for other data, such as the v2 requests that etcd 3.5 and older also log.
 */
export function forEachOperation(data: Uint8Array, visit: OperationVisitor): string | undefined {
  let user: string | undefined;
  forEachField(data, (number, value) => {
    // In a v2 request, field 5 is a number.
    if (typeof value === 'number' && (number === 4 || number === 5)) throw new Error('a v2 API request');
    if (number === 100 && typeof value !== 'number') user = readStringField(value, 2) || undefined;
    else visitField(operationKinds[number - 4], value, { visit, branch: undefined, depth: 0 });
  });
  return user;
}

/** In field order, which starts at 4 in a request and at 2 in a transaction's operation. */
const operationKinds = ['put', 'delete', 'transaction'] as const;

type VisitScope = Pick<KeyOperation, 'branch'> & { readonly visit: OperationVisitor; readonly depth: number };

function visitField(kind: (typeof operationKinds)[number] | undefined, message: FieldValue, scope: VisitScope): void {
  if (kind === undefined || typeof message === 'number') return;
  if (kind !== 'transaction') scope.visit({ kind, message, branch: scope.branch });
  else if (scope.depth < maxDepth) visitTransaction(message, scope);
}

/** A transaction has compare=1, success=2 and failure=3, in that order. It cannot fail without a comparison. */
function visitTransaction(transaction: Uint8Array, { visit, branch: outer, depth }: VisitScope): void {
  let hasCompare = false;
  forEachField(transaction, (number, operation) => {
    hasCompare ||= number === 1;
    const isElse = number === 3 && hasCompare;
    if ((number !== 2 && !isElse) || typeof operation === 'number') return;
    const branch = isElse ? 'else' : (outer ?? (hasCompare ? 'then' : undefined));
    forEachField(operation, (field, value) =>
      visitField(operationKinds[field - 2], value, { visit, branch, depth: depth + 1 }),
    );
  });
}

const memberAttributesField = 1301;

/** Entry kinds by field number in InternalRaftRequest. */
const kindsByField: Readonly<Record<number, string>> = {
  4: 'put',
  5: 'delete',
  6: 'transaction',
  7: 'compaction',
  8: 'lease grant',
  9: 'lease revoke',
  10: 'alarm',
  11: 'lease checkpoint',
  1300: 'cluster version',
  [memberAttributesField]: 'member attributes',
  1302: 'downgrade',
};

/** Auth requests contain passwords, so they are never decoded. */
const isAuth = (field: number): boolean => field >= 1000 && field < 1300;

/** Up to etcd 3.5, members also write these through the v2 API. They are matched by path suffix. */
const v2Kinds: readonly (readonly [path: string, kind: string])[] = [
  ['/attributes', 'member attributes'],
  ['/0/version', 'cluster version'],
];

/** Every value that `classifyEntry` returns. */
export const entryKinds = [...Object.values(kindsByField), 'users and roles', 'member change', 'election', 'other'];

export function classifyEntry({ type, data }: RaftEntry): string {
  if (type !== 0) return 'member change';
  if (data.length === 0) return 'election';
  let kind = 'other';
  let path: Uint8Array = data.subarray(0, 0);
  let isV2 = false;
  try {
    forEachField(data, (number, value) => {
      if (typeof value !== 'number') {
        kind = kindsByField[number] ?? (isAuth(number) ? 'users and roles' : kind);
        if (number === 3) path = value;
      }
      // v2 requests reuse the field numbers. Their field 5 is the `dir` flag.
      else if (number === 5) isV2 = true;
    });
  } catch {
    return 'other';
  }
  return isV2 ? (v2Kinds.find(([suffix]) => decodeUtf8(path).endsWith(suffix))?.[1] ?? 'other') : kind;
}

/** The first byte of a v2 request (its id), and of a request that has only its header and a later field. */
const [v2FirstByte, headerFirstByte] = [0x08, 0xa2];

/**
 * Each etcd process publishes its name and client URLs once, before it serves clients. Returns the id of the member
 * if the entry is such an announcement. Key writes are rejected by their first byte, because every entry is checked.
 */
export function readAnnouncement({ type, data }: RaftEntry): string | undefined {
  if (type !== 0 || (data[0] !== v2FirstByte && data[0] !== headerFirstByte)) return undefined;
  try {
    if (data[0] === v2FirstByte) return /^\/0\/members\/([0-9a-f]+)\/attributes$/.exec(readStringField(data, 3))?.[1];
    const request = readBytesField(data, memberAttributesField);
    return request && readUint64Field(request, 1).toString(16);
  } catch {
    return undefined;
  }
}
