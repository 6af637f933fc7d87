import {
  type NodeState,
  parseLeaseRenewal,
  parseNodeState,
  parseRebootEvent,
} from '../../etcd/files/kubernetes-objects.ts';
import { readObjectEnvelope } from '../../etcd/files/object-envelope.ts';
import { isDenied, needsNewToken } from '../../etcd/transport/grpc/rpc-errors.ts';
import type { KeyRange } from '../../etcd/transport/grpc/rpcs.ts';
import { guessNodeNames, type MemberNode } from '../../model/sample/kubernetes-sample.ts';
import {
  type AddressSearch,
  advanceAddressSearch,
  findNodeByAddress,
  listUniqueHosts,
  type MemberAddresses,
} from './address-search.ts';
import {
  nodePrefixes,
  type ReadValues,
  toNodeEventRange,
  toNodeKey,
  toNodeLeaseKey,
  toNodeRange,
} from './node-keys.ts';

/** The members' nodes as stored in etcd. `prefix` is undefined if etcd holds no nodes. */
export type StoredNodes = {
  readonly prefix?: string | undefined;
  /** By member ID. */
  readonly nodes: ReadonlyMap<string, StoredNode>;
  readonly search?: AddressSearch | undefined;
};

/** `name` is undefined if no node was found. If `state` is undefined, `problem` has the reason. */
export type StoredNode = {
  readonly name?: string | undefined;
  readonly state?: NodeState | undefined;
  readonly problem?: string | undefined;
  readonly isEncrypted?: boolean | undefined;
  readonly revision?: bigint | undefined;
  readonly reboots?: Pick<MemberNode, 'rebootedAt' | 'previousRebootAt'> | undefined;
  readonly lease?: StoredLease | undefined;
};

type StoredLease = {
  readonly renewedAt?: number | undefined;
  readonly revision?: bigint | undefined;
  /** Time of the next read, in monotonic ms. */
  readonly dueAt: number;
};

export type NodeRequest = {
  readonly read: ReadValues;
  readonly members: readonly MemberAddresses[];
  /** Ignores cached revisions, which are meaningless after a restore. */
  readonly isFull: boolean;
  readonly readsEvents?: boolean | undefined;
  /** Monotonic ms. */
  readonly now: number;
};

/** Long, because each denied request counts as a failed call in etcd's metrics. */
export const deniedBackoffMs = 300_000;
/** Half of the kubelet's lease renewal interval. */
const leaseEveryMs = 5000;
/** One reboot leaves about 20 events. */
const maxEvents = 200;

/** Reads the nodes of all members. etcd sends only values that changed since `last`. Rejects if a call fails. */
export async function readNodes(request: NodeRequest, last: StoredNodes | undefined): Promise<StoredNodes> {
  const { read, members, now } = request;
  const nodes = new Map<string, StoredNode>();
  const found = last?.prefix === undefined ? await findPrefix(read) : undefined;
  const prefix = last?.prefix ?? found?.prefix;
  if (prefix === undefined) return { nodes };
  const byName = members.map(async ({ id, name }) => {
    const cached = last?.nodes.get(id);
    for (const nodeName of new Set([cached?.name ?? [], guessNodeNames(name)].flat())) {
      const node = await readNode(request, prefix, nodeName, cached?.name === nodeName ? cached : undefined);
      if (node === undefined) continue;
      nodes.set(id, node);
      return;
    }
  });
  await Promise.all(byName);
  const unmatched = members.filter(({ id }) => !nodes.has(id));
  if (unmatched.length === 0) return { prefix, nodes, search: last?.search?.nextKey ? undefined : last?.search };
  const nodeCount = found?.count ?? (await countNodes(read, prefix));
  if (nodeCount === 0) return { nodes };
  const hosts = unmatched.flatMap((member) => listUniqueHosts(member, members));
  const search =
    hosts.length === 0 ? undefined : await advanceAddressSearch(read, { prefix, nodeCount, hosts }, last?.search, now);
  const byAddress = unmatched.map(async (member) => {
    const { name, reason } = findNodeByAddress(listUniqueHosts(member, members), search);
    const node = name === undefined ? undefined : await readNode(request, prefix, name, undefined);
    nodes.set(member.id, node ?? { problem: `no node has this member's name, and ${reason}` });
  });
  await Promise.all(byAddress);
  return { prefix, nodes, search };
}

const countNodes = async (read: ReadValues, prefix: string): Promise<number> =>
  (await read({ ...toNodeRange(prefix), limit: 1, want: 'count' })).count;

async function findPrefix(read: ReadValues): Promise<{ prefix: string; count: number } | undefined> {
  let denial: unknown;
  for (const prefix of nodePrefixes) {
    try {
      const count = await countNodes(read, prefix);
      if (count > 0) return { prefix, count };
    } catch (error) {
      // A user can have permission for only one of the prefixes.
      if (!isDenied(error) || needsNewToken(error)) throw error;
      denial = error;
    }
  }
  if (denial !== undefined) throw denial;
  return undefined;
}

async function readNode(
  request: NodeRequest,
  prefix: string,
  name: string,
  cached: StoredNode | undefined,
): Promise<StoredNode | undefined> {
  const node = await readKey(request, toNodeKey(prefix, name), cached, decodeNode);
  if (node === undefined) return undefined;
  const lease = node.state && (await readLease(request, toNodeLeaseKey(prefix, name), cached?.lease));
  const { bootId } = node.state ?? {};
  let reboots = bootId === cached?.state?.bootId ? cached?.reboots : undefined;
  // The event can be stored after the new boot id, so each change of the node repeats the search.
  if (request.readsEvents && bootId !== undefined && node.revision !== cached?.revision)
    reboots ??= await readReboots(request.read, toNodeEventRange(prefix, name), bootId);
  return { ...node, name, lease, reboots };
}

/** Events are optional evidence, so a failure does not fail the read of the node. */
async function readReboots(read: ReadValues, events: KeyRange, bootId: string): Promise<StoredNode['reboots']> {
  const response = await read({ ...events, limit: maxEvents }).catch(() => undefined);
  const reboots = response?.kvs.flatMap(({ value }) => parseRebootEvent(value) ?? []) ?? [];
  const current = reboots.find(({ message }) => message.endsWith(bootId));
  // Events are named after their time, so the keys are in order.
  const previous = reboots.findLast(({ message }) => !message.endsWith(bootId));
  return current && { rebootedAt: current.at, ...(previous && { previousRebootAt: previous.at }) };
}

function decodeNode(value: Uint8Array): StoredNode {
  const state = parseNodeState(value);
  if (state !== undefined) return { state };
  const isEncrypted = readObjectEnvelope(value).encoding === 'encrypted';
  const problem = isEncrypted ? 'its node is encrypted in etcd' : 'its node is stored in an unknown format';
  return { isEncrypted, problem };
}

async function readLease(request: NodeRequest, key: Uint8Array, cached: StoredLease | undefined): Promise<StoredLease> {
  const { now, isFull } = request;
  if (cached !== undefined && now < cached.dueAt && !isFull) return cached;
  try {
    const lease = await readKey<Omit<StoredLease, 'dueAt'>>(request, key, cached, (value) => ({
      renewedAt: parseLeaseRenewal(value),
    }));
    return { ...lease, dueAt: now + leaseEveryMs };
  } catch (error) {
    if (!isDenied(error)) throw error;
    return { dueAt: now + deniedBackoffMs };
  }
}

/** Returns `cached` if the key is unchanged, and undefined if it does not exist. */
async function readKey<T extends Pick<StoredNode, 'revision'>>(
  { read, isFull }: NodeRequest,
  key: Uint8Array,
  cached: T | undefined,
  decode: (value: Uint8Array) => T,
): Promise<T | undefined> {
  const minModRevision = isFull || cached?.revision === undefined ? undefined : cached.revision + 1n;
  const { count, kvs } = await read({ key, limit: 1, minModRevision });
  const [changed] = kvs;
  if (changed !== undefined) return { ...decode(changed.value), revision: changed.modRevision };
  // `count` includes keys that `minModRevision` filters out.
  return count > 0 ? cached : undefined;
}
