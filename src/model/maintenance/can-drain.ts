import { rememberRecent } from '../basics/get-or-create.ts';
import type { Step } from '../basics/step.ts';
import { type Commands, commandsFor } from '../commands/commands.ts';
import type { DistributionId } from '../commands/distributions.ts';
import type { ConnectionSettings } from '../commands/etcdctl.ts';
import type { Access } from '../sample/access.ts';
import type { Facts } from '../view/derive-view.ts';
import { membersNamed } from '../view/member-order.ts';
import { isVoter } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';
import type { Blocker } from './blocker.ts';
import { describeVotersLeft, drainBlockers } from './drain-blockers.ts';
import { listRejoinCaveats } from './rejoin-blockers.ts';
import { pickSuccessor } from './successor.ts';
import { isDownAlready } from './voter-problems.ts';

/** `after`: yes, once the leader has been moved. */
export type DrainAnswer = 'yes' | 'after' | Blocker['answer'];

/** Whether one member can be taken down now, why, and what to do first. */
export type Drain = {
  readonly memberId: string;
  readonly label: string;
  /** The name of its Kubernetes node, if that is known. */
  readonly node?: string | undefined;
  readonly leader: boolean;
  readonly answer: DrainAnswer;
  readonly blockers: readonly Blocker[];
  readonly reasons: readonly string[];
  /** The main reason in a few words. */
  readonly brief: string;
  /** The remaining wait, if other voters only need more uptime. */
  readonly secondsLeft?: number | undefined;
  readonly first: readonly Step[];
  /** The answer can become yes without anyone's help, so waiting is worthwhile. */
  readonly isTransient: boolean;
};

/** Answers for every member, in the order of the view. */
export function canDrain(facts: Facts, distribution?: DistributionId, reach?: ConnectionSettings): Drain[] {
  const commands = commandsFor(distribution, reach, facts);
  return facts.members.map((member) => canDrainOne(facts, member, commands));
}

/** `canDrain` without a distribution. It is cached, because the headline and line 2 both need it on every frame. */
export const listDrains: (facts: Facts) => readonly Drain[] = rememberRecent((facts: Facts) => canDrain(facts), 1);

export function canDrainOne(facts: Facts, member: MemberView, commands?: Commands): Drain {
  const { id: memberId, label, role, sample } = member;
  const blockers = drainBlockers(facts, member);
  const subject = { memberId, label, node: sample.node?.name, leader: role === 'leader', blockers };
  const [main] = blockers;
  if (main !== undefined) {
    const isCountdown = blockers.every(
      ({ id, answer }) => id === 'uptime' || id === 'still-cordoned' || answer === 'unknown',
    );
    return {
      ...subject,
      answer: main.answer,
      reasons: blockers
        .filter((one) => one === main || (main.answer === 'no' && one.answer === 'no'))
        .map(({ reason }) => reason),
      brief: main.brief ?? main.reason,
      secondsLeft:
        isCountdown && main.answer === 'wait' ? blockers.find(({ id }) => id === 'uptime')?.secondsLeft : undefined,
      first: [main.remedy],
      isTransient: blockers.every(({ isTransient }) => isTransient),
    };
  }
  const reasons = explainYes(facts, member);
  if (!subject.leader)
    return { ...subject, answer: 'yes', reasons, brief: reasons[0] ?? '', first: [], isTransient: true };
  const successor = pickSuccessor(facts);
  const move = successor && (commands ?? commandsFor(undefined, undefined, facts)).moveLeader(successor);
  const brief = 'it is the leader; move the leader first to avoid an election';
  const first = [move ?? 'move the leader to another voter'];
  return { ...subject, answer: 'after', reasons: [brief, ...reasons], brief, first, isTransient: false };
}

/**
 * The exit code for the members in question: 0 yes, 1 no, 3 unknown. If the question was about all members, a leader
 * that only has to hand over counts as yes.
 */
export function drainExitCode(drains: readonly Drain[], all: boolean): 0 | 1 | 3 {
  if (drains.some(({ answer }) => answer === 'no' || answer === 'wait' || (answer === 'after' && !all))) return 1;
  return drains.some(({ answer }) => answer === 'unknown') ? 3 : 0;
}

/** Selects the members with this name, node, id or id prefix, or every member for `all`. */
export function drainsNamed(drains: readonly Drain[], name: string): Drain[] {
  return name === 'all'
    ? [...drains]
    : membersNamed(drains, name, ({ label, memberId, node }) => ({ label, id: memberId, node }));
}

function explainYes(facts: Facts, member: MemberView): string[] {
  if (member.state.kind === 'never-started') return ['it never started, so nothing depends on it'];
  if (!isVoter(member)) return ['a learner does not count toward quorum'];
  const left = describeVotersLeft(facts, member);
  if (isDownAlready(member)) return [`it is already down; ${left}`];
  const others = facts.members.filter((other) => other.id !== member.id && isVoter(other));
  const listNames = (wanted: Access) =>
    others.flatMap(({ access, label }) => (access === wanted ? label : [])).join(', ');
  const [withoutMetrics, withoutApi] = [listNames('api-only'), listNames('metrics-only')];
  const withoutNode = others.filter(({ sample }) => sample.nodeProblem !== undefined);
  const nodeProblem = withoutNode[0]?.sample.nodeProblem;
  return [
    left,
    nodeProblem && `a cordon of ${withoutNode.map(({ label }) => label).join(', ')} would not be seen (${nodeProblem})`,
    withoutMetrics && `the disks of ${withoutMetrics} are not verified (no metrics)`,
    withoutApi && `only the metrics of ${withoutApi} are reachable, not the API`,
    ...listRejoinCaveats(facts, member),
  ].flatMap((text) => text || []);
}
