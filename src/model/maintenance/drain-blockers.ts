import { joinLabels, plural } from '../../util/format.ts';
import { listRestartRisks } from '../checks/config/restart-risks.ts';
import type { Step } from '../core/step.ts';
import { lacksAddress } from '../sample/access.ts';
import { getAlarmName } from '../sample/alarms.ts';
import { findAlarmDenial } from '../sample/connection-errors.ts';
import type { Facts } from '../view/facts.ts';
import { hasIssue } from '../view/member-state.ts';
import { describeUnqueriedVoters, isVoter, listUnqueriedVoters } from '../view/quorum.ts';
import { findOpenMaintenance, findPlannedReboot, listCordonedVoters } from '../view/reboots.ts';
import type { MemberView } from '../view/view.ts';
import { describeLock, grantLockPermission, isLockObsolete, lockPermission } from './lock.ts';
import { findLargestGroup, listPartitionedPairs } from './peer-links.ts';
import {
  describeRecentStarts,
  findVoterProblem,
  getUptimeWaitSeconds,
  isDownAlready,
  isRecentlyStarted,
  summarizeRecentStarts,
  uptimeRemedy,
} from './voter-problems.ts';

/** One reason why a member cannot be taken down now. */
export type Blocker = {
  /** Identifies the reason across polls, even if numbers in the text change. */
  readonly id: string;
  /** `wait`: other members have just started or are in maintenance. */
  readonly answer: 'no' | 'wait' | 'unknown';
  readonly reason: string;
  /** The reason in a few words. */
  readonly brief?: string | undefined;
  readonly remedy: Step;
  /** The blocker can clear without intervention, so waiting is worthwhile. */
  readonly isTransient: boolean;
  readonly secondsLeft?: number | undefined;
};

/**
 * The drain gate: returns everything that forbids taking a member down, most important first. It reads facts and never
 * findings, so alert settings cannot change a yes.
 */
export function findDrainBlockers(facts: Facts, member: MemberView): readonly Blocker[] {
  if (facts.freshness.state === 'stale' || facts.members.every(({ access }) => access === 'down'))
    return [unknown('no-answer', 'all members are unreachable, so the cluster state is unknown', 'run etcdoc check')];
  if (member.state.kind === 'never-started') return [];
  if (facts.quorum.state === 'lost')
    return [no('no-quorum', 'there is no quorum', 'bring voters back before any maintenance')];
  const rejoin = isDownAlready(member) ? [] : findRejoinBlockers(facts, member);
  if (!isVoter(member)) return rejoin;
  const prerequisiteBlocker = checkPrerequisites(facts);
  if (prerequisiteBlocker !== undefined) return [prerequisiteBlocker];
  const others = facts.members.filter((other) => other.id !== member.id && isVoter(other));
  const context = { facts, member, others, healthy: others.filter((other) => findVoterProblem(other) === undefined) };
  const rules = isDownAlready(member) ? quorumRules : [...quorumRules, ...timingRules];
  return [...rules.flatMap((rule) => rule(context) ?? []), ...rejoin].toSorted((a, b) => rank(a) - rank(b));
}

/** "1 healthy voter of 3 would remain, 2 needed" */
export function describeVotersLeft(facts: Facts, member: MemberView): string {
  const rest = facts.members.filter((other) => other.id !== member.id && isVoter(other) && !findVoterProblem(other));
  const { voters, needed } = facts.quorum;
  const atMost = rest.some(isRecentlyStarted) ? 'at most ' : '';
  return `${atMost}${plural(rest, '# healthy voter')} of ${voters} would remain, ${needed} needed`;
}

/** The member to drain, the other voters, and the healthy subset of those voters. */
type DrainContext = {
  readonly facts: Facts;
  readonly member: MemberView;
  readonly others: readonly MemberView[];
  readonly healthy: readonly MemberView[];
};

type DrainRule = (context: DrainContext) => Blocker | readonly Blocker[] | undefined;

/** Rules that protect quorum. They also apply to a member that seems down, as it could be merely unreachable. */
const quorumRules: readonly DrainRule[] = [checkLock, checkVoterCount, checkPeerLinks, checkUnknownVoters, checkUptime];

/** Rules that detect a bad time to stop a running member. */
const timingRules: readonly DrainRule[] = [checkAlarms, checkClusterActivity, checkNodes, checkWriteEvidence];

/** A planned reboot explains the transient problems that come with it, so it is reported before them. */
function rank({ id, answer, isTransient }: Blocker): number {
  if (answer === 'no') return isTransient && id !== 'lock' ? 2 : 0;
  if (answer === 'wait') return { reboot: 1, uptime: 5 }[id] ?? 4;
  return isTransient ? 6 : 3;
}

const waitAndRetry = 'wait until that finishes, then try again';

/** Without these facts none of the rules can be evaluated. */
function checkPrerequisites(facts: Facts): Blocker | undefined {
  if (facts.kubernetes !== undefined)
    return unknown(
      'member-list',
      "a kubeconfig does not reach etcd's member list, alarms or lock",
      'run this on an etcd node',
    );
  if (facts.clusterId === undefined)
    return unknown(
      'member-list',
      'the member list is unknown, so the remaining voters cannot be counted',
      'pass a client endpoint with --endpoints',
    );
  const denial = facts.alarms.length === 0 ? findAlarmDenial(facts) : undefined;
  if (denial !== undefined) return unknown('alarms', `alarms cannot be read: ${denial.reason}`, denial.remedy);
  if (facts.quorum.state === 'unknown' || facts.leader.id === undefined)
    return pending('no-leader', 'no leader is known: an election is running, or too few voters respond');
  if (facts.quorum.voters > 1) return undefined;
  const reason = 'it is the only voter, so etcd would stop';
  const remedy = 'add members, or take a snapshot and accept the outage';
  return { ...no('only-voter', reason, remedy), brief: 'etcd has only one voter' };
}

function checkLock({ facts, member }: DrainContext): Blocker | undefined {
  const { lock, lockProblem } = facts;
  if (lockProblem === 'denied') {
    const reason = `this user cannot read the maintenance lock, and needs ${lockPermission}`;
    return { ...unknown('lock-denied', reason, grantLockPermission), brief: 'this user cannot read the lock' };
  }
  if (lock === undefined || lock.memberId === member.id || isLockObsolete(lock, facts))
    return lockProblem && pending('lock-unreadable', 'the maintenance lock could not be read');
  const { brief, reason, release } = describeLock(lock, facts);
  return { ...no('lock', reason, release, !lock.isPermanent), brief };
}

/** Voters of unknown health count as healthy here, because `checkUnknownVoters` blocks on them. */
function checkVoterCount({ facts, member, others, healthy }: DrainContext): Blocker | undefined {
  const unknownCount = others.filter(({ sample }) => lacksAddress(sample)).length + listUnqueriedVoters(facts).length;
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

function checkPeerLinks({ facts, member, healthy }: DrainContext): Blocker | undefined {
  // A member that has just started may still be connecting.
  const settled = healthy.filter((other) => !isRecentlyStarted(other));
  if (settled.length < facts.quorum.needed || findLargestGroup(settled, facts).length >= facts.quorum.needed)
    return undefined;
  const pairs = listPartitionedPairs(settled, facts).map(([member, other]) => `${member.label} and ${other.label}`);
  const reason = `${pairs.join(', ')} cannot reach each other, so there would be no quorum without ${member.label}`;
  return no('peer-links', reason, 'fix the peer network between them');
}

function checkUnknownVoters({ facts }: DrainContext): readonly Blocker[] {
  const unreachable = facts.members.filter((voter) => isVoter(voter) && lacksAddress(voter.sample));
  const suspects = facts.members.filter((voter) => isVoter(voter) && voter.mayHaveDiverged);
  return [
    listUnqueriedVoters(facts).length > 0 && unknown('unasked', describeUnqueriedVoters(facts), 'remove --no-expand'),
    unreachable.length > 0 &&
      unknown(
        'no-address',
        `${joinLabels(unreachable)} cannot be queried from here`,
        'pass one address per member with --endpoints, and try again',
      ),
    suspects.length > 0 && pending('divergence', `the data of ${joinLabels(suspects)} possibly differs`),
  ].filter((blocker) => blocker !== false);
}

function checkUptime({ facts, healthy }: DrainContext): Blocker | undefined {
  const { needed } = facts.quorum;
  if (healthy.length < needed || healthy.filter((other) => !isRecentlyStarted(other)).length >= needed)
    return undefined;
  // Includes the member to drain, so that all members get the same text and reports can merge them.
  const recent = facts.members.filter(
    (voter) => isVoter(voter) && isRecentlyStarted(voter) && !findVoterProblem(voter),
  );
  const blocker = wait('uptime', describeRecentStarts(recent), uptimeRemedy);
  return { ...blocker, brief: summarizeRecentStarts(recent), secondsLeft: getUptimeWaitSeconds(healthy, needed) };
}

function checkAlarms({ facts }: DrainContext): readonly Blocker[] {
  return [...new Set(facts.alarms.map(getAlarmName))].map((name) =>
    no('alarm', `alarm ${name} is active`, 'resolve the alarm (see etcdoc check), then try again'),
  );
}

function checkClusterActivity({ facts, others }: DrainContext): readonly Blocker[] {
  const defragmenting = others.filter((other) => hasIssue(other, 'defragmenting'));
  const hasSnapshotTransfer = facts.members.some((member) => hasIssue(member, 'snapshot-transfer'));
  return [
    ...defragmenting.map(({ label }) => no('defrag', `${label} is being defragmented`, waitAndRetry, true)),
    facts.isLeaderUnstable === true && no('leader-changes', 'leadership is unstable', waitAndRetry, true),
    hasSnapshotTransfer && no('snapshot', 'a snapshot is being sent to a member', waitAndRetry, true),
    facts.commitsStalledSince !== undefined &&
      no('no-commits', 'the leader is not committing writes', 'run etcdoc check', true),
  ].filter((blocker) => blocker !== false);
}

/** One node at a time: even a healthy voter can go down at any moment if its node is cordoned or not ready. */
function checkNodes({ facts, member, others }: DrainContext): Blocker | undefined {
  const rebooting = others.find((other) => findPlannedReboot(facts, other) !== undefined);
  if (rebooting)
    return {
      ...wait('reboot', `${rebooting.label} is rebooting as planned`, waitAndRetry),
      brief: `${rebooting.label} is rebooting`,
    };
  const cordoned = listCordonedVoters(facts).find(({ id }) => id !== member.id);
  if (cordoned) {
    const isBack = findOpenMaintenance(facts, cordoned)?.backAt !== undefined;
    const remedy = `finish the maintenance of ${cordoned.label} and uncordon its node`;
    if (isBack) return wait('still-cordoned', `${cordoned.label} is still cordoned`, remedy);
    return wait('cordoned', `${cordoned.label} is cordoned`, remedy);
  }
  const notReady = others.find(({ access, sample }) => access !== 'down' && sample.node?.ready === false);
  if (notReady) return wait('node-not-ready', `the node of ${notReady.label} is not ready`, waitAndRetry);
  const isPending = others.some(({ sample }) => sample.nodePending);
  return isPending ? pending('nodes-pending', 'the nodes have not been read yet') : undefined;
}

/** In an idle cluster, a hung disk or a link that drops large packets has no visible effect. */
function checkWriteEvidence({ facts, healthy }: DrainContext): Blocker | undefined {
  const { needed } = facts.quorum;
  const verified = healthy.filter((other) => !other.isDiskUnverified && !isRecentlyStarted(other));
  const unverified = healthy.filter((other) => other.isDiskUnverified);
  if (unverified.length === 0 || findLargestGroup(verified, facts).length >= needed) return undefined;

  const problem = `the ${plural(unverified, 'disk')} of ${joinLabels(unverified)} ${plural(unverified, 'is', 'are')} not verified`;
  if (facts.isHistoryShort)
    return { ...pending('write-evidence', `${problem} yet`), brief: 'still checking the disks' };
  const reason = `the cluster is idle, so ${problem}`;
  const remedy = {
    where: 'try again when clients write, or run a write test',
    command: 'etcdoc check --can-drain NAME --write-test',
  };
  return { ...unknown('write-evidence', reason, remedy, true), brief: 'cluster is idle, disks not verified' };
}

/** Checks whether the member would rejoin after a restart. */
function findRejoinBlockers(facts: Facts, member: MemberView): readonly Blocker[] {
  const risks = listRestartRisks(member, facts);
  const risk =
    risks.find(({ canRejoin }) => canRejoin === 'no') ?? risks.find(({ canRejoin }) => canRejoin === 'unknown');
  if (risk !== undefined && risk.canRejoin !== 'yes') {
    const { id, canRejoin: answer, text, remedy } = risk;
    const verdict = answer === 'no' ? 'could not rejoin' : 'is not verified as safe to restart';
    return [
      { id, answer, reason: `it ${verdict}: ${text}`, brief: `${member.label} ${verdict}`, remedy, isTransient: false },
    ];
  }
  if (!facts.members.some(({ sample }) => sample.peerTls?.state === 'pending')) return [];
  return [pending('peer-tls-pending', 'the peer certificates have not been read yet')];
}

/** Caveats for a yes. An unread certificate does not block, because firewalls often restrict the peer port. */
export function listRejoinCaveats(facts: Facts, member: MemberView): readonly string[] {
  const unread = facts.members.filter(({ sample }) => sample.peerTls?.state === 'unreachable');
  const caveats = listRestartRisks(member, facts).flatMap(({ check, text }) => (check === undefined ? text : []));
  if (unread.length === 0) return caveats;
  return [...caveats, `the peer certificates of ${joinLabels(unread)} are not verified (peer port unreachable)`];
}

function no(id: string, reason: string, remedy: Step, isTransient = false): Blocker {
  return { id, answer: 'no', reason, remedy, isTransient };
}

function wait(id: string, reason: string, remedy: Step): Blocker {
  return { id, answer: 'wait', reason, remedy, isTransient: true };
}

/** An unknown that the next samples are likely to resolve. */
const pending = (id: string, reason: string): Blocker => unknown(id, reason, 'try again in a few seconds', true);

function unknown(id: string, reason: string, remedy: Step, isTransient = false): Blocker {
  return { id, answer: 'unknown', reason, remedy, isTransient };
}
