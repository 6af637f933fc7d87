import { isIpAddress, isLoopback, parseUrlHost } from '../../util/address.ts';
import type { Inferred } from './schema/inferred.ts';
import type {
  componentLeaseSchema,
  controlPlaneSampleSchema,
  memberlessNodeSchema,
  memberNodeSchema,
  podScanSampleSchema,
  roleNodesSchema,
} from './schema/kubernetes-sample.ts';

export type ComponentKind = ComponentLease['kind'];

/** The lease of one API server, or the leader lease of the schedulers or controller managers. Times are wall ms. */
export type ComponentLease = Inferred<typeof componentLeaseSchema>;

/** In a larger cluster, only the nodes that are named after a member are read. */
export const maxScannedNodes = 1000;

/** The nodes whose role implies an etcd member. There are none if etcd is external to the control plane. */
export type RoleNodes = Inferred<typeof roleNodesSchema>;

/** The signs of life of a node that has the role, but no member. Times are wall ms. */
export type MemberlessNode = Inferred<typeof memberlessNodeSchema>;

/** The control plane state stored in etcd. It is not read on every poll, so samples repeat it until the next read. */
export type ControlPlaneSample = Inferred<typeof controlPlaneSampleSchema>;

/** A member's Kubernetes node. Times are wall ms. */
export type MemberNode = Inferred<typeof memberNodeSchema>;

export type PodScanSample = Inferred<typeof podScanSampleSchema>;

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
