import { formatDuration } from '../basics/format.ts';
import { timings } from '../basics/timings.ts';
import { awaySeconds, goesOn, isDown, type NodeSteps } from '../history/node-steps.ts';
import { isLearner, labelById } from '../sample/access.ts';
import type { ClusterView, MemberView } from './view.ts';

type WithSteps = Pick<ClusterView, 'at' | 'members' | 'nodeSteps'>;

/** The maintenance that the node of a member is in now. */
export const stepsOf = ({ nodeSteps }: WithSteps, { id }: MemberView): NodeSteps | undefined =>
  nodeSteps?.findLast((one) => one.memberId === id && goesOn(one));

/** The voters whose nodes are cordoned for a maintenance, in the order of their cordons. */
export const cordonedVoters = ({ members, nodeSteps = [] }: WithSteps): readonly MemberView[] =>
  nodeSteps
    .filter(({ uncordonedAt }) => uncordonedAt === undefined)
    .toSorted((a, b) => (a.cordonedAt ?? a.seenAt) - (b.cordonedAt ?? b.seenAt) || a.node.localeCompare(b.node))
    .flatMap(({ memberId }) => members.filter(({ id, sample }) => id === memberId && !isLearner(sample)));

/** The steps of a member that went down while its node was cordoned, as long as both last. */
export function rebootOf(view: WithSteps, member: MemberView): NodeSteps | undefined {
  const steps = stepsOf(view, member);
  return steps && isDown(steps) && !steps.unplanned && steps.uncordonedAt === undefined ? steps : undefined;
}

/** Whether that reboot goes as planned so far, which the check of that name decides. */
export const isRebooting = ({ findings }: Pick<ClusterView, 'findings'>, { id }: MemberView): boolean =>
  findings.some(({ check, subject }) => check === 'planned-reboot' && subject === id);

export const downSeconds = ({ at }: WithSteps, { downAt = at }: NodeSteps): number => Math.max(0, at - downAt) / 1000;

/** "for 40s" */
export const downSinceText = (view: WithSteps, steps: NodeSteps): string =>
  `for ${steps.foundDown ? 'at least ' : ''}${formatDuration(Math.round(downSeconds(view, steps)))}`;

/** "for 40s; cp-3 took 50s" */
export function downForText(view: WithSteps, steps: NodeSteps): string {
  const own = downSinceText(view, steps);
  const last = pastReboots(view).at(-1);
  if (last === undefined) return own;
  const who = last.memberId === steps.memberId ? 'last time it' : labelById(view.members, last.memberId);
  return `${own}; ${who} took ${formatDuration(Math.round(last.seconds))}`;
}

/** The planned reboots that were seen from their begin to their end, oldest first. */
export const pastReboots = ({ nodeSteps = [] }: WithSteps): readonly { memberId: string; seconds: number }[] =>
  nodeSteps.flatMap((steps) => {
    const seconds = awaySeconds(steps);
    return seconds === undefined || steps.unplanned ? [] : [{ memberId: steps.memberId, seconds }];
  });

type Elections = Pick<ClusterView, 'at' | 'intervalSeconds' | 'nodeSteps'>;

/** Whether the last linearizable read of a member began during the failover of a planned reboot. Its result stays until the member reads again. */
export function readDuringElection({ intervalSeconds, nodeSteps = [] }: Elections, { sample }: MemberView): boolean {
  const readAt = sample.linearizable?.at;
  if (readAt === undefined) return false;
  // A leader that falls silent is missed only by the next sample.
  return nodeSteps.some(
    ({ led, downAt = 0 }) =>
      led && readAt >= downAt - intervalSeconds * 1000 && readAt <= downAt + timings.failoverSeconds * 1000,
  );
}
