import type { Write } from '../wire/write.ts';
import { bytesOf, eachField, type FieldValue, textIn } from './fields.ts';

/** What an entry asks for: its writes to keys, and who sent it where etcd has users. */
export type Request = { readonly writes: readonly Write[]; readonly user?: string | undefined };

/** A put or a delete, as its message. `branch`: it is done only when the comparisons of its transaction hold, or only when they do not. */
export type Operation = {
  readonly kind: Write['kind'];
  readonly message: Uint8Array;
  readonly branch: 'then' | 'else' | undefined;
};

const nothing = new Uint8Array();
/** A transaction may hold others; etcd itself writes no deeper ones. */
const deepest = 8;

/** The writes of a normal entry. Of a transaction those for when its comparisons hold: whether they did, the log does not say. Throws as below. */
export function readRequest(data: Uint8Array): Request {
  const writes: Write[] = [];
  const user = eachOperation(data, (operation) => {
    if (operation.branch !== 'else') writes.push(writeOf(operation));
  });
  return { writes, user };
}

/** A put: key=1, value=2. A delete: key=1. */
export function writeOf({ kind, message }: Operation): Write {
  const [key, bytes] = [bytesOf(message, 1) ?? nothing, message.length];
  return kind === 'put' ? { kind, key, value: bytesOf(message, 2) ?? nothing, bytes } : { kind, key, bytes };
}

type Visit = (operation: Operation) => void;

/**
 * Visits the operations of a normal entry (etcd's InternalRaftRequest), and gives its user. Leases, alarms and compactions have none. Users, roles
 * and their passwords stand in fields that are never looked into. Throws when it is no such request: 3.5 and older also log requests of their second
 * API.
 */
export function eachOperation(data: Uint8Array, visit: Visit): string | undefined {
  let user: string | undefined;
  eachField(data, (number, value) => {
    // In a request of the second API, field 5 is a number.
    if (typeof value === 'number' && (number === 4 || number === 5)) throw new Error('a v2 API request');
    if (number === 100 && typeof value !== 'number') user = textIn(value, 2) || undefined;
    else visitField(kinds[number - 4], value, { visit, branch: undefined, depth: 0 });
  });
  return user;
}

/** The fields 4 to 6 of a request, and those of an operation of a transaction from 2 on, in the same order. */
const kinds = ['put', 'delete', 'transaction'] as const;

type Inside = Pick<Operation, 'branch'> & { readonly visit: Visit; readonly depth: number };

function visitField(kind: (typeof kinds)[number] | undefined, message: FieldValue, inside: Inside): void {
  if (kind === undefined || typeof message === 'number') return;
  if (kind !== 'transaction') inside.visit({ kind, message, branch: inside.branch });
  else if (inside.depth < deepest) visitTransaction(message, inside);
}

/** A transaction: compare=1, success=2, failure=3, written in this order. Without a comparison it cannot fail. */
function visitTransaction(transaction: Uint8Array, { visit, branch: outer, depth }: Inside): void {
  let compares = false;
  eachField(transaction, (number, operation) => {
    compares ||= number === 1;
    const isElse = number === 3 && compares;
    if ((number !== 2 && !isElse) || typeof operation === 'number') return;
    const branch = isElse ? 'else' : (outer ?? (compares ? 'then' : undefined));
    eachField(operation, (which, value) => visitField(kinds[which - 2], value, { visit, branch, depth: depth + 1 }));
  });
}
