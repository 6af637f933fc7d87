import { timings } from '../core/timings.ts';
import { isStatusDenied, isUnobservable, seesLeader } from '../sample/access.ts';
import type { MemberNode } from '../sample/kubernetes-sample.ts';
import type { ClusterSample, ErrorKind, MemberSample } from '../sample/sample.ts';
import { type CordonedNode, findMemberNode, inferMaintenance, maxMaintenanceSeconds } from './cordoned-nodes.ts';
import { getLocalStartTime } from './process-start.ts';
import type { Comeback } from './restart-detector.ts';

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
  /** When the member came back from a proven restart. */
  readonly backAt?: number | undefined;
  /** When the member last responded again without a proven restart, and how long it had been unreachable. */
  readonly returnedAt?: number | undefined;
  readonly unreachableSeconds?: number | undefined;
  /** The member has returned, and nothing shows yet whether it restarted. */
  readonly isUnconfirmed?: boolean | undefined;
  /** The node's boot id at the start. */
  readonly bootId?: string | undefined;
  /** Whether the node has reported another boot id since. Undefined if there is none to compare. */
  readonly hasRebooted?: boolean | undefined;
  readonly uncordonedAt?: number | undefined;
  /** The kubelet version at the cordon. */
  readonly kubeletVersion?: string | undefined;
  /** The node was cordoned for an upgrade, which does not always drain it or restart etcd. */
  readonly isUpgrade?: boolean | undefined;
};

export const isStillDown = ({ downAt, backAt, isUnconfirmed }: NodeMaintenance): boolean =>
  downAt !== undefined && backAt === undefined && !isUnconfirmed;

/** Whether the member responds again, but its restart is unconfirmed or its node still has the old boot id. */
export function isRebootInDoubt({ isUnconfirmed, backAt, hasRebooted, isUpgrade }: Partial<NodeMaintenance>): boolean {
  return !isUpgrade && (isUnconfirmed === true || (backAt !== undefined && hasRebooted === false));
}

export const isMaintenanceOpen = (record: NodeMaintenance): boolean =>
  record.uncordonedAt === undefined || isStillDown(record);

/** Returns undefined unless both the shutdown and the return were observed. */
export const getDowntimeSeconds = ({ downAt, backAt, wasAlreadyDown }: NodeMaintenance): number | undefined =>
  downAt === undefined || backAt === undefined || wasAlreadyDown ? undefined : Math.max(0, backAt - downAt) / 1000;

/** A script can uncordon a node before its kubelet has reported the boot, so the record follows it for this long. */
export const bootReportMs = 180_000;

type DerivedState = { readonly cordoned: readonly CordonedNode[]; readonly comebacks: ReadonlyMap<string, Comeback> };

type Downtime = Pick<NodeMaintenance, 'downAt' | 'backAt' | 'wasAlreadyDown' | 'isUnplanned' | 'wasLeader'>;

/** One period in which the member did not respond, until it is known whether it restarted. */
type Outage = {
  readonly at: number;
  /** The record goes back to this if the same process returns. */
  readonly earlier: Downtime;
  outcome: Comeback['outcome'];
};

type Observation = {
  readonly at: number;
  readonly cordoned: boolean | undefined;
  readonly downSince: number | undefined;
  readonly hadStatus: boolean;
  readonly wasLeader: boolean;
  outage?: Outage | undefined;
};

const maxRecords = 100;

type Tracker = (sample: ClusterSample, derived: DerivedState) => readonly NodeMaintenance[];

/** Tracks node maintenances across samples, oldest first. The list keeps its identity until it changes. */
export function createMaintenanceTracker(): Tracker {
  let records: readonly NodeMaintenance[] = [];
  let last = new Map<string, Observation>();

  function update(sample: ClusterSample, member: MemberSample, node: MemberNode | undefined, comeback?: Comeback) {
    const before = last.get(member.id);
    const now = observeMember(sample.at, member, node, before);
    const latest = records.findLast((item) => item.memberId === member.id);
    const open = latest && isMaintenanceOpen(latest) ? latest : undefined;
    const record =
      open ?? (node?.cordoned && !before?.cordoned ? startMaintenance(sample, member, node, before) : undefined);
    if (record !== undefined && open === undefined) records = [...records, record].slice(-maxRecords);
    const current = record ?? latest;
    if (current === undefined) return now;
    now.outage = trackOutage(current, record === open ? before?.outage : undefined, now, comeback);
    const transition = { member, node, now, before, restarted: comeback?.outcome === 'restarted' };
    const changes = record ? advanceMaintenance(record, transition) : followEndedMaintenance(current, transition);
    if (Object.entries(changes).some(([name, value]) => current[name as keyof NodeMaintenance] !== value))
      records = records.map((item) => (item === current ? { ...current, ...changes } : item));
    return now;
  }

  return (sample, { cordoned, comebacks }) => {
    if (sample.clusterId === undefined) return records;
    const observations = new Map<string, Observation>();
    for (const member of sample.members) {
      const node = findMemberNode(member, cordoned);
      if (node === undefined && member.nodeProblem !== undefined) continue;
      observations.set(member.id, update(sample, member, node, comebacks.get(member.id)));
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
    // If the member has already restarted, the boot id can be the new one.
    return inferred && { ...record, ...inferred, bootId: inferred.backAt === undefined ? node.bootId : undefined };
  }
  const downAt = before?.downSince;
  const isUnplanned = downAt !== undefined && at - downAt > maxCordonDelayMs;
  return { ...record, cordonedAt: at, downAt, isUnplanned, bootId: node.bootId };
}

type Transition = {
  readonly member: MemberSample;
  readonly node: MemberNode | undefined;
  readonly now: Observation;
  readonly before: Observation | undefined;
  readonly restarted: boolean;
};

function advanceMaintenance(record: NodeMaintenance, transition: Transition): Partial<NodeMaintenance> {
  const uncordonedAt = transition.node?.cordoned ? undefined : (record.uncordonedAt ?? transition.now.at);
  const { isUpgrading, kubeletVersion = record.kubeletVersion } = transition.node ?? {};
  const isUpgrade = isUpgrading || (record.kubeletVersion !== undefined && kubeletVersion !== record.kubeletVersion);
  return {
    drainedAt: findDrainTime(record, transition),
    ...updateDowntime(record, transition),
    ...compareBootId(record, transition),
    uncordonedAt,
    ...(isUpgrade && { isUpgrade }),
  };
}

function followEndedMaintenance(record: NodeMaintenance, transition: Transition): Partial<NodeMaintenance> {
  const { uncordonedAt = 0, backAt, isUnconfirmed } = record;
  const { at, downSince } = transition.now;
  if (at - uncordonedAt > bootReportMs || downSince !== undefined) return {};
  if (isUnconfirmed) return { ...settleOutage(record, transition), ...compareBootId(record, transition) };
  return backAt === undefined ? {} : compareBootId(record, transition);
}

const compareBootId = ({ bootId }: NodeMaintenance, { node }: Transition): Partial<NodeMaintenance> =>
  bootId === undefined || node?.bootId === undefined ? {} : { hasRebooted: node.bootId !== bootId };

/** A node is drained only when all its pods are known, and all are gone. */
function findDrainTime(record: NodeMaintenance, { node, now }: Transition): number | undefined {
  const isDrained = record.downAt === undefined && node?.hasAllPods && node.podsLeft === 0;
  return record.drainedAt ?? (isDrained ? (node.evictedAt ?? now.at) : undefined);
}

/** A shorter run is not a recovery, so a crash-looping member becomes overdue like one that stays down. */
const shortRunMs = 60_000;

function updateDowntime(record: NodeMaintenance, transition: Transition): Partial<NodeMaintenance> {
  const { member, now, before, restarted } = transition;
  const { downAt, backAt, isUnconfirmed } = record;
  if (isStillDown(record))
    return now.downSince === undefined && seesLeader(member) ? settleOutage(record, transition) : {};
  const returnedAt = isUnconfirmed ? record.returnedAt : backAt;
  const wasShort = downAt !== undefined && returnedAt !== undefined && now.at - returnedAt < shortRunMs;
  const shutdown = { wasAlreadyDown: false, isUnplanned: false, wasLeader: before?.wasLeader };
  if (now.downSince !== undefined)
    return { ...(!wasShort && { ...shutdown, downAt: now.at }), backAt: undefined, isUnconfirmed: undefined };
  if (isUnconfirmed) return settleOutage(record, transition);
  // The member restarted between two samples.
  return restarted && backAt === undefined ? { ...shutdown, downAt: before?.at, backAt: now.at } : {};
}

/** Starts an outage when the member goes down, and adds the evidence about it. A proven restart stays proven. */
function trackOutage(
  record: NodeMaintenance,
  last: Outage | undefined,
  now: Observation,
  comeback: Comeback | undefined,
): Outage | undefined {
  const { downAt, backAt, wasAlreadyDown, isUnplanned, wasLeader, isUnconfirmed } = record;
  let outage = last;
  if (isStillDown(record) || isUnconfirmed) {
    const earlier = { downAt: undefined, wasAlreadyDown: undefined, isUnplanned: undefined };
    outage ??= { at: downAt ?? now.at, earlier, outcome: 'unconfirmed' };
  } else if (now.downSince === undefined) return undefined;
  else
    outage = {
      at: now.at,
      earlier: { downAt, backAt, wasAlreadyDown, isUnplanned, wasLeader },
      outcome: 'unconfirmed',
    };
  if (comeback !== undefined && outage.outcome !== 'restarted') outage.outcome = comeback.outcome;
  return outage;
}

/** Only a proven restart advances the maintenance. After a pause or a network gap, the record goes back a step. */
function settleOutage(record: NodeMaintenance, { member, now }: Transition): Partial<NodeMaintenance> {
  if (now.outage === undefined) return {};
  const { at, earlier, outcome } = now.outage;
  const returnedAt = (record.isUnconfirmed ? record.returnedAt : undefined) ?? now.at;
  if (outcome === 'restarted' || hasStartedUnseen(record, member))
    return { backAt: returnedAt, isUnconfirmed: undefined };
  const returned = { returnedAt, unreachableSeconds: Math.max(0, returnedAt - at) / 1000 };
  if (outcome === 'same-process') return { ...earlier, ...returned, isUnconfirmed: undefined };
  return { ...returned, isUnconfirmed: true };
}

/** A member that was down in the first sample can have been starting already. */
function hasStartedUnseen({ wasAlreadyDown, cordonedAt, seenAt }: NodeMaintenance, { metrics }: MemberSample): boolean {
  const startedAt = wasAlreadyDown ? getLocalStartTime(metrics) : undefined;
  return startedAt !== undefined && startedAt > (cordonedAt ?? seenAt - timings.joinSeconds * 1000);
}
