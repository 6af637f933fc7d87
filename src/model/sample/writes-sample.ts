import type { Inferred } from './schema/inferred.ts';
import type {
  nodeSampleSchema,
  writeCountSchema,
  writerSampleSchema,
  writesSampleSchema,
  writtenKeySchema,
} from './schema/writes-sample.ts';

/** `bytes` is the size in the WAL. */
export type WriteCount = Inferred<typeof writeCountSchema>;

export type WrittenKey = Inferred<typeof writtenKeySchema>;

/** One writer's writes to one resource in one namespace. The writer of deletes and encrypted objects is unknown. */
export type WriterSample = Inferred<typeof writerSampleSchema>;

/** The state of a Kubernetes node after a write. `open` means schedulable. */
export type NodeSample = Inferred<typeof nodeSampleSchema>;

/** The writer of requests that carry etcd's own server certificate. It is part of JSON output and recordings. */
export const gatewayWriter = 'possible HTTP client';

export const gatewayWriterNote = `A "${gatewayWriter}" has the name of etcd's own certificate, so it is a client of etcd's HTTP gateway, or one that shares the certificate`;

export const maxKeysPerWriter = 200;

/**
 * The writes since the previous sample, from one member's WAL. It contains names and counts, never values. The WAL
 * records proposals, so transactions whose comparison failed are included.
 */
export type WritesSample = Inferred<typeof writesSampleSchema>;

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
