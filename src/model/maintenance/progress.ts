import { formatDuration, joinLabels, plural } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { formatClock, hourMs } from '../../util/time.ts';
import { timings } from '../core/timings.ts';
import { bootReportMs, getDowntimeSeconds, isMaintenanceOpen } from '../history/node-maintenance.ts';
import { sumWriteOutage } from '../history/write-availability.ts';
import { addPhase, getDoneWork, type NodeSteps } from '../view/nodes/node-phase.ts';
import { isVoter } from '../view/quorum.ts';
import { hasOnlyMetrics } from '../view/service.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** A maintenance of the members' nodes, one node at a time. Times are epoch ms. */
export type RollingMaintenance = {
  readonly since: number;
  /** Set once all voters are done, or after `idleMs` without a step. */
  readonly endedAt?: number | undefined;
  /** The latest steps, by member id. */
  readonly steps: ReadonlyMap<string, NodeSteps>;
  /** The voters that were maintained and uncordoned, and whose nodes are back. */
  readonly done: readonly MemberView[];
  /** The recommended next voter. */
  readonly next?: MemberView | undefined;
  /** Why `next` is possibly done already. */
  readonly doubt?: string | undefined;
  readonly isComplete: boolean;
  /** The steps that etcdoc did not watch. */
  readonly unseen: readonly NodeSteps[];
};

/**
 * A maintenance ends after this long without a step, and its summary is then shown for as long again. A node that
 * follows within an hour still belongs to the same maintenance.
 */
const idleMs = 15 * 60_000;

/** Returns the maintenance that is in progress or has just ended. */
export function findRecentMaintenance(view: ClusterView): RollingMaintenance | undefined {
  const voters = view.members.filter(isVoter);
  const { nodeSteps = [] } = view;
  // Ignore a cordon that was reverted before anything happened.
  const observed = nodeSteps.filter(({ phase }) => phase.kind !== 'reverted');
  const inferred = listUnseenSteps(view, voters, observed);
  const all = [...inferred, ...observed].sort((a, b) => a.seenAt - b.seenAt);
  const { steps, since, lastAt, previous } = findLastWindow(all, voters, view.at);
  const finished = voters.filter(({ id }) => isFinished(steps.get(id)));
  const done = finished.filter(({ id }) => steps.get(id)?.phase.kind === 'done');
  const isComplete = done.length === voters.length && ![...steps.values()].some(isMaintenanceOpen);
  const endsAt = isComplete ? lastAt : lastAt + idleMs;
  if (steps.size === 0 || view.at > (finished.length === voters.length ? lastAt : endsAt) + idleMs) return undefined;
  // A later node has gone down, so the next maintenance has begun.
  if (isComplete && nodeSteps.some(({ seenAt, isUnconfirmed }) => isUnconfirmed && seenAt > lastAt)) return undefined;
  // Without any cordon, the reboots of only some nodes can have been failures.
  if (observed.length === 0 && (finished.length < voters.length || voters.length === 1)) return undefined;
  // The boundary between two windows is certain only if the first was watched, and its last node is not repeated.
  const isNewWindow = previous.every((step) => observed.includes(step)) && !isRepeat(previous, steps);
  const pending = voters.filter(({ id }) => !steps.has(id));
  const { next, doubt } = pickNextVoter(view, pending, { since, steps, previous, isNewWindow });
  const unseen = inferred.filter((node) => steps.get(node.memberId) === node);
  const endedAt = view.at >= endsAt ? lastAt : undefined;
  return { since, endedAt, steps, done, next, doubt, isComplete, unseen };
}

/** `previous` has the steps of the window before this one. */
type Window = Pick<RollingMaintenance, 'since' | 'steps'> & { readonly previous: readonly NodeSteps[] };

function findLastWindow(
  all: readonly NodeSteps[],
  voters: readonly MemberView[],
  now: number,
): Window & { readonly lastAt: number } {
  const steps = new Map<string, NodeSteps>();
  let previous: readonly NodeSteps[] = [];
  let [since, lastAt] = [0, Number.NEGATIVE_INFINITY];
  for (const node of all) {
    const beganAt = node.cordonedAt ?? node.seenAt;
    if (beganAt - lastAt > hourMs || (node.seenAt > lastAt && voters.every(({ id }) => isFinished(steps.get(id))))) {
      previous = [...steps.values()];
      steps.clear();
    }
    if (steps.size === 0) since = beganAt;
    steps.set(node.memberId, node);
    const { backAt = 0, uncordonedAt = 0 } = node;
    lastAt = Math.max(lastAt, isMaintenanceOpen(node) ? now : Math.max(backAt, uncordonedAt));
  }
  return { steps, since, lastAt, previous };
}

const isRepeat = (previous: Window['previous'], steps: Window['steps']): boolean =>
  steps.size === 1 && steps.has(previous.at(-1)?.memberId ?? '');

type DoubtContext = Window & { readonly isNewWindow: boolean };

/** The node that runs etcdoc goes last, and the leader before it, so that leadership moves as little as possible. */
function pickNextVoter(
  view: ClusterView,
  pending: readonly MemberView[],
  window: DoubtContext,
): Pick<RollingMaintenance, 'next' | 'doubt'> {
  const candidates = pending.map((next) => {
    const doubt = explainPossiblyDone(view, next, window);
    const isUncertain = next.access !== 'down' && (doubt !== undefined || hasRecentStart(next, window.since));
    const rank =
      8 * Number(isOnlyLocalMember(view, next)) +
      4 * Number(isUncertain && doubt !== undefined) +
      2 * Number(isUncertain) +
      Number(next.role === 'leader');
    return { next, doubt, rank };
  });
  return candidates.sort((a, b) => a.rank - b.rank)[0] ?? {};
}

/** Returns what is known about a member that has no step in this window, if that suggests one. */
function explainPossiblyDone(view: ClusterView, member: MemberView, window: DoubtContext): string | undefined {
  const { since, steps, previous } = window;
  const last = view.nodeSteps?.findLast(({ memberId }) => memberId === member.id);
  if (last?.isUnconfirmed && last.seenAt > since - hourMs) return 'it was down, but no restart is confirmed';
  if (last && !isFinished(last) && !last.wasInterrupted && last.seenAt > since - idleMs)
    return `it was ${withoutRestart}`;
  const { startedAt, rebootedAt = 0, wasInGap } = member.unseenRestart ?? {};
  if (wasInGap && startedAt !== undefined && startedAt > since - idleMs && startedAt > (last?.uncordonedAt ?? 0))
    return `its etcd restarted at ${formatClock(startedAt)}`;
  const earlier = previous.find(({ memberId }) => memberId === member.id);
  if (earlier) return describeEarlierStep(earlier, window);
  // If every node has an earlier reboot, those belong to a maintenance that is over.
  const isUnfinished = view.members.some((other) => isVoter(other) && other.unseenRestart?.rebootedAt === undefined);
  if (isUnfinished && rebootedAt > since - hourMs) return `it was rebooted at ${formatClock(rebootedAt)}`;
  if (![...steps.values()].some(wasSeenLate) || !hasRecentStart(member, since)) return undefined;
  return startedAt === undefined ? 'its etcd reports no uptime' : `its etcd started at ${formatClock(startedAt)}`;
}

function describeEarlierStep(step: NodeSteps, { since, previous, isNewWindow }: DoubtContext): string | undefined {
  const { backAt = step.seenAt, hasRebooted } = step;
  const isRecent = !isNewWindow && (previous.at(-1)?.uncordonedAt ?? 0) > since - idleMs;
  return isRecent ? `it was ${hasRebooted ? 'rebooted' : 'maintained'} at ${formatClock(backAt)}` : undefined;
}

/** If etcdoc saw a maintenance begin, only recent reboots belong to it. Counting an unrelated one would skip a node. */
function listUnseenSteps(
  view: ClusterView,
  voters: readonly MemberView[],
  observed: readonly NodeSteps[],
): readonly NodeSteps[] {
  const inferred = inferUnseenSteps(voters, observed);
  // A maintenance takes one node at a time, and one that uses cordons uses them on every node.
  const unseen = inferred.filter(
    (step) => !wasSimultaneous(step, inferred) && !(observed.length > 0 && lackedCordon(view, step)),
  );
  const [first] = observed;
  if (first === undefined || wasSeenLate(first)) return unseen;
  const beganAt = first.cordonedAt ?? first.seenAt;
  const isContinued = unseen.some(({ seenAt }) => seenAt < beganAt && beganAt - seenAt < idleMs);
  return isContinued ? unseen : unseen.filter(({ seenAt }) => seenAt >= beganAt);
}

const wasSimultaneous = ({ memberId, seenAt }: NodeSteps, all: readonly NodeSteps[]): boolean =>
  all.some((other) => other.memberId !== memberId && Math.abs(other.seenAt - seenAt) < simultaneousBootMs);

/** The reboot of the next node cannot be over sooner than this after the previous one. */
const simultaneousBootMs = 20_000;

/** A kubelet writes its Node after a boot, so a WAL that reaches back to the boot shows any cordon. */
function lackedCordon({ past, members }: ClusterView, { memberId, seenAt }: NodeSteps): boolean {
  const name = members.find(({ id }) => id === memberId)?.sample.node?.name;
  const isCovered = (past?.writesFrom ?? Infinity) < seenAt - bootReportMs;
  return name !== undefined && isCovered && past?.cordonedNodes?.includes(name) === false;
}

/** A member that started shortly before the first known step could have been rebooted before etcdoc started. */
const hasRecentStart = ({ unseenRestart }: MemberView, since: number): boolean =>
  (unseenRestart?.startedAt ?? since) > since - hourMs;

/** Whether etcdoc runs on the host of this member, and of no other. */
export function isOnlyLocalMember({ members, writes }: ClusterView, { id }: MemberView): boolean {
  const local = members.filter(({ sample }) => sample.host !== undefined && !sample.metrics?.relay);
  return local.length <= 1 && (local[0]?.id ?? writes?.memberId) === id;
}

export function findActiveMaintenance(view: ClusterView): RollingMaintenance | undefined {
  const maintenance = findRecentMaintenance(view);
  return maintenance?.endedAt === undefined ? maintenance : undefined;
}

/** Whether the maintenance is finished, even if the node's kubelet or API server is still starting. */
const isFinished = (steps: NodeSteps | undefined): boolean => getDoneWork(steps) !== undefined;

const neededNoRestart = (steps: NodeSteps): boolean => getDoneWork(steps) === 'drain';

const withoutRestart = 'uncordoned without a restart';

/** "cp-2 was uncordoned without a restart" */
export function describeNotRestarted({ done, steps }: RollingMaintenance): string | undefined {
  const ids = [...steps.values()].filter(neededNoRestart).map(({ memberId }) => memberId);
  const members = done.filter(({ id }) => ids.includes(id));
  return members.length === 0
    ? undefined
    : `${joinLabels(members)} ${plural(members, 'was', 'were')} ${withoutRestart}`;
}

/** "All 3 nodes were rebooted in 21m; writes never stopped." Undefined unless a maintenance has just ended. */
export function summarizeEndedMaintenance(view: ClusterView): { headline: string; brief: string } | undefined {
  const maintenance = findRecentMaintenance(view);
  if (maintenance?.endedAt === undefined || [...maintenance.steps.values()].every(neededNoRestart)) return undefined;
  const { since, endedAt, unseen } = maintenance;
  // The summary would be misleading if writes have failed or a member has restarted since.
  if (sumWriteOutage(view.writeAvailability ?? [], endedAt, view.at).failedSeconds > 0) return undefined;
  if (view.members.some(({ startedAt = 0 }) => startedAt > endedAt + clockErrorMs)) return undefined;
  const brief = capitalize(describeWork(maintenance), ['etcd']);
  if (unseen.length > 0) return { headline: `${brief} since ${formatClock(since)}.`, brief };
  const seconds = Math.round((endedAt - since) / 1000);
  const duration = seconds >= 600 && seconds < 3600 ? `${Math.round(seconds / 60)}m` : formatDuration(seconds);
  return { headline: `${brief} in ${duration}; ${describeImpact(view, maintenance, endedAt)}.`, brief };
}

/** The tolerance for a start time. It varies between pages, because it is corrected for the member's clock. */
const clockErrorMs = 2000;

function describeImpact(view: ClusterView, { since, steps }: RollingMaintenance, endedAt: number): string {
  const [onlyNode] = view.quorum.voters === 1 ? steps.values() : [];
  const downSeconds = onlyNode && getDowntimeSeconds(onlyNode);
  if (downSeconds !== undefined) return `etcd was down for ${formatDuration(Math.round(downSeconds))}`;
  const { failedSeconds, unknownSeconds } = sumWriteOutage(view.writeAvailability ?? [], since, endedAt);
  if (failedSeconds > 0) return `writes stopped for ${formatDuration(failedSeconds)}`;
  const includedLeader = [...steps.values()].some((node) => node.wasLeader);
  if (unknownSeconds > (includedLeader ? timings.failoverSeconds : 0)) return 'etcdoc did not see all of it';
  if (hasOnlyMetrics(view)) return 'no write outage was seen';
  return `writes ${includedLeader ? 'paused only for leader elections' : 'never stopped'}`;
}

/** "all 3 nodes were rebooted" */
export function describeWork({ steps, isComplete }: RollingMaintenance): string {
  const nodes = [...steps.values()];
  const count = `${isComplete && nodes.length > 1 ? 'all ' : ''}${plural(nodes, '# node')}`;
  const subject = `${count} ${plural(nodes, 'was', 'were')}`;
  if (nodes.every(({ isUpgrade }) => isUpgrade)) return `${subject} upgraded`;
  if (nodes.every(({ hasRebooted }) => hasRebooted)) return `${subject} rebooted`;
  return nodes.every(({ backAt }) => backAt !== undefined) ? `etcd restarted on ${count}` : `${subject} maintained`;
}

/** Whether the node went down before etcdoc saw its cordon. That is normal after the reboot of etcdoc's own node. */
const wasSeenLate = ({ seenAt, backAt = seenAt, wasAlreadyDown }: NodeSteps): boolean =>
  wasAlreadyDown === true || backAt < seenAt;

/** Returns a finished step for each reboot that etcdoc did not watch, oldest first. */
function inferUnseenSteps(voters: readonly MemberView[], observed: readonly NodeSteps[]): NodeSteps[] {
  const [first] = observed;
  const lateStep = first && wasSeenLate(first) ? first : undefined;
  const steps = voters.flatMap((member) => {
    const { id: memberId, label, unseenRestart: { rebootedAt, previousRebootAt, startedAt = 0 } = {} } = member;
    const last = rebootedAt ?? (lateStep && findRollingRestart(member, voters, lateStep));
    return [previousRebootAt, last].flatMap((at) => {
      if (at === undefined || observed.some((step) => step.memberId === memberId && covers(step, at))) return [];
      // The kubelet can report the boot before it starts etcd.
      const backAt = at === last && startedAt <= at + timings.rebootSeconds * 1000 ? Math.max(at, startedAt) : at;
      const hasRebooted = rebootedAt === undefined ? undefined : true;
      return addPhase({ memberId, node: label, seenAt: at, backAt, uncordonedAt: backAt, hasRebooted }, member);
    });
  });
  return steps.sort((a, b) => a.seenAt - b.seenAt);
}

/** Whether a restart at this time belongs to a maintenance whose cordon was seen. */
function covers(step: NodeSteps, at: number): boolean {
  const { seenAt, cordonedAt = wasSeenLate(step) ? -Infinity : seenAt, uncordonedAt = Infinity } = step;
  return at >= cordonedAt && at <= uncordonedAt + bootReportMs;
}

/** A start of etcd is weaker evidence than a reboot event, so it counts only if it fits a rolling maintenance. */
function findRollingRestart(member: MemberView, voters: readonly MemberView[], { seenAt, memberId }: NodeSteps) {
  if (member.id === memberId) return undefined;
  const { startedAt = seenAt } = member.unseenRestart ?? {};
  const others = voters.filter((other) => other !== member);
  // Members that start together were created or lost power. Each step of a maintenance waits for the previous one.
  const hasOwnTurn = others.every(
    ({ unseenRestart }) => Math.abs((unseenRestart?.startedAt ?? 0) - startedAt) > timings.minVoterUptimeSeconds * 1000,
  );
  // If other nodes have reboot events, a reboot of this one would have left an event too.
  const lacksEvent = startedAt > seenAt - hourMs && others.some(({ sample }) => sample.node?.rebootedAt !== undefined);
  return startedAt < seenAt && hasOwnTurn && !lacksEvent ? startedAt : undefined;
}
