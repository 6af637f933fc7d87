import { joinLabels, plural } from '../../util/format.ts';
import { quoteShellArg } from '../../util/strings.ts';
import { listRestartRisks } from '../checks/config/restart-risks.ts';
import { hasSlowScrape, lacksAddress } from '../sample/access.ts';
import type { Facts } from '../view/facts.ts';
import { isVoter, listUnqueriedVoters } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';
import type { ProblemId } from './cluster-problems.ts';
import { listGateProblems } from './gates.ts';
import { findActiveLock } from './lock.ts';
import { checkLastApiServer, checkNodes } from './node-blockers.ts';
import { findLargestGroup, listPartitionedPairs } from './peer-links.ts';
import { type Refusal, refusals } from './refusal.ts';
import {
  describeRecentStarts,
  describeWriteFailures,
  findVoterProblem,
  getUptimeWaitSeconds,
  isDownAlready,
  isRecentlyStarted,
  summarizeRecentStarts,
  uptimeRemedy,
} from './voter-problems.ts';

const { no, wait, unknown, pending } = refusals;

/**
 * The drain gate: returns everything that forbids taking a member down, most important first. The rules about the
 * remaining voters also apply to a member that seems down, because it can be unreachable only from here.
 */
export function findDrainBlockers(facts: Facts, member: MemberView): readonly Refusal[] {
  const isDown = isDownAlready(member);
  const voterGate = isDown ? 'drain-down' : 'drain';
  const problems = listGateProblems(facts, isVoter(member) ? voterGate : 'drain-learner', member.id);
  const prerequisite = problems.find(({ id }) => prerequisiteIds.has(id));
  if (member.state.kind === 'never-started' && prerequisite?.id !== 'unreachable') return [];
  const rejoin = isDown ? [] : findRejoinBlockers(facts, member);
  // A fault in the member's files can be why nothing else is known.
  const faults = rejoin.filter(({ isTransient }) => !isTransient && member.sample.host?.startFaults?.length);
  if (prerequisite !== undefined) return sortBlockers([prerequisite, ...faults]);
  const lastApiServer = checkLastApiServer(facts, member);
  if (!isVoter(member)) return sortBlockers([...problems, lastApiServer, ...rejoin]);
  if (facts.quorum.voters === 1) return [onlyVoter, ...faults];
  const others = facts.members.filter((other) => other.id !== member.id && isVoter(other));
  const context = { facts, member, others, healthy: others.filter((other) => findVoterProblem(other) === undefined) };
  const quorum = [
    checkVoterCount(context),
    checkPeerLinks(context),
    checkUptime(context),
    checkRoundTrips(context),
    checkSuspectedDisks(context) ?? checkSlowResponses(context),
  ];
  const proof = [checkReads(context), checkWriteEvidence(context)];
  const nodes = checkNodes(facts, member, others);
  return sortBlockers([...quorum, ...problems, lastApiServer, nodes, ...proof, ...rejoin]);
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

/** With one of these problems, the remaining voters cannot be assessed. */
const prerequisiteIds = new Set<ProblemId>(['unreachable', 'member-list', 'no-quorum', 'alarms-hidden', 'no-leader']);

const onlyVoter: Refusal = {
  ...no(
    'only-voter',
    'it is the only voter, so etcd would stop',
    'add members, or take a snapshot and accept the outage',
  ),
  brief: 'etcd has only one voter',
};

const sortBlockers = (blockers: readonly (Refusal | undefined)[]): readonly Refusal[] =>
  blockers.filter((blocker) => blocker !== undefined).sort((a, b) => rank(a) - rank(b));

/** The lock and a planned reboot explain the transient problems that come with them, so they are reported first. */
function rank({ id, answer, isTransient }: Refusal): number {
  if (id === 'lock') return -1;
  if (answer === 'no') return isTransient ? 2 : 0;
  if (answer === 'wait') return { reboot: 1, uptime: 5 }[id] ?? 4;
  return isTransient ? 6 : 3;
}

/** Voters of unknown health count as healthy here, because they are a cluster problem of their own. */
function checkVoterCount({ facts, member, others, healthy }: DrainContext): Refusal | undefined {
  const unknownCount = others.filter(({ sample }) => lacksAddress(sample)).length + listUnqueriedVoters(facts).length;
  const missing = facts.quorum.needed - healthy.length - unknownCount;
  if (missing <= 0) return undefined;
  const problems = others.flatMap((other) => {
    const problem = findVoterProblem(other);
    // The holder of the lock is expected back, however long it has been down.
    const isTransient = problem?.isTransient || other.id === findActiveLock(facts)?.memberId;
    // A failed voter is worse than any slow one.
    const excess = problem?.isMinor ? (problem.excess ?? 1) : Number.MAX_SAFE_INTEGER;
    return problem ? { ...problem, isTransient, excess, label: other.label } : [];
  });
  const id = `voters ${problems.map(({ label }) => label)}`;
  problems.sort((a, b) => b.excess - a.excess);
  const texts = problems.map(({ label, text }) => `${label} ${text}`);
  const prefix = isDownAlready(member)
    ? 'it is already unreachable, but its host could be needed to bring it back; '
    : '';
  return {
    ...no(
      id,
      prefix + [describeVotersLeft(facts, member), texts.join(', ')].filter(Boolean).join(': '),
      problems.length === 0
        ? 'add a voter before you take this one down'
        : 'wait until the other voters are healthy, or fix them',
      problems.filter(({ isTransient }) => isTransient).length >= missing,
    ),
    brief: texts[0] ?? 'writes would stop',
    excess: problems[0]?.excess,
  };
}

function checkPeerLinks({ facts, member, healthy }: DrainContext): Refusal | undefined {
  // A member that has just started may still be connecting.
  const settled = healthy.filter((other) => !isRecentlyStarted(other));
  if (settled.length < facts.quorum.needed || findLargestGroup(settled, facts).length >= facts.quorum.needed)
    return undefined;
  const pairs = listPartitionedPairs(settled, facts).map(([member, other]) => `${member.label} and ${other.label}`);
  const reason = `${pairs.join(', ')} cannot reach each other, so there would be no quorum without ${member.label}`;
  return no('peer-links', reason, 'fix the peer network between them');
}

function checkUptime({ facts, healthy }: DrainContext): Refusal | undefined {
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

function checkRoundTrips({ facts, healthy }: DrainContext): Refusal | undefined {
  const suspects = healthy.filter(({ mayHaveSlowNetwork }) => mayHaveSlowNetwork);
  if (suspects.length === 0 || healthy.length - suspects.length >= facts.quorum.needed) return undefined;
  const brief = `still measuring the peer RTT of ${joinLabels(suspects)}`;
  return { ...unknown('round-trips', `${brief}, which has been high before`, 'try again with --wait 2m', true), brief };
}

/** A process that has just started cannot tell a burst from a slow disk that an older one would refuse. */
function checkSuspectedDisks({ facts, healthy }: DrainContext): Refusal | undefined {
  const suspects = healthy.filter(({ latency: { judgments } = {} }) =>
    [judgments?.walFsyncP99, judgments?.backendCommitP99].some((judgment) => judgment?.state === 'suspected'),
  );
  if (!facts.isHistoryShort || suspects.length === 0 || healthy.length - suspects.length >= facts.quorum.needed)
    return undefined;
  return pending('disk-latency', `still measuring the disk latency of ${joinLabels(suspects)}`);
}

/** It takes several samples to tell starvation from one slow response. */
function checkSlowResponses({ facts, healthy }: DrainContext): Refusal | undefined {
  const suspects = healthy.filter(({ sample }) => hasSlowScrape(sample));
  if (!facts.isHistoryShort || suspects.length === 0 || healthy.length - suspects.length >= facts.quorum.needed)
    return undefined;
  return pending('response-time', `still measuring the response time of ${joinLabels(suspects)}`);
}

/** Stored entries do not prove that the leader hears a member, or that the member applies them. A read does. */
function checkReads({ facts, member, healthy }: DrainContext): Refusal | undefined {
  // A slow leader delays all reads. It gets no yes anyway, and the gate is asked again once it has been moved.
  if (member.role === 'leader' && member.reads === 'late' && findVoterProblem(member) !== undefined) return undefined;
  // It takes several samples to tell a member that is slow from one late read.
  const isSuspect = (other: MemberView) => other.reads === 'late' || (facts.isHistoryShort && other.hadLateRead);
  const unproven = healthy.filter((other) => isSuspect(other) || (other.reads !== 'served' && other.reads !== 'heard'));
  if (unproven.length === 0 || healthy.length - unproven.length >= facts.quorum.needed) return undefined;
  const hidden = unproven.filter(({ sample }) => sample.status === undefined);
  if (healthy.length - hidden.length < facts.quorum.needed && hidden.length > 0) {
    const reason = `no read through ${joinLabels(hidden)} is possible: only ${plural(hidden, 'its', 'their')} metrics are reachable`;
    return unknown(
      'leader-link',
      reason,
      `make the client port of ${joinLabels(hidden)} reachable, or ask from another host`,
    );
  }
  const late = unproven.filter(isSuspect);
  const remedy = 'if this lasts, run etcdoc check';
  if (late.length > 0) {
    const reason = `reads through ${joinLabels(late)} do not complete in time`;
    return facts.isHistoryShort ? unknown('leader-link', reason, remedy, true) : wait('leader-link', reason, remedy);
  }
  return unknown(
    'leader-link',
    `${joinLabels(unproven)} ${plural(unproven, 'has', 'have')} not served a read yet`,
    remedy,
    true,
  );
}

/** In an idle cluster, a hung disk or a link that drops large packets has no visible effect. */
function checkWriteEvidence({ facts, member, healthy }: DrainContext): Refusal | undefined {
  const { needed } = facts.quorum;
  const verified = healthy.filter((other) => !other.isDiskUnverified && !isRecentlyStarted(other));
  const unverified = healthy.filter((other) => other.isDiskUnverified);
  if (unverified.length === 0 || findLargestGroup(verified, facts).length >= needed) return undefined;

  const failed = unverified.filter(({ writeError }) => writeError !== undefined);
  if (failed.length > 0) {
    const remedy = `check the disk and the peer network of ${joinLabels(failed)}, also with large packets`;
    return {
      ...unknown('write-evidence', describeWriteFailures(failed), remedy, true),
      brief: 'the write test failed',
    };
  }
  const problem = `the ${plural(unverified, 'disk')} of ${joinLabels(unverified)} ${plural(unverified, 'is', 'are')} not verified`;
  // If another voter is storing entries, the cluster is not idle.
  if (facts.isHistoryShort || verified.length > 0)
    return { ...pending('write-evidence', `${problem} yet`), brief: 'still checking the disks' };
  // A working control plane renews its leases every few seconds, so it is never idle.
  if (facts.controlPlane !== undefined) {
    const remedy = 'find out why the API server is not writing (etcdoc check), then try again';
    const blocker = unknown('write-evidence', `Kubernetes is not writing to etcd, so ${problem}`, remedy, true);
    return { ...blocker, brief: 'Kubernetes is not writing, disks not verified' };
  }
  const reason = `the cluster is idle, so ${problem}`;
  const remedy = {
    where: 'try again when clients write, or run a write test',
    command:
      `etcdoc check --can-drain ${quoteShellArg(member.label)} --write-test ${facts.connectionFlags ?? ''}`.trimEnd(),
  };
  return { ...unknown('write-evidence', reason, remedy, true), brief: 'cluster is idle, disks not verified' };
}

/** Returns the worst reason why the member would not rejoin after a restart. */
function findRejoinBlockers(facts: Facts, member: MemberView): readonly Refusal[] {
  const risks = listRestartRefusals(facts, member);
  const risk = risks.find(({ answer }) => answer === 'no') ?? risks[0];
  if (risk === undefined) return checkPendingRisks(facts, [member]);
  const failure = risk.id === 'start-clients' ? 'would not serve its clients' : 'could not rejoin';
  const verdict = risk.answer === 'no' ? failure : 'is not verified as safe to restart';
  return [{ ...risk, reason: `it ${verdict}: ${risk.reason}`, brief: `${member.label} ${verdict}` }];
}

/** The restart risks that could keep a member from rejoining. Each reason is a clause about the member. */
export const listRestartRefusals = (facts: Facts, member: MemberView): readonly Refusal[] =>
  listRestartRisks(member, facts).flatMap(({ id, canRejoin, text, remedy }) =>
    canRejoin === 'yes' ? [] : refusals[canRejoin](id, text, remedy),
  );

/** The restart risks are incomplete until the peer certificates and the files of `members` have been read. */
export function checkPendingRisks(facts: Facts, members = facts.members): readonly Refusal[] {
  if (members.some(({ sample }) => sample.host?.isStartPending))
    return [pending('start-pending', "etcd's settings and files have not been read yet")];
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
