import { isDeepStrictEqual } from 'node:util';
import { standingSeconds } from '../../model/history/found-cordoned.ts';
import { type MemberNode, nodeNamesOf } from '../../model/sample/member-node.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import type { NodeState } from '../etcd-files/node-objects.ts';
import type { LogListener } from '../write-log/write-counter.ts';
import { createControlPlane } from './control-plane.ts';
import { createLoggedNodes } from './logged-nodes.ts';
import { createNodePods } from './node-pods.ts';
import { createNodeReads, type NodeReaders, readingCluster } from './node-reads.ts';
import type { StoredNode } from './read-nodes.ts';
import { createReadSchedule } from './read-schedule.ts';

/** Gives the sample with what the log has since the one before, where a log is read. */
type WithWrites = (sample: ClusterSample, listener: LogListener) => Promise<ClusterSample>;

export type NodeOptions = {
  /** Also reads the control plane; see `createControlPlane`. */
  readonly controlPlane?: { readonly hasAllMembers: boolean } | undefined;
  /** Follows the pods of cordoned nodes. */
  readonly followsPods?: boolean | undefined;
};

/** Adds to each member of a sample its node of Kubernetes. */
export function createMemberNodes(withWrites: WithWrites, options: NodeOptions = {}) {
  let known:
    | { readonly clusterId: string | undefined; readonly add: ReturnType<typeof createNodesOfCluster> }
    | undefined;
  let isWanted = false;
  return {
    add: (sample: ClusterSample, readers: NodeReaders): Promise<ClusterSample> => {
      const { clusterId } = sample;
      if (known === undefined || known.clusterId !== clusterId)
        known = { clusterId, add: createNodesOfCluster(withWrites, options) };
      const added = known.add(sample, readers, isWanted);
      isWanted = false;
      return added;
    },
    /** The next sample has the nodes as they are then. */
    readNext: (): void => {
      isWanted = true;
    },
  };
}

function createNodesOfCluster(withWrites: WithWrites, { controlPlane, followsPods }: NodeOptions) {
  const reads = createNodeReads();
  const schedule = createReadSchedule();
  const logged = createLoggedNodes();
  let withControlPlane: ReturnType<typeof createControlPlane> | undefined;
  let membersBefore: readonly MemberSample[] = [];
  let pods: ReturnType<typeof createNodePods> | undefined;

  const statesOf = ({ id, name }: MemberSample): [string, NodeState | undefined][] => {
    const stored = reads.last()?.nodes.get(id);
    return stored?.name === undefined
      ? nodeNamesOf(name).map((one) => [one, undefined])
      : [[stored.name, stored.state]];
  };

  const nodeOf = ({ name, state, lease }: StoredNode): MemberNode | undefined => {
    if (name === undefined || state === undefined) return undefined;
    const kubeletAt = Math.max(lease?.renewedAt ?? 0, logged.renewalOf(name) ?? 0) || undefined;
    return { name, ...state, kubeletAt, ...pods?.describe(name) };
  };

  /** Reads pods from the member that the nodes came from, so that they are at least as recent as the cordon. */
  const updatePods = async ({ at, clusterId }: ClusterSample, readers: NodeReaders): Promise<void> => {
    const last = reads.last();
    if (!followsPods || last?.prefix === undefined) return;
    const nodes = [...last.nodes.values()];
    // Some clusters keep their control plane cordoned, and that is not maintenance.
    const isStanding =
      nodes.length > 1 && nodes.every(({ state }) => state?.cordoned && state.cordonedAt === undefined);
    const cordoned = nodes.flatMap(({ name, state }) => {
      const isInMaintenance = state?.cordoned && !isStanding && at - (state.cordonedAt ?? at) < standingSeconds * 1000;
      return name !== undefined && isInMaintenance ? [[name, state] as const] : [];
    });
    const values = readers.get(last.from.id);
    pods ??= createNodePods(last.prefix);
    await pods.update(new Map(cordoned), values && readingCluster(values, clusterId, 0n), at);
  };

  const withNode = (member: MemberSample): MemberSample => {
    const stored: StoredNode = reads.last()?.nodes.get(member.id) ?? { problem: reads.problem() };
    const node = nodeOf(stored);
    if (node === undefined)
      return stored.problem === undefined
        ? member
        : {
            ...member,
            nodeProblem: stored.problem,
            nodePending: reads.isPending(),
            ...(stored.isEncrypted && { isNodeEncrypted: true }),
          };
    const before = membersBefore.find(({ id }) => id === member.id)?.node;
    return { ...member, node: isDeepStrictEqual(node, before) ? before : node };
  };

  return async (polled: ClusterSample, readers: NodeReaders, isWanted: boolean): Promise<ClusterSample> => {
    const listener = logged.listen(new Map(polled.members.flatMap(statesOf)));
    const sample = await withWrites(polled, listener);
    const due = schedule.due(sample, listener.news, reads.last(), isWanted);
    if (due !== undefined) await reads.read(sample, readers, due.whole, due.waitMs);
    await updatePods(sample, readers);
    const members = sample.members.map(withNode);
    membersBefore = members;
    const prefix = reads.last()?.prefix;
    if (prefix === undefined || controlPlane === undefined) return { ...sample, members };
    withControlPlane ??= createControlPlane(prefix, controlPlane.hasAllMembers);
    return withControlPlane({ ...sample, members }, readers);
  };
}
