import { formatDuration } from '../basics/format.ts';
import { timings } from '../basics/timings.ts';
import { awaySeconds, goesOn, isDown, type NodeSteps } from '../history/node-steps.ts';
import { isLearner, labelById } from '../sample/access.ts';
import type { ClusterView, MemberView } from './view.ts';

type WithSteps = Pick<ClusterView, 'at' | 'members' | 'nodeSteps'>;

/** Returns undefined unless the member's node is in maintenance now. */
export const stepsOf = ({ nodeSteps }: WithSteps, { id }: MemberView): NodeSteps | undefined =>
  nodeSteps?.findLast((steps) => steps.memberId === id && goesOn(steps));

/** The voters whose nodes are cordoned for maintenance, the earliest cordon first. */
export const cordonedVoters = ({ members, nodeSteps = [] }: WithSteps): readonly MemberView[] =>
  nodeSteps
    .filter(({ uncordonedAt }) => uncordonedAt === undefined)
    .toSorted((a, b) => (a.cordonedAt ?? a.seenAt) - (b.cordonedAt ?? b.seenAt) || a.node.localeCompare(b.node))
    .flatMap(({ memberId }) => members.filter(({ id, sample }) => id === memberId && !isLearner(sample)));

/** Returns the steps of a member that went down after its node was cordoned, while it is still down and cordoned. */
export function rebootOf(view: WithSteps, member: MemberView): NodeSteps | undefined {
  const steps = stepsOf(view, member);
  return steps && isDown(steps) && !steps.unplanned && steps.uncordonedAt === undefined ? steps : undefined;
}

/** Whether the planned-reboot check considers the member's reboot on track. */
export const isRebooting = ({ findings }: Pick<ClusterView, 'findings'>, { id }: MemberView): boolean =>
  findings.some(({ check, subject }) => check === 'planned-reboot' && subject === id);

export const downSeconds = ({ at }: WithSteps, { downAt = at }: NodeSteps): number => Math.max(0, at - downAt) / 1000;

/** "for 40s" */
export const downSinceText = (view: WithSteps, steps: NodeSteps): string =>
  `for ${steps.foundDown ? 'at least ' : ''}${formatDuration(Math.round(downSeconds(view, steps)))}`;

/** "for 40s; cp-3 took 50s" */
export function downForText(view: WithSteps, steps: NodeSteps): string {
  const downtime = downSinceText(view, steps);
  const last = pastReboots(view).at(-1);
  if (last === undefined) return downtime;
  const subject = last.memberId === steps.memberId ? 'last time it' : labelById(view.members, last.memberId);
  return `${downtime}; ${subject} took ${formatDuration(Math.round(last.seconds))}`;
}

/** The planned reboots that were observed from start to finish, oldest first. */
export const pastReboots = ({ nodeSteps = [] }: WithSteps): readonly { memberId: string; seconds: number }[] =>
  nodeSteps.flatMap((steps) => {
    const seconds = awaySeconds(steps);
    return seconds === undefined || steps.unplanned ? [] : [{ memberId: steps.memberId, seconds }];
  });

type Timing = Pick<ClusterView, 'at' | 'intervalSeconds' | 'nodeSteps'>;

/**
 * Whether the member's latest linearizable read began during the failover of a planned reboot. That result is retained
 * until the next read.
 */
export function readDuringElection({ intervalSeconds, nodeSteps = [] }: Timing, { sample }: MemberView): boolean {
  const readAt = sample.linearizable?.at;
  if (readAt === undefined) return false;
  // The loss of a leader is noticed up to one interval late.
  return nodeSteps.some(
    ({ led, downAt = 0 }) =>
      led && readAt >= downAt - intervalSeconds * 1000 && readAt <= downAt + timings.failoverSeconds * 1000,
  );
}
