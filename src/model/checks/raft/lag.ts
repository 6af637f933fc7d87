import { formatCount } from '../../../util/format.ts';
import { formatObservedDuration } from '../../history/streak.ts';
import { isLearner, seesLeader } from '../../sample/access.ts';
import type { Facts } from '../../view/facts.ts';
import { hasIssue, isUnavailable } from '../../view/members/member-state.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, lacksReading, listMissingReadings, sharedRemedies, toBreach } from '../check.ts';
import { describeIncomingSnapshot } from '../storage/in-flight.ts';

export const followerLagCheck: Check = {
  id: 'follower-lag',
  title: 'follower lag',
  alertText: 'the member lags behind the leader',
  alertRemedy: "Check the member's disk and CPU, and the network from the leader.",
  runbook: 'member-lagging',
  tags: ['lag'],
  diagnostic: 'network',
  chart: 'behind',
  inputs: 'raftIndexLag',
  metric: 'raftIndexLag',
  forSeconds: 5,
  clearSeconds: 10,
  evaluateMember: (member, { getLevels }) => {
    const breach = toBreach(member.readings.raftIndexLag, getLevels('raftIndexLag'));
    if (member.role === 'learner' || breach === undefined) return undefined;
    return {
      ...breach,
      unit: 'entries',
      text: `raft lag ${formatCount(breach.value)} entries > ${formatCount(breach.threshold ?? 0)}`,
      remedy: "Check this member's disk, CPU and connection to the leader.",
      source: 'etcd sends a snapshot to a follower that lags by more than the retained entries (5000 by default)',
    };
  },
  isInconclusive: lacksReading('raftIndexLag'),
  formatCleared: ({ max }, after) =>
    `caught up ${after}${max === undefined ? '' : ` (max lag ${formatCount(max)} entries)`}`,
};

export const revisionLagCheck: Check = {
  id: 'revision-lag',
  title: 'revision lag',
  alertText: "the member's revision is behind the others",
  alertRemedy: "Check the member's disk and CPU. If the lag stays, compare the data with etcdoc diagnose hashkv.",
  runbook: 'member-lagging',
  tags: ['lag'],
  diagnostic: 'health',
  chart: 'behind',
  inputs: 'revisionLag, appliedIndex in the Status of each member',
  forSeconds: 5,
  clearSeconds: 10,
  evaluateMember: (member, { getLevels }, facts) => {
    const source = 'header revision in the Status of each member, read in one poll';
    const breach = toBreach(member.readings.revisionLag, getLevels('revisionLag'));
    const gap = measureRevisionGap(member, facts);
    if (hasIssue(member, 'diverged'))
      return {
        severity: 'critical',
        value: Math.abs(gap),
        threshold: 0,
        unit: 'entries',
        text: `${formatCount(Math.abs(gap))} revisions ${gap > 0 ? 'ahead' : 'behind'} at the same applied index, so its data differs`,
        remedy: sharedRemedies['alarm-corrupt'],
        source,
      };
    // A member that is too far ahead would make all others seem to lag.
    if (member.role === 'learner' || breach === undefined || gap >= 0) return undefined;
    return {
      ...breach,
      unit: 'entries',
      text: `revision lag ${formatCount(breach.value)} > ${formatCount(breach.threshold ?? 0)}`,
      remedy: "Check this member's disk and CPU: it applies entries more slowly than the others.",
      source,
    };
  },
  unmeasured: (facts) => listMissingReadings(facts, 'revisionLag'),
  isInconclusive: lacksReading('revisionLag'),
};

/** How many revisions a member is ahead of the others (negative if behind). Prefers peers that have not diverged. */
function measureRevisionGap({ id, sample: { status } }: MemberView, { members }: Pick<Facts, 'members'>): number {
  const others = members.filter((other) => other.id !== id && other.sample.status !== undefined);
  const intact = others.filter((other) => !hasIssue(other, 'diverged'));
  const revisions = (intact.length > 0 ? intact : others).map(({ sample }) => Number(sample.status?.revision));
  return status === undefined || revisions.length === 0 ? 0 : Number(status.revision) - Math.max(...revisions);
}

export const noNewEntryCheck: Check = {
  id: 'no-new-entry',
  title: 'replication stalled',
  alertText: 'replication has stalled',
  alertRemedy: "Check the member's disk, and the network from the leader to its peer port.",
  runbook: 'member-lagging',
  tags: ['lag'],
  diagnostic: 'health',
  chart: 'behind',
  inputs: 'standstillSeconds',
  metric: 'standstillSeconds',
  forSeconds: 5,
  clearSeconds: 10,
  evaluateMember: (member, { getLevels, moment }, { quorum }) => {
    const breach = toBreach(member.readings.standstillSeconds, getLevels('standstillSeconds'));
    // A member without a leader also gets no entries, which no-leader or quorum-margin usually reports.
    const isLeaderless = hasIssue(member, 'cut-off') || (seesLeader(member.sample) === false && quorum.canLose === 0);
    if (isLearner(member.sample) || isLeaderless || breach === undefined) return undefined;
    const lag = member.readings.raftIndexLag.value;
    return {
      ...breach,
      severity: describeIncomingSnapshot(member) ? 'warning' : breach.severity,
      unit: 'seconds',
      text: `has stored no new entry for ${formatObservedDuration(moment, breach.value)}${lag ? ` (lag ${formatCount(lag)})` : ''} while the others advance`,
      past: { text: `stored no new entry for ${formatObservedDuration(moment, breach.value)}` },
      remedy:
        'Check its disk, and whether large packets from the leader reach it. Do not take another voter down: this one does not count toward quorum.',
      source: "a healthy voter's raft log advances with the leader's",
    };
  },
  isInconclusive: lacksReading('standstillSeconds'),
  formatCleared: (_, after) => `is storing entries again ${after}`,
};

export const applyLagCheck: Check = {
  id: 'apply-lag',
  title: 'apply lag',
  alertText: 'the member applies entries late or not at all, so its clients wait',
  alertRemedy: "Check the member's log, disk and CPU.",
  runbook: 'member-lagging',
  tags: ['lag', 'load'],
  diagnostic: 'logs',
  chart: 'backlog',
  inputs: 'applyLagSeconds',
  metric: 'applyLagSeconds',
  forSeconds: 5,
  clearSeconds: 10,
  evaluateMember: (member, { getLevels, moment }) => {
    const breach = toBreach(member.readings.applyLagSeconds, getLevels('applyLagSeconds'));
    // A learner has no clients. A member that is hung or stores no entries has a finding that says more.
    if (breach === undefined || isLearner(member.sample) || isUnavailable(member) || hasIssue(member, 'stalled'))
      return undefined;
    return {
      ...breach,
      severity: describeIncomingSnapshot(member) ? 'warning' : breach.severity,
      unit: 'seconds',
      text: `is ${formatObservedDuration(moment, breach.value)} behind in applying entries`,
      past: { text: `was ${formatObservedDuration(moment, breach.value)} behind in applying entries` },
      remedy: "Check this member's log, disk and CPU. Do not take another voter down: this one serves no requests.",
      source: 'a member responds to a write or a linearizable read only after it has applied all earlier entries',
    };
  },
  isInconclusive: lacksReading('applyLagSeconds'),
  formatCleared: (_, after) => `has applied all entries ${after}`,
};

export const nothingCommittedCheck: Check = {
  id: 'nothing-committed',
  title: 'commits stalled',
  alertText: 'proposals are pending, but nothing is committed',
  alertRemedy: 'Check the disks of the voters, and whether large packets reach their peer ports.',
  runbook: 'member-lagging',
  alertGroup: 'outage',
  diagnostic: 'health',
  states: ['no-commits'],
  inputs: "the leader's etcd_server_proposals_pending and the commit index of all members, over three seconds",
  evaluate: ({ commitsStalledSince, at, leader }, { moment }) => {
    if (commitsStalledSince === undefined) return [];
    const seconds = (at - commitsStalledSince) / 1000;
    const pending = leader.name === undefined ? '' : `${leader.name} has pending writes, but `;
    return {
      severity: 'critical',
      value: seconds,
      unit: 'seconds',
      text: `${pending}nothing has been committed for ${formatObservedDuration(moment, seconds)}`,
      past: { text: `nothing was committed for ${formatObservedDuration(moment, seconds)}` },
      remedy: "Check the followers' disks, and whether large packets from the leader reach them.",
      source: 'a write is committed when a quorum has stored it',
    };
  },
  unmeasured: (facts) =>
    listMissingReadings(facts, 'proposalsPending').filter(({ subject }) => subject === facts.leader.id),
  isInconclusive: ({ leader }) => leader.id === undefined,
  formatCleared: (_, after) => `writes are committed again ${after}`,
};
