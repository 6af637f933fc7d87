import { formatDuration, joinLabels, plural } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { hourMs } from '../../util/time.ts';
import { timings } from '../core/timings.ts';
import { getDowntimeSeconds, isMaintenanceOpen } from '../history/node-maintenance.ts';
import { sumWriteOutage } from '../history/write-availability.ts';
import { isSameLock } from '../sample/lock-sample.ts';
import { getDoneWork, type NodeSteps } from '../view/nodes/node-phase.ts';
import { findStartTime } from '../view/nodes/reboots.ts';
import { isVoter } from '../view/quorum.ts';
import { hasOnlyMetrics } from '../view/service.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { findActiveLock } from './lock.ts';

/** The watched part of a maintenance of the members' nodes, one node at a time. Times are epoch ms. */
export type RollingMaintenance = {
  readonly since: number;
  /** Set once all voters are done, or after `afterwardsMs` without a node in maintenance. */
  readonly endedAt?: number | undefined;
  /** The latest steps, by member id. */
  readonly steps: ReadonlyMap<string, NodeSteps>;
  /** The voters that were seen to be maintained and uncordoned, and whose nodes are back. */
  readonly done: readonly MemberView[];
  readonly isComplete: boolean;
};

/** How long a maintenance outlasts its last step. This covers the uptime that the gate requires before the next one. */
const afterwardsMs = 2 * timings.minVoterUptimeSeconds * 1000;

/** How long the summary and the report of a maintenance stay available. */
const summaryMs = 15 * 60_000;

/** Returns the maintenance that is in progress or has recently ended. */
export function findRecentMaintenance(view: ClusterView): RollingMaintenance | undefined {
  const voters = view.members.filter(isVoter);
  const { nodeSteps = [] } = view;
  // Ignore a cordon that was reverted before anything happened.
  const observed = nodeSteps.filter(({ phase }) => phase.kind !== 'reverted');
  const { steps, since, lastAt } = findLastWindow(observed, voters, view.at);
  if (view.at > lastAt + summaryMs) return undefined;
  const done = voters.filter(({ id }) => steps.get(id)?.phase.kind === 'done');
  const isComplete = done.length === voters.length && ![...steps.values()].some(isMaintenanceOpen);
  // A later node has gone down, so the next maintenance has begun.
  if (isComplete && nodeSteps.some(({ seenAt, isUnconfirmed }) => isUnconfirmed && seenAt > lastAt)) return undefined;
  const hasEnded = isComplete || view.at > lastAt + afterwardsMs;
  return { since, endedAt: hasEnded ? lastAt : undefined, steps, done, isComplete };
}

/** A node that follows within an hour belongs to the same maintenance, unless all voters were done before it. */
function findLastWindow(all: readonly NodeSteps[], voters: readonly MemberView[], now: number) {
  const steps = new Map<string, NodeSteps>();
  let [since, lastAt] = [0, Number.NEGATIVE_INFINITY];
  for (const node of all) {
    const beganAt = node.cordonedAt ?? node.seenAt;
    if (beganAt - lastAt > hourMs || (node.seenAt > lastAt && voters.every(({ id }) => isFinished(steps.get(id)))))
      steps.clear();
    if (steps.size === 0) since = beganAt;
    steps.set(node.memberId, node);
    lastAt = Math.max(lastAt, findLastStep(node, now));
  }
  return { steps, since, lastAt };
}

/** A node that was uncordoned before it was back stays in maintenance. One that fails much later does not. */
function findLastStep(node: NodeSteps, now: number): number {
  const { backAt = 0, uncordonedAt = 0, phase } = node;
  const lastAt = Math.max(backAt, uncordonedAt);
  const isAwaited = phase.kind === 'not-back' && now - phase.shortfall.seconds * 1000 < lastAt + afterwardsMs;
  return isMaintenanceOpen(node) || isAwaited ? now : lastAt;
}

/**
 * Returns the member that holds the lock of `drain-ready`, or has just restarted under it. Returns undefined if a
 * cordon of its node describes the same maintenance.
 */
export function findLockHolder(view: ClusterView): MemberView | undefined {
  const { lock, hasRestarted, seenAt = 0 } = view.lockProgress ?? {};
  const holder = view.members.find(({ id }) => id === lock?.memberId);
  if (lock === undefined || holder === undefined) return undefined;
  const steps = view.nodeSteps?.findLast(({ memberId }) => memberId === holder.id);
  if (steps && (isMaintenanceOpen(steps) || (steps.backAt && (steps.uncordonedAt ?? 0) >= seenAt))) return undefined;
  const active = findActiveLock(view);
  if (holder.lockedStop || (active && isSameLock(active, lock))) return holder;
  const startedAt = findStartTime(holder) ?? seenAt;
  const wasLocked = hasRestarted && startedAt < seenAt + timings.drainLockSeconds * 1000;
  return wasLocked && (holder.shortfall?.isSinceRestart || view.at < startedAt + afterwardsMs) ? holder : undefined;
}

/** Returns a maintenance that has only just been completed. */
export function findCompletedMaintenance(view: ClusterView): RollingMaintenance | undefined {
  const maintenance = findRecentMaintenance(view);
  return maintenance?.isComplete && view.at <= (maintenance.endedAt ?? 0) + afterwardsMs ? maintenance : undefined;
}

/** Whether a node is cordoned, locked or not back yet, or was so a moment ago and another one is left. */
export const isInMaintenance = (view: ClusterView): boolean =>
  findActiveMaintenance(view) !== undefined || findLockHolder(view) !== undefined;

/** Whether etcdoc runs on the host of this member, and of no other. */
export function isOnlyLocalMember(
  { members, writes }: Pick<ClusterView, 'members' | 'writes'>,
  { id }: MemberView,
): boolean {
  const local = members.filter(({ sample }) => sample.host !== undefined && !sample.metrics?.relay);
  return local.length <= 1 && (local[0]?.id ?? writes?.memberId) === id;
}

export function findActiveMaintenance(view: ClusterView): RollingMaintenance | undefined {
  const maintenance = findRecentMaintenance(view);
  return maintenance?.endedAt === undefined ? maintenance : undefined;
}

/** Whether the maintenance is finished, even if the node's kubelet or API server is still starting. */
const isFinished = (steps: NodeSteps | undefined): boolean => getDoneWork(steps) !== undefined;

const neededNoRestart = (steps: NodeSteps): boolean => getDoneWork(steps) === 'drain';

const withoutRestart = 'uncordoned without a restart';

/** "cp-2 was uncordoned without a restart" */
export function describeNotRestarted({ done, steps }: RollingMaintenance): string | undefined {
  const ids = [...steps.values()].filter(neededNoRestart).map(({ memberId }) => memberId);
  const members = done.filter(({ id }) => ids.includes(id));
  return members.length === 0
    ? undefined
    : `${joinLabels(members)} ${plural(members, 'was', 'were')} ${withoutRestart}`;
}

/** "All 3 nodes were rebooted in 21m; writes never stopped." Undefined unless all of them were watched. */
export function summarizeEndedMaintenance(view: ClusterView): { headline: string; brief: string } | undefined {
  const maintenance = findRecentMaintenance(view);
  if (!maintenance?.isComplete || [...maintenance.steps.values()].every(neededNoRestart)) return undefined;
  const { since, endedAt = view.at } = maintenance;
  // The summary would be misleading if writes have failed or a member has restarted since.
  if (sumWriteOutage(view.writeAvailability ?? [], endedAt, view.at).failedSeconds > 0) return undefined;
  if (view.members.some(({ startedAt = 0 }) => startedAt > endedAt + clockErrorMs)) return undefined;
  const brief = capitalize(describeWork(maintenance), ['etcd']);
  const seconds = Math.round((endedAt - since) / 1000);
  const duration = seconds >= 600 && seconds < 3600 ? `${Math.round(seconds / 60)}m` : formatDuration(seconds);
  return { headline: `${brief} in ${duration}; ${describeImpact(view, maintenance, endedAt)}.`, brief };
}

/** The tolerance for a start time. It varies between pages, because it is corrected for the member's clock. */
const clockErrorMs = 2000;

function describeImpact(view: ClusterView, { since, steps }: RollingMaintenance, endedAt: number): string {
  const [onlyNode] = view.quorum.voters === 1 ? steps.values() : [];
  const downSeconds = onlyNode && getDowntimeSeconds(onlyNode);
  if (downSeconds !== undefined) return `etcd was down for ${formatDuration(Math.round(downSeconds))}`;
  const { failedSeconds, unknownSeconds } = sumWriteOutage(view.writeAvailability ?? [], since, endedAt);
  if (failedSeconds > 0) return `writes stopped for ${formatDuration(failedSeconds)}`;
  const includedLeader = [...steps.values()].some((node) => node.wasLeader);
  if (unknownSeconds > (includedLeader ? timings.failoverSeconds : 0)) return 'etcdoc did not see all of it';
  if (hasOnlyMetrics(view)) return 'no write outage was seen';
  return `writes ${includedLeader ? 'paused only for leader elections' : 'never stopped'}`;
}

/** "all 3 nodes were rebooted" */
export function describeWork({ steps }: RollingMaintenance): string {
  const nodes = [...steps.values()];
  const count = `${nodes.length > 1 ? 'all ' : ''}${plural(nodes, '# node')}`;
  const subject = `${count} ${plural(nodes, 'was', 'were')}`;
  if (nodes.every(({ isUpgrade }) => isUpgrade)) return `${subject} upgraded`;
  if (nodes.every(({ hasRebooted }) => hasRebooted)) return `${subject} rebooted`;
  return nodes.every(({ backAt }) => backAt !== undefined) ? `etcd restarted on ${count}` : `${subject} maintained`;
}
