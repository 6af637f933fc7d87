import { formatDuration, plural } from '../basics/format.ts';
import type { Message } from '../basics/message.ts';
import { secondCordon } from '../checks/nodes-cordoned.ts';
import { awaySeconds, isDown, type NodeSteps } from '../history/node-steps.ts';
import { isUnavailable } from '../view/member-state.ts';
import { isVoter } from '../view/quorum.ts';
import { downForText, downSinceText, isRebooting, stepsOf } from '../view/reboots.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import type { Drain } from './can-drain.ts';
import { canDrainOne } from './can-drain.ts';
import { isOwnHost, type Maintenance, mayBeDone, runningMaintenance } from './progress.ts';

/** The answer to "may I go on?". `WAIT` passes by itself or with the next step; `STOP` needs a person. */
export type GoOn = { readonly word: 'GO' | 'WAIT' | 'STOP' } & Message;

/** How far a maintenance is, what else is known of that, and whether to go on. */
export type Stage = {
  readonly headline: string;
  readonly brief?: string | undefined;
  readonly detail?: string | undefined;
  readonly goOn: GoOn;
};

/** The stage of the maintenance that goes on. It is `GO` only if the next step is safe now. */
export function stageOf(view: ClusterView): Stage | undefined {
  const stage = findStage(view);
  if (stage === undefined || stage.goOn.word === 'STOP') return stage;
  // Waiting does not help with encrypted nodes, because no later step can be seen.
  if (view.members.some(({ sample }) => sample.isNodeEncrypted))
    return { ...stage, goOn: { word: 'STOP', text: 'Nodes are encrypted in etcd, so cordons are not seen.' } };
  const doubt = stage.goOn.word === 'GO' ? findDoubt(view) : undefined;
  return doubt ? { ...stage, goOn: { word: 'STOP', text: doubt } } : stage;
}

const mendFirst = 'Fix this first.';

/** Returns a reason against any GO, including the last uncordon, for which the drain gate is not asked. */
function findDoubt({ members, quorum, alarms, commitsNothingSince }: ClusterView): string | undefined {
  if (quorum.healthy < quorum.needed || alarms.length > 0 || commitsNothingSince !== undefined) return mendFirst;
  const unseen = members.find((member) => isVoter(member) && member.sample.nodeProblem !== undefined);
  return unseen && `The node of ${unseen.label} is unknown, so a cordon would not be seen.`;
}

function findStage(view: ClusterView): Stage | undefined {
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

const go = (text: string, ...shorter: string[]): GoOn => ({ word: 'GO', text, shorter });
const wait = (text: string, ...shorter: string[]): GoOn => ({ word: 'WAIT', text, shorter });

const waitForUncordon = (label: string): GoOn =>
  wait(`Keep the other nodes up until ${label} is uncordoned.`, 'Keep the other nodes up.');

function beforeReboot({ view, member, steps }: AtNode): Stage {
  const { label } = member;
  const { podsLeft = 0, hasAllPods, evictedAt } = member.sample.node ?? {};
  const drain = canDrainOne(view, member);
  const detail = isOwnHost(view, member) ? `This monitor runs on ${label} and will stop with it.` : undefined;
  if (steps.isUpgrade)
    return {
      headline: `${label} is being upgraded.`,
      goOn: waitForUncordon(label),
    };
  if (steps.drainedAt !== undefined) {
    const reboot = drain.leader ? `Move the leader, then reboot ${label}: ${moveLeader(view)}` : `Reboot ${label} now.`;
    return {
      headline: `${label} is drained.`,
      detail,
      goOn: refusal(drain) ?? (drain.leader ? go(reboot, `Move the leader, then reboot ${label}.`) : go(reboot)),
    };
  }
  const state = `${label} is ${evictedAt === undefined ? 'cordoned' : 'being drained'}`;
  if (podsLeft === 0)
    return {
      headline: `${state}; pods left: unknown.`,
      detail,
      // A countdown would suggest that the node may go when it ends.
      goOn:
        (drain.secondsLeft === undefined ? refusal(drain) : undefined) ??
        wait(`Reboot ${label} only after kubectl drain has finished.`),
    };
  const left = `${hasAllPods ? '' : 'at least '}${plural(podsLeft, '# pod is', '# pods are')} left`;
  const eviction =
    evictedAt && `The last eviction was ${formatDuration(Math.max(0, Math.round((view.at - evictedAt) / 1000)))} ago.`;
  return {
    headline: `${state}: ${left}.`,
    brief: state,
    detail: detail ?? (eviction || undefined),
    goOn: wait(evictedAt === undefined ? `Drain ${label} before any reboot.` : `Do not reboot ${label} yet.`),
  };
}

function whileDown({ view, member, steps, next }: AtNode): Stage {
  const { label } = member;
  if (!isRebooting(view, member)) return { headline: `${label} is down.`, goOn: bringBack(member) };
  // Where the others can spare one more, `canDrain` does not wait for the minute.
  const until = view.quorum.voters - 1 > view.quorum.needed ? 'is back and uncordoned' : 'has been back for 1 minute';
  return {
    headline: `${label} is ${steps.isUpgrade ? 'restarting' : 'rebooting'} as planned, down ${downForText(view, steps)}.`,
    brief: `${label} is ${steps.isUpgrade ? 'restarting' : 'rebooting'} as planned, down ${downSinceText(view, steps)}`,
    goOn: wait(
      `Keep ${next?.label ?? 'the others'} up until ${label} ${until}.`,
      `Keep ${next?.label ?? 'the others'} up.`,
    ),
  };
}

function afterReboot({ view, member, steps, next }: AtNode): Stage {
  const { label, sample } = member;
  const away = awaySeconds(steps);
  const back = `${label} is back${away === undefined ? '' : ` after ${formatDuration(Math.round(away))}`}`;
  if (sample.node?.ready === false)
    return { headline: `${back}; its node is not ready yet.`, goOn: wait(`Uncordon ${label} when its node is ready.`) };
  if (steps.isUpgrade) return { headline: `${back}.`, goOn: waitForUncordon(label) };
  // The headline gives no order, because the line below it may say WAIT about the next node.
  const headline = `${back} and can be uncordoned.`;
  if (next !== undefined) return { headline, brief: `${label} can be uncordoned`, goOn: answerForNext(view, next) };
  const { healthy, needed, voters } = view.quorum;
  if (healthy < voters && healthy <= needed) return { headline, goOn: { word: 'STOP', text: mendFirst } };
  return { headline, goOn: go(`Uncordon ${label}${voters > 1 ? '. It is the last node' : ''}.`) };
}

function betweenNodes(view: ClusterView, { done, next, since, steps }: Maintenance): Stage | undefined {
  if (next === undefined) return undefined;
  // If etcdoc was started in the middle, it has not seen the nodes before.
  const wasStartedLate = [...steps.values()].some(
    ({ seenAt, backAt = seenAt, foundDown }) => foundDown || backAt < seenAt,
  );
  const isUnsure = wasStartedLate && mayBeDone(next, since);
  const headline = `${isUnsure ? 'At least ' : ''}${done.length} of ${view.quorum.voters} nodes ${plural(done, 'is', 'are')} done.`;
  const goOn = answerForNext(view, next);
  if (!isUnsure || goOn.word !== 'GO') return { headline, goOn };
  return { headline, goOn: wait(`${next.label} restarted within the last hour and is possibly done.`) };
}

function answerForNext(view: ClusterView, next: MemberView): GoOn {
  if (isUnavailable(next)) return bringBack(next);
  const drain = canDrainOne(view, next);
  const text = `${next.label} is next.`;
  if (isOwnHost(view, next))
    return (
      refusal(drain) ??
      go(`${text} This monitor runs on it, so watch from another node.`, `${text} This monitor runs on it.`)
    );
  const move = `${text} Move the leader first`;
  return refusal(drain) ?? (drain.leader ? go(`${move}: ${moveLeader(view)}`, `${move}.`) : go(text));
}

const bringBack = ({ label }: MemberView): GoOn => ({
  word: 'STOP',
  text: `Bring ${label} back before you take another node down.`,
});

/** Undefined where the member may go. */
function refusal({ label, answer, isTransient, brief, secondsLeft }: Drain): GoOn | undefined {
  if (answer === 'yes' || answer === 'after') return undefined;
  if (secondsLeft !== undefined) return wait(`Keep ${label} up for another ${formatDuration(secondsLeft)}.`);
  return { word: isTransient ? 'WAIT' : 'STOP', text: `Keep ${label} up: ${brief}.`, shorter: [`Keep ${label} up.`] };
}

/** It names no successor: which is the fittest changes from sample to sample. */
const moveLeader = ({ flags = '' }: ClusterView): string => `etcdoc move-leader ${flags}`.trimEnd();
