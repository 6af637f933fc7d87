import { timings } from '../core/timings.ts';
import { areMembersKnown, seesLeader } from '../sample/access.ts';
import type { MemberNode } from '../sample/kubernetes-sample.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import { type CordonedNode, findMemberNode, inferMaintenance, maxMaintenanceSeconds } from './cordoned-nodes.ts';
import { type Episode, isDowntime } from './episodes/episodes.ts';
import { getLocalStartTime } from './episodes/process-start.ts';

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
  /** Whether the node has reported a reboot since. Undefined if that is unknown. */
  readonly hasRebooted?: boolean | undefined;
  readonly uncordonedAt?: number | undefined;
  /** In the last sample with the cordon, pods were left, or another voter was cordoned or down. */
  readonly wasInterrupted?: boolean | undefined;
  /** The kubelet version at the cordon. */
  readonly kubeletVersion?: string | undefined;
  /** The node was cordoned for an upgrade, which does not always drain it or restart etcd. */
  readonly isUpgrade?: boolean | undefined;
};

export const isStillDown = ({ downAt, backAt, isUnconfirmed }: NodeMaintenance): boolean =>
  downAt !== undefined && backAt === undefined && !isUnconfirmed;

export const isMaintenanceOpen = (record: NodeMaintenance): boolean =>
  record.uncordonedAt === undefined || isStillDown(record);

/** Returns undefined unless both the shutdown and the return were observed. */
export const getDowntimeSeconds = ({ downAt, backAt, wasAlreadyDown }: NodeMaintenance): number | undefined =>
  downAt === undefined || backAt === undefined || wasAlreadyDown ? undefined : Math.max(0, backAt - downAt) / 1000;

/** A script can uncordon a node before its kubelet has reported the boot, so the record follows it for this long. */
export const bootReportMs = 180_000;

type DerivedState = {
  readonly cordoned: readonly CordonedNode[];
  readonly episodes: ReadonlyMap<string, readonly Episode[]>;
};

/** One member in one sample. */
type Observation = {
  readonly at: number;
  readonly member: MemberSample;
  readonly node: MemberNode | undefined;
  readonly episodes: readonly Episode[];
  readonly members: readonly MemberSample[];
};

const maxRecords = 100;

type Tracker = (sample: ClusterSample, derived: DerivedState) => readonly NodeMaintenance[];

/** Tracks node maintenances across samples, oldest first. The list keeps its identity until it changes. */
export function createMaintenanceTracker(): Tracker {
  let records: readonly NodeMaintenance[] = [];
  /** Whether each member's node was cordoned in the previous sample. */
  let cordons = new Map<string, boolean | undefined>();
  /** Each member's latest record as it began, and the sample number at which its last earlier episode ended. */
  const initial = new Map<string, readonly [NodeMaintenance, number]>();

  function update(sample: ClusterSample, now: Observation): void {
    const { member, node } = now;
    const latest = records.findLast((item) => item.memberId === member.id);
    const isNew = node?.cordoned && !cordons.get(member.id) && !(latest && isMaintenanceOpen(latest));
    const started = isNew ? startMaintenance(sample, member, node, cordons.get(member.id)) : undefined;
    if (started !== undefined) {
      records = [...records, started].slice(-maxRecords);
      const earlier = now.episodes.findLast(({ end }) => end !== undefined && end.mono !== sample.mono);
      initial.set(member.id, [started, earlier?.end?.sampleNumber ?? 0]);
    }
    const current = started ?? latest;
    if (current === undefined) return;
    const [first, from] = initial.get(member.id) ?? [current, 0];
    const episodes = now.episodes.filter(({ end }) => end === undefined || end.sampleNumber > from);
    const start = { ...first, backAt: first.backAt ?? findEarlierReturn(first, member) };
    initial.set(member.id, [start, from]);
    const changes = advanceMaintenance(current, start, { ...now, episodes });
    if (Object.entries(changes).some(([name, value]) => current[name as keyof NodeMaintenance] !== value))
      records = records.map((item) => (item === current ? { ...current, ...changes } : item));
  }

  return (sample, { cordoned, episodes }) => {
    if (!areMembersKnown(sample)) return records;
    const observed = new Map<string, boolean | undefined>();
    for (const member of sample.members) {
      const node = findMemberNode(member, cordoned);
      if (node === undefined && member.nodeProblem !== undefined) continue;
      update(sample, { at: sample.at, members: sample.members, member, node, episodes: episodes.get(member.id) ?? [] });
      observed.set(member.id, node?.cordoned);
    }
    cordons = observed;
    // Drop open maintenances of removed members, unknown nodes and permanently cordoned nodes.
    const shouldKeep = (item: NodeMaintenance) =>
      !isMaintenanceOpen(item) ||
      (observed.has(item.memberId) && sample.at - (item.cordonedAt ?? item.seenAt) < maxMaintenanceSeconds * 1000);
    if (!records.every(shouldKeep)) records = records.filter(shouldKeep);
    return records;
  };
}

function startMaintenance(
  sample: ClusterSample,
  member: MemberSample,
  node: MemberNode,
  wasCordoned: boolean | undefined,
): NodeMaintenance | undefined {
  const { at } = sample;
  const record = {
    memberId: member.id,
    node: node.name,
    seenAt: at,
    ...(node.kubeletVersion && { kubeletVersion: node.kubeletVersion }),
  };
  if (wasCordoned === false || node.cordonedAt === at) return { ...record, cordonedAt: at, bootId: node.bootId };
  const inferred = inferMaintenance(sample, member, node);
  return inferred && { ...record, ...inferred, bootId: node.bootId };
}

function advanceMaintenance(
  record: NodeMaintenance,
  initial: NodeMaintenance,
  now: Observation,
): Partial<NodeMaintenance> {
  if (!isMaintenanceOpen(record)) {
    const { uncordonedAt = 0, backAt, isUnconfirmed } = record;
    if (now.at - uncordonedAt > bootReportMs || (backAt === undefined && !isUnconfirmed)) return {};
    return { ...(isUnconfirmed && deriveSteps(initial, now, uncordonedAt)), ...findReboot(initial, now) };
  }
  const uncordonedAt = now.node?.cordoned ? undefined : (record.uncordonedAt ?? now.at);
  const { isUpgrading, kubeletVersion = record.kubeletVersion } = now.node ?? {};
  const isUpgrade = isUpgrading || (record.kubeletVersion !== undefined && kubeletVersion !== record.kubeletVersion);
  return {
    drainedAt: findDrainTime(record, initial, now),
    ...deriveSteps(initial, now),
    ...findReboot(initial, now),
    uncordonedAt,
    ...(now.node?.cordoned && { wasInterrupted: isHeldUp(now) || undefined }),
    ...(isUpgrade && { isUpgrade }),
  };
}

const isHeldUp = ({ member, members, node }: Observation): boolean =>
  (node?.podsLeft ?? 0) > 0 ||
  members.some((other) => other !== member && !other.learner && (other.node?.cordoned || !seesLeader(other)));

/** Returns when the member came back, if that was before its cordon was seen. The evidence can arrive late. */
function findEarlierReturn(initial: NodeMaintenance, { metrics, node }: MemberSample): number | undefined {
  const { seenAt, cordonedAt = seenAt, wasAlreadyDown } = initial;
  if (wasAlreadyDown) return undefined;
  return [getLocalStartTime(metrics), node?.rebootedAt].find((at = 0) => at > cordonedAt && at < seenAt);
}

/** If the maintenance began before the history, the first boot id can already be the new one. */
function findReboot(initial: NodeMaintenance, { node }: Observation): Partial<NodeMaintenance> {
  const { bootId, seenAt, cordonedAt = seenAt, backAt } = initial;
  if (bootId === undefined || node?.bootId === undefined) return {};
  if (node.bootId !== bootId || (cordonedAt < seenAt && (node.rebootedAt ?? 0) > cordonedAt))
    return { hasRebooted: true };
  return { hasRebooted: backAt === undefined ? false : undefined };
}

/** A node is drained only when all its pods are known, and all are gone. After its restart, the time is unknown. */
function findDrainTime(
  record: NodeMaintenance,
  initial: NodeMaintenance,
  { node, at }: Observation,
): number | undefined {
  const isDrained = (record.downAt ?? initial.backAt) === undefined && node?.hasAllPods && node.podsLeft === 0;
  return record.drainedAt ?? (isDrained ? (node.evictedAt ?? at) : undefined);
}

/** A shorter run is not a recovery, so a crash-looping member becomes overdue like one that stays down. */
const shortRunMs = 60_000;
/** A cordon can be reported this long after the member went down. */
const maxCordonDelayMs = 5000;

const notDown = { downAt: undefined, wasAlreadyDown: undefined, isUnplanned: undefined, wasLeader: undefined };

/** Only a proven restart advances the maintenance. After a pause or a network gap, it stays at its earlier step. */
function deriveSteps(initial: NodeMaintenance, { episodes, member }: Observation, until = Infinity) {
  let steps: Partial<NodeMaintenance> = { ...notDown, backAt: initial.backAt, isUnconfirmed: undefined };
  for (const [index, episode] of episodes.entries()) {
    const returnedAt = findRejoinTime(episode, episodes[index + 1]);
    if (!isDowntime(episode) || episode.start.at > until) continue;
    const wasShort = episode.start.at - (steps.backAt ?? steps.returnedAt ?? 0) < shortRunMs;
    const shutdown = steps.downAt !== undefined && wasShort ? {} : describeShutdown(initial, episode);
    const down = { ...steps, ...shutdown, backAt: undefined, isUnconfirmed: undefined };
    if (returnedAt === undefined) return down;
    const returned = { returnedAt, unreachableSeconds: Math.max(0, returnedAt - episode.start.at) / 1000 };
    if (episode.outcome === 'restarted' || hasStartedUnseen({ ...initial, ...down }, member))
      steps = { ...down, backAt: returnedAt };
    else if (episode.outcome === 'same-process') steps = { ...steps, ...returned };
    else steps = { ...down, ...returned, isUnconfirmed: true };
  }
  return steps;
}

/** A member that responds again is not back until it follows the leader. */
const findRejoinTime = ({ end }: Episode, next: Episode | undefined): number | undefined =>
  next?.kind === 'cut-off' && next.start === end ? next.end?.at : end?.at;

function describeShutdown(initial: NodeMaintenance, episode: Episode): Partial<NodeMaintenance> {
  const { start, end, lastSeenAt, wasLeader } = episode;
  const { seenAt, cordonedAt = 0, downAt, wasAlreadyDown, isUnplanned } = initial;
  if (wasAlreadyDown && start.at <= seenAt) return { downAt, wasAlreadyDown, isUnplanned };
  return {
    downAt: start === end ? lastSeenAt : start.at,
    wasAlreadyDown: false,
    isUnplanned: cordonedAt - start.at > maxCordonDelayMs,
    wasLeader,
  };
}

/** A member that was down in the first sample can have been starting already. */
function hasStartedUnseen({ wasAlreadyDown, cordonedAt, seenAt }: NodeMaintenance, { metrics }: MemberSample): boolean {
  const startedAt = wasAlreadyDown ? getLocalStartTime(metrics) : undefined;
  return startedAt !== undefined && startedAt > (cordonedAt ?? seenAt - timings.joinSeconds * 1000);
}
