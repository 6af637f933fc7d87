import { isDeepStrictEqual } from 'node:util';
import type { NodeState } from '../../etcd/files/kubernetes-objects.ts';
import type { WalListener } from '../../etcd/wal/write-counter.ts';
import { maxMaintenanceSeconds } from '../../model/history/cordoned-nodes.ts';
import { guessNodeNames, type MemberNode } from '../../model/sample/kubernetes-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { type ControlPlaneOptions, createControlPlane } from './control-plane.ts';
import { probeEtcdTwice } from './memberless-nodes.ts';
import { createNodeCache, guardReader, type LastNodeRead, type NodeReaders } from './node-cache.ts';
import { defaultPrefix } from './node-keys.ts';
import { createNodePods } from './node-pods.ts';
import { createNodeWalTracker } from './node-wal-tracker.ts';
import { findEtcdTrouble, type PodSource } from './pod-scan.ts';
import type { StoredNode } from './read-nodes.ts';
import { createReadSchedule, isWalCaughtUp } from './read-schedule.ts';

/** Adds the WAL writes since the previous sample, if a WAL is being followed. */
type AddWrites = (sample: ClusterSample, listener: WalListener) => Promise<ClusterSample>;

export type NodeOptions = {
  /** Also reads the control plane; see `createControlPlane`. */
  readonly controlPlane?: ControlPlaneOptions | undefined;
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
  const walTracker = createNodeWalTracker((key, value) => pods?.onPut(key, value));
  let plane: { prefix: string | undefined; add: ReturnType<typeof createControlPlane> } | undefined;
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

  const updatePods = async (sample: ClusterSample, readers: NodeReaders, hasGap: boolean): Promise<void> => {
    const { at, writes } = sample;
    const last = cache.last();
    // Without the nodes, the writes of this sample cannot be attributed to them.
    if (last?.prefix === undefined) return pods?.update({ at, ...withoutNodes });
    if (!followsPods) return;
    const nodes = [...last.nodes.values()];
    // Some clusters keep their control plane cordoned, and that is not maintenance.
    const isPermanent =
      nodes.length > 1 && nodes.every(({ state }) => state?.cordoned && state.cordonedAt === undefined);
    const cordoned = nodes.flatMap(({ name, state }) => {
      const isInMaintenance =
        state?.cordoned && !isPermanent && at - (state.cordonedAt ?? at) < maxMaintenanceSeconds * 1000;
      return name !== undefined && isInMaintenance ? [[name, state] as const] : [];
    });
    const isFollowed = writes?.index !== undefined && !hasGap;
    pods ??= createNodePods(last.prefix);
    await pods.update({
      at,
      nodes: new Set(nodes.flatMap(({ name }) => name ?? [])),
      cordoned: new Map(cordoned),
      wal: isFollowed ? decideWalCoverage(sample) : 'incomplete',
      ...(cordoned.length > 0 ? pickPodSource(sample, readers, last) : { read: undefined }),
    });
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
    await updatePods(sample, readers, listener.activity.hasGap);
    const members = sample.members.map(addNode);
    previousMembers = members;
    const last = cache.last();
    if (last === undefined || controlPlane === undefined) return { ...sample, members };
    const { prefix = plane?.prefix } = last;
    if (plane === undefined || plane.prefix !== prefix) {
      const options = { ...controlPlane, hasNodes: prefix !== undefined };
      plane = { prefix, add: createControlPlane(prefix ?? defaultPrefix, options, probeEtcdTwice) };
    }
    return plane.add({ ...sample, members }, readers);
  };
}

const withoutNodes = {
  nodes: new Set<string>(),
  cordoned: new Map<string, NodeState>(),
  wal: 'incomplete',
  read: undefined,
} as const;

/** Prefers a follower, because every write waits for the leader. The pods must be at least as recent as the cordons. */
function pickPodSource(sample: ClusterSample, readers: NodeReaders, { nodes, from }: LastNodeRead): PodSource {
  const revisions = [...nodes.values()].flatMap(({ state, revision }) => (state?.cordoned && revision) || []);
  const minRevision = revisions.sort((a, b) => Number(b - a))[0] ?? 0n;
  const follower = sample.members.find(
    ({ id, status }) => readers.has(id) && status?.leaderId && status.leaderId !== id && status.revision >= minRevision,
  );
  const { id, status } = follower ?? from;
  const reader = readers.get(id);
  const read = reader && guardReader(reader, sample.clusterId, minRevision);
  return { read, rttSeconds: status?.rttSeconds, trouble: findEtcdTrouble(sample) };
}

const decideWalCoverage = (sample: ClusterSample) => (isWalCaughtUp(sample) ? 'complete' : 'behind');
