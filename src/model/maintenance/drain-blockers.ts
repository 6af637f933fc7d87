import { namesOf, plural } from '../basics/format.ts';
import { lacksAddress } from '../sample/access.ts';
import { alarmName } from '../sample/alarms.ts';
import { alarmsRefused } from '../sample/refusal.ts';
import type { Facts } from '../view/derive-view.ts';
import { hasIssue } from '../view/member-state.ts';
import { describeUnasked, isVoter, listUnaskedVoters } from '../view/quorum.ts';
import { cordonedVoters, rebootOf, stepsOf } from '../view/reboots.ts';
import type { MemberView } from '../view/view.ts';
import { type Blocker, no, unknown, wait } from './blocker.ts';
import { describeLock, grantLockPermission, isLockSpent, lockPermission } from './lock.ts';
import { cutOffPairs, largestGroup } from './peer-links.ts';
import {
  isRecentlyStarted,
  recentStartsBrief,
  recentStartsText,
  secondsUntilSound,
  waitForUptime,
} from './recent-starts.ts';
import { findRejoinBlockers } from './rejoin-blockers.ts';
import { findVoterProblem, isDownAlready } from './voter-problems.ts';

/**
 * The drain gate: returns everything that forbids taking a member down, most important first. It reads facts and never
 * findings, so alert settings cannot change a yes.
 */
export function drainBlockers(facts: Facts, member: MemberView): readonly Blocker[] {
  if (facts.freshness.state === 'stale' || facts.members.every(({ access }) => access === 'down'))
    return [unknown('no-answer', 'all members are unreachable, so the cluster state is unknown', 'run etcdoc check')];
  if (member.state.kind === 'never-started') return [];
  if (facts.quorum.state === 'lost')
    return [no('no-quorum', 'there is no quorum', 'bring voters back before any maintenance')];
  const rejoin = isDownAlready(member) ? [] : findRejoinBlockers(facts, member);
  if (!isVoter(member)) return rejoin;
  const missingBasis = findMissingBasis(facts);
  if (missingBasis !== undefined) return [missingBasis];
  const others = facts.members.filter((other) => other.id !== member.id && isVoter(other));
  const subject = { facts, member, others, healthy: others.filter((other) => findVoterProblem(other) === undefined) };
  const rules = isDownAlready(member) ? quorumRules : [...quorumRules, ...timingRules];
  return [...rules.flatMap((rule) => rule(subject) ?? []), ...rejoin].toSorted((a, b) => rank(a) - rank(b));
}

/** "1 healthy voter of 3 would remain, 2 needed" */
export function describeVotersLeft(facts: Facts, member: MemberView): string {
  const left = facts.members.filter((other) => other.id !== member.id && isVoter(other) && !findVoterProblem(other));
  const { voters, needed } = facts.quorum;
  const atMost = left.some(isRecentlyStarted) ? 'at most ' : '';
  return `${atMost}${plural(left, '# healthy voter')} of ${voters} would remain, ${needed} needed`;
}

/** The member in question, the other voters, and the healthy ones among those. */
type Subject = {
  readonly facts: Facts;
  readonly member: MemberView;
  readonly others: readonly MemberView[];
  readonly healthy: readonly MemberView[];
};

type Rule = (subject: Subject) => Blocker | readonly Blocker[] | undefined;

/** ★ Rules that protect the quorum. They also apply to a member that is down, because it may only seem so from here. */
const quorumRules: readonly Rule[] = [checkLock, checkVoterCount, checkPeerLinks, checkUnknownVoters, checkUptime];

/** ★ Rules that say that now is a bad time to lose a running member. */
const timingRules: readonly Rule[] = [checkAlarms, checkClusterActivity, checkNodes, checkWriteEvidence];

/** A planned reboot explains the transient problems that come with it, so it is reported before them. */
function rank({ id, answer, isTransient }: Blocker): number {
  if (answer === 'no') return isTransient && id !== 'lock' ? 2 : 0;
  if (answer === 'wait') return { reboot: 1, uptime: 5 }[id] ?? 4;
  return isTransient ? 6 : 3;
}

const waitAndAsk = 'wait until that finishes, then try again';
const askAgain = 'try again in a few seconds';

/** Without these facts none of the rules can be evaluated. */
function findMissingBasis(facts: Facts): Blocker | undefined {
  if (facts.clusterId === undefined)
    return unknown(
      'member-list',
      'the member list is unknown, so the remaining voters cannot be counted',
      'pass a client endpoint with --endpoints',
    );
  const refusal = facts.alarms.length === 0 ? alarmsRefused(facts) : undefined;
  if (refusal !== undefined) return unknown('alarms', `alarms cannot be read: ${refusal.why}`, refusal.remedy);
  if (facts.quorum.state === 'unknown' || facts.leader.id === undefined)
    return unknown(
      'no-leader',
      'no leader is known: an election is running, or too few voters respond',
      askAgain,
      true,
    );
  if (facts.quorum.voters > 1) return undefined;
  const onlyVoter = no(
    'only-voter',
    'it is the only voter, so etcd would stop',
    'add members, or take a snapshot and accept the outage',
  );
  return { ...onlyVoter, brief: 'etcd has only one voter' };
}

function checkLock({ facts, member }: Subject): Blocker | undefined {
  const { lock, lockProblem } = facts;
  if (lockProblem === 'denied') {
    const reason = `this user cannot read the maintenance lock, and needs ${lockPermission}`;
    return { ...unknown('lock-denied', reason, grantLockPermission), brief: 'this user cannot read the lock' };
  }
  if (lock === undefined || lock.memberId === member.id || isLockSpent(lock, facts))
    return lockProblem && unknown('lock-unreadable', 'the maintenance lock could not be read', askAgain, true);
  const { brief, reason, release } = describeLock(lock, facts);
  return { ...no('lock', reason, release, !lock.isPermanent), brief };
}

/** Voters of unknown health get the benefit of the doubt here, because `checkUnknownVoters` withholds the yes for them. */
function checkVoterCount({ facts, member, others, healthy }: Subject): Blocker | undefined {
  const unknownCount = others.filter(({ sample }) => lacksAddress(sample)).length + listUnaskedVoters(facts).length;
  const missing = facts.quorum.needed - healthy.length - unknownCount;
  if (missing <= 0) return undefined;
  const problems = others.flatMap((other) => {
    const problem = findVoterProblem(other);
    return problem ? { ...problem, label: other.label } : [];
  });
  const texts = problems.map(({ label, text }) => `${label} ${text}`);
  const prefix = isDownAlready(member) ? 'it is already down, but its host could be needed to bring it back; ' : '';
  return {
    ...no(
      `voters ${problems.map(({ label }) => label)}`,
      prefix + [describeVotersLeft(facts, member), texts.join(', ')].filter(Boolean).join(': '),
      problems.length === 0
        ? 'add a voter before you take this one down'
        : 'wait until the other voters are healthy, or fix them',
      problems.filter(({ isTransient }) => isTransient).length >= missing,
    ),
    brief: problems[0] ? `${problems[0].label} ${problems[0].brief ?? problems[0].text}` : 'writes would stop',
  };
}

function checkPeerLinks({ facts, member, healthy }: Subject): Blocker | undefined {
  // A member that has just started may still be connecting.
  const settled = healthy.filter((other) => !isRecentlyStarted(other));
  if (settled.length < facts.quorum.needed || largestGroup(settled, facts).length >= facts.quorum.needed)
    return undefined;
  const pairs = cutOffPairs(settled, facts).map(([one, other]) => `${one.label} and ${other.label}`);
  const reason = `${pairs.join(', ')} cannot reach each other, so there would be no quorum without ${member.label}`;
  return no('peer-links', reason, 'fix the peer network between them');
}

function checkUnknownVoters({ facts }: Subject): readonly Blocker[] {
  const unreachable = facts.members.filter((voter) => isVoter(voter) && lacksAddress(voter.sample));
  const doubtful = facts.members.filter((voter) => isVoter(voter) && voter.mayHaveDiverged);
  return [
    listUnaskedVoters(facts).length > 0 && unknown('unasked', describeUnasked(facts), 'remove --no-expand'),
    unreachable.length > 0 &&
      unknown(
        'no-address',
        `${namesOf(unreachable)} cannot be queried from here`,
        'pass one address per member with --endpoints, and try again',
      ),
    doubtful.length > 0 && unknown('divergence', `the data of ${namesOf(doubtful)} possibly differs`, askAgain, true),
  ].filter((blocker) => blocker !== false);
}

function checkUptime({ facts, healthy }: Subject): Blocker | undefined {
  const { needed } = facts.quorum;
  if (healthy.length < needed || healthy.filter((other) => !isRecentlyStarted(other)).length >= needed)
    return undefined;
  // This lists the member in question too, so that all members get the same text and reports can merge their answers.
  const recent = facts.members.filter(
    (voter) => isVoter(voter) && isRecentlyStarted(voter) && !findVoterProblem(voter),
  );
  const blocker = wait('uptime', recentStartsText(recent), waitForUptime);
  return { ...blocker, brief: recentStartsBrief(recent), secondsLeft: secondsUntilSound(healthy, needed) };
}

function checkAlarms({ facts }: Subject): readonly Blocker[] {
  return [...new Set(facts.alarms.map(alarmName))].map((name) =>
    no('alarm', `alarm ${name} is active`, 'resolve the alarm (see etcdoc check), then try again'),
  );
}

function checkClusterActivity({ facts, others }: Subject): readonly Blocker[] {
  const defragmenting = others.filter((other) => hasIssue(other, 'defragmenting'));
  const hasSnapshotTransfer = facts.members.some((one) => hasIssue(one, 'snapshot-transfer'));
  return [
    ...defragmenting.map(({ label }) => no('defrag', `${label} is being defragmented`, waitAndAsk, true)),
    facts.isLeaderUnstable === true && no('leader-changes', 'leadership is unstable', waitAndAsk, true),
    hasSnapshotTransfer && no('snapshot', 'a snapshot is being sent to a member', waitAndAsk, true),
    facts.commitsNothingSince !== undefined &&
      no('no-commits', 'the leader is not committing writes', 'run etcdoc check', true),
  ].filter((blocker) => blocker !== false);
}

/** One node at a time: a voter whose node is cordoned or not ready may go down at any moment, however healthy it is. */
function checkNodes({ facts, member, others }: Subject): Blocker | undefined {
  const rebooting = others.find((other) => rebootOf(facts, other) !== undefined);
  if (rebooting)
    return {
      ...wait('reboot', `${rebooting.label} is rebooting as planned`, waitAndAsk),
      brief: `${rebooting.label} is rebooting`,
    };
  const cordoned = cordonedVoters(facts).find(({ id }) => id !== member.id);
  if (cordoned) {
    const isBack = stepsOf(facts, cordoned)?.backAt !== undefined;
    const remedy = `finish the maintenance of ${cordoned.label} and uncordon its node`;
    return wait(
      isBack ? 'still-cordoned' : 'cordoned',
      `${cordoned.label} is ${isBack ? 'still ' : ''}cordoned`,
      remedy,
    );
  }
  const notReady = others.find(({ access, sample }) => access !== 'down' && sample.node?.ready === false);
  if (notReady) return wait('node-not-ready', `the node of ${notReady.label} is not ready`, waitAndAsk);
  const isPending = others.some(({ sample }) => sample.nodePending);
  return isPending ? unknown('nodes-pending', 'the nodes have not been read yet', askAgain, true) : undefined;
}

/** In an idle cluster, a hung disk or a link that drops large packets has no visible effect. */
function checkWriteEvidence({ facts, healthy }: Subject): Blocker | undefined {
  const { needed } = facts.quorum;
  const proven = healthy.filter((other) => !other.untested && !isRecentlyStarted(other));
  const untested = healthy.filter((other) => other.untested);
  if (untested.length === 0 || largestGroup(proven, facts).length >= needed) return undefined;

  const reason = `the cluster is idle, so the ${plural(untested, 'disk')} of ${namesOf(untested)} ${plural(untested, 'is', 'are')} not verified`;
  const remedy = {
    where: 'try again when clients write, or run a write test',
    command: 'etcdoc check --can-drain NAME --write-test',
  };
  return { ...unknown('write-evidence', reason, remedy, true), brief: 'cluster is idle, disks not verified' };
}
