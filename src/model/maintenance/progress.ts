import { formatDuration, plural } from '../../util/format.ts';
import { hourMs } from '../../util/time.ts';
import { timings } from '../core/timings.ts';
import { getDowntimeSeconds, isMaintenanceOpen, type NodeMaintenance } from '../history/node-maintenance.ts';
import { sumWriteOutage } from '../history/write-availability.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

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
  for (const node of view.nodeSteps?.filter((entry) => isMaintenanceOpen(entry) || isDone(entry)) ?? []) {
    if (node.seenAt - lastAt > hourMs || (node.seenAt > lastAt && listDone().length === voters.length)) steps.clear();
    if (steps.size === 0) since = node.cordonedAt ?? node.seenAt;
    steps.set(node.memberId, node);
    lastAt = Math.max(lastAt, isMaintenanceOpen(node) ? view.at : Math.max(node.backAt ?? 0, node.uncordonedAt ?? 0));
  }
  const done = listDone();
  const isComplete = done.length === voters.length && ![...steps.values()].some(isMaintenanceOpen);
  const endsAt = isComplete ? lastAt : lastAt + idleMs;
  if (steps.size === 0 || view.at > endsAt + idleMs) return undefined;
  // The node that runs etcdoc goes last, and the leader before it, so that leadership moves as little as possible.
  const rank = (member: MemberView) =>
    4 * Number(isOnlyLocalMember(view, member)) +
    2 * Number(member.access !== 'down' && isPossiblyDone(member, since)) +
    Number(member.role === 'leader');
  const [next] = voters.filter(({ id }) => !steps.has(id)).toSorted((a, b) => rank(a) - rank(b));
  return { since, endedAt: view.at >= endsAt ? lastAt : undefined, steps, done, next };
}

/** A member that started shortly before the first known step could have been rebooted before etcdoc started. */
export const isPossiblyDone = ({ startedAt }: MemberView, since: number): boolean =>
  startedAt === undefined || startedAt > since - hourMs;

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

/** "3 nodes rebooted in 21m; writes never stopped." Undefined unless a maintenance has just ended. */
export function summarizeEndedMaintenance(view: ClusterView): string | undefined {
  const maintenance = findRecentMaintenance(view);
  if (maintenance?.endedAt === undefined) return undefined;
  const { since, endedAt, steps } = maintenance;
  // The summary would be misleading if writes have failed or a member has restarted since.
  if (sumWriteOutage(view.writeAvailability ?? [], endedAt, view.at).failedSeconds > 0) return undefined;
  if (view.members.some(({ startedAt = 0 }) => startedAt > endedAt)) return undefined;
  const seconds = Math.round((endedAt - since) / 1000);
  const duration = seconds >= 600 && seconds < 3600 ? `${Math.round(seconds / 60)}m` : formatDuration(seconds);
  const summary = `${describeWork([...steps.values()])} in ${duration}`;
  const [onlyNode] = view.quorum.voters === 1 ? steps.values() : [];
  const downSeconds = onlyNode && getDowntimeSeconds(onlyNode);
  if (downSeconds !== undefined) return `${summary}; etcd was down for ${formatDuration(Math.round(downSeconds))}.`;
  const { failedSeconds, unknownSeconds } = sumWriteOutage(view.writeAvailability ?? [], since, endedAt);
  if (failedSeconds > 0) return `${summary}; writes stopped for ${formatDuration(failedSeconds)}.`;
  const includedLeader = [...steps.values()].some((node) => node.wasLeader);
  if (unknownSeconds > (includedLeader ? timings.failoverSeconds : 0))
    return `${summary}; etcdoc did not see all of it.`;
  return `${summary}; writes ${includedLeader ? 'paused only for leader elections' : 'never stopped'}.`;
}

function describeWork(nodes: readonly NodeMaintenance[]): string {
  const count = plural(nodes, '# node');
  if (nodes.every(({ isUpgrade }) => isUpgrade)) return `${count} upgraded`;
  if (nodes.every(({ hasRebooted }) => hasRebooted)) return `${count} rebooted`;
  return nodes.every(({ backAt }) => backAt !== undefined) ? `etcd restarted on ${count}` : `${count} maintained`;
}
