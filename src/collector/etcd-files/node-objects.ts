import type { MemberNode } from '../../model/sample/member-node.ts';
import { shorten } from '../../text/shorten.ts';
import { flagAt, labelsOf, type Part, partAt, partsAt, readObject, textAt, timeAt } from './object-part.ts';

// The numbers are those of generated.proto in k8s.io/api (core/v1, coordination/v1) and k8s.io/apimachinery (meta/v1).

/** All that is kept of a Node. */
export type NodeState = Pick<MemberNode, 'cordoned' | 'cordonedAt' | 'ready' | 'kubeletVersion'>;

/** Undefined when the value cannot be read, here and below. */
export const nodeStateOf = (value: Uint8Array): NodeState | undefined =>
  readObject(value, 'Node', (node) => {
    const cordoned = flagAt(specOf(node), 'unschedulable', 4);
    const version = cordoned ? textAt(partAt(statusOf(node), 'nodeInfo', 7), 'kubeletVersion', 7) : '';
    return {
      cordoned,
      cordonedAt: cordoned ? cordonedAt(node) : undefined,
      ready: isReady(node),
      ...(version && { kubeletVersion: shorten(version) }),
    };
  });

/** The IP addresses and host names of a Node. */
export const nodeAddressesOf = (value: Uint8Array): readonly string[] | undefined =>
  readObject(value, 'Node', (node) => partsAt(statusOf(node), 'addresses', 5).map((one) => textAt(one, 'address', 2)));

/** When a Lease was renewed, wall ms. */
export const renewalOf = (value: Uint8Array): number | undefined =>
  readObject(value, 'Lease', (lease) => timeAt(specOf(lease), 'renewTime', 4));

/** What a drain has to do with a Pod. */
export type PodState = {
  readonly node: string;
  readonly uid: string;
  readonly createdAt: number | undefined;
  /** It was told to end. */
  readonly leaves: boolean;
  /** It belongs to Rancher's system-upgrade-controller, which cordons the node itself and spares this pod. */
  readonly isUpgradeJob: boolean;
};

/** A drain leaves the pods of these where they are; those of a Node are mirror pods. */
const stayingOwners: ReadonlySet<string> = new Set(['DaemonSet', 'Node']);

/** `other` for a pod that no drain of this node takes away. */
export const podStateOf = (value: Uint8Array, node: string): PodState | 'other' | undefined =>
  readObject(value, 'Pod', (pod) => {
    if (textAt(specOf(pod), 'nodeName', 10) !== node) return 'other';
    const metadata = metadataOf(pod);
    if (partsAt(metadata, 'ownerReferences', 13).some((one) => stayingOwners.has(textAt(one, 'kind', 1))))
      return 'other';
    return {
      node,
      uid: shorten(textAt(metadata, 'uid', 5)),
      createdAt: timeAt(metadata, 'creationTimestamp', 8),
      leaves: timeAt(metadata, 'deletionTimestamp', 9) !== undefined,
      isUpgradeJob: labelsOf(pod).has('upgrade.cattle.io/plan') && !hasEnded(pod),
    };
  });

const hasEnded = (pod: Part): boolean => ['Succeeded', 'Failed'].includes(textAt(statusOf(pod), 'phase', 1));

const metadataOf = (object: Part): Part => partAt(object, 'metadata', 1);
const specOf = (object: Part): Part => partAt(object, 'spec', 2);
const statusOf = (object: Part): Part => partAt(object, 'status', 3);

/** When the manager that set the field last changed something. */
function cordonedAt(node: Part): number | undefined {
  const entries = partsAt(metadataOf(node), 'managedFields', 17);
  const entry = entries.findLast((one) => textAt(one, 'fieldsV1', 7).includes('"f:unschedulable"'));
  return timeAt(entry, 'time', 4);
}

const notReadyTaints: ReadonlySet<string> = new Set(['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable']);

function isReady(node: Part): boolean | undefined {
  if (partsAt(specOf(node), 'taints', 5).some((one) => notReadyTaints.has(textAt(one, 'key', 1)))) return false;
  const ready = partsAt(statusOf(node), 'conditions', 4).find((one) => textAt(one, 'type', 1) === 'Ready');
  return ready === undefined ? undefined : textAt(ready, 'status', 2) === 'True';
}
