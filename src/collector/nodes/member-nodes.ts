import { isDeepStrictEqual } from 'node:util';
import { maxMaintenanceSeconds } from '../../model/history/cordoned-nodes.ts';
import { guessNodeNames, type MemberNode } from '../../model/sample/kubernetes-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import type { NodeState } from '../etcd-files/kubernetes-objects.ts';
import type { WalListener } from '../wal/write-counter.ts';
import { createControlPlane } from './control-plane.ts';
import { probeEtcdTwice } from './memberless-nodes.ts';
import { createNodeCache, guardReader, type NodeReaders } from './node-cache.ts';
import { createNodePods } from './node-pods.ts';
import { createNodeWalTracker } from './node-wal-tracker.ts';
import type { StoredNode } from './read-nodes.ts';
import { createReadSchedule } from './read-schedule.ts';

/** Adds the WAL writes since the previous sample, if a WAL is being followed. */
type AddWrites = (sample: ClusterSample, listener: WalListener) => Promise<ClusterSample>;

export type NodeOptions = {
  /** Also reads the control plane; see `createControlPlane`. */
  readonly controlPlane?: { readonly hasAllMembers: boolean } | undefined;
  /** Follows the pods of cordoned nodes, and reads the reboot events of all nodes. */
  readonly followsPods?: boolean | undefined;
};

/** Adds each member's Kubernetes node to a sample. */
export function createMemberNodes(addWrites: AddWrites, options: NodeOptions = {}) {
  let current: { clusterId: string | undefined; add: ReturnType<typeof createClusterNodes> } | undefined;
  let isForced = false;
  return {
    add: (sample: ClusterSample, readers: NodeReaders): Promise<ClusterSample> => {
      const { clusterId } = sample;
      if (current === undefined || current.clusterId !== clusterId)
        current = { clusterId, add: createClusterNodes(addWrites, options) };
      const added = current.add(sample, readers, isForced);
      isForced = false;
      return added;
    },
    forceNextRead: (): void => {
      isForced = true;
    },
  };
}

function createClusterNodes(addWrites: AddWrites, { controlPlane, followsPods }: NodeOptions) {
  const cache = createNodeCache(followsPods);
  const schedule = createReadSchedule();
  const walTracker = createNodeWalTracker();
  let addControlPlane: ReturnType<typeof createControlPlane> | undefined;
  let previousMembers: readonly MemberSample[] = [];
  let pods: ReturnType<typeof createNodePods> | undefined;

  const listNodeStates = ({ id, name }: MemberSample): [string, NodeState | undefined][] => {
    const stored = cache.last()?.nodes.get(id);
    return stored?.name === undefined
      ? guessNodeNames(name).map((nodeName) => [nodeName, undefined])
      : [[stored.name, stored.state]];
  };

  const toMemberNode = ({ name, state, lease, reboots }: StoredNode): MemberNode | undefined => {
    if (name === undefined || state === undefined) return undefined;
    const kubeletAt = Math.max(lease?.renewedAt ?? 0, walTracker.getRenewalTime(name) ?? 0) || undefined;
    return { name, ...state, kubeletAt, ...reboots, ...pods?.getProgress(name) };
  };

  /** Reads pods from the member that the nodes came from, so that they are at least as recent as the cordon. */
  const updatePods = async ({ at, clusterId }: ClusterSample, readers: NodeReaders): Promise<void> => {
    const last = cache.last();
    if (!followsPods || last?.prefix === undefined) return;
    const nodes = [...last.nodes.values()];
    // Some clusters keep their control plane cordoned, and that is not maintenance.
    const isPermanent =
      nodes.length > 1 && nodes.every(({ state }) => state?.cordoned && state.cordonedAt === undefined);
    const cordoned = nodes.flatMap(({ name, state }) => {
      const isInMaintenance =
        state?.cordoned && !isPermanent && at - (state.cordonedAt ?? at) < maxMaintenanceSeconds * 1000;
      return name !== undefined && isInMaintenance ? [[name, state] as const] : [];
    });
    const reader = readers.get(last.from.id);
    pods ??= createNodePods(last.prefix);
    await pods.update(new Map(cordoned), reader && guardReader(reader, clusterId, 0n), at);
  };

  const addNode = (member: MemberSample): MemberSample => {
    const stored: StoredNode = cache.last()?.nodes.get(member.id) ?? { problem: cache.problem() };
    const node = toMemberNode(stored);
    if (node === undefined) {
      if (stored.problem === undefined) return member;
      const encryption = stored.isEncrypted && { isNodeEncrypted: true };
      return { ...member, nodeProblem: stored.problem, nodePending: cache.isPending(), ...encryption };
    }
    const previous = previousMembers.find(({ id }) => id === member.id)?.node;
    return { ...member, node: isDeepStrictEqual(node, previous) ? previous : node };
  };

  return async (polled: ClusterSample, readers: NodeReaders, isForced: boolean): Promise<ClusterSample> => {
    const listener = walTracker.listen(new Map(polled.members.flatMap(listNodeStates)));
    const sample = await addWrites(polled, listener);
    const due = schedule.planRead(sample, listener.activity, cache.last(), isForced);
    if (due !== undefined) await cache.read(sample, readers, due.isFull, due.waitMs);
    await updatePods(sample, readers);
    const members = sample.members.map(addNode);
    previousMembers = members;
    const prefix = cache.last()?.prefix;
    if (prefix === undefined || controlPlane === undefined) return { ...sample, members };
    addControlPlane ??= createControlPlane(prefix, controlPlane.hasAllMembers, probeEtcdTwice);
    return addControlPlane({ ...sample, members }, readers);
  };
}
