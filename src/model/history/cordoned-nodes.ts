import { hasResponded, isUnobservable } from '../sample/access.ts';
import { guessNodeNames, type MemberNode } from '../sample/kubernetes-sample.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';

/** `since` is in wall ms. It is undefined if the node was already cordoned when it was first seen. */
export type CordonedNode = { readonly name: string; readonly since?: number | undefined };

/** The cordon of a node that is seen for the first time counts as new if its timestamp is this recent. */
const recentCordonMs = 60_000;
/** Kubernetes supports up to 5,000 nodes. */
const maxTrackedNodes = 20_000;

/** Tracks the cordoned nodes across samples, sorted by name. The list keeps its identity until it changes. */
export function createCordonTracker(): (sample: ClusterSample) => readonly CordonedNode[] {
  const seen = new Set<string>();
  let cordoned: readonly CordonedNode[] = [];
  return ({ at, writes }) => {
    for (const { name, state, cordonedAt } of writes?.nodes ?? []) {
      const others = cordoned.filter((node) => node.name !== name);
      const isNew = state === 'cordoned' && others.length === cordoned.length;
      const wasObserved = seen.has(name) || (cordonedAt !== undefined && Math.abs(at - cordonedAt) <= recentCordonMs);
      if (isNew) cordoned = [...cordoned, { name, since: wasObserved ? at : undefined }].sort(byName);
      else if (state !== 'cordoned' && others.length < cordoned.length) cordoned = others;
      if (seen.size < maxTrackedNodes) seen.add(name);
    }
    return cordoned;
  };
}

const byName = (a: CordonedNode, b: CordonedNode) => a.name.localeCompare(b.name);

/** Falls back to the cordons seen in the WAL, because etcdoc can lack the access to read the node. */
export function findMemberNode(member: MemberSample, cordoned: readonly CordonedNode[]): MemberNode | undefined {
  if (member.node !== undefined || cordoned.length === 0) return member.node;
  const [found] = guessNodeNames(member.name).flatMap((name) => cordoned.filter((node) => node.name === name));
  return found && { name: found.name, cordoned: true, cordonedAt: found.since };
}

/** Some clusters keep their control plane cordoned permanently, so an older cordon does not count as maintenance. */
export const maxMaintenanceSeconds = 12 * 3600;

/** Whether the lock is held, or some of the nodes have a recent cordon. The collector then reads more often. */
export const isMaintenanceLikely = ({ at, members, reservation }: ClusterSample): boolean =>
  reservation !== undefined ||
  (members.some(({ node }) => node?.cordoned && at - (node.cordonedAt ?? at) < maxMaintenanceSeconds * 1000) &&
    members.some(({ node }) => !node?.cordoned));

/** A kubelet renews its lease every 10 seconds, and the lease expires after 40. */
const leaseRenewalMs = 10_000;
const leaseExpiryMs = 40_000;

/** The longest plausible drain and reboot of one node. */
const maxRebootMs = 30 * 60_000;

/** A subset of `NodeMaintenance`. */
type InferredMaintenance = {
  readonly cordonedAt: number | undefined;
  readonly downAt?: number;
  readonly wasAlreadyDown?: boolean;
  readonly isUnplanned?: boolean;
};

/** Infers the progress of a maintenance that predates the history. Returns undefined for a permanent cordon. */
export function inferMaintenance(
  sample: ClusterSample,
  member: MemberSample,
  node: MemberNode,
): InferredMaintenance | undefined {
  const { at, members } = sample;
  const { cordonedAt } = node;
  if (cordonedAt === undefined && members.length > 1 && members.every((other) => other.node?.cordoned))
    return undefined;
  if (hasResponded(member) || isUnobservable(member)) return { cordonedAt };
  const downAt = findKubeletStopTime(sample, node);
  if (downAt === undefined)
    return { cordonedAt, downAt: at, wasAlreadyDown: true, isUnplanned: at - (cordonedAt ?? at) > maxRebootMs };
  return { cordonedAt, downAt, wasAlreadyDown: true, isUnplanned: downAt + leaseRenewalMs < (cordonedAt ?? downAt) };
}

/** Returns when the kubelet missed a renewal. If no other kubelet renews, the API server or a clock is at fault. */
function findKubeletStopTime({ at, members }: ClusterSample, { kubeletAt }: MemberNode): number | undefined {
  const othersRenew = members.some(({ node }) => Math.abs(at - (node?.kubeletAt ?? 0)) < leaseExpiryMs);
  return othersRenew && kubeletAt !== undefined && at - kubeletAt > 2 * leaseRenewalMs
    ? kubeletAt + leaseRenewalMs
    : undefined;
}
