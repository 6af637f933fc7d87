import { isStatusDenied, isUnobservable, seesLeader } from '../sample/access.ts';
import type { MemberNode } from '../sample/kubernetes-sample.ts';
import type { ClusterSample, ErrorKind, MemberSample } from '../sample/sample.ts';
import { type CordonedNode, findMemberNode, inferMaintenance, maxMaintenanceSeconds } from './cordoned-nodes.ts';

/** One maintenance of a member's node. Times are wall ms, and undefined if the step is pending or was not observed. */
export type NodeMaintenance = {
  readonly memberId: string;
  readonly node: string;
  /** The first sample with the cordon. Together with `memberId`, it identifies the maintenance. */
  readonly seenAt: number;
  readonly cordonedAt?: number | undefined;
  readonly drainedAt?: number | undefined;
  readonly downAt?: number | undefined;
  /** The member was already down in the first sample, possibly since long before `downAt`. */
  readonly wasAlreadyDown?: boolean | undefined;
  /** The member appears to have failed before the maintenance, rather than been stopped for it. */
  readonly isUnplanned?: boolean | undefined;
  /** Whether the member was the leader when it went down. */
  readonly wasLeader?: boolean | undefined;
  readonly backAt?: number | undefined;
  readonly uncordonedAt?: number | undefined;
  /** The kubelet version at the cordon. */
  readonly kubeletVersion?: string | undefined;
  /** The node was cordoned for an upgrade, which does not always drain it or restart etcd. */
  readonly isUpgrade?: boolean | undefined;
};

export const isStillDown = ({ downAt, backAt }: NodeMaintenance): boolean =>
  downAt !== undefined && backAt === undefined;

export const isMaintenanceOpen = (record: NodeMaintenance): boolean =>
  record.uncordonedAt === undefined || isStillDown(record);

/** Returns undefined unless both the shutdown and the return were observed. */
export const getDowntimeSeconds = ({ downAt, backAt, wasAlreadyDown }: NodeMaintenance): number | undefined =>
  downAt === undefined || backAt === undefined || wasAlreadyDown ? undefined : Math.max(0, backAt - downAt) / 1000;

type DerivedState = { readonly cordoned: readonly CordonedNode[]; readonly restarted: ReadonlySet<string> };

type Observation = {
  readonly at: number;
  readonly cordoned: boolean | undefined;
  readonly downSince: number | undefined;
  readonly hadStatus: boolean;
  readonly wasLeader: boolean;
};

const maxRecords = 100;

type Tracker = (sample: ClusterSample, derived: DerivedState) => readonly NodeMaintenance[];

/** Tracks node maintenances across samples, oldest first. The list keeps its identity until it changes. */
export function createMaintenanceTracker(): Tracker {
  let records: readonly NodeMaintenance[] = [];
  let last = new Map<string, Observation>();

  function update(sample: ClusterSample, member: MemberSample, node: MemberNode | undefined, restarted: boolean) {
    const before = last.get(member.id);
    const now = observeMember(sample.at, member, node, before);
    const open = records.findLast((item) => item.memberId === member.id && isMaintenanceOpen(item));
    const record =
      open ?? (node?.cordoned && !before?.cordoned ? startMaintenance(sample, member, node, before) : undefined);
    const next = record && advanceMaintenance(record, { member, node, now, before, restarted });
    if (next && !open) records = [...records, next].slice(-maxRecords);
    else if (next && next !== open) records = records.map((item) => (item === open ? next : item));
    return now;
  }

  return (sample, { cordoned, restarted }) => {
    if (sample.clusterId === undefined) return records;
    const observations = new Map<string, Observation>();
    for (const member of sample.members) {
      const node = findMemberNode(member, cordoned);
      if (node === undefined && member.nodeProblem !== undefined) continue;
      observations.set(member.id, update(sample, member, node, restarted.has(member.id)));
    }
    last = observations;
    // Drop open maintenances of removed members, unknown nodes and permanently cordoned nodes.
    const shouldKeep = (item: NodeMaintenance) =>
      !isMaintenanceOpen(item) ||
      (observations.has(item.memberId) && sample.at - (item.cordonedAt ?? item.seenAt) < maxMaintenanceSeconds * 1000);
    if (!records.every(shouldKeep)) records = records.filter(shouldKeep);
    return records;
  };
}

/** A reboot cannot explain these errors. */
export const isMisconfigured = ({ statusError }: MemberSample): boolean => configErrors.has(statusError?.kind);

const configErrors: ReadonlySet<ErrorKind | undefined> = new Set(['tls', 'cluster-mismatch', 'unstarted'] as const);

function observeMember(at: number, member: MemberSample, node?: MemberNode, before?: Observation): Observation {
  const { status, statusError, metrics } = member;
  const hadStatus = status !== undefined || before?.hadStatus === true;
  const isSilent =
    statusError !== undefined && !isMisconfigured(member) && !isStatusDenied(member) && !isUnobservable(member);
  // While etcd stops or starts, it serves metrics but not its API.
  const isOffline = isSilent && (metrics === undefined || hadStatus);
  const downSince = isOffline ? (before?.downSince ?? at) : undefined;
  const wasLeader = status ? status.leaderId === member.id : before?.wasLeader === true;
  return { at, cordoned: node?.cordoned, downSince, hadStatus, wasLeader };
}

/** A cordon can be reported this long after the member went down. */
const maxCordonDelayMs = 5000;

function startMaintenance(
  sample: ClusterSample,
  member: MemberSample,
  node: MemberNode,
  before?: Observation,
): NodeMaintenance | undefined {
  const { at } = sample;
  const record = {
    memberId: member.id,
    node: node.name,
    seenAt: at,
    ...(node.kubeletVersion && { kubeletVersion: node.kubeletVersion }),
  };
  const wasObserved = before?.cordoned === false || node.cordonedAt === at;
  if (!wasObserved) {
    const inferred = inferMaintenance(sample, member, node);
    return inferred && { ...record, ...inferred };
  }
  const downAt = before?.downSince;
  return { ...record, cordonedAt: at, downAt, isUnplanned: downAt !== undefined && at - downAt > maxCordonDelayMs };
}

type Transition = {
  readonly member: MemberSample;
  readonly node: MemberNode | undefined;
  readonly now: Observation;
  readonly before: Observation | undefined;
  readonly restarted: boolean;
};

/** Returns the same object if nothing changed. */
function advanceMaintenance(record: NodeMaintenance, transition: Transition): NodeMaintenance {
  const uncordonedAt = transition.node?.cordoned ? undefined : (record.uncordonedAt ?? transition.now.at);
  const { isUpgrading, kubeletVersion = record.kubeletVersion } = transition.node ?? {};
  const isUpgrade = isUpgrading || (record.kubeletVersion !== undefined && kubeletVersion !== record.kubeletVersion);
  const changed = {
    drainedAt: findDrainTime(record, transition),
    ...updateDowntime(record, transition),
    uncordonedAt,
    ...(isUpgrade && { isUpgrade }),
  };
  const isSame = Object.entries(changed).every(([name, value]) => record[name as keyof NodeMaintenance] === value);
  return isSame ? record : { ...record, ...changed };
}

/** A node is drained only when all its pods are known, and all are gone. */
function findDrainTime(record: NodeMaintenance, { node, now }: Transition): number | undefined {
  const isDrained = record.downAt === undefined && node?.hasAllPods && node.podsLeft === 0;
  return record.drainedAt ?? (isDrained ? (node.evictedAt ?? now.at) : undefined);
}

/** A shorter run is not a recovery, so a crash-looping member becomes overdue like one that stays down. */
const shortRunMs = 60_000;

function updateDowntime(record: NodeMaintenance, transition: Transition): Partial<NodeMaintenance> {
  const { member, now, before, restarted } = transition;
  const { downAt, backAt } = record;
  if (isStillDown(record)) return now.downSince === undefined && seesLeader(member) ? { backAt: now.at } : {};
  const wasShort = downAt !== undefined && backAt !== undefined && now.at - backAt < shortRunMs;
  const shutdown = { wasAlreadyDown: false, isUnplanned: false, wasLeader: before?.wasLeader };
  if (now.downSince !== undefined) return { ...(!wasShort && { ...shutdown, downAt: now.at }), backAt: undefined };
  // The member restarted between two samples.
  return restarted && backAt === undefined ? { ...shutdown, downAt: before?.at, backAt: now.at } : {};
}
