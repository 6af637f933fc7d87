import * as z from 'zod';
import { zSeconds, zText, zTime, zUnsigned } from './fields.ts';

export const writeCountSchema = z.object({ puts: zUnsigned, deletes: zUnsigned, bytes: zUnsigned });

export const writtenKeySchema = z.object({ key: zText, writes: zUnsigned, bytes: zUnsigned });

export const writerSampleSchema = z.object({
  ...writeCountSchema.shape,
  resource: zText,
  /** The part of `resource` that can leave the host, if that is not all of it. */
  publicResource: zText.optional(),
  namespace: zText.optional(),
  /** The field manager that last changed the objects, or the etcd user if authentication is enabled. */
  writer: zText.optional(),
  /** The kind of the objects' controller, and its name if there is only one: `ReplicaSet web-5d9c7`. */
  owner: zText.optional(),
  /** The number of distinct keys written, up to `maxKeysPerWriter`. */
  objects: zUnsigned,
  /** The most written keys, in descending order. Filled only for the heaviest writers. */
  keys: z.array(writtenKeySchema).max(100),
});

const nodeStates = ['open', 'cordoned', 'deleted'] as const;

export const nodeSampleSchema = z.object({
  name: zText,
  state: z.enum(nodeStates),
  /** In wall ms, if the object records it. */
  cordonedAt: zTime.optional(),
});

export const writesSampleSchema = z.object({
  /** The time covered, which is 0 right after the WAL was opened. */
  seconds: zSeconds,
  /** The member that owns the WAL. */
  memberId: zText.optional(),
  /** The raft index up to which the WAL was read. */
  index: zUnsigned.optional(),
  /** From this raft index up to `index`, every entry was searched for the members' announcements. */
  searchedFrom: zUnsigned.optional(),
  /** The heaviest writers, in descending order. */
  writers: z.array(writerSampleSchema).max(1000),
  /** The total of all other writers. */
  others: writeCountSchema,
  /** The latest state of each node that was written. */
  nodes: z.array(nodeSampleSchema).max(1000).optional(),
  /** Whether the counts were scaled up from a sample of the entries, because there were too many. */
  isEstimate: z.boolean().optional(),
  /** Why the WAL could not be read. */
  problem: zText.optional(),
});
