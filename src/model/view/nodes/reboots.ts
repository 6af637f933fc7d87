import { formatDuration } from '../../../util/format.ts';
import { getDowntimeSeconds, isMaintenanceOpen } from '../../history/node-maintenance.ts';
import { findLabelById, isLearner } from '../../sample/access.ts';
import type { ClusterView, MemberView } from '../view.ts';
import type { NodeSteps } from './node-phase.ts';
import type { PlannedStop } from './planned-stop.ts';

type RebootFacts = Pick<ClusterView, 'at' | 'members' | 'nodeSteps'>;

export const findOpenMaintenance = ({ nodeSteps }: RebootFacts, { id }: MemberView): NodeSteps | undefined =>
  nodeSteps?.findLast((steps) => steps.memberId === id && isMaintenanceOpen(steps));

/** When the member last started. Without its metrics, that is its last restart or its node's last reboot, if known. */
export const findStartTime = ({ startedAt, restartedAt = 0, sample }: MemberView): number | undefined =>
  startedAt ?? (Math.max(restartedAt, sample.node?.rebootedAt ?? 0) || undefined);

/** The voters whose nodes are cordoned for maintenance, the earliest cordon first. */
export const listCordonedVoters = ({ members, nodeSteps = [] }: RebootFacts): readonly MemberView[] =>
  nodeSteps
    .filter(({ uncordonedAt }) => uncordonedAt === undefined)
    .toSorted((a, b) => (a.cordonedAt ?? a.seenAt) - (b.cordonedAt ?? b.seenAt) || a.node.localeCompare(b.node))
    .flatMap(({ memberId }) => members.filter(({ id, sample }) => id === memberId && !isLearner(sample)));

/** Returns the steps of a member that went down after its node was cordoned, while a reboot can explain that. */
export function findPlannedReboot(view: RebootFacts, member: MemberView): NodeSteps | undefined {
  const steps = member.failsOnLiveHost ? undefined : findOpenMaintenance(view, member);
  return steps?.phase.kind === 'down' && !steps.isUnplanned && steps.uncordonedAt === undefined ? steps : undefined;
}

/** Like `findPlannedReboot`, but the maintenance lock counts as a cordon. */
export const findPlannedStop = (view: RebootFacts, member: MemberView): PlannedStop | undefined =>
  findPlannedReboot(view, member) ?? (member.failsOnLiveHost ? undefined : member.lockedStop);

/** Only a cordon suggests a reboot. The lock also precedes an upgrade or a restart. */
export const describePlannedStop = (view: RebootFacts, member: MemberView): string =>
  findPlannedReboot(view, member) ? 'rebooting' : 'down as planned';

/** Whether the planned-reboot check considers the member's reboot on track. */
export const isRebooting = ({ findings }: Pick<ClusterView, 'findings'>, { id }: MemberView): boolean =>
  findings.some(({ check, subject }) => check === 'planned-reboot' && subject === id);

/** Whether the member is down although pods are left on its node. */
export const isDownUndrained = ({ phase }: NodeSteps): boolean => phase.kind === 'down' && phase.hasPodsLeft;

/** The HEALTH column of text reports. A host that reboots as planned does not respond, but it is not hung. */
export function formatHealth(view: ClusterView, member: MemberView): string {
  const steps = isRebooting(view, member) ? findOpenMaintenance(view, member) : undefined;
  if (steps) return isDownUndrained(steps) ? 'DOWN' : 'REBOOTING';
  // A completed restart is not a health problem.
  return member.health === 'RESTARTED' ? 'ok' : member.health;
}

export const measureRebootSeconds = ({ at }: RebootFacts, { downAt = at }: PlannedStop): number =>
  Math.max(0, at - downAt) / 1000;

/** "for 40s" */
export const formatRebootDowntime = (view: RebootFacts, steps: PlannedStop): string =>
  `for ${steps.wasAlreadyDown ? 'at least ' : ''}${formatDuration(Math.round(measureRebootSeconds(view, steps)))}`;

/** "for 40s; cp-3 took 50s" */
export function formatRebootProgress(view: RebootFacts, steps: PlannedStop): string {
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
