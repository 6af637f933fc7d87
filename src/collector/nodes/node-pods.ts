import type { MemberNode } from '../../model/sample/kubernetes-sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { shorten } from '../../text/shorten.ts';
import { type NodeState, type PodState, parsePodState } from '../etcd-files/kubernetes-objects.ts';
import { decodeUtf8 } from '../etcd-files/protobuf-fields.ts';
import { toPrefixRange } from '../transport/grpc/key-ranges.ts';
import type { ReadValues } from './node-keys.ts';

/** docs/reference/reboots.md states these limits. */
const limits = { pods: 5000, bytes: 64 * 2 ** 20, podsPerPage: 50, rereadsPerSample: 20, namedPods: 2, waitMs: 300 };

type TrackedPod = PodState & { readonly key: Uint8Array; readonly revision: bigint };

/** The state of one cordoned node. `pods` is undefined until a scan has succeeded. */
type Drain = {
  pods?: TrackedPod[] | undefined;
  evictedAt?: number;
  isUpgrading?: boolean;
  pendingRead?: Promise<void> | undefined;
};

type DrainProgress = Pick<MemberNode, 'podsLeft' | 'hasAllPods' | 'lastPods' | 'evictedAt' | 'isUpgrading'>;

/**
 * Follows the pods of cordoned nodes. etcd has no index by node, so each cordon costs one scan of all pods. After that
 * only the pods that are left on the node are read, and their values are sent only if they have changed.
 */
export function createNodePods(prefix: string) {
  const drains = new Map<string, Drain>();

  return {
    async update(cordonedNodes: ReadonlyMap<string, NodeState>, read: ReadValues | undefined, at: number) {
      for (const name of drains.keys()) if (!cordonedNodes.has(name)) drains.delete(name);
      if (read === undefined) return;
      for (const [name, { cordonedAt = at }] of cordonedNodes) {
        const existing = drains.get(name);
        if (existing?.pendingRead !== undefined) continue;
        const drain = existing ?? {};
        drains.set(name, drain);
        const work = existing
          ? rereadPods(drain, read, at)
          : scanPods(drain, read, { prefix, node: name, cordonedAt }, at);
        drain.pendingRead = work.catch(() => undefined).finally(() => (drain.pendingRead = undefined));
      }
      if (drains.size > 0)
        await waitAtMost(Promise.all([...drains.values()].map(({ pendingRead }) => pendingRead)), limits.waitMs);
    },

    getProgress(node: string): DrainProgress {
      const { pods, evictedAt, isUpgrading } = drains.get(node) ?? {};
      if (pods === undefined) return {};
      const isNamed = pods.length > 0 && pods.length <= limits.namedPods;
      const lastPods = isNamed ? pods.map(formatPodName).sort() : undefined;
      return { podsLeft: pods.length, hasAllPods: true, lastPods, evictedAt, isUpgrading };
    },
  };
}

/** A pod's key ends in NAMESPACE/NAME. */
const formatPodName = ({ key }: TrackedPod): string => shorten(decodeUtf8(key).split('/').slice(-2).join('/'));

type RangePage = Awaited<ReturnType<ReadValues>>;
type Scan = { readonly prefix: string; readonly node: string; readonly cordonedAt: number };

/** managedFields gives the time of a cordon in whole seconds, on the clock of another API server. */
const cordonSlackMs = 5000;

async function scanPods(drain: Drain, read: ReadValues, { prefix, node, cordonedAt }: Scan, at: number): Promise<void> {
  const { key: first, end } = toPrefixRange(`${prefix}/pods/`);
  const pods: TrackedPod[] = [];
  /** Returns false for an encrypted or unreadable pod, which could be on this node. */
  const trackPod = ({ key, value, modRevision }: RangePage['kvs'][number]): boolean => {
    const pod = parsePodState(value, node);
    if (pod === undefined) return false;
    if (pod === 'other') return true;
    if (pod.isUpgradeJob) drain.isUpgrading = true;
    // A pod that was created after the cordon tolerates it, and a drain does not wait for it.
    else if (pod.isTerminating || (pod.createdAt ?? 0) <= cordonedAt + cordonSlackMs)
      pods.push({ ...pod, key: Uint8Array.from(key), revision: modRevision });
    return true;
  };
  let bytes = 0;
  for (let key: Uint8Array | undefined = first; key !== undefined; ) {
    const { kvs, count, more }: RangePage = await read({ key, end, limit: limits.podsPerPage });
    if (count > limits.pods || bytes > limits.bytes) return;
    for (const entry of kvs) {
      bytes += entry.value.length;
      if (!trackPod(entry)) return;
    }
    const last = more ? kvs.at(-1) : undefined;
    key = last && Buffer.concat([last.key, Uint8Array.of(0)]);
  }
  if (pods.some(({ isTerminating }) => isTerminating)) drain.evictedAt = at;
  drain.pods = pods;
}

/** Rereads pods round-robin, so the count can lag behind a large drain. It is never too low. */
async function rereadPods(drain: Drain, read: ReadValues, at: number): Promise<void> {
  const { pods = [] } = drain;
  const due = pods.slice(0, limits.rereadsPerSample);
  if (due.length === 0) return;
  const reread = async (tracked: TrackedPod): Promise<TrackedPod[]> => {
    const { count, kvs } = await read({ key: tracked.key, limit: 1, minModRevision: tracked.revision + 1n });
    const [changed] = kvs;
    const current = changed && parsePodState(changed.value, tracked.node);
    // A StatefulSet recreates a pod under the same key.
    const isGone = count === 0 || current === 'other' || (current !== undefined && current.uid !== tracked.uid);
    if (isGone || (current?.isTerminating && !tracked.isTerminating)) drain.evictedAt = at;
    if (isGone) return [];
    return [changed && current ? { ...tracked, ...current, revision: changed.modRevision } : tracked];
  };
  const remaining = await Promise.all(due.map(reread));
  drain.pods = [...pods.slice(due.length), ...remaining.flat()];
}
