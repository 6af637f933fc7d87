import { formatSeconds, joinLabels, plural } from '../../util/format.ts';
import { quoteShellArg } from '../../util/strings.ts';
import { type GateResult, gateResults, type Refusal } from '../core/gate-result.ts';
import { hasSlowScrape, hasUnverifiedPage } from '../sample/access.ts';
import type { Facts } from '../view/facts.ts';
import { explainOutOfReach, findLeader } from '../view/members/members.ts';
import { formatSlowness } from '../view/members/slowness.ts';
import { isUnjudged, isVoter, listUnqueriedVoters } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';
import { type ConditionRules, type DrainContext, markGap, markUnchecked } from './condition.ts';
import { findActiveLock } from './lock.ts';
import { describeUnseenLinks, findLargestGroup, findUsualDistance, listPartitionedPairs } from './peer-links.ts';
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

const { proof, routineProof, no, wait, unknown, pending } = gateResults;

/** The conditions on the voters that would remain. */
export const quorumRules = {
  voters: {
    findObjections: (context) => [!lacksOnlySpeed(context) && checkVoterCount(context)],
    prove: (context) =>
      countResponding(context) >= context.facts.quorum.needed
        ? routineProof('enough other voters take part in raft')
        : unproven('the other voters are not measured'),
  },
  latency: {
    findObjections: (context) => [
      lacksOnlySpeed(context) && checkVoterCount(withoutSlowVoters(context)),
      checkRoundTrips(context),
      checkSuspectedDisks(context) ?? checkSlowResponses(context),
    ],
    prove: proveLatency,
  },
  'peer-links': { findObjections: (context) => [checkPeerLinks(context)], prove: proveLinks },
  uptime: {
    findObjections: (context) => [checkUptime(context)],
    prove: ({ facts, healthy }) =>
      healthy.filter((other) => !isRecentlyStarted(other)).length >= facts.quorum.needed
        ? (markUnverified(facts, healthy) ?? routineProof('enough other voters have been up for a minute'))
        : unproven('the uptime of the other voters is not checked'),
  },
  service: { findObjections: (context) => [checkReads(context), checkWriteEvidence(context)], prove: proveService },
} as const satisfies Readonly<Record<string, ConditionRules>>;

/** The other voters that have no problem. With `--ignore latency`, slow voters count too. */
export const listHealthyVoters = ({ ignoredReasons }: Facts, others: readonly MemberView[]): readonly MemberView[] =>
  others.filter(
    (other) => findVoterProblem(other, { acceptsLatency: ignoredReasons?.includes('latency') }) === undefined,
  );

/** "1 healthy voter of 3 would remain, 2 needed" */
export function describeVotersLeft({ facts, healthy }: DrainContext): string {
  const { voters, needed } = facts.quorum;
  const atMost = healthy.some(isRecentlyStarted) ? 'at most ' : '';
  const noun = healthy.some((other) => findVoterProblem(other)) ? '# voter' : '# healthy voter';
  return `${atMost}${plural(healthy, noun)} of ${voters} would remain, ${needed} needed`;
}

const unproven = (reason: string): Refusal => pending('unproven', reason);

const countResponding = ({ others }: DrainContext): number =>
  others.filter((other) => findVoterProblem(other, { acceptsLatency: true }) === undefined).length;

/** Whether the quorum would be complete if slow voters counted. */
const lacksOnlySpeed = (context: DrainContext): boolean => countResponding(context) >= context.facts.quorum.needed;

const withoutSlowVoters = (context: DrainContext): DrainContext => ({
  ...context,
  healthy: context.others.filter((other) => findVoterProblem(other) === undefined),
});

function proveLatency({ facts, others, healthy }: DrainContext): GateResult {
  const unmeasured = others.filter(({ sample, access }) => access !== 'down' && sample.metrics === undefined);
  const notes = healthy.flatMap((other) => {
    const { label, slowness } = other;
    if (slowness?.isTolerable) return `${label} is slow (${formatSlowness(slowness)})`;
    const seconds = findUsualDistance(other, facts);
    return seconds === undefined ? [] : `${label} is far away as usual (peer RTT ${formatSeconds(seconds)})`;
  });
  const margin = notes.length === 0 ? undefined : `${notes.join(', ')}, with enough margin to the election timeout`;
  if (unmeasured.length > 0) {
    const reason = `the disk latency of ${joinLabels(unmeasured)} is unknown (no metrics)`;
    return margin ? markUnchecked(`${margin}, but ${reason}`, 'disk latency') : markGap(reason, 'disk latency');
  }
  if (healthy.length < facts.quorum.needed) return unproven('the latency of the other voters is not checked');
  return margin ? proof(margin) : (markUnverified(facts, healthy) ?? routineProof('the other voters are not slow'));
}

/** Such metrics can refuse a drain, but are no proof. All members get the same text, so that reports can merge them. */
function markUnverified({ members }: Facts, healthy: readonly MemberView[]): GateResult | undefined {
  const isUnverified = ({ sample }: MemberView) => hasUnverifiedPage(sample);
  if (!healthy.some(isUnverified)) return undefined;
  const names = joinLabels(members.filter(isUnverified));
  return markUnchecked(`the metrics of ${names} are not verified (daemon without TLS)`);
}

/** A follower's reads prove its link to the leader. Only their metrics show the links between followers. */
function proveLinks({ facts, member, healthy }: DrainContext): GateResult {
  const unseen = describeUnseenLinks(facts, member);
  if (unseen !== undefined) return markGap(unseen, 'peer links');
  const linked = healthy.filter((other) => hasServedRead(other) && (member.role !== 'leader' || other.sample.metrics));
  if (findLargestGroup(linked, facts).length < facts.quorum.needed)
    return markUnchecked('the links between the other voters are not checked');
  const unverified = member.role === 'leader' ? markUnverified(facts, healthy) : undefined;
  return unverified ?? routineProof('enough other voters reach each other');
}

const hasServedRead = ({ reads }: MemberView): boolean => reads === 'served' || reads === 'heard';

function proveService({ facts, member, healthy }: DrainContext): GateResult {
  const working = healthy.filter((other) => hasServedRead(other) && !other.isDiskUnverified);
  if (working.length >= facts.quorum.needed) {
    const unread = working.filter(({ indirect }) => indirect && !indirect.isFromApiServer);
    if (working.length - unread.length < facts.quorum.needed) {
      const heard = `${joinLabels(unread)} ${plural(unread, 'has', 'have')} taken part in raft after a recent write`;
      return markGap(`${heard}, but ${plural(unread, 'its', 'their')} reads and lag are not checked`, 'lag');
    }
    const read = working.every(({ reads }) => reads === 'served') ? 'served a read' : 'reached the leader';
    return proof(`${joinLabels(working)} ${plural(working, 'has', 'have')} just ${read} and stored a write`);
  }
  if (isSlowLeader(member)) return markUnchecked('reads are checked again once the leader has moved', 'reads');
  return unproven('too few other voters have just served a read and stored a write');
}

/** A slow leader delays all reads. It gets no yes anyway, and the gate is asked again once it has been moved. */
const isSlowLeader = (member: MemberView): boolean =>
  member.role === 'leader' && member.reads === 'late' && findVoterProblem(member) !== undefined;

/** Voters of unknown health count as healthy here, because they are a cluster problem of their own. */
function checkVoterCount(context: DrainContext): Refusal | undefined {
  const { facts, member, others, healthy } = context;
  const unknownCount = others.filter(isUnjudged).length + listUnqueriedVoters(facts).length;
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
      prefix + [describeVotersLeft(context), texts.join(', ')].filter(Boolean).join(': '),
      problems.length === 0
        ? 'add a voter before you take this one down'
        : 'wait until the other voters are healthy, or fix them',
      { isTransient: problems.filter(({ isTransient }) => isTransient).length >= missing },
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
  return {
    ...unknown('round-trips', `${brief}, which has been high before`, 'try again with --wait 2m', {
      isTransient: true,
    }),
    brief,
  };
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
  if (isSlowLeader(member)) return undefined;
  // It takes several samples to tell a member that is slow from one late read.
  const isSuspect = (other: MemberView) => other.reads === 'late' || (facts.isHistoryShort && other.hadLateRead);
  const untested = healthy.filter((other) => isSuspect(other) || !hasServedRead(other));
  if (untested.length === 0 || healthy.length - untested.length >= facts.quorum.needed) return undefined;
  const indirect = untested.filter((other) => other.indirect);
  if (healthy.length - indirect.length < facts.quorum.needed && indirect.length > 0)
    return refuseUnheard(facts, indirect);
  const hidden = untested.filter(({ sample }) => sample.status === undefined);
  if (healthy.length - hidden.length < facts.quorum.needed && hidden.length > 0) {
    const reason = `no read through ${joinLabels(hidden)} is possible: only ${plural(hidden, 'its', 'their')} metrics are reachable`;
    return unknown(
      'leader-link',
      reason,
      `make the client port of ${joinLabels(hidden)} reachable, or ask from another host`,
    );
  }
  const late = untested.filter(isSuspect);
  const remedy = 'if this lasts, run etcdoc check';
  if (late.length > 0) {
    const reason = `reads through ${joinLabels(late)} do not complete in time`;
    return facts.isHistoryShort
      ? unknown('leader-link', reason, remedy, { isTransient: true })
      : wait('leader-link', reason, remedy);
  }
  return unknown(
    'leader-link',
    `${joinLabels(untested)} ${plural(untested, 'has', 'have')} not served a read yet`,
    remedy,
    { isTransient: true },
  );
}

/** The leader's metrics show that a follower takes part in raft. So does the API server on its host, in a moment. */
function refuseUnheard({ members }: Facts, unheard: readonly MemberView[]): Refusal {
  const [names, leader] = [joinLabels(unheard), findLeader(members)];
  if (
    !leader ||
    (leader.sample.metrics && !hasUnverifiedPage(leader.sample)) ||
    unheard.every(({ indirect, role }) => indirect?.isFromApiServer || role === 'leader')
  )
    return pending('leader-link', `${names} ${plural(unheard, 'has', 'have')} not been seen to store a write yet`);
  const reason = `${explainOutOfReach(unheard)}, and only the leader ${leader.label} sees whether ${plural(unheard, 'it stores', 'they store')} writes`;
  const remedy = `run this command on ${leader.label}, or run etcdoc serve with TLS on every host and pass --daemon-cacert`;
  return { ...unknown('leader-link', reason, remedy), brief: `ask on the leader ${leader.label}` };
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
      ...unknown('write-evidence', describeWriteFailures(failed), remedy, { isTransient: true }),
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
    const blocker = unknown('write-evidence', `Kubernetes is not writing to etcd, so ${problem}`, remedy, {
      isTransient: true,
    });
    return { ...blocker, brief: 'Kubernetes is not writing, disks not verified' };
  }
  const reason = `the cluster is idle, so ${problem}`;
  const remedy = {
    where: 'try again when clients write, or run a write test',
    command:
      `etcdoc check --can-drain ${quoteShellArg(member.label)} --write-test ${facts.connectionFlags ?? ''}`.trimEnd(),
  };
  return {
    ...unknown('write-evidence', reason, remedy, { isTransient: true }),
    brief: 'cluster is idle, disks not verified',
  };
}
