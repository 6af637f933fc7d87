import { formatDuration, joinLabels, joinNames, plural } from '../../util/format.ts';
import { formatClock, hourMs } from '../../util/time.ts';
import { findCordonConflict } from '../checks/host/nodes.ts';
import { listForms, type Message } from '../core/message.ts';
import { getDowntimeSeconds, isRebootInDoubt, isStillDown, type NodeMaintenance } from '../history/node-maintenance.ts';
import { isUnavailable } from '../view/member-state.ts';
import { isVoter, listOtherAvailableVoters, listUnqueriedVoters } from '../view/quorum.ts';
import {
  findOpenMaintenance,
  formatRebootDowntime,
  formatRebootProgress,
  isDrainUnfinished,
  isRebooting,
} from '../view/reboots.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import type { DrainAnswer } from './can-drain.ts';
import { answerLabels, assessDrain, type DrainAssessment, listHeldVoters } from './can-drain.ts';
import { findDrainBlockers } from './drain-blockers.ts';
import { wasSeenLate } from './earlier-steps.ts';
import {
  describeWork,
  findActiveMaintenance,
  findRecentMaintenance,
  isOnlyLocalMember,
  isPossiblyDone,
  type RollingMaintenance,
} from './progress.ts';
import { describeWorstVoter } from './voter-problems.ts';

/** Whether to continue a maintenance. `WAIT` clears by itself or with the next step. `STOP` needs intervention. */
export type MaintenanceSignal = {
  /** The value in JSON. Text output uses `formatSignal`. */
  readonly word: 'GO' | 'WAIT' | 'STOP' | 'DONE';
  /** The answer to "can I reboot?", if `word` does not imply it. It is `after` if another step comes first. */
  readonly answer?: DrainAnswer | undefined;
  /** The label of the member that the drain gate has approved. */
  readonly approved?: string | undefined;
} & Message;

export type MaintenanceStage = {
  readonly headline: string;
  readonly brief?: string | undefined;
  readonly detail?: string | undefined;
  readonly goOn: MaintenanceSignal;
};

/** Returns undefined if no maintenance is in progress. The signal is `GO` only if the next step is safe now. */
export function deriveMaintenanceStage(view: ClusterView): MaintenanceStage | undefined {
  const stage = findStage(view);
  if (stage === undefined || stage.goOn.word === 'STOP') return stage;
  // Waiting does not help with encrypted nodes, because no later step can be seen.
  if (view.members.some(({ sample }) => sample.isNodeEncrypted))
    return { ...stage, goOn: stop('Nodes are encrypted in etcd, so cordons are not seen.') };
  return stage.goOn.word === 'GO' ? { ...stage, goOn: confirmGo(view, stage.goOn) } : stage;
}

/** Returns the signal in the words of the drain gate. */
export function formatSignal({ word, answer }: MaintenanceSignal): string {
  return word === 'DONE' ? word : answerLabels[answer ?? impliedAnswers[word]];
}

const impliedAnswers = { GO: 'yes', WAIT: 'wait', STOP: 'no' } as const;

/** Returns undefined unless the last of several nodes was finished a short time ago. */
export function deriveEndSignal(view: ClusterView): MaintenanceSignal | undefined {
  const maintenance = findRecentMaintenance(view);
  if (!maintenance?.isComplete || maintenance.done.length < 2) return undefined;
  return {
    word: 'DONE',
    text: `Nothing is left to do: ${describeWork(maintenance)}.`,
    shorter: ['Nothing is left to do.'],
  };
}

const fixFirst = 'Fix this first.';

/** Applies the conditions that block every GO. This also covers the last uncordon, which bypasses the drain gate. */
function confirmGo(view: ClusterView, signal: MaintenanceSignal): MaintenanceSignal {
  const { quorum, alarms, commitsStalledSince } = view;
  if (quorum.healthy < quorum.needed || alarms.length > 0 || commitsStalledSince !== undefined) return stop(fixFirst);
  const voters = view.members.filter(isVoter);
  const unseen = voters.find(({ sample }) => sample.nodeProblem !== undefined);
  if (unseen) return stop(`The node of ${unseen.label} is unknown, so a cordon would not be seen.`);
  if (!view.isLeaderWorking) return wait('Keep all nodes up until a write is committed.', keepAll);
  // The drain gate passes with the same caveat.
  const unmeasured = voters.filter(({ access }) => access === 'api-only');
  if (unmeasured.length === 0) return signal;
  const forms = listForms(signal);
  const sentence = forms.at(-1);
  const text = `${sentence} The disk latency of ${joinLabels(unmeasured)} is unknown.`;
  return { ...signal, text, shorter: [`${sentence} Disk latency is unknown.`, ...forms] };
}

function findStage(view: ClusterView): MaintenanceStage | undefined {
  const maintenance = findActiveMaintenance(view);
  if (maintenance === undefined) return undefined;
  const conflict = view.quorum.state === 'ok' ? findCordonConflict(view) : undefined;
  if (conflict) return { headline: `${conflict.text}.`, goOn: stop(conflict.remedy) };
  const inProgress = view.members.flatMap((member) => {
    const steps = findOpenMaintenance(view, member);
    return steps ? [{ member, steps }] : [];
  });
  const current = inProgress.find(({ steps }) => isStillDown(steps)) ?? inProgress[0];
  if (current === undefined) return describeBetweenNodes(view, maintenance);
  const context = { view, next: maintenance.next, ...current };
  if (isStillDown(current.steps)) return describeWhileDown(context);
  if (!isRebootInDoubt(current.steps))
    return current.steps.backAt === undefined ? describeBeforeReboot(context) : describeAfterReboot(context);
  return isDrainUnfinished(current.member, current.steps) ? describeBeforeReboot(context) : describeDoubt(context);
}

type NodeContext = {
  readonly view: ClusterView;
  readonly member: MemberView;
  readonly steps: NodeMaintenance;
  readonly next: MemberView | undefined;
};

const go = (text: string, ...shorter: string[]): MaintenanceSignal => ({ word: 'GO', text, shorter });
const prepare = (text: string, ...shorter: string[]): MaintenanceSignal => ({
  ...go(text, ...shorter),
  answer: 'after',
});
const wait = (text: string, ...shorter: string[]): MaintenanceSignal => ({ word: 'WAIT', text, shorter });
const stop = (text: string): MaintenanceSignal => ({ word: 'STOP', text });

/**
 * "Keep cp-1 and cp-3 up", then shorter forms. A node that is not named reads as free, so no form names only some.
 * Empty if no other voter is up.
 */
function listKeepOthersForms(view: ClusterView, member: MemberView): readonly string[] {
  const others = listOtherAvailableVoters(view.members, member);
  const general = 'Keep the others up';
  if (listUnqueriedVoters(view).length > 0) return [general];
  if (others.length === 0) return [];
  const named = `Keep ${joinLabels(others)} up`;
  return named.length > general.length ? [named, general] : [named];
}

/** Waits until `member` meets the condition, such as "is back". */
function keepOthersUntil(view: ClusterView, member: MemberView, condition: string): MaintenanceSignal {
  const forms = listKeepOthersForms(view, member);
  const until = `until ${member.label} ${condition}.`;
  const [text = `Wait ${until}`, ...shorter] = forms.map((form) => `${form} ${until}`);
  return wait(text, ...shorter, ...forms.map((form) => `${form}.`));
}

/** An instruction for a node that is up, in one or more forms. The other nodes must stay up meanwhile. */
function waitOnNode(view: ClusterView, member: MemberView, ...instructions: readonly string[]): MaintenanceSignal {
  const keep = listKeepOthersForms(view, member);
  const forms = instructions.flatMap((instruction) => keep.map((form) => `${instruction} ${form}.`));
  const [text = '', ...shorter] = keep.length === 0 ? instructions : [...forms, keepAll];
  return wait(text, ...shorter);
}

const keepAll = 'Keep all nodes up.';

function describeBeforeReboot({ view, member, steps }: NodeContext): MaintenanceStage {
  const { label } = member;
  const { podsLeft = 0, hasAllPods, lastPods = [], evictedAt } = member.sample.node ?? {};
  const drain = assessDrain(view, member);
  const detail = isOnlyLocalMember(view, member) ? `This monitor runs on ${label} and will stop with it.` : undefined;
  if (steps.isUpgrade)
    return { headline: `${label} is being upgraded.`, goOn: keepOthersUntil(view, member, 'is uncordoned') };
  if (steps.drainedAt !== undefined) {
    const goOn = toBlockedSignal(view, drain) ?? { ...adviseReboot(view, member, steps), approved: label };
    return { headline: `${label} is drained.`, detail, goOn };
  }
  const state = `${label} is ${evictedAt === undefined ? 'cordoned' : 'being drained'}`;
  if (podsLeft === 0)
    return {
      headline: `${state}; pods left: unknown.`,
      detail,
      // A countdown would suggest that the node is safe to reboot when it ends.
      goOn:
        (drain.secondsLeft === undefined ? toBlockedSignal(view, drain) : undefined) ??
        waitOnNode(
          view,
          member,
          `Reboot ${label} only after kubectl drain has finished.`,
          `Reboot ${label} only after the drain.`,
        ),
    };
  const left = `${hasAllPods ? '' : 'at least '}${plural(podsLeft, '# pod is', '# pods are')} left`;
  const eviction =
    evictedAt && `The last eviction was ${formatDuration(Math.max(0, Math.round((view.at - evictedAt) / 1000)))} ago.`;
  // Pod names are too long for the headline.
  const names = lastPods.length > 0 && `Still on the node: ${joinNames(lastPods)}.`;
  return {
    headline: `${state}: ${left}.`,
    brief: state,
    detail: [names, detail ?? eviction].filter(Boolean).join(' '),
    goOn: waitOnNode(
      view,
      member,
      evictedAt === undefined ? `Drain ${label} before any reboot.` : `Do not reboot ${label} yet.`,
    ),
  };
}

function adviseReboot(view: ClusterView, member: MemberView, steps: NodeMaintenance): MaintenanceSignal {
  const { label, role, firstRun: { startedAt = view.at } = {} } = member;
  // A cordon that etcdoc did not see can be older than the member's process.
  const { seenAt, cordonedAt = seenAt - hourMs } = steps;
  if (cordonedAt < seenAt && startedAt > cordonedAt)
    return waitOnNode(view, member, `Reboot ${label} only if that is not done yet.`);
  const moveFirst = `Move the leader, then reboot ${label}`;
  return role === 'leader'
    ? prepare(`${moveFirst}: ${formatMoveLeader(view)}`, `${moveFirst}.`)
    : go(`Reboot ${label} now.`);
}

function describeWhileDown({ view, member, steps }: NodeContext): MaintenanceStage {
  const { label } = member;
  if (!isRebooting(view, member)) return { headline: `${label} is down.`, goOn: stopUntilBack(member) };
  // If the cluster tolerates another failure, the drain gate does not require the minute of uptime.
  const until = view.quorum.voters - 1 > view.quorum.needed ? 'is back and uncordoned' : 'has been back for 1 minute';
  if (isDrainUnfinished(member, steps)) {
    const down = `${label} has been down ${formatRebootDowntime(view, steps)}`;
    const goOn = keepOthersUntil(view, member, 'is back');
    return { headline: `${down}, and its node is not drained.`, brief: down, goOn };
  }
  const state = `${label} is ${steps.isUpgrade ? 'restarting' : 'rebooting'} as planned`;
  return {
    headline: `${state}, down ${formatRebootProgress(view, steps)}.`,
    brief: `${state}, down ${formatRebootDowntime(view, steps)}`,
    goOn: keepOthersUntil(view, member, until),
  };
}

/** The kubelet reports a boot up to a minute after etcd is back, so this stage can still turn into a reboot. */
function describeDoubt({ view, member, steps }: NodeContext): MaintenanceStage {
  const { label } = member;
  const brief = steps.isUnconfirmed ? `${label} responds again` : `etcd restarted on ${label}`;
  const doubt = steps.isUnconfirmed ? 'no restart is confirmed' : 'the node has not reported a reboot';
  return {
    headline: `${brief}, but ${doubt}.`,
    brief,
    goOn: waitOnNode(view, member, `Uncordon ${label} when its maintenance is done.`),
  };
}

function describeAfterReboot({ view, member, steps, next }: NodeContext): MaintenanceStage {
  const { label, sample } = member;
  const downSeconds = getDowntimeSeconds(steps);
  const back = `${label} is back${downSeconds === undefined ? '' : ` after ${formatDuration(Math.round(downSeconds))}`}`;
  if (sample.node?.ready === false)
    return {
      headline: `${back}; its node is not ready yet.`,
      goOn: waitOnNode(view, member, `Uncordon ${label} when its node is ready.`),
    };
  if (steps.isUpgrade) return { headline: `${back}.`, goOn: keepOthersUntil(view, member, 'is uncordoned') };
  // The headline is not an instruction, because the line below it can say WAIT for the next node.
  const headline = `${back} and can be uncordoned.`;
  const brief = `${label} can be uncordoned`;
  const blockers = next === undefined ? [] : findDrainBlockers(view, next);
  if (view.kubernetes || (blockers.length === 1 && blockers[0]?.id === 'still-cordoned'))
    return { headline, brief, goOn: waitOnNode(view, member, `Uncordon ${label}.`) };
  if (next !== undefined) return { headline, brief, goOn: assessNextNode(view, next) };
  const { healthy, needed, voters } = view.quorum;
  if (healthy < voters && healthy <= needed) return { headline, goOn: stop(fixFirst) };
  return { headline, goOn: prepare(`Uncordon ${label}${voters > 1 ? '. It is the last node' : ''}.`) };
}

function describeBetweenNodes(view: ClusterView, maintenance: RollingMaintenance): MaintenanceStage | undefined {
  const { done, next, steps } = maintenance;
  if (next === undefined) return undefined;
  const doubt = explainPossiblyDone(view, maintenance, next);
  const headline = `${doubt ? 'At least ' : ''}${done.length} of ${view.quorum.voters} nodes ${plural(done, 'is', 'are')} done.`;
  const notRebooted = done.filter(({ id }) => isRebootInDoubt(steps.get(id) ?? {}));
  const detail =
    notRebooted.length === 0 ? undefined : `etcd restarted on ${joinLabels(notRebooted)}, but no reboot was reported.`;
  const goOn = assessNextNode(view, next);
  if (doubt === undefined || (goOn.word !== 'GO' && !view.kubernetes)) return { headline, detail, goOn };
  const advice = `Check whether ${next.label} is done`;
  return { headline, detail, goOn: wait(`${advice}: ${doubt}.`, `${advice}.`) };
}

function explainPossiblyDone(view: ClusterView, { since, steps }: RollingMaintenance, member: MemberView) {
  const last = view.nodeSteps?.findLast(({ memberId }) => memberId === member.id);
  if (last?.isUnconfirmed && last.seenAt > since - hourMs) return 'it was down, but no restart is confirmed';
  const { startedAt, rebootedAt = 0 } = member.firstRun ?? {};
  // If every node has an earlier reboot, those belong to a maintenance that is over.
  const isUnfinished = view.members.some((other) => isVoter(other) && other.firstRun?.rebootedAt === undefined);
  if (isUnfinished && rebootedAt > since - hourMs) return `it was rebooted at ${formatClock(rebootedAt)}`;
  if (![...steps.values()].some(wasSeenLate) || !isPossiblyDone(member, since)) return undefined;
  return startedAt === undefined ? 'its etcd reports no uptime' : `its etcd started at ${formatClock(startedAt)}`;
}

function assessNextNode(view: ClusterView, next: MemberView): MaintenanceSignal {
  if (isUnavailable(next)) return stopUntilBack(next);
  const drain = assessDrain(view, next);
  return toBlockedSignal(view, drain) ?? { ...adviseNextNode(view, next, drain), approved: next.label };
}

function adviseNextNode(view: ClusterView, next: MemberView, drain: DrainAssessment): MaintenanceSignal {
  const text = `${next.label} is next.`;
  const move = `${text} Move the leader first`;
  const signal = drain.leader ? prepare(`${move}: ${formatMoveLeader(view)}`, `${move}.`) : go(text);
  if (!isOnlyLocalMember(view, next)) return signal;
  const local = `${drain.leader ? `${move}.` : text} This monitor runs on ${next.label}`;
  return {
    ...signal,
    text: `${local}, so start it again after the boot.`,
    shorter: [`${local}.`, ...(signal.shorter ?? [])],
  };
}

const stopUntilBack = ({ label }: MemberView) => stop(`Bring ${label} back before you take another node down.`);

/** Returns undefined if the member is safe to stop. Otherwise it names every voter that the drain gate holds. */
function toBlockedSignal(view: ClusterView, drain: DrainAssessment): MaintenanceSignal | undefined {
  const { memberId, label, blockers, isTransient, secondsLeft } = drain;
  if (blockers.length === 0) return undefined;
  const ask = `Ask on a node before you reboot ${label}`;
  if (view.kubernetes) return wait(`${ask}: etcdoc check --can-drain all`, `${ask}.`);
  // The member's own blockers leave out its own problem, which can be the worst one.
  const lacksVoters = blockers[0]?.excess !== undefined;
  const brief = (lacksVoters && describeWorstVoter(view, view.members.filter(isVoter))) || drain.brief;
  const refused = listHeldVoters(view);
  const held = view.members.filter((member) => member.id === memberId || refused.includes(member));
  const names = listUnqueriedVoters(view).length > 0 ? 'all nodes' : joinLabels(held);
  const detail = secondsLeft === undefined ? `: ${brief}` : ` for another ${formatDuration(secondsLeft)}`;
  const text = `Keep ${names} up${detail}.`;
  const shorter = names.length > 'all nodes'.length ? [`Keep all nodes up${detail}.`, keepAll] : [`Keep ${names} up.`];
  return { word: isTransient || secondsLeft !== undefined ? 'WAIT' : 'STOP', answer: drain.answer, text, shorter };
}

/** Names no successor, because the best candidate changes from sample to sample. */
const formatMoveLeader = ({ connectionFlags = '' }: ClusterView): string =>
  `etcdoc move-leader ${connectionFlags}`.trimEnd();
