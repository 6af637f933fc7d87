import { nodeNamesOf } from '../../model/sample/member-node.ts';
import { type NodeState, nodeStateOf, renewalOf } from '../etcd-files/node-objects.ts';
import { envelopeOf } from '../etcd-files/object-envelope.ts';
import { isDenied, wantsToken } from '../wire/grpc/rpc-error-text.ts';
import { type AddressSearch, nodeAt, ownHostsOf, type SoughtMember, searchOn } from './address-search.ts';
import { allNodes, leaseKey, nodeKey, nodePrefixes, type ReadValues } from './node-keys.ts';

/** What etcd has of the nodes of its members. Without a prefix it has no nodes at all. */
export type StoredNodes = {
  readonly prefix?: string | undefined;
  /** By the id of the member. */
  readonly nodes: ReadonlyMap<string, StoredNode>;
  readonly search?: AddressSearch | undefined;
};

/** Without a name no node was found; without a state `problem` says why. */
export type StoredNode = {
  readonly name?: string | undefined;
  readonly state?: NodeState | undefined;
  readonly problem?: string | undefined;
  readonly isEncrypted?: boolean | undefined;
  readonly revision?: bigint | undefined;
  readonly lease?: StoredLease | undefined;
};

type StoredLease = {
  readonly renewedAt?: number | undefined;
  readonly revision?: bigint | undefined;
  /** When it may be read again, monotonic ms. */
  readonly dueAt: number;
};

export type NodeRequest = {
  readonly read: ReadValues;
  readonly members: readonly SoughtMember[];
  /** Reads also what seems unchanged: after a restore the revisions that are known mean nothing. */
  readonly whole: boolean;
  /** Monotonic ms. */
  readonly now: number;
};

/** A refusal counts as a failed call in etcd's metrics. */
export const afterRefusalMs = 300_000;
/** Half of the time in which a kubelet renews its lease. */
const leaseEveryMs = 5000;

/** One look at the nodes of all members; only what has changed since `before` is sent. Rejects when a call fails. */
export async function readNodes(request: NodeRequest, before: StoredNodes | undefined): Promise<StoredNodes> {
  const { read, members, now } = request;
  const nodes = new Map<string, StoredNode>();
  const found = before?.prefix === undefined ? await findPrefix(read) : undefined;
  const prefix = before?.prefix ?? found?.prefix;
  if (prefix === undefined) return { nodes };
  const byName = members.map(async ({ id, name }) => {
    const known = before?.nodes.get(id);
    for (const one of new Set([known?.name ?? [], nodeNamesOf(name)].flat())) {
      const node = await readNode(request, prefix, one, known?.name === one ? known : undefined);
      if (node === undefined) continue;
      nodes.set(id, node);
      return;
    }
  });
  await Promise.all(byName);
  const left = members.filter(({ id }) => !nodes.has(id));
  if (left.length === 0) return { prefix, nodes, search: before?.search?.next ? undefined : before?.search };
  const count = found?.count ?? (await countNodes(read, prefix));
  if (count === 0) return { nodes };
  const hosts = left.flatMap((member) => ownHostsOf(member, members));
  const search = hosts.length === 0 ? undefined : await searchOn(read, { prefix, count, hosts }, before?.search, now);
  const byAddress = left.map(async (member) => {
    const { name, why } = nodeAt(ownHostsOf(member, members), search);
    const node = name === undefined ? undefined : await readNode(request, prefix, name, undefined);
    nodes.set(member.id, node ?? { problem: `no node has this member's name, and ${why}` });
  });
  await Promise.all(byAddress);
  return { prefix, nodes, search };
}

const countNodes = async (read: ReadValues, prefix: string): Promise<number> =>
  (await read({ ...allNodes(prefix), limit: 1, want: 'count' })).count;

async function findPrefix(read: ReadValues): Promise<{ prefix: string; count: number } | undefined> {
  let refusal: unknown;
  for (const prefix of nodePrefixes) {
    try {
      const count = await countNodes(read, prefix);
      if (count > 0) return { prefix, count };
    } catch (error) {
      // A user may have the right to one prefix alone.
      if (!isDenied(error) || wantsToken(error)) throw error;
      refusal = error;
    }
  }
  if (refusal !== undefined) throw refusal;
  return undefined;
}

async function readNode(
  request: NodeRequest,
  prefix: string,
  name: string,
  known: StoredNode | undefined,
): Promise<StoredNode | undefined> {
  const node = await readKey(request, nodeKey(prefix, name), known, nodeIn);
  return (
    node && { ...node, name, lease: node.state && (await readLease(request, leaseKey(prefix, name), known?.lease)) }
  );
}

function nodeIn(value: Uint8Array): StoredNode {
  const state = nodeStateOf(value);
  if (state !== undefined) return { state };
  const isEncrypted = envelopeOf(value).encoding === 'encrypted';
  return {
    isEncrypted,
    problem: isEncrypted ? 'its node is encrypted in etcd' : 'its node is stored in an unknown format',
  };
}

async function readLease(request: NodeRequest, key: Uint8Array, known: StoredLease | undefined): Promise<StoredLease> {
  const { now, whole } = request;
  if (known !== undefined && now < known.dueAt && !whole) return known;
  try {
    const lease = await readKey<Omit<StoredLease, 'dueAt'>>(request, key, known, (value) => ({
      renewedAt: renewalOf(value),
    }));
    return { ...lease, dueAt: now + leaseEveryMs };
  } catch (error) {
    if (!isDenied(error)) throw error;
    return { dueAt: now + afterRefusalMs };
  }
}

/** What a key holds now: `known` when it has not changed, undefined when it is not there. */
async function readKey<T extends Pick<StoredNode, 'revision'>>(
  { read, whole }: NodeRequest,
  key: Uint8Array,
  known: T | undefined,
  contentOf: (value: Uint8Array) => T,
): Promise<T | undefined> {
  const minModRevision = whole || known?.revision === undefined ? undefined : known.revision + 1n;
  const { count, kvs } = await read({ key, limit: 1, minModRevision });
  const [changed] = kvs;
  if (changed !== undefined) return { ...contentOf(changed.value), revision: changed.modRevision };
  // etcd counts a key also when it is too old to be sent.
  return count > 0 ? known : undefined;
}
