import { getOrCreate } from '../../model/basics/get-or-create.ts';
import type { MemberNode } from '../../model/sample/member-node.ts';
import type { PodState } from '../etcd-files/node-objects.ts';

/** What the log has shown of a node since it was last open. Times are wall ms. */
type Drain = {
  /** Whether the log was read before the cordon. If not, pods may be leaving that it has never shown. */
  readonly seenOpen: boolean;
  missedEntries?: boolean;
  cordonedAt?: number;
  evictedAt?: number;
};

/** A node runs some hundred pods at most; those that have ended stay in etcd for longer. */
const most = { pods: 5000, gone: 1000 };

/** Counts the pods that the log shows on the nodes of the members. */
export function createDrainedPods() {
  const pods = new Map<string, PodState>();
  /** The uids of deleted pods, by key: the log also has updates that came too late, and failed. */
  const gone = new Map<string, string>();
  const drains = new Map<string, Drain>();

  const drainOf = (node: string): Drain => getOrCreate(drains, node, () => ({ seenOpen: false }));

  const evicted = (node: string, at: number): void => {
    const drain = drainOf(node);
    if (drain.cordonedAt !== undefined) drain.evictedAt = at;
  };

  const missed = (): void => {
    pods.clear();
    for (const drain of drains.values()) drain.missedEntries = true;
  };

  return {
    put: (key: string, pod: PodState, at: number): void => {
      const before = pods.get(key);
      // Nothing takes a deletion back.
      if (gone.get(key) === pod.uid || (before?.uid === pod.uid && before.leaves)) return;
      if (pods.size >= most.pods) missed();
      pods.set(key, pod);
      if (pod.leaves) evicted(pod.node, at);
    },
    /** The pod of this key is none that counts. */
    forget: (key: string): void => void pods.delete(key),
    deleted: (key: string, at: number): void => {
      const pod = pods.get(key);
      if (pod === undefined) return;
      pods.delete(key);
      gone.set(key, pod.uid);
      if (gone.size > most.gone) gone.delete(gone.keys().next().value ?? key);
      evicted(pod.node, at);
    },
    /** Entries of the log were not looked into: nothing is known of a drain that goes on. */
    missed,
    open: (node: string): void => void drains.set(node, { seenOpen: true }),
    cordoned: (node: string, at: number): void => {
      drainOf(node).cordonedAt ??= at;
    },
    keepOnly: (nodes: ReadonlySet<string>): void => {
      for (const node of drains.keys()) if (!nodes.has(node)) drains.delete(node);
    },
    /** How far the drain of a cordoned node is. */
    of: (node: string): Pick<MemberNode, 'podsLeft' | 'evictedAt'> => {
      const { seenOpen, missedEntries, cordonedAt, evictedAt } = drainOf(node);
      if (missedEntries || cordonedAt === undefined) return { evictedAt };
      // A pod that was made after the cordon tolerates it, and the drain does not wait for it.
      const left = [...pods.values()].filter(
        (pod) => pod.node === node && (pod.leaves || (pod.createdAt ?? 0) <= cordonedAt),
      );
      const isKnown = left.length > 0 || (seenOpen && evictedAt !== undefined);
      return { podsLeft: isKnown ? left.length : undefined, evictedAt };
    },
  };
}
