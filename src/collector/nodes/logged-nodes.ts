import { isDeepStrictEqual } from 'node:util';
import { type NodeState, nodeStateOf, renewalOf } from '../etcd-files/node-objects.ts';
import type { Write } from '../wire/write.ts';
import type { LogListener } from '../write-log/write-counter.ts';
import { leaseNamespace, nameInKey } from './node-keys.ts';

/** What the log has brought since the sample before. */
export type LogNews = {
  /** The node of a member was written in another state than is known. The write may have failed. */
  changed: boolean;
  /** Any node was written. */
  written: boolean;
  missed: boolean;
};

/** Takes from the log what concerns the nodes of the members. */
export function createLoggedNodes() {
  const renewals = new Map<string, number | undefined>();

  /** Listens for one sample. `states` has each name that the node of a member has or may have. */
  const listen = (states: ReadonlyMap<string, NodeState | undefined>): LogListener & { news: LogNews } => {
    const names = new Set(states.keys());
    const news: LogNews = { changed: false, written: false, missed: false };
    for (const name of renewals.keys()) if (!names.has(name)) renewals.delete(name);

    const onNode = (name: string, write: Write): void => {
      news.written = true;
      // Without a name all nodes are deleted at once.
      news.changed ||= name === '';
      if (!names.has(name)) return;
      const state = write.kind === 'put' ? nodeStateOf(write.value) : undefined;
      news.changed ||= !isDeepStrictEqual(state, states.get(name));
    };

    const onLease = (name: string, write: Write): void => {
      if (names.has(name)) renewals.set(name, write.kind === 'put' ? renewalOf(write.value) : undefined);
    };

    return {
      news,
      onWrite: (key, { kubernetes, resource, namespace }, write) => {
        if (!kubernetes) return;
        if (resource === 'nodes') onNode(nameInKey(key), write);
        else if (resource === 'leases' && namespace === leaseNamespace) onLease(nameInKey(key), write);
      },
      onMissed: () => {
        news.missed = true;
      },
    };
  };

  return { listen, renewalOf: (name: string): number | undefined => renewals.get(name) };
}
