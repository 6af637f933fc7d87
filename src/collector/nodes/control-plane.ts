import { type LeaseState, parseLeaseState } from '../../etcd/files/kubernetes-objects.ts';
import { decodeUtf8 } from '../../etcd/files/protobuf-fields.ts';
import { toPrefixRange } from '../../etcd/transport/grpc/key-ranges.ts';
import { isDenied } from '../../etcd/transport/grpc/rpc-errors.ts';
import { isMaintenanceLikely } from '../../model/history/cordoned-nodes.ts';
import { leaseReadDelayMs } from '../../model/history/lease-renewals.ts';
import { hasPrivatePort, seesLeader } from '../../model/sample/access.ts';
import type { ComponentKind, ComponentLease, ControlPlaneSample } from '../../model/sample/kubernetes-sample.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { errorMessage } from '../../text/errors.ts';
import { shorten } from '../../util/shorten.ts';
import { createMemberlessNodes, type EtcdProbe } from './memberless-nodes.ts';
import { guardReader, type NodeReaders } from './node-cache.ts';
import { decodeObjectName, openShiftPrefix, type ReadValues } from './node-keys.ts';
import { createNodeRoles } from './node-roles.ts';
import { deniedBackoffMs } from './read-nodes.ts';

export type ControlPlaneOptions = Pick<ControlPlaneSample, 'isOnEveryMember'> & {
  readonly hasAllMembers: boolean;
  /** Without nodes, only a lease shows that etcd belongs to Kubernetes. */
  readonly hasNodes?: boolean | undefined;
};

type StoredLeases = {
  /** Wall clock, in ms. */
  readonly readAt: number;
  /** By etcd key, each with its mod revision. */
  readonly leases: ReadonlyMap<string, { readonly lease: ComponentLease; readonly revision: bigint }>;
  /** The keys of the leases that only repeat an API server under its address. */
  readonly addressKeys: ReadonlySet<string>;
  readonly hasUnreadable: boolean;
};

/** The operator waits for these leases after each reboot. */
const intervalMs = { normal: leaseReadDelayMs, maintenance: 5000, withoutKubernetes: 60_000 };
/** How long a sample waits for its read. The first waits longer, because one-shot commands take no other. */
const waitMs = { first: 1000, later: 100 };
/** A result is dropped when its refresh is this much overdue. */
const staleAfterMs = 30_000;

/**
 * Adds the state of the Kubernetes control plane, stored under `prefix`, to the samples of one cluster. Members are
 * compared with nodes only if the samples have all members. `probe` looks for an etcd on a node without a member.
 */
export function createControlPlane(prefix: string, options: ControlPlaneOptions, probe: EtcdProbe = async () => false) {
  const { hasAllMembers, isOnEveryMember, hasNodes = true } = options;
  const roles = createNodeRoles(prefix);
  const memberless = createMemberlessNodes(prefix, probe);
  let stored: StoredLeases | undefined;
  let last: ControlPlaneSample | undefined;
  /** Monotonic ms. */
  let dueAt = 0;
  let isBusy = false;
  let isKubernetes = hasNodes;

  const readAll = async (read: ReadValues, sample: ClusterSample) => {
    const { at, mono, members } = sample;
    isBusy = true;
    // The lease of an API server is the only proof that a member with a private port serves its clients.
    const isUrgent = isMaintenanceLikely(sample) || members.some(hasPrivatePort);
    dueAt = mono + (isUrgent ? intervalMs.maintenance : intervalMs.normal);
    const backOffIfDenied = (error: unknown): undefined => {
      if (isDenied(error)) dueAt = mono + deniedBackoffMs;
    };
    let problem: string | undefined;
    stored = await readComponentLeases(read, prefix, at, stored).catch((error) => {
      problem = isDenied(error)
        ? 'this user is not allowed to read leases'
        : `leases cannot be read: ${errorMessage(error)}`;
      return backOffIfDenied(error);
    });
    isKubernetes ||= stored !== undefined && stored.leases.size > 0;
    if (!isKubernetes && !isOnEveryMember) dueAt = Math.max(dueAt, mono + intervalMs.withoutKubernetes);
    if (stored?.hasUnreadable) problem = 'leases are encrypted in etcd, or in an unknown format';
    const select = ({ isAddress }: { readonly isAddress: boolean }) =>
      [...(stored?.leases ?? [])].flatMap(([key, { lease }]) =>
        stored?.addressKeys.has(key) === isAddress ? lease : [],
      );
    const addressLeases = stored?.addressKeys.size ? select({ isAddress: true }) : undefined;
    last = {
      ...last,
      readAt: at,
      leases: select({ isAddress: false }),
      addressLeases,
      problem: problem && shorten(problem),
      ...(isOnEveryMember && { isOnEveryMember }),
    };
    // Node roles are irrelevant to an external etcd.
    const memberNodes = hasAllMembers ? members.flatMap(({ node }) => node?.name ?? []) : [];
    const roleNodes =
      memberNodes.length === 0 ? undefined : await roles.read(read, memberNodes, mono).catch(backOffIfDenied);
    last = { ...last, roleNodes: roleNodes && (await memberless.read(read, roleNodes, sample).catch(() => roleNodes)) };
    isBusy = false;
  };

  return async (sample: ClusterSample, readers: NodeReaders): Promise<ClusterSample> => {
    const read = isBusy || sample.mono < dueAt ? undefined : pickReader(sample, readers);
    if (read !== undefined) await waitAtMost(readAll(read, sample), last === undefined ? waitMs.first : waitMs.later);
    if (last === undefined || !isKubernetes || sample.mono > dueAt + staleAfterMs) return sample;
    const { roleNodes } = last;
    const controlPlane = roleNodes?.memberless ? { ...last, roleNodes: memberless.addProbes(roleNodes) } : last;
    return { ...sample, controlPlane };
  };
}

/** Picks the most up-to-date member, because leases look expired on one that is partitioned or lagging. */
function pickReader(sample: ClusterSample, readers: NodeReaders): ReadValues | undefined {
  const [best] = sample.members
    .filter((member) => readers.has(member.id) && seesLeader(member) !== false)
    .toSorted((a, b) => Number((b.status?.revision ?? 0n) - (a.status?.revision ?? 0n)));
  const reader = best && readers.get(best.id);
  return reader && guardReader(reader, sample.clusterId, best.status?.revision ?? 0n);
}

const maxApiServers = 30;
/** An API server renews its lease every ten seconds, but declares a duration of an hour. */
const apiServerSeconds = 40;
const defaultLeaseSeconds = 15;

/** Reads the leases of the API servers, scheduler and controller manager. Rejects if a call fails. */
async function readComponentLeases(
  read: ReadValues,
  prefix: string,
  readAt: number,
  previous: StoredLeases | undefined,
): Promise<StoredLeases> {
  const leases = new Map<string, { lease: ComponentLease; revision: bigint }>();
  let hasUnreadable = false;

  const addLease = (key: string, revision: bigint, lease: ComponentLease) => {
    const cached = previous?.leases.get(key);
    const earliest = previous !== undefined && cached !== undefined ? previous.readAt : 0;
    const renewedAt = Math.min(readAt, Math.max(earliest, lease.renewedAt));
    leases.set(key, cached?.revision === revision ? cached : { lease: { ...lease, renewedAt }, revision });
  };

  const readKind = async (kind: ComponentKind, range: Omit<Parameters<ReadValues>[0], 'want'>) => {
    for (const { key, value, modRevision } of (await read(range)).kvs.slice(0, range.limit)) {
      const state = parseLeaseState(value);
      hasUnreadable ||= state === undefined;
      const lease = state && toComponentLease(kind, state);
      if (lease) addLease(decodeUtf8(key), modRevision, lease);
    }
  };

  const leasePrefix = `${prefix}/leases/kube-system`;
  await readKind('apiserver', { ...toPrefixRange(`${leasePrefix}/apiserver-`), limit: maxApiServers });
  // Before Kubernetes 1.27, or with encrypted Leases, only each API server's short-lived address key is there.
  const hasNames = leases.size > 0;
  const addresses = await read({
    ...toPrefixRange(`${prefix}/masterleases/`),
    limit: maxApiServers,
    want: 'keys',
  }).catch((error) => (hasNames && isDenied(error) ? { kvs: [] } : Promise.reject(error)));
  for (const { key, modRevision } of addresses.kvs.slice(0, maxApiServers)) {
    const host = decodeObjectName(key);
    addLease(decodeUtf8(key), modRevision, { kind: 'apiserver', host, renewedAt: readAt, seconds: apiServerSeconds });
  }
  const addressKeys = new Set(hasNames ? addresses.kvs.map(({ key }) => decodeUtf8(key)) : []);
  for (const kind of ['scheduler', 'controller-manager'] as const)
    await readKind(kind, { key: Buffer.from(`${leasePrefix}/kube-${kind}`), limit: 1 });
  // OpenShift's scheduler holds its lease in its own namespace.
  if (prefix === openShiftPrefix && !leases.has(`${leasePrefix}/kube-scheduler`))
    await readKind('scheduler', {
      key: Buffer.from(`${prefix}/leases/openshift-kube-scheduler/kube-scheduler`),
      limit: 1,
    });
  return { readAt, leases, addressKeys, hasUnreadable };
}

function toComponentLease(kind: ComponentKind, state: LeaseState): ComponentLease | undefined {
  const { holder, acquiredAt, renewedAt, durationSeconds = defaultLeaseSeconds, host, program } = state;
  if (renewedAt === undefined) return undefined;
  if (kind === 'apiserver')
    return program === 'kube-apiserver'
      ? { kind, host: host ?? holder, renewedAt, seconds: apiServerSeconds }
      : undefined;
  // The holder identity is the host name and a UUID.
  const leader = holder === '' ? {} : { host: holder.replace(/_[0-9a-f-]{36}$/, ''), since: acquiredAt };
  return { kind, ...leader, renewedAt, seconds: durationSeconds };
}
