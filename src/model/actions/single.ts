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

/** Moves the leadership to a member, or to the fittest voter. */
export function planMoveLeader(view: ClusterView, target: MemberView | undefined): ActionPlan | NoPlan {
  // A target that is unfit is said to be so, and not only that somebody is.
  const unfit = whyNotNow(view, target);
  if (unfit !== undefined) return unfit;
  if (isOn(view, 'NOSPACE'))
    return refused('alarm NOSPACE is on, and another leader does not end it', {
      where: 'this ends it, and moves the leader where that helps',
      command: 'etcdoc rescue nospace',
    });
  const leader = view.members.find(({ id }) => id === view.leader.id);
  if (leader === undefined)
    return refused('the leader is not among the members that are asked', 'leave out --no-expand');
  if (view.members.filter(isVoter).length === 1)
    return refused(`${leader.label} is the only voter: nobody else can lead`);
  if (target?.id === leader.id) return nothingToDo(`${leader.label} leads already`);
  const to = target ?? pickSuccessor(view);
  if (to === undefined) return refused('no other voter is in step', 'see etcdoc check');
  const unable = whyNotLeader(to, view);
  if (unable !== undefined) return refused(unable, 'name another voter, or none: then the fittest is taken');
  return {
    action: 'move-leader',
    title: `move the leader from ${leader.label} to ${to.label}`,
    steps: [{ kind: 'move-leader', from: named(leader), to: named(to) }],
    cautions: [
      'Writes wait for some milliseconds, and those in hand can fail once.',
      ...withoutLeader(to, view),
      ...(hasIssue(to, 'slow') ? [`${to.label} has a slow disk: as the leader it would make every write slow.`] : []),
    ],
    confirm: confirmMember(to),
  };
}

/** Voters that would not hear of a leader that they have no connection with. */
function withoutLeader(to: MemberView, view: ClusterView): string[] {
  const voters = view.members.filter(isVoter);
  const reached = reachedBy(to, voters, view);
  return voters
    .filter((one) => !reached.includes(one))
    .map(({ label }) => `${label} and ${to.label} do not reach each other: ${label} would have no leader.`);
}

/** Removes old revisions; `revision` is the first that stays, the latest unless given. */
export function planCompaction(view: ClusterView, revision: bigint | undefined): ActionPlan | NoPlan {
  const unfit = whyNotNow(view);
  if (unfit !== undefined) return unfit;
  const { revision: latest = 0n, compactRevision = 0 } = view;
  if (revision !== undefined && revision > latest)
    return refused(`revision ${formatInteger(revision)} does not exist yet: the latest is ${formatInteger(latest)}`);
  if ((revision ?? latest) <= compactRevision)
    return nothingToDo(`it is compacted to revision ${formatInteger(compactRevision)} already`);
  return {
    action: 'compact',
    title: `compact to ${revision === undefined ? 'the latest revision' : `revision ${formatInteger(revision)}`}`,
    steps: [{ kind: 'compact', revision }],
    cautions: [
      'Clients that read or watch from an older revision get an error, and begin anew.',
      'The files do not get smaller: their unused space is used again, or given back by etcdoc defrag.',
    ],
    confirm: confirmCluster(view),
  };
}

/** Reads the database of one member into a file, or to standard output without one: of a follower that is in step, if there is one. It works without a quorum, too. */
export function planSnapshot(view: ClusterView, file: string | undefined, replace: boolean): ActionPlan | NoPlan {
  const able = view.members.filter(
    ({ access, role }) => access !== 'down' && (role === 'follower' || role === 'leader'),
  );
  const rank = (member: MemberView) =>
    (whyUnfit(member) === undefined ? 0 : 4) + (isInStep(member) ? 0 : 2) + (member.role === 'leader' ? 1 : 0);
  const [from] = able.toSorted((a, b) => rank(a) - rank(b));
  if (from === undefined) {
    if (whyRefused(view) === undefined && view.members.some(({ access }) => access !== 'down'))
      return refused('only learners answer, and those give no snapshot');
    return nobodyTells(view);
  }
  const { healthy, needed } = view.quorum;
  const unfit =
    whyUnfit(from) ?? (healthy < needed ? `only ${healthy} of ${view.quorum.voters} voters answer` : undefined);
  return {
    action: 'snapshot',
    title: `take a snapshot of ${from.label}`,
    steps: [{ kind: 'snapshot', member: named(from), file, replace, bytes: from.readings.dbSizeBytes.value }],
    cautions: [
      ...(unfit === undefined ? [] : [`It may not be the latest state: ${unfit}.`]),
      ...(isOn(view, 'CORRUPT')
        ? ['Alarm CORRUPT is on: the data of the members differs, and this is that of one of them.']
        : []),
    ],
  };
}
