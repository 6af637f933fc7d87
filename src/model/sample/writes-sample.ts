/** `bytes` is the size in the WAL. */
export type WriteCount = { readonly puts: number; readonly deletes: number; readonly bytes: number };

export type WrittenKey = { readonly key: string; readonly writes: number; readonly bytes: number };

/** One writer's writes to one resource in one namespace. The writer of deletes and encrypted objects is unknown. */
export type WriterSample = WriteCount & {
  readonly resource: string;
  /** The part of `resource` that can leave the host, if that is not all of it. */
  readonly publicResource?: string | undefined;
  readonly namespace?: string | undefined;
  /** The field manager that last changed the objects, or the etcd user if authentication is enabled. */
  readonly writer?: string | undefined;
  /** The kind of the objects' controller, and its name if there is only one: `ReplicaSet web-5d9c7`. */
  readonly owner?: string | undefined;
  /** The number of distinct keys written, up to `maxKeysPerWriter`. */
  readonly objects: number;
  /** The most written keys, in descending order. Filled only for the heaviest writers. */
  readonly keys: readonly WrittenKey[];
};

/** The state of a Kubernetes node after a write. `open` means schedulable. */
export type NodeSample = {
  readonly name: string;
  readonly state: (typeof nodeStates)[number];
  /** In wall ms, if the object records it. */
  readonly cordonedAt?: number | undefined;
};

export const nodeStates = ['open', 'cordoned', 'deleted'] as const;

/** The writer of requests that carry etcd's own server certificate. It is part of JSON output and recordings. */
export const gatewayWriter = 'possible HTTP client';

export const gatewayWriterNote = `A "${gatewayWriter}" has the name of etcd's own certificate, so it is a client of etcd's HTTP gateway, or one that shares the certificate`;

export const maxKeysPerWriter = 200;

/**
 * The writes since the previous sample, from one member's WAL. It contains names and counts, never values. The WAL
 * records proposals, so transactions whose comparison failed are included.
 */
export type WritesSample = {
  /** The time covered, which is 0 right after the WAL was opened. */
  readonly seconds: number;
  /** The member that owns the WAL. */
  readonly memberId?: string | undefined;
  /** The raft index up to which the WAL was read. */
  readonly index?: number | undefined;
  /** From this raft index up to `index`, every entry was searched for the members' announcements. */
  readonly searchedFrom?: number | undefined;
  /** The heaviest writers, in descending order. */
  readonly writers: readonly WriterSample[];
  /** The total of all other writers. */
  readonly others: WriteCount;
  /** The latest state of each node that was written. */
  readonly nodes?: readonly NodeSample[] | undefined;
  /** Whether the counts were scaled up from a sample of the entries, because there were too many. */
  readonly isEstimate?: boolean | undefined;
  /** Why the WAL could not be read. */
  readonly problem?: string | undefined;
};

/** Returns the owner if both are equal, their kind if only that is equal, and otherwise undefined. */
export function findCommonOwner(a: string | undefined, b: string | undefined): string | undefined {
  if (a === b || a === undefined || b === undefined) return a === b ? a : undefined;
  const [kind] = a.split(' ');
  return b.split(' ')[0] === kind ? kind : undefined;
}

/** Counts a write's fsync as 4 KiB, so that a few large writes can weigh as much as many small ones. */
export const weighWrites = (writes: number, bytes: number): number => writes + bytes / 4096;

/** Stands for the namespaces that exceed a limit. No real namespace has this name. */
export const otherNamespaces = '(others)';
