import { formatInteger } from '../basics/format.ts';
import { reachedBy } from '../maintenance/peer-links.ts';
import { pickSuccessor } from '../maintenance/successor.ts';
import { isInStep, whyUnfit } from '../maintenance/voter-problems.ts';
import { whyRefused } from '../sample/refusal.ts';
import { isOn } from '../view/alarms.ts';
import { hasIssue } from '../view/member-state.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { named, nobodyTells, whyNotLeader, whyNotNow } from './members.ts';
import { type ActionPlan, confirmCluster, confirmMember, type NoPlan, nothingToDo, refused } from './plan.ts';

/** Moves the leader to `target`, which defaults to the healthiest follower. */
export function planMoveLeader(view: ClusterView, target: MemberView | undefined): ActionPlan | NoPlan {
  // The target is checked separately below, for a more specific message.
  const blocker = whyNotNow(view, target);
  if (blocker !== undefined) return blocker;
  if (isOn(view, 'NOSPACE'))
    return refused('the NOSPACE alarm is active, and moving the leader does not clear it', {
      where: 'to clear it (this moves the leader if needed)',
      command: 'etcdoc rescue nospace',
    });
  const leader = view.members.find(({ id }) => id === view.leader.id);
  if (leader === undefined) return refused('the leader is not among the queried members', 'remove --no-expand');
  if (view.members.filter(isVoter).length === 1) return refused(`${leader.label} is the only voter`);
  if (target?.id === leader.id) return nothingToDo(`${leader.label} is already the leader`);
  const to = target ?? pickSuccessor(view);
  if (to === undefined) return refused('no other voter is caught up', 'run etcdoc check');
  const problem = whyNotLeader(to, view);
  if (problem !== undefined)
    return refused(problem, 'name another voter, or omit the name to use the healthiest follower');
  return {
    action: 'move-leader',
    title: `move the leader from ${leader.label} to ${to.label}`,
    steps: [{ kind: 'move-leader', from: named(leader), to: named(to) }],
    cautions: [
      'Writes pause for a few milliseconds, and in-flight writes can fail.',
      ...listPartitionCautions(to, view),
      ...(hasIssue(to, 'slow') ? [`${to.label} has a slow disk and would slow down every write as the leader.`] : []),
    ],
    confirm: confirmMember(to),
  };
}

function listPartitionCautions(to: MemberView, view: ClusterView): string[] {
  const voters = view.members.filter(isVoter);
  const reached = reachedBy(to, voters, view);
  return voters
    .filter((voter) => !reached.includes(voter))
    .map(({ label }) => `${label} and ${to.label} cannot reach each other, so ${label} would have no leader.`);
}

/** `revision` is the oldest revision to keep, and defaults to the latest. */
export function planCompaction(view: ClusterView, revision: bigint | undefined): ActionPlan | NoPlan {
  const blocker = whyNotNow(view);
  if (blocker !== undefined) return blocker;
  const { revision: latest = 0n, compactRevision = 0 } = view;
  if (revision !== undefined && revision > latest)
    return refused(`revision ${formatInteger(revision)} does not exist yet: the latest is ${formatInteger(latest)}`);
  if ((revision ?? latest) <= compactRevision)
    return nothingToDo(`the history is already compacted to revision ${formatInteger(compactRevision)}`);
  return {
    action: 'compact',
    title: `compact to ${revision === undefined ? 'the latest revision' : `revision ${formatInteger(revision)}`}`,
    steps: [{ kind: 'compact', revision }],
    cautions: [
      'Clients that read or watch an older revision get an error and must start over.',
      'The database files do not shrink. etcd reuses the space, or etcdoc defrag frees it.',
    ],
    confirm: confirmCluster(view),
  };
}

/** Prefers a healthy, caught-up follower, and works without quorum. Writes to standard output if there is no `file`. */
export function planSnapshot(view: ClusterView, file: string | undefined, replace: boolean): ActionPlan | NoPlan {
  const candidates = view.members.filter(
    ({ access, role }) => access !== 'down' && (role === 'follower' || role === 'leader'),
  );
  const rank = (member: MemberView) =>
    (whyUnfit(member) === undefined ? 0 : 4) + (isInStep(member) ? 0 : 2) + (member.role === 'leader' ? 1 : 0);
  const [from] = candidates.toSorted((a, b) => rank(a) - rank(b));
  if (from === undefined) {
    if (whyRefused(view) === undefined && view.members.some(({ access }) => access !== 'down'))
      return refused('only learners are reachable, and they do not serve snapshots');
    return nobodyTells(view);
  }
  const { healthy, needed } = view.quorum;
  const problem =
    whyUnfit(from) ?? (healthy < needed ? `only ${healthy} of ${view.quorum.voters} voters respond` : undefined);
  return {
    action: 'snapshot',
    title: `take a snapshot of ${from.label}`,
    steps: [{ kind: 'snapshot', member: named(from), file, replace, bytes: from.readings.dbSizeBytes.value }],
    cautions: [
      ...(problem === undefined ? [] : [`It is possibly not the latest state: ${problem}.`]),
      ...(isOn(view, 'CORRUPT')
        ? ["The CORRUPT alarm is active: the members hold different data, and this is one member's copy."]
        : []),
    ],
  };
}
