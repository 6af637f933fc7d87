import { formatDuration } from '../../model/basics/format.ts';
import { goesOn, isDown, type NodeSteps } from '../../model/history/node-steps.ts';
import { canDrainOne } from '../../model/maintenance/can-drain.ts';
import type { Maintenance } from '../../model/maintenance/progress.ts';
import { isVoter } from '../../model/view/quorum.ts';
import { downSeconds, isRebooting } from '../../model/view/reboots.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import type { Span, Tone } from '../pane.ts';
import { cutSpan, span } from '../widgets/row.ts';
import { stepColumns } from './columns.ts';

/** Returns how far the maintenance of a member's node is. The event log has the time of each step. */
export function stepSpan(view: ClusterView, member: MemberView, maintenance: Maintenance): Span {
  const steps = maintenance.steps.get(member.id);
  const [text, tone] = steps ? describeSteps(view, member, steps) : describeWaiting(member, maintenance);
  return cutSpan(text, stepColumns, tone);
}

/** Returns the answer of `check --can-drain` in a word or two. */
export function safeSpan(view: ClusterView, member: MemberView): Span {
  if (member.access === 'down') return span('-', 'dim');
  const { answer, secondsLeft } = canDrainOne(view, member);
  if (secondsLeft !== undefined) return span(`in ${formatDuration(secondsLeft)}`);
  return span({ yes: 'yes', after: 'move leader', wait: 'not yet', no: 'no', unknown: 'unknown' }[answer]);
}

function describeWaiting(member: MemberView, { next }: Maintenance): [string, Tone] {
  const { node, nodeProblem, isNodeEncrypted } = member.sample;
  if (nodeProblem) return [isNodeEncrypted ? 'node encrypted' : 'node unknown', 'dim'];
  if (node?.ready === false) return ['node not ready', 'plain'];
  return member === next ? ['next', 'plain'] : [isVoter(member) ? 'pending' : '-', 'dim'];
}

function describeSteps(view: ClusterView, member: MemberView, steps: NodeSteps): [string, Tone] {
  if (!goesOn(steps)) return ['done', 'dim'];
  if (isDown(steps)) {
    const time = `${steps.foundDown ? '>' : ''}${formatDuration(Math.round(downSeconds(view, steps)))}`;
    return isRebooting(view, member) ? [`rebooting ${time}`, 'accent'] : [`down ${time}`, 'critical'];
  }
  if (steps.backAt !== undefined) return ['back, cordoned', 'accent'];
  if (steps.isUpgrade) return ['upgrading', 'accent'];
  if (steps.drainedAt !== undefined) return ['drained', 'accent'];
  const { podsLeft, hasAllPods, evictedAt } = member.sample.node ?? {};
  if (evictedAt === undefined) return ['cordoned', 'accent'];
  return [
    podsLeft ? `${podsLeft}${hasAllPods ? '' : '+'} ${podsLeft === 1 ? 'pod' : 'pods'} left` : 'draining',
    'accent',
  ];
}
