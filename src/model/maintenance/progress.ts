import { formatDuration, plural } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { formatClock, hourMs } from '../../util/time.ts';
import { timings } from '../core/timings.ts';
import { getDowntimeSeconds, isMaintenanceOpen, type NodeMaintenance } from '../history/node-maintenance.ts';
import { sumWriteOutage } from '../history/write-availability.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { inferEarlierSteps, wasSeenLate } from './earlier-steps.ts';

/** A maintenance of the members' nodes, one node at a time. Times are epoch ms. */
export type RollingMaintenance = {
  readonly since: number;
  /** Set once all voters are done, or after `idleMs` without a step. */
  readonly endedAt?: number | undefined;
  /** The latest steps, by member id. */
  readonly steps: ReadonlyMap<string, NodeMaintenance>;
  /** The voters that were restarted and uncordoned. */
  readonly done: readonly MemberView[];
  /** The recommended next voter. */
  readonly next?: MemberView | undefined;
  readonly isComplete: boolean;
  /** Some nodes were done before etcdoc started. */
  readonly isPartlyInferred: boolean;
};

/**
 * A maintenance ends after this long without a step, and its summary is then shown for as long again. A node that
 * follows within an hour still belongs to the same maintenance.
 */
const idleMs = 15 * 60_000;

/** Returns the maintenance that is in progress or has just ended. */
export function findRecentMaintenance(view: ClusterView): RollingMaintenance | undefined {
  const voters = view.members.filter(isVoter);
  const steps = new Map<string, NodeMaintenance>();
  const listDone = () => voters.filter(({ id }) => isDone(steps.get(id)));
  let [since, lastAt] = [0, Number.NEGATIVE_INFINITY];
  // Ignore a cordon that was reverted before anything happened.
  const observed = view.nodeSteps?.filter((entry) => isMaintenanceOpen(entry) || isDone(entry)) ?? [];
  const earlier = listEarlierSteps(voters, observed[0]);
  for (const node of [...earlier, ...observed]) {
    const beganAt = node.cordonedAt ?? node.seenAt;
    if (beganAt - lastAt > hourMs || (node.seenAt > lastAt && listDone().length === voters.length)) steps.clear();
    if (steps.size === 0) since = beganAt;
    steps.set(node.memberId, node);
    const { backAt = 0, uncordonedAt = 0 } = node;
    lastAt = Math.max(lastAt, isMaintenanceOpen(node) ? view.at : Math.max(backAt, uncordonedAt));
  }
  const done = listDone();
  const isComplete = done.length === voters.length && ![...steps.values()].some(isMaintenanceOpen);
  const endsAt = isComplete ? lastAt : lastAt + idleMs;
  if (steps.size === 0 || view.at > endsAt + idleMs) return undefined;
  // Without any cordon, the reboots of only some nodes can have been failures.
  if (observed.length === 0 && (!isComplete || voters.length === 1)) return undefined;
  const pending = voters.filter(({ id }) => !steps.has(id));
  const next = pickNextVoter(view, pending, since);
  const isPartlyInferred = earlier.some((node) => steps.get(node.memberId) === node);
  return { since, endedAt: view.at >= endsAt ? lastAt : undefined, steps, done, next, isComplete, isPartlyInferred };
}

/** The node that runs etcdoc goes last, and the leader before it, so that leadership moves as little as possible. */
function pickNextVoter(view: ClusterView, pending: readonly MemberView[], since: number): MemberView | undefined {
  const rank = (member: MemberView) =>
    4 * Number(isOnlyLocalMember(view, member)) +
    2 * Number(member.access !== 'down' && isPossiblyDone(member, since)) +
    Number(member.role === 'leader');
  return pending.toSorted((a, b) => rank(a) - rank(b))[0];
}

/** If etcdoc saw a maintenance begin, only recent reboots belong to it. Counting an unrelated one would skip a node. */
function listEarlierSteps(
  voters: readonly MemberView[],
  first: NodeMaintenance | undefined,
): readonly NodeMaintenance[] {
  const earlier = inferEarlierSteps(voters, first);
  if (first === undefined || wasSeenLate(first)) return earlier;
  return (first.cordonedAt ?? first.seenAt) - (earlier.at(-1)?.seenAt ?? 0) < idleMs ? earlier : [];
}

/** A member that started shortly before the first known step could have been rebooted before etcdoc started. */
export const isPossiblyDone = ({ firstRun }: MemberView, since: number): boolean =>
  (firstRun?.startedAt ?? since) > since - hourMs;

/** Whether etcdoc runs on the host of this member, and of no other. */
export function isOnlyLocalMember({ members, writes }: ClusterView, { id }: MemberView): boolean {
  const local = members.filter(({ sample }) => sample.host !== undefined && !sample.metrics?.relay);
  return local.length <= 1 && (local[0]?.id ?? writes?.memberId) === id;
}

export function findActiveMaintenance(view: ClusterView): RollingMaintenance | undefined {
  const maintenance = findRecentMaintenance(view);
  return maintenance?.endedAt === undefined ? maintenance : undefined;
}

const isDone = (steps: NodeMaintenance | undefined): boolean =>
  steps !== undefined && (steps.backAt !== undefined || steps.isUpgrade === true) && !isMaintenanceOpen(steps);

/** "All 3 nodes were rebooted in 21m; writes never stopped." Undefined unless a maintenance has just ended. */
export function summarizeEndedMaintenance(view: ClusterView): { headline: string; brief: string } | undefined {
  const maintenance = findRecentMaintenance(view);
  if (maintenance?.endedAt === undefined) return undefined;
  const { since, endedAt, isPartlyInferred } = maintenance;
  // The summary would be misleading if writes have failed or a member has restarted since.
  if (sumWriteOutage(view.writeAvailability ?? [], endedAt, view.at).failedSeconds > 0) return undefined;
  if (view.members.some(({ startedAt = 0 }) => startedAt > endedAt + clockErrorMs)) return undefined;
  const brief = capitalize(describeWork(maintenance), ['etcd']);
  if (isPartlyInferred) return { headline: `${brief} since ${formatClock(since)}.`, brief };
  const seconds = Math.round((endedAt - since) / 1000);
  const duration = seconds >= 600 && seconds < 3600 ? `${Math.round(seconds / 60)}m` : formatDuration(seconds);
  return { headline: `${brief} in ${duration}; ${describeImpact(view, maintenance, endedAt)}.`, brief };
}

/** A start time is corrected for the member's clock, so it varies between pages. */
const clockErrorMs = 2000;

function describeImpact(view: ClusterView, { since, steps }: RollingMaintenance, endedAt: number): string {
  const [onlyNode] = view.quorum.voters === 1 ? steps.values() : [];
  const downSeconds = onlyNode && getDowntimeSeconds(onlyNode);
  if (downSeconds !== undefined) return `etcd was down for ${formatDuration(Math.round(downSeconds))}`;
  const { failedSeconds, unknownSeconds } = sumWriteOutage(view.writeAvailability ?? [], since, endedAt);
  if (failedSeconds > 0) return `writes stopped for ${formatDuration(failedSeconds)}`;
  const includedLeader = [...steps.values()].some((node) => node.wasLeader);
  // A kubeconfig shows no alarms, which stop writes too.
  if (view.kubernetes || unknownSeconds > (includedLeader ? timings.failoverSeconds : 0))
    return 'etcdoc did not see all of it';
  return `writes ${includedLeader ? 'paused only for leader elections' : 'never stopped'}`;
}

/** "all 3 nodes were rebooted" */
export function describeWork({ steps, isComplete }: RollingMaintenance): string {
  const nodes = [...steps.values()];
  const count = `${isComplete && nodes.length > 1 ? 'all ' : ''}${plural(nodes, '# node')}`;
  const subject = `${count} ${plural(nodes, 'was', 'were')}`;
  if (nodes.every(({ isUpgrade }) => isUpgrade)) return `${subject} upgraded`;
  if (nodes.every(({ hasRebooted }) => hasRebooted)) return `${subject} rebooted`;
  return nodes.every(({ backAt }) => backAt !== undefined) ? `etcd restarted on ${count}` : `${subject} maintained`;
}
