import { formatDuration, formatInteger, joinLabels, joinNames, plural } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { formatClock, hourMs } from '../../util/time.ts';
import { isPresent } from '../core/step.ts';
import { getDowntimeSeconds, type NodeMaintenance } from '../history/node-maintenance.ts';
import { hasResponded, isReconnecting } from '../sample/access.ts';
import type { PodScanSample } from '../sample/kubernetes-sample.ts';
import { isUnavailable } from '../view/members/member-state.ts';
import { getDoneWork, type NodeSteps } from '../view/nodes/node-phase.ts';
import { describeShortfall, isOverdue, type NodeShortfall } from '../view/nodes/node-return.ts';
import { findOpenMaintenance, formatRebootDowntime, formatRebootProgress, isRebooting } from '../view/nodes/reboots.ts';
import { listMissingVoters } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { type DrainAssessment, getDrain } from './can-drain.ts';
import { findCordonConflict, listPlannedAbsences } from './cordons.ts';
import {
  describeNotRestarted,
  describeWork,
  findActiveMaintenance,
  findRecentMaintenance,
  isOnlyLocalMember,
  type RollingMaintenance,
} from './progress.ts';
import {
  confirmGo,
  fixFirst,
  formatMoveLeader,
  keepOthersUntil,
  listKeepOthersForms,
  type MaintenanceSignal,
  signals,
  toBlockedSignal,
  waitOnNode,
} from './signal.ts';

const { go, prepare, wait, stop } = signals;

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

/** Returns undefined unless the last of several nodes was finished a short time ago. */
export function deriveEndSignal(view: ClusterView): MaintenanceSignal | undefined {
  const maintenance = findRecentMaintenance(view);
  if (!maintenance?.isComplete || maintenance.done.length < 2) return undefined;
  const notRestarted = describeNotRestarted(maintenance);
  if (notRestarted)
    return {
      word: 'DONE',
      text: `No node is left, but ${notRestarted}.`,
      shorter: [`${notRestarted}.`, 'Not all nodes were restarted.'],
    };
  return {
    word: 'DONE',
    text: `Nothing is left to do: ${describeWork(maintenance)}.`,
    shorter: ['Nothing is left to do.'],
  };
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
  const current = inProgress.find(({ steps }) => steps.phase.kind === 'down') ?? inProgress[0];
  if (current === undefined) return describeBetweenNodes(view, maintenance);
  return describeNode({ view, next: maintenance.next, ...current });
}

type NodeContext = {
  readonly view: ClusterView;
  readonly member: MemberView;
  readonly steps: NodeSteps;
  readonly next: MemberView | undefined;
};

/** Returns undefined if the node needs nothing more. */
function describeNode(context: NodeContext): MaintenanceStage | undefined {
  const { view, member, steps } = context;
  const { label } = member;
  switch (steps.phase.kind) {
    case 'draining':
      return describeDrain(context);
    case 'drained':
      return describeDrained(context);
    case 'upgrading':
      return { headline: `${label} is being upgraded.`, goOn: keepOthersUntil(view, member, 'is uncordoned') };
    case 'down':
      return describeWhileDown(context, steps.phase.hasPodsLeft);
    case 'unconfirmed':
      return describeDoubt(context, `${label} responds again`, 'no restart is confirmed');
    case 'etcd-restarted':
      return describeDoubt(context, `etcd restarted on ${label}`, 'the node has not reported a reboot');
    case 'not-back':
      return describeNotBack(context, steps.phase.shortfall);
    case 'back':
      return describeAfterReboot(context);
    case 'done':
    case 'reverted':
      return undefined;
  }
}

const describeOwnNode = (view: ClusterView, member: MemberView): string | undefined =>
  isOnlyLocalMember(view, member) ? `This monitor runs on ${member.label} and will stop with it.` : undefined;

function describeDrained({ view, member, steps }: NodeContext): MaintenanceStage {
  const { label } = member;
  const blocked = toBlockedSignal(view, getDrain(view, member));
  const goOn = blocked ?? { ...adviseReboot(view, member, steps), approved: label };
  return { headline: `${label} is drained.`, detail: describeOwnNode(view, member), goOn };
}

function describeDrain({ view, member }: NodeContext): MaintenanceStage {
  const { label } = member;
  const { podsLeft = 0, hasAllPods, lastPods = [], evictedAt, podScan } = member.sample.node ?? {};
  const drain = getDrain(view, member);
  const detail = describeOwnNode(view, member);
  const state = `${label} is ${evictedAt === undefined ? 'cordoned' : 'being drained'}`;
  const eviction =
    evictedAt && `The last eviction was ${formatDuration(Math.max(0, Math.round((view.at - evictedAt) / 1000)))} ago.`;
  const scan = podScan && describePodScan(podScan);
  if (podsLeft === 0)
    return {
      headline: `${state}; pods left: unknown.`,
      detail: [scan, detail ?? eviction].filter(Boolean).join(' ') || undefined,
      goOn: waitForDrain(view, member, drain),
    };
  const left = `${hasAllPods ? '' : 'at least '}${plural(podsLeft, '# pod is', '# pods are')} left`;
  // Pod names are too long for the headline.
  const names = lastPods.length > 0 && `Still on the node: ${joinNames(lastPods)}.`;
  const advice = evictedAt === undefined ? `Drain ${label} before any reboot.` : `Do not reboot ${label} yet.`;
  const blocked = toBlockedSignal(view, drain);
  return {
    headline: `${state}: ${left}.`,
    brief: state,
    detail: [names, scan, detail ?? eviction].filter(Boolean).join(' '),
    // The end of the drain does not lift a refusal.
    goOn: blocked?.answer === 'no' ? blocked : waitOnNode(view, member, advice),
  };
}

function describePodScan({ read, total, pause, problem }: PodScanSample): string {
  if (problem !== undefined) return `Its pods cannot be counted: ${problem}.`;
  // Pods that were created during the scan are read too.
  const progress = total === undefined ? '' : ` at ${Math.min(99, Math.floor((100 * read) / (total || 1)))}%`;
  if (pause !== undefined) return `The pod count is paused${progress}: ${pause}.`;
  return total === undefined ? 'Counting pods.' : `The count of all ${formatInteger(total)} pods is${progress}.`;
}

function waitForDrain(view: ClusterView, member: MemberView, drain: DrainAssessment): MaintenanceSignal {
  const reboot = `Reboot ${member.label} only after`;
  if (view.kubernetes)
    return wait(
      `${reboot} the drain has finished. Ask on a node first: etcdoc check --can-drain all`,
      `${reboot} the drain has finished. Ask on a node.`,
      `${reboot} the drain.`,
    );
  // A countdown would suggest that the node is safe to reboot when it ends.
  const blocked = drain.secondsLeft === undefined ? toBlockedSignal(view, drain) : undefined;
  return blocked ?? waitOnNode(view, member, `${reboot} kubectl drain has finished.`, `${reboot} the drain.`);
}

function adviseReboot(view: ClusterView, member: MemberView, steps: NodeMaintenance): MaintenanceSignal {
  const { label, role, unseenRestart: { startedAt = view.at } = {} } = member;
  // A cordon that etcdoc did not see can be older than the member's process.
  const { seenAt, cordonedAt = seenAt - hourMs } = steps;
  if (cordonedAt < seenAt && startedAt > cordonedAt)
    return waitOnNode(view, member, `Reboot ${label} only if that is not done yet.`);
  const moveFirst = `Move the leader, then reboot ${label}`;
  return role === 'leader'
    ? prepare(`${moveFirst}: ${formatMoveLeader(view)}`, `${moveFirst}.`)
    : go(`Reboot ${label} now.`);
}

function describeWhileDown({ view, member, steps }: NodeContext, hasPodsLeft: boolean): MaintenanceStage {
  const { label } = member;
  if (!isRebooting(view, member)) return { headline: `${label} is down.`, goOn: stopUntilBack(view, member) };
  // If the cluster tolerates another failure, the drain gate does not require the minute of uptime.
  const until = view.quorum.voters - 1 > view.quorum.needed ? 'is back and uncordoned' : 'has been back for 1 minute';
  if (hasPodsLeft) {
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
function describeDoubt({ view, member }: NodeContext, brief: string, doubt: string): MaintenanceStage {
  const { label } = member;
  return {
    headline: `${brief}, but ${doubt}.`,
    brief,
    goOn: waitOnNode(view, member, `Uncordon ${label} when its maintenance is done.`),
  };
}

function describeNotBack({ view, member, steps }: NodeContext, shortfall: NodeShortfall): MaintenanceStage {
  const named = describeShortfall(shortfall, member.label);
  const keep = listKeepOthersForms(view, member);
  const [text = `Fix ${member.label} first.`, ...shorter] = [
    ...keep.map((form) => `${form}: ${named}.`),
    ...keep.map((form) => `${form}.`),
  ];
  const isRunning = hasResponded(member.sample) || isReconnecting(member.sample);
  const etcd = `etcd is ${steps.backAt === undefined ? 'running' : 'back'} on ${member.label}`;
  return {
    headline: isRunning ? `${etcd}, but ${describeShortfall(shortfall)}.` : `${capitalize(named)}.`,
    brief: capitalize(named),
    goOn: isOverdue(shortfall) ? { word: 'STOP', text, shorter } : keepOthersUntil(view, member, 'is fully back'),
  };
}

function describeAfterReboot({ view, member, steps, next }: NodeContext): MaintenanceStage {
  const { label } = member;
  const downSeconds = getDowntimeSeconds(steps);
  const back = `${label} is back${downSeconds === undefined ? '' : ` after ${formatDuration(Math.round(downSeconds))}`}`;
  if (steps.isUpgrade) return { headline: `${back}.`, goOn: keepOthersUntil(view, member, 'is uncordoned') };
  // The headline is not an instruction, because the line below it can say WAIT for the next node.
  const headline = `${back} and can be uncordoned.`;
  const brief = `${label} can be uncordoned`;
  const blockers = next === undefined ? [] : getDrain(view, next).blockers;
  if (view.kubernetes || (blockers.length === 1 && blockers[0]?.id === 'still-cordoned'))
    return { headline, brief, goOn: waitOnNode(view, member, `Uncordon ${label}.`) };
  if (next !== undefined) return { headline, brief, goOn: assessNextNode(view, next) };
  const { healthy, needed, voters } = view.quorum;
  if (healthy < voters && healthy <= needed) return { headline, goOn: stop(fixFirst) };
  return { headline, goOn: prepare(`Uncordon ${label}${voters > 1 ? '. It is the last node' : ''}.`) };
}

function describeBetweenNodes(view: ClusterView, maintenance: RollingMaintenance): MaintenanceStage | undefined {
  const { done, next, steps, doubt, unseen } = maintenance;
  for (const member of view.members) {
    const own = steps.get(member.id);
    const stage = own && describeNode({ view, member, steps: own, next });
    if (stage !== undefined) return stage;
  }
  if (next === undefined) return undefined;
  const notRestarted = describeNotRestarted(maintenance);
  const count = `${doubt ? 'At least ' : ''}${done.length} of ${view.quorum.voters} nodes ${plural(done, 'is', 'are')} done.`;
  // The operator can also have given up after the first cordon.
  const isOnlyStep = notRestarted !== undefined && done.length === 1;
  const headline = isOnlyStep ? `${notRestarted}.` : count;
  const notRebooted = done.filter(({ id }) => getDoneWork(steps.get(id)) === 'etcd-restart');
  const known = [
    notRebooted.length > 0 && `etcd restarted on ${joinLabels(notRebooted)}, but no reboot was reported`,
    !isOnlyStep && notRestarted,
    ...unseen.map(
      ({ node, hasRebooted, seenAt }) =>
        `${node} was ${hasRebooted ? 'rebooted' : 'restarted'} at ${formatClock(seenAt)}`,
    ),
  ].filter(isPresent);
  const detail = known.length === 0 ? undefined : `${known.join('; ')}.`;
  const goOn = assessNextNode(view, next);
  if (doubt === undefined || (goOn.word !== 'GO' && !view.kubernetes)) return { headline, detail, goOn };
  const advice = `Check whether ${next.label} is done`;
  return { headline, detail, goOn: wait(`${advice}: ${doubt}.`, `${advice}.`) };
}

function assessNextNode(view: ClusterView, next: MemberView): MaintenanceSignal {
  if (isUnavailable(next)) return stopUntilBack(view, next);
  const drain = getDrain(view, next);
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

/** A member that reboots as planned returns by itself, so the voters that have failed beside it come first. */
function stopUntilBack(view: ClusterView, member: MemberView): MaintenanceSignal {
  const planned = listPlannedAbsences(view);
  const failed = listMissingVoters(view).filter((voter) => !planned.includes(voter));
  return stop(
    `Bring ${joinLabels(planned.includes(member) && failed.length > 0 ? failed : [member])} back before you take another node down.`,
  );
}
