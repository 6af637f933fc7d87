import * as z from 'zod';
import type { GroupSample } from '../../../etcd/keyspace/sample-group.ts';
import { shorten } from '../../../util/shorten.ts';

/** An earlier state of the keyspace, from a `keyspace` result or a recording. */
export type KeyspaceBaseline = {
  /** Epoch ms. */
  readonly at: number;
  readonly clusterId?: string | undefined;
  readonly keys?: number | undefined;
  /** The largest database file of any member. */
  readonly databaseBytes?: number | undefined;
} & (
  | { readonly kind: 'counted'; readonly resources: ReadonlyMap<string, ComparedGroup> }
  /** The writes during a recording. */
  | { readonly kind: 'recorded'; readonly seconds: number; readonly written: ReadonlyMap<string, ResourceWrites> }
);

/** The bounds hold for any distribution of sizes, and are equal if every object was read. */
export type BoundedSize = {
  readonly bytes: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  /** Only for comparison with the sample of another run, which tends to miss the same objects. */
  readonly sample?: GroupSample | undefined;
};

export type ComparedGroup = {
  readonly count: number;
  readonly size?: BoundedSize | undefined;
};
export type ResourceWrites = { readonly puts: number; readonly deletes: number };

const amount = z.number().min(0).max(Number.MAX_SAFE_INTEGER);
const estimate = { bytes: amount, error: amount };

const groupSchema = z.object({
  resource: z.string().overwrite(shorten),
  count: amount,
  size: z
    .object({
      ...estimate,
      read: amount.optional(),
      minBytes: amount.optional(),
      maxBytes: amount.optional(),
      sample: z.object(estimate).optional(),
    })
    .optional(),
});

const resultSchema = z.object({
  at: z.iso.datetime(),
  cluster: z.string().nullish(),
  keys: amount,
  databaseBytes: amount.nullish(),
  resources: z.array(groupSchema).max(1000),
});

/** Returns undefined unless `data` comes from a `keyspace` result. */
export function parseKeyspaceBaseline(data: unknown): KeyspaceBaseline | undefined {
  const parsed = resultSchema.safeParse(data).data;
  if (parsed === undefined) return undefined;
  const { at, cluster, keys, databaseBytes, resources } = parsed;
  return {
    kind: 'counted',
    at: Date.parse(at),
    clusterId: cluster ?? undefined,
    keys,
    databaseBytes: databaseBytes ?? undefined,
    resources: new Map(resources.map((group) => [group.resource, toComparedGroup(group)])),
  };
}

function toComparedGroup({ count, size }: z.infer<typeof groupSchema>): ComparedGroup {
  if (size === undefined) return { count };
  const { bytes, error, read, minBytes, maxBytes, sample } = size;
  if (minBytes !== undefined && maxBytes !== undefined) return { count, size: { bytes, minBytes, maxBytes, sample } };
  // Older releases saved only a sample, whose error is no bound even if it is zero.
  const [min, max] = read === count ? [Math.round(bytes), Math.round(bytes)] : [0, Number.POSITIVE_INFINITY];
  return { count, size: { bytes, minBytes: min, maxBytes: max, sample: { bytes, error } } };
}
