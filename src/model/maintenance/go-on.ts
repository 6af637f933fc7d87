import { formatDuration } from '../basics/format.ts';
import { secondCordon } from '../checks/nodes-cordoned.ts';
import { awaySeconds, isDown, type NodeSteps, quietMs } from '../history/node-steps.ts';
import { isAway } from '../view/quorum.ts';
import { downForText, isRebooting, stepsOf } from '../view/reboots.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { canDrainOne } from './can-drain.ts';
import type { Drain } from './drain.ts';
import { type Maintenance, runningMaintenance } from './progress.ts';

/** The answer to "may I go on?". `WAIT` passes by itself or with the next step; `STOP` needs a person. */
export type GoOn = { readonly word: 'GO' | 'WAIT' | 'STOP'; readonly text: string };

/** How far a maintenance is, what else is known of that, and whether to go on. */
export type Stage = { readonly headline: string; readonly detail?: string | undefined; readonly goOn: GoOn };

/** The stage of the maintenance that goes on. It is `GO` only where `canDrain` lets the member go. */
export function stageOf(view: ClusterView): Stage | undefined {
  const maintenance = runningMaintenance(view);
  if (maintenance === undefined) return undefined;
  const second = view.quorum.state === 'ok' ? secondCordon(view) : undefined;
  if (second) return { headline: `${second.text}.`, goOn: { word: 'STOP', text: second.remedy } };
  const open = view.members.flatMap((member) => {
    const steps = stepsOf(view, member);
    return steps ? [{ member, steps }] : [];
  });
  const now = open.find(({ steps }) => isDown(steps)) ?? open[0];
  if (now === undefined) return betweenNodes(view, maintenance);
  const at = { view, next: maintenance.next, ...now };
  if (isDown(now.steps)) return whileDown(at);
  return now.steps.backAt === undefined ? beforeReboot(at) : afterReboot(at);
}

type AtNode = {
  readonly view: ClusterView;
  readonly member: MemberView;
  readonly steps: NodeSteps;
  readonly next: MemberView | undefined;
};

const go = (text: string): GoOn => ({ word: 'GO', text });
const wait = (text: string): GoOn => ({ word: 'WAIT', text });

function beforeReboot({ view, member, steps }: AtNode): Stage {
  const { label } = member;
  const { podsLeft, evictedAt } = member.sample.node ?? {};
  const drain = canDrainOne(view, member);
  const reboot = (when: string) =>
    refusal(drain) ??
    go(drain.leader ? `Move the leader, then reboot ${label}: ${moveLeader(view)}` : `Reboot ${label} ${when}.`);
  if (steps.drainedAt !== undefined) {
    const detail = 'Let kubectl drain end: a pod that may not leave is not seen.';
    return { headline: `${label} is drained.`, detail, goOn: reboot('now') };
  }
  const notYet = wait(`Do not reboot ${label} yet.`);
  const left = `${podsLeft || 'no'} ${(podsLeft ?? 0) > 1 ? 'pods are' : 'pod is'} left`;
  if (evictedAt !== undefined && (podsLeft !== undefined || view.at - evictedAt < quietMs)) {
    const detail = `The last eviction was ${formatDuration(Math.max(0, Math.round((view.at - evictedAt) / 1000)))} ago.`;
    return { headline: `${label} is being drained${podsLeft === undefined ? '' : `: ${left}`}.`, detail, goOn: notYet };
  }
  if (podsLeft) return { headline: `${label} is cordoned: ${left}. Drain it.`, goOn: notYet };
  // The evictions of a drain follow its cordon at once.
  const mayShow = view.writes !== undefined && view.at - (steps.cordonedAt ?? 0) < quietMs;
  return {
    headline: `${label} is cordoned; pods left: not known.`,
    detail: 'Only kubectl drain can tell when it is drained.',
    goOn: mayShow ? notYet : reboot('once it is drained'),
  };
}

function whileDown({ view, member, steps, next }: AtNode): Stage {
  const { label } = member;
  if (!isRebooting(view, member)) return { headline: `${label} is down.`, goOn: bringBack(member) };
  // Where the others can spare one more, `canDrain` does not wait for the minute.
  const until = view.quorum.healthy > view.quorum.needed ? 'is back and uncordoned' : 'has been back for 1 minute';
  return {
    headline: `${label} is rebooting, as planned, ${downForText(view, steps)}.`,
    goOn: wait(`Leave ${next?.label ?? 'the others'} alone until ${label} ${until}.`),
  };
}

function afterReboot({ view, member, steps, next }: AtNode): Stage {
  const { label, sample } = member;
  const away = awaySeconds(steps);
  const back = `${label} is back${away === undefined ? '' : ` after ${formatDuration(Math.round(away))}`}`;
  if (sample.node?.ready === false)
    return { headline: `${back}; its node is not ready yet.`, goOn: wait(`Uncordon ${label} when its node is ready.`) };
  const headline = `${back}. Uncordon it.`;
  if (next === undefined)
    return { headline, goOn: go(`Uncordon ${label}${view.quorum.voters > 1 ? ': it is the last one' : ''}.`) };
  return { headline, goOn: answerForNext(view, next) };
}

function betweenNodes(view: ClusterView, { done, next }: Maintenance): Stage | undefined {
  const headline = `${done.length} of ${view.quorum.voters} nodes ${done.length === 1 ? 'is' : 'are'} done.`;
  return next && { headline, goOn: answerForNext(view, next) };
}

function answerForNext(view: ClusterView, next: MemberView): GoOn {
  if (isAway(next)) return bringBack(next);
  const drain = canDrainOne(view, next);
  return (
    refusal(drain) ?? go(`${next.label} is next.${drain.leader ? ` Move the leader first: ${moveLeader(view)}` : ''}`)
  );
}

const bringBack = ({ label }: MemberView): GoOn => ({
  word: 'STOP',
  text: `Take no other node down: bring ${label} back.`,
});

/** Undefined where the member may go. */
function refusal({ label, answer, passes, brief, secondsLeft }: Drain): GoOn | undefined {
  if (answer === 'yes' || answer === 'after') return undefined;
  if (secondsLeft !== undefined) return wait(`${label} may go in ${formatDuration(secondsLeft)}.`);
  return { word: passes ? 'WAIT' : 'STOP', text: `Leave ${label} up: ${brief}.` };
}

/** It names no successor: which is the fittest changes from sample to sample. */
const moveLeader = ({ flags = '' }: ClusterView): string => `etcdoc move-leader ${flags}`.trimEnd();
