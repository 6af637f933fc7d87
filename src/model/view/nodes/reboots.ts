import { formatDuration } from '../../../util/format.ts';
import {
  getDowntimeSeconds,
  isMaintenanceOpen,
  isStillDown,
  type NodeMaintenance,
} from '../../history/node-maintenance.ts';
import { findLabelById, isLearner } from '../../sample/access.ts';
import type { ClusterView, MemberView } from '../view.ts';
import type { NodeShortfall } from './node-return.ts';

type RebootFacts = Pick<ClusterView, 'at' | 'members' | 'nodeSteps'>;

export const findOpenMaintenance = ({ nodeSteps }: RebootFacts, { id }: MemberView): NodeMaintenance | undefined =>
  nodeSteps?.findLast((steps) => steps.memberId === id && isMaintenanceOpen(steps));

/** The voters whose nodes are cordoned for maintenance, the earliest cordon first. */
export const listCordonedVoters = ({ members, nodeSteps = [] }: RebootFacts): readonly MemberView[] =>
  nodeSteps
    .filter(({ uncordonedAt }) => uncordonedAt === undefined)
    .toSorted((a, b) => (a.cordonedAt ?? a.seenAt) - (b.cordonedAt ?? b.seenAt) || a.node.localeCompare(b.node))
    .flatMap(({ memberId }) => members.filter(({ id, sample }) => id === memberId && !isLearner(sample)));

/** Returns the steps of a member that went down after its node was cordoned, while a reboot can explain that. */
export function findPlannedReboot(view: RebootFacts, member: MemberView): NodeMaintenance | undefined {
  const steps = member.failsOnLiveHost ? undefined : findOpenMaintenance(view, member);
  return steps && isStillDown(steps) && !steps.isUnplanned && steps.uncordonedAt === undefined ? steps : undefined;
}

/** Whether the planned-reboot check considers the member's reboot on track. */
export const isRebooting = ({ findings }: Pick<ClusterView, 'findings'>, { id }: MemberView): boolean =>
  findings.some(({ check, subject }) => check === 'planned-reboot' && subject === id);

/** Whether pods are known to be left on the member's node. An upgrade does not always drain it. */
export const isDrainUnfinished = ({ sample }: MemberView, { isUpgrade }: NodeMaintenance): boolean =>
  !isUpgrade && (sample.node?.podsLeft ?? 0) > 0;

/**
 * Returns what is missing on a node that has possibly been rebooted. That needs no proof of a restart, because a
 * node that is not back hides the proof: it reports no boot, and its member's metrics can be out of reach.
 */
export function findShortfallAfterReboot(
  { shortfall, sample }: MemberView,
  steps: NodeMaintenance,
): NodeShortfall | undefined {
  if (shortfall === undefined) return undefined;
  const { backAt, isUnconfirmed, seenAt, cordonedAt = 0 } = steps;
  const canHaveMissedReboot = cordonedAt < seenAt && sample.metrics === undefined;
  return backAt !== undefined || isUnconfirmed || canHaveMissedReboot ? shortfall : undefined;
}

/** The HEALTH column of text reports. A host that reboots as planned does not respond, but it is not hung. */
export function formatHealth(view: ClusterView, member: MemberView): string {
  const steps = isRebooting(view, member) ? findOpenMaintenance(view, member) : undefined;
  if (steps) return isDrainUnfinished(member, steps) ? 'DOWN' : 'REBOOTING';
  // A completed restart is not a health problem.
  return member.health === 'RESTARTED' ? 'ok' : member.health;
}

export const measureRebootSeconds = ({ at }: RebootFacts, { downAt = at }: NodeMaintenance): number =>
  Math.max(0, at - downAt) / 1000;

/** "for 40s" */
export const formatRebootDowntime = (view: RebootFacts, steps: NodeMaintenance): string =>
  `for ${steps.wasAlreadyDown ? 'at least ' : ''}${formatDuration(Math.round(measureRebootSeconds(view, steps)))}`;

/** "for 40s; cp-3 took 50s" */
export function formatRebootProgress(view: RebootFacts, steps: NodeMaintenance): string {
  const downtime = formatRebootDowntime(view, steps);
  const last = listPastReboots(view).at(-1);
  if (last === undefined) return downtime;
  const subject = last.memberId === steps.memberId ? 'last time it' : findLabelById(view.members, last.memberId);
  return `${downtime}; ${subject} took ${formatDuration(Math.round(last.seconds))}`;
}

/** The planned reboots that were observed from start to finish, oldest first. */
export const listPastReboots = ({ nodeSteps = [] }: RebootFacts): readonly { memberId: string; seconds: number }[] =>
  nodeSteps.flatMap((steps) => {
    const seconds = getDowntimeSeconds(steps);
    // A restart of etcd says nothing about the duration of a reboot.
    if (seconds === undefined || steps.isUnplanned || (steps.hasRebooted === false && !steps.isUpgrade)) return [];
    return [{ memberId: steps.memberId, seconds }];
  });
