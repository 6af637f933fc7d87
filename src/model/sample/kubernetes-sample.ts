import { isIpAddress, isLoopback, parseUrlHost } from '../../util/address.ts';

/** The Kubernetes control plane components whose leases are read. */
export const componentKinds = ['apiserver', 'scheduler', 'controller-manager'] as const;

export type ComponentKind = (typeof componentKinds)[number];

/** The lease of one API server, or the leader lease of the schedulers or controller managers. Times are wall ms. */
export type ComponentLease = {
  readonly kind: ComponentKind;
  /** The holder's host name or address. Undefined if the leader has released the lease. */
  readonly host?: string | undefined;
  /** When the leader acquired the lease, on its own clock. */
  readonly since?: number | undefined;
  /** A renewal between two reads is clamped to that interval, regardless of the holder's clock. */
  readonly renewedAt: number;
  /** The lease duration. */
  readonly seconds: number;
};

/** In a larger cluster, only the nodes that are named after a member are read. */
export const maxScannedNodes = 1000;

/** The nodes whose role implies an etcd member. There are none if etcd is external to the control plane. */
export type RoleNodes = {
  readonly role: string;
  readonly names: readonly string[];
  /** Details of the nodes that have no member. */
  readonly memberless?: readonly MemberlessNode[] | undefined;
};

/** The signs of life of a node that has the role, but no member. Times are wall ms. */
export type MemberlessNode = {
  readonly name: string;
  readonly cordoned: boolean;
  /** When etcdoc saw it lose its member, or else when the node was created. */
  readonly since?: number | undefined;
  /** Whether etcdoc saw it with a member. */
  readonly hadMember?: boolean | undefined;
  /** When its kubelet last renewed its lease, on the node's clock. */
  readonly kubeletAt?: number | undefined;
  /** The URL at the node's address at which an etcd responds. */
  readonly etcdUrl?: string | undefined;
};

/** The control plane state stored in etcd. It is not read on every poll, so samples repeat it until the next read. */
export type ControlPlaneSample = {
  readonly readAt: number;
  readonly leases: readonly ComponentLease[];
  /** The running API servers by address, if `leases` has their host names. The key of a dead one expires in seconds. */
  readonly addressLeases?: readonly ComponentLease[] | undefined;
  /** The distribution runs an API server beside every member, and stops a member whose API server fails. */
  readonly isOnEveryMember?: boolean | undefined;
  /** Why the list of leases may be incomplete. */
  readonly problem?: string | undefined;
  /** Undefined unless all nodes have been read. */
  readonly roleNodes?: RoleNodes | undefined;
};

/** A member's Kubernetes node. Times are wall ms. */
export type MemberNode = {
  readonly name: string;
  readonly cordoned: boolean;
  /** Its IP addresses, which can differ from those of the member. */
  readonly addresses?: readonly string[] | undefined;
  /** An upper bound, taken from the node's managed fields. */
  readonly cordonedAt?: number | undefined;
  /** Whether the Ready condition is true and no taint contradicts it. Undefined if the node has neither. */
  readonly ready?: boolean | undefined;
  /** When the kubelet last renewed its lease, on the node's clock. */
  readonly kubeletAt?: number | undefined;
  /** Changes with each boot of the node, once its kubelet has reported. */
  readonly bootId?: string | undefined;
  /** When the kubelet reported that boot as a reboot. By default, Kubernetes keeps the event for an hour. */
  readonly rebootedAt?: number | undefined;
  /** The reboot before that one, if its event still exists. */
  readonly previousRebootAt?: number | undefined;
  /** The remaining fields are set only while the node is cordoned. */
  readonly kubeletVersion?: string | undefined;
  /** The pods that a drain still has to evict. A lower bound without `hasAllPods`. */
  readonly podsLeft?: number | undefined;
  readonly hasAllPods?: boolean | undefined;
  /** Set until the pods of the whole cluster have been read. */
  readonly podScan?: PodScanSample | undefined;
  /** Those pods as NAMESPACE/NAME, if only one or two are left. */
  readonly lastPods?: readonly string[] | undefined;
  /** When a pod was last seen to start terminating or to be gone. */
  readonly evictedAt?: number | undefined;
  /** An upgrade job runs on the node, and will uncordon it. */
  readonly isUpgrading?: boolean | undefined;
};

export type PodScanSample = {
  readonly read: number;
  /** The number of pods when the scan began. */
  readonly total?: number | undefined;
  /** Why the scan is waiting. */
  readonly pause?: string | undefined;
  /** Why the scan has ended without a result. */
  readonly problem?: string | undefined;
};

/** Returns the likelier name first. RKE2 and K3s name a member after its node, plus eight hex digits. */
export const guessNodeNames = (member: string): readonly string[] =>
  [...new Set([member, member.replace(/-[0-9a-f]{8}$/, '')])].filter((name) => name !== '');

export const isNamedAfterNode = ({
  name,
  node,
}: {
  readonly name: string;
  readonly node?: MemberNode | undefined;
}): boolean => node !== undefined && guessNodeNames(name).includes(node.name);

type NodeHost = {
  readonly name: string;
  readonly node?: MemberNode | undefined;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
};

/** Whether a lease's host is the member's. A host name can differ from the node's name, so false proves nothing. */
export function isOnMemberHost(host: string, { name: memberName, node, peerUrls, clientUrls }: NodeHost): boolean {
  const name = host.toLowerCase();
  if (!isLoopback(name) && [...peerUrls, ...clientUrls].some((url) => parseUrlHost(url) === name)) return true;
  if (isIpAddress(name)) return node?.addresses?.includes(name) === true;
  const own = node?.name ?? memberName.toLowerCase();
  return name === own || name.startsWith(`${own}.`) || own.startsWith(`${name}.`);
}

/** The newest lease of an API server on the member's host. It has that host's address or host name. */
export function findApiServerLease<Lease extends Pick<ComponentLease, 'kind' | 'host' | 'renewedAt'>>(
  leases: readonly Lease[],
  member: NodeHost,
): Lease | undefined {
  const own = leases.filter(({ kind, host }) => kind === 'apiserver' && host && isOnMemberHost(host, member));
  return own.sort((a, b) => b.renewedAt - a.renewedAt)[0];
}
