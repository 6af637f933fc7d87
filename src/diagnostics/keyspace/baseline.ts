import * as z from 'zod';
import { shorten } from '../../text/shorten.ts';

/** An earlier state of the keyspace, from a `keyspace` result or a recording. */
export type KeyspaceBaseline = {
  /** Epoch ms. */
  readonly at: number;
  readonly clusterId?: string | undefined;
  readonly keys?: number | undefined;
  /** The largest database file of any member. */
  readonly databaseBytes?: number | undefined;
} & (
  | { readonly kind: 'counted'; readonly resources: ReadonlyMap<string, BaselineGroup> }
  /** The writes during a recording. */
  | { readonly kind: 'recorded'; readonly seconds: number; readonly written: ReadonlyMap<string, ResourceWrites> }
);

/** `error` is the margin of error of `bytes`. */
type BaselineGroup = { readonly count: number; readonly bytes?: number; readonly error?: number };
export type ResourceWrites = { readonly puts: number; readonly deletes: number };

const amount = z.number().min(0).max(Number.MAX_SAFE_INTEGER);

const groupSchema = z.object({
  resource: z.string().overwrite(shorten),
  count: amount,
  size: z.object({ bytes: amount, error: amount }).optional(),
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
    resources: new Map(resources.map(({ resource, count, size }) => [resource, { count, ...size }])),
  };
}
