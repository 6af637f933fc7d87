import { formatInteger } from '../../util/format.ts';
import { listReachableMembers } from '../maintenance/peer-links.ts';
import { pickSuccessor } from '../maintenance/successor.ts';
import { explainIneligibility, isCaughtUp } from '../maintenance/voter-problems.ts';
import { findDenialReason } from '../sample/connection-errors.ts';
import { isAlarmActive } from '../view/alarms.ts';
import { isCallable } from '../view/members/members.ts';
import { formatSlowness } from '../view/members/slowness.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import {
  type ActionPlan,
  confirmCluster,
  confirmMember,
  type NoPlan,
  refuseAction,
  skipAction,
  toNoPlan,
} from './plan.ts';
import {
  checkChange,
  checkTransfer,
  findLeaderBlocker,
  findTransferObstacle,
  reportNoResponse,
  toNamedMember,
} from './preconditions.ts';
import { compactionCaution, describeCompactTarget } from './steps.ts';

/** Moves the leader to `target`, which defaults to the healthiest follower. */
export function planMoveLeader(view: ClusterView, target: MemberView | undefined): ActionPlan | NoPlan {
  // The target is checked separately below, for a more specific message.
  const guard = checkTransfer(view, target);
  if (guard.kind !== 'passed') return toNoPlan(guard);
  if (isAlarmActive(view, 'NOSPACE'))
    return refuseAction('the NOSPACE alarm is active, and moving the leader does not clear it', {
      where: 'to clear it (this moves the leader if needed)',
      command: 'etcdoc rescue nospace',
    });
  const leader = view.members.find(({ id }) => id === view.leader.id);
  if (leader === undefined) return refuseAction('the leader is not among the queried members', 'remove --no-expand');
  if (view.members.filter(isVoter).length === 1) return refuseAction(`${leader.label} is the only voter`);
  if (target?.id === leader.id) return skipAction(`${leader.label} is already the leader`);
  const obstacle = findTransferObstacle(view);
  if (obstacle !== undefined) return obstacle;
  const to = target ?? pickSuccessor(view);
  if (to === undefined) return refuseAction('no other voter is caught up', 'run etcdoc check');
  const problem = findLeaderBlocker(to, view);
  if (problem !== undefined)
    return refuseAction(problem, 'name another voter, or omit the name to use the healthiest follower');
  return {
    action: 'move-leader',
    title: `move the leader from ${leader.label} to ${to.label}`,
    steps: [{ kind: 'move-leader', from: toNamedMember(leader), to: toNamedMember(to) }],
    cautions: [
      'Writes pause for a few milliseconds, and in-flight writes can fail.',
      ...listPartitionCautions(to, view),
      ...listSlownessCautions(to),
    ],
    confirm: confirmMember(to),
  };
}

/** Writes through the other members do not wait for the leader's backend. */
function listSlownessCautions({ label, slowness, reads }: MemberView): string[] {
  const isOnWritePath = slowness !== undefined && slowness.metric !== 'backendCommitP99';
  const effect = isOnWritePath ? ' and would slow down every write as the leader' : '';
  if (slowness) return [`${label} is slow (${formatSlowness(slowness)})${effect}.`];
  return reads === 'slow' || reads === 'late'
    ? [`${label} serves reads slowly, and as the leader it could slow down all members.`]
    : [];
}

function listPartitionCautions(to: MemberView, view: ClusterView): string[] {
  const voters = view.members.filter(isVoter);
  const reached = listReachableMembers(to, voters, view);
  return voters
    .filter((voter) => !reached.includes(voter))
    .map(({ label }) => `${label} and ${to.label} cannot reach each other, so ${label} would have no leader.`);
}

/** `revision` is the oldest revision to keep, and defaults to the latest. */
export function planCompaction(view: ClusterView, revision: bigint | undefined): ActionPlan | NoPlan {
  const guard = checkChange(view);
  if (guard.kind !== 'passed') return toNoPlan(guard);
  const { revision: latest = 0n, compactRevision = 0 } = view;
  if (revision !== undefined && revision > latest)
    return refuseAction(
      `revision ${formatInteger(revision)} does not exist yet: the latest is ${formatInteger(latest)}`,
    );
  if ((revision ?? latest) <= compactRevision)
    return skipAction(`the history is already compacted to revision ${formatInteger(compactRevision)}`);
  return {
    action: 'compact',
    title: describeCompactTarget(revision),
    steps: [{ kind: 'compact', revision }],
    cautions: [
      compactionCaution,
      'The database files do not shrink. etcd reuses the space, or etcdoc defrag frees it.',
    ],
    confirm: confirmCluster(view),
  };
}

/** Prefers a healthy follower. Works without quorum, and writes to standard output if there is no `file`. */
export function planSnapshot(view: ClusterView, file: string | undefined, overwrite: boolean): ActionPlan | NoPlan {
  const candidates = view.members.filter(
    (member) => isCallable(member) && (member.role === 'follower' || member.role === 'leader'),
  );
  const rank = (member: MemberView) =>
    (explainIneligibility(member) === undefined ? 0 : 8) +
    (member.reads === 'served' ? 0 : 4) +
    (isCaughtUp(member) ? 0 : 2) +
    (member.role === 'leader' ? 1 : 0);
  const [source, ...others] = candidates.toSorted((a, b) => rank(a) - rank(b));
  if (source === undefined) {
    if (findDenialReason(view) === undefined && view.members.some(isCallable))
      return refuseAction('only learners are reachable, and they do not serve snapshots');
    return reportNoResponse(view);
  }
  return {
    action: 'snapshot',
    title: `take a snapshot of ${source.label}`,
    steps: [
      {
        kind: 'snapshot',
        member: toNamedMember(source),
        fallbacks: others.map(toNamedMember),
        file,
        overwrite,
        bytes: source.readings.dbSizeBytes.value,
      },
    ],
    cautions:
      others.length === 0 ? [] : [`If ${source.label} is behind or holds different data, another member is used.`],
  };
}
