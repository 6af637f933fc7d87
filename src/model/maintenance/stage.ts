import { formatDuration, formatInteger, joinLabels, joinNames, plural } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { hourMs } from '../../util/time.ts';
import { formatStep, isPresent } from '../core/step.ts';
import { getDowntimeSeconds, isMaintenanceOpen, type NodeMaintenance } from '../history/node-maintenance.ts';
import { hasResponded, isReconnecting } from '../sample/access.ts';
import type { PodScanSample } from '../sample/kubernetes-sample.ts';
import { isUnavailable } from '../view/members/member-state.ts';
import { getDoneWork, type NodeSteps } from '../view/nodes/node-phase.ts';
import { describeShortfall, isOverdue, type NodeShortfall } from '../view/nodes/node-return.ts';
import { findStartTime, formatRebootDowntime, formatRebootProgress, isRebooting } from '../view/nodes/reboots.ts';
import { isVoter, listMissingVoters } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { type DrainAssessment, formatLeaderHint, getDrain, sortWorstFirst } from './can-drain.ts';
import { findCordonConflict, listPlannedAbsences } from './cordons.ts';
import { listGateProblems } from './gates.ts';
import { describeLock } from './lock.ts';
import {
  describeNotRestarted,
  describeWork,
  findActiveMaintenance,
  findCompletedMaintenance,
  findLockHolder,
  isOnlyLocalMember,
  type RollingMaintenance,
} from './progress.ts';
import {
  confirmGo,
  fixFirst,
  formatMoveLeader,
  instructOnNode,
  keepOthersUntil,
  listKeepOthersForms,
  type MaintenanceSignal,
  signals,
  toBlockedSignal,
} from './signal.ts';

const { go, prepare, wait, unknown, stop } = signals;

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
  if (view.alarms.length > 0) return { ...stage, goOn: stop(fixFirst) };
  return stage.goOn.word === 'GO' ? { ...stage, goOn: confirmGo(view, stage.goOn) } : stage;
}

/** Returns undefined unless every node was seen to be done a moment ago, and nothing else is in progress. */
export function deriveEndSignal(view: ClusterView): MaintenanceSignal | undefined {
  const maintenance = findCompletedMaintenance(view);
  if (maintenance === undefined || maintenance.done.length < 2) return undefined;
  const hasOperation = listGateProblems(view, 'drain').some(({ id }) => ['lock', 'defrag', 'snapshot'].includes(id));
  if (hasOperation || view.versions.length > 1 || !view.members.every(isVoter)) return undefined;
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
  const [maintenance, holder] = [findActiveMaintenance(view), findLockHolder(view)];
  if (maintenance === undefined) return holder && describeLockHolder(view, holder, []);
  const conflict = view.quorum.state === 'ok' ? findCordonConflict(view) : undefined;
  if (conflict) return { headline: `${conflict.text}.`, goOn: stop(conflict.remedy) };
  const nodes = view.members.flatMap((member) => {
    const steps = maintenance.steps.get(member.id);
    return steps ? [{ view, member, steps }] : [];
  });
  const rank = ({ steps }: NodeContext) => (steps.phase.kind === 'down' ? 0 : 2 - Number(isMaintenanceOpen(steps)));
  const [stage] = nodes.sort((a, b) => rank(a) - rank(b)).flatMap((node) => describeNode(node) ?? []);
  return (
    stage ?? (holder ? describeLockHolder(view, holder, maintenance.done) : describeBetweenNodes(view, maintenance))
  );
}

type NodeContext = { readonly view: ClusterView; readonly member: MemberView; readonly steps: NodeSteps };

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
      return { headline: `${label} is being upgraded.`, goOn: awaitUpgrade(view, member) };
    case 'down':
      return describeWhileDown(context, steps.phase.hasPodsLeft);
    case 'unconfirmed':
      return describeDoubt(context, `${label} responds again`, 'no restart is confirmed');
    case 'etcd-restarted':
      return describeDoubt(context, `etcd restarted on ${label}`, 'the node has not reported a reboot');
    case 'not-back':
      return describeNotBack(view, member, steps.phase.shortfall, { hasRestarted: steps.backAt !== undefined });
    case 'back':
      return describeAfterReboot(context);
    case 'done':
    case 'reverted':
      return undefined;
  }
}

/** An upgrade job uncordons the node itself. */
const awaitUpgrade = (view: ClusterView, member: MemberView): MaintenanceSignal =>
  member.sample.node?.isUpgrading
    ? keepOthersUntil(view, member, 'is upgraded')
    : instructOnNode(view, member, `Uncordon ${member.label} when its upgrade is done.`);

const describeOwnNode = (view: ClusterView, member: MemberView): string | undefined =>
  isOnlyLocalMember(view, member) ? `This monitor runs on ${member.label} and will stop with it.` : undefined;

function describeDrained({ view, member, steps }: NodeContext): MaintenanceStage {
  const { label } = member;
  const blocked = toBlockedSignal(view, getDrain(view, member));
  const goOn = blocked ?? { ...adviseReboot(view, member, steps), approved: [member] };
  return { headline: `${label} is drained.`, detail: describeOwnNode(view, member), goOn };
}

/** After this long without an eviction, a drain has ended early or needs help. */
const stalledDrainMs = 60_000;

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
  const advice =
    view.at - (evictedAt ?? 0) < stalledDrainMs
      ? wait(`Keep all nodes up until ${label} is drained.`, 'Keep all nodes up.')
      : instructOnNode(
          view,
          member,
          `${evictedAt === undefined ? 'Drain' : 'Finish the drain of'} ${label} before any reboot.`,
        );
  const blocked = toBlockedSignal(view, drain);
  return {
    headline: `${state}: ${left}.`,
    brief: state,
    detail: [names, scan, detail ?? eviction].filter(Boolean).join(' '),
    // The end of the drain does not lift a refusal.
    goOn: blocked?.answer === 'no' ? blocked : advice,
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
    return unknown(
      `${reboot} the drain has finished. Ask on a node first: etcdoc check --can-drain all`,
      `${reboot} the drain has finished. Ask on a node.`,
      `${reboot} the drain.`,
    );
  // A countdown would suggest that the node is safe to reboot when it ends.
  const blocked = drain.secondsLeft === undefined ? toBlockedSignal(view, drain) : undefined;
  return blocked ?? instructOnNode(view, member, `${reboot} kubectl drain has finished.`, `${reboot} the drain.`);
}

function adviseReboot(view: ClusterView, member: MemberView, steps: NodeMaintenance): MaintenanceSignal {
  const { label, role } = member;
  const uptime = view.at - (findStartTime(member) ?? 0);
  // A cordon without a time can be older than the member's process, so the operator gets the uptime.
  const isRecent = steps.cordonedAt === undefined && uptime < hourMs;
  const reboot = isRecent
    ? `Safe to reboot ${label}. It has been up for ${formatDuration(Math.round(uptime / 1000))}.`
    : `Reboot ${label} now.`;
  const moveFirst = `Move the leader, then reboot ${label}`;
  return role === 'leader' ? prepare(`${moveFirst}: ${formatMoveLeader(view)}`, `${moveFirst}.`) : go(reboot);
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
    goOn: instructOnNode(view, member, `Uncordon ${label} when its maintenance is done.`),
  };
}

function describeNotBack(
  view: ClusterView,
  member: MemberView,
  shortfall: NodeShortfall,
  { hasRestarted }: { readonly hasRestarted: boolean },
): MaintenanceStage {
  const named = describeShortfall(shortfall, member.label);
  const keep = listKeepOthersForms(view, member);
  const [text = `Fix ${member.label} first.`, ...shorter] = [
    ...keep.map((form) => `${form}: ${named}.`),
    ...keep.map((form) => `${form}.`),
  ];
  const isRunning = hasResponded(member.sample) || isReconnecting(member.sample);
  const etcd = `etcd is ${hasRestarted ? 'back' : 'running'} on ${member.label}`;
  return {
    headline: isRunning ? `${etcd}, but ${describeShortfall(shortfall)}.` : `${capitalize(named)}.`,
    brief: capitalize(named),
    goOn: isOverdue(shortfall) ? { word: 'STOP', text, shorter } : keepOthersUntil(view, member, 'is fully back'),
  };
}

function describeAfterReboot({ view, member, steps }: NodeContext): MaintenanceStage {
  const { label } = member;
  const downSeconds = getDowntimeSeconds(steps);
  const back = `${label} is back${downSeconds === undefined ? '' : ` after ${formatDuration(Math.round(downSeconds))}`}`;
  if (steps.isUpgrade) return { headline: `${back}.`, goOn: awaitUpgrade(view, member) };
  const [failed] = listMissingVoters(view);
  return {
    headline: `${back} and can be uncordoned.`,
    brief: `${label} can be uncordoned`,
    goOn: failed ? stopUntilBack(view, failed) : instructOnNode(view, member, `Uncordon ${label}.`),
  };
}

/** The lock announces a restart like a cordon does, but says nothing about a drain. */
function describeLockHolder(view: ClusterView, member: MemberView, done: readonly MemberView[]): MaintenanceStage {
  const { label, lockedStop, shortfall } = member;
  const { lock, hasRestarted } = view.lockProgress ?? {};
  if (lockedStop && isRebooting(view, member))
    return {
      headline: `${label} has been down as planned ${formatRebootDowntime(view, lockedStop)}.`,
      goOn: keepOthersUntil(view, member, 'is back'),
    };
  if (isUnavailable(member)) return { headline: `${label} is down.`, goOn: stopUntilBack(view, member) };
  if (shortfall && hasRestarted) return describeNotBack(view, member, shortfall, { hasRestarted });
  if (hasRestarted) return { headline: `${label} is back.`, goOn: assessNextNodes(view, [...done, member]) };
  return {
    headline: `${label} holds the maintenance lock.`,
    detail: lock && capitalize(formatStep(describeLock(lock, view).release)),
    goOn: toBlockedSignal(view, getDrain(view, member)) ?? adviseNextNodes(view, [member]),
  };
}

function describeBetweenNodes(view: ClusterView, maintenance: RollingMaintenance): MaintenanceStage {
  const { done, steps } = maintenance;
  const notRestarted = describeNotRestarted(maintenance);
  const restarted = done.filter(({ id }) => getDoneWork(steps.get(id)) !== 'drain');
  const notRebooted = done.filter(({ id }) => getDoneWork(steps.get(id)) === 'etcd-restart');
  const finished = restarted.length > 0 && `${joinLabels(restarted)} ${plural(restarted, 'is', 'are')} done`;
  const doubt = notRebooted.length > 0 && `etcd restarted on ${joinLabels(notRebooted)}, but no reboot was reported`;
  const [first = 'No node is cordoned', ...details] = [finished, notRestarted, doubt].filter(isPresent);
  return {
    headline: `${first}.`,
    detail: details.length === 0 ? undefined : `${details.join('; ')}.`,
    goOn: assessNextNodes(view, done),
  };
}

/** Gives the gate's answer for the other voters. Some can be done too, if that happened before the history began. */
function assessNextNodes(view: ClusterView, done: readonly MemberView[]): MaintenanceSignal {
  const voters = view.members.filter(isVoter);
  const left = voters.filter((member) => !done.includes(member));
  const candidates = left.length > 0 ? left : voters;
  const down = candidates.find(isUnavailable);
  if (down) return stopUntilBack(view, down);
  const allowed = candidates.filter((member) => getDrain(view, member).blockers.length === 0);
  const [worst] = sortWorstFirst(candidates.map((member) => getDrain(view, member)));
  return (allowed.length === 0 && worst && toBlockedSignal(view, worst)) || adviseNextNodes(view, allowed);
}

function adviseNextNodes(view: ClusterView, allowed: readonly MemberView[]): MaintenanceSignal {
  const followers = allowed.filter(({ role }) => role !== 'leader');
  if (followers.length === 0) {
    const move = `Move the leader before you take down ${joinLabels(allowed)}`;
    return {
      ...prepare(
        `${move}: ${formatMoveLeader(view)}`,
        `${move}.`,
        `Move the leader off ${joinLabels(allowed)}.`,
        'Move the leader first.',
      ),
      approved: allowed,
    };
  }
  const text = `Safe to take down ${joinLabels(followers, 'or')}.`;
  const hint = formatLeaderHint(allowed.map((member) => getDrain(view, member)));
  return { ...go(text + hint, text, `${followers[0]?.label} can go next.`), approved: followers };
}

/** A member that reboots as planned returns by itself, so the voters that have failed beside it come first. */
function stopUntilBack(view: ClusterView, member: MemberView): MaintenanceSignal {
  const planned = listPlannedAbsences(view);
  const failed = listMissingVoters(view).filter((voter) => !planned.includes(voter));
  return stop(
    `Bring ${joinLabels(planned.includes(member) && failed.length > 0 ? failed : [member])} back before you take another node down.`,
  );
}
