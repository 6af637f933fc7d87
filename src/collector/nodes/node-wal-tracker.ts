import { isDeepStrictEqual } from 'node:util';
import { type NodeState, parseLeaseRenewal, parseNodeState } from '../../etcd/files/kubernetes-objects.ts';
import type { KeyWrite } from '../../etcd/transport/key-write.ts';
import type { WalListener } from '../../etcd/wal/write-counter.ts';
import { getKeyBasename, nodeLeaseNamespace } from './node-keys.ts';

/** Node writes seen in the WAL since the previous sample. */
export type NodeWalActivity = {
  /** A member's node was written with a new state. The write may have failed. */
  hasStateChange: boolean;
  hasNodeWrite: boolean;
  hasGap: boolean;
};

/** Tracks WAL writes to the members' nodes and their leases, and passes on the puts of pods. */
export function createNodeWalTracker(onPodPut?: (key: string, value: Uint8Array) => void) {
  const renewals = new Map<string, number | undefined>();

  /** Returns a listener for one sample. `states` has every known or possible name of a member's node. */
  const listen = (states: ReadonlyMap<string, NodeState | undefined>): WalListener & { activity: NodeWalActivity } => {
    const names = new Set(states.keys());
    const activity: NodeWalActivity = { hasStateChange: false, hasNodeWrite: false, hasGap: false };
    for (const name of renewals.keys()) if (!names.has(name)) renewals.delete(name);

    const onNode = (name: string, write: KeyWrite): void => {
      activity.hasNodeWrite = true;
      // An empty name is a range delete of all nodes.
      activity.hasStateChange ||= name === '';
      if (!names.has(name)) return;
      const state = write.kind === 'put' ? parseNodeState(write.value) : undefined;
      activity.hasStateChange ||= !isDeepStrictEqual(state, states.get(name));
    };

    const onLease = (name: string, write: KeyWrite): void => {
      if (names.has(name)) renewals.set(name, write.kind === 'put' ? parseLeaseRenewal(write.value) : undefined);
    };

    return {
      activity,
      onWrite: (key, { kubernetes, resource, namespace }, write) => {
        if (!kubernetes) return;
        if (resource === 'nodes') onNode(getKeyBasename(key), write);
        else if (resource === 'leases' && namespace === nodeLeaseNamespace) onLease(getKeyBasename(key), write);
        else if (resource === 'pods' && write.kind === 'put') onPodPut?.(key, write.value);
      },
      onMissed: () => {
        activity.hasGap = true;
      },
    };
  };

  return { listen, getRenewalTime: (name: string): number | undefined => renewals.get(name) };
}
