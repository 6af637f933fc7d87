import { cordonedVoters, isRebooting, stepsOf } from '../view/reboots.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { say, type Verdict, waitAndAsk } from './drain.ts';
import { isVoter } from './voter-state.ts';

/** One node at a time: a voter whose node is cordoned or not ready may go down at any moment, however well it is. */
export function besideNodes(view: ClusterView, member: MemberView, verdict: Verdict): Verdict {
  const isRefusedForGood = verdict.answer === 'no' && !verdict.passes;
  if (member.access === 'down' || isRefusedForGood) return verdict;
  const others = view.members.filter((other) => other !== member && isVoter(other));
  const away = others.find((other) => isRebooting(view, other));
  if (away)
    return {
      ...say('wait', `${away.label} is rebooting, as planned`, [waitAndAsk], true),
      brief: `${away.label} is away`,
    };
  if (verdict.answer === 'no') return verdict;
  const cordoned = cordonedVoters(view).find((other) => other !== member);
  if (cordoned) {
    const first = `finish the maintenance of ${cordoned.label}, and uncordon its node`;
    const isBack = stepsOf(view, cordoned)?.backAt !== undefined;
    const reason = `${cordoned.label} is ${isBack ? 'still ' : ''}cordoned`;
    return { ...say('wait', reason, [first], true), secondsLeft: isBack ? verdict.secondsLeft : undefined };
  }
  const notReady = others.find(({ access, sample }) => access !== 'down' && sample.node?.ready === false);
  if (notReady) return say('wait', `the node of ${notReady.label} is not ready`, [waitAndAsk], true);
  const isPending = verdict.answer !== 'wait' && others.some(({ sample }) => sample.nodePending);
  return isPending ? say('unknown', 'the nodes have not been read yet', ['ask again in a few seconds'], true) : verdict;
}
