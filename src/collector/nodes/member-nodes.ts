import { isDeepStrictEqual } from 'node:util';
import { furthestStatus } from '../../model/sample/furthest-status.ts';
import { type MemberNode, nodeNamesOf } from '../../model/sample/member-node.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import type { NodeState } from '../etcd-files/node-objects.ts';
import type { LogListener } from '../write-log/write-counter.ts';
import { createControlPlane } from './control-plane.ts';
import { createLoggedNodes } from './logged-nodes.ts';
import { createNodeReads, type NodeReaders } from './node-reads.ts';
import type { StoredNode } from './read-nodes.ts';
import { createReadSchedule } from './read-schedule.ts';

/** Gives the sample with what the log has since the one before, where a log is read. */
type WithWrites = (sample: ClusterSample, listener: LogListener) => Promise<ClusterSample>;

/** That the control plane is read, too; see `createControlPlane`. */
type ControlPlaneWanted = { readonly hasAllMembers: boolean };

/** Adds to each member of a sample its node of Kubernetes. */
export function createMemberNodes(withWrites: WithWrites, controlPlane?: ControlPlaneWanted) {
  let known:
    | { readonly clusterId: string | undefined; readonly add: ReturnType<typeof createNodesOfCluster> }
    | undefined;
  let isWanted = false;
  return {
    add: (sample: ClusterSample, readers: NodeReaders): Promise<ClusterSample> => {
      const { clusterId } = sample;
      if (known === undefined || known.clusterId !== clusterId)
        known = { clusterId, add: createNodesOfCluster(withWrites, controlPlane) };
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

function createNodesOfCluster(withWrites: WithWrites, controlPlane: ControlPlaneWanted | undefined) {
  const reads = createNodeReads();
  const schedule = createReadSchedule();
  const logged = createLoggedNodes();
  let withControlPlane: ReturnType<typeof createControlPlane> | undefined;
  let membersBefore: readonly MemberSample[] = [];
  let committedBefore = 0n;

  const statesOf = ({ id, name }: MemberSample): [string, NodeState | undefined][] => {
    const stored = reads.last()?.nodes.get(id);
    return stored?.name === undefined
      ? nodeNamesOf(name).map((one) => [one, undefined])
      : [[stored.name, stored.state]];
  };

  const nodeOf = ({ name, state, lease }: StoredNode, { at, writes }: ClusterSample): MemberNode | undefined => {
    if (name === undefined || state === undefined) return undefined;
    if (state.cordoned) logged.pods.cordoned(name, at);
    else if (!schedule.awaitsChange(reads.last())) logged.pods.open(name);
    const kubeletAt = Math.max(lease?.renewedAt ?? 0, logged.renewalOf(name) ?? 0) || undefined;
    const { podsLeft, evictedAt } = state.cordoned ? logged.pods.of(name) : {};
    // The log of a member that is down or cut off stands still.
    const logGoesOn = writes?.index !== undefined && writes.index >= committedBefore;
    return { name, ...state, kubeletAt, podsLeft: logGoesOn ? podsLeft : undefined, evictedAt };
  };

  const withNode = (member: MemberSample, sample: ClusterSample): MemberSample => {
    const stored = reads.last()?.nodes.get(member.id) ?? { problem: reads.problem() };
    const node = nodeOf(stored, sample);
    if (node === undefined)
      return stored.problem === undefined
        ? member
        : { ...member, nodeProblem: stored.problem, nodePending: reads.isPending() };
    const before = membersBefore.find(({ id }) => id === member.id)?.node;
    return { ...member, node: isDeepStrictEqual(node, before) ? before : node };
  };

  return async (polled: ClusterSample, readers: NodeReaders, isWanted: boolean): Promise<ClusterSample> => {
    const listener = logged.listen(new Map(polled.members.flatMap(statesOf)), polled.at);
    const sample = await withWrites(polled, listener);
    const due = schedule.due(sample, listener.news, reads.last(), isWanted);
    if (due !== undefined) await reads.read(sample, readers, due.whole, due.waitMs);
    const members = sample.members.map((member) => withNode(member, sample));
    membersBefore = members;
    committedBefore = furthestStatus(sample, 'raftIndex')?.raftIndex ?? committedBefore;
    const prefix = reads.last()?.prefix;
    if (prefix === undefined || controlPlane === undefined) return { ...sample, members };
    withControlPlane ??= createControlPlane(prefix, controlPlane.hasAllMembers);
    return withControlPlane({ ...sample, members }, readers);
  };
}
