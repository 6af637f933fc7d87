import { formatCount } from '../basics/format.ts';
import { lastedAt } from '../history/lasted.ts';
import { isLearner, seesLeader } from '../sample/access.ts';
import type { Facts } from '../view/derive-view.ts';
import { hasIssue } from '../view/member-state.ts';
import type { MemberView } from '../view/view.ts';
import { breachOf, type Check, remedies, unmeasuredReadings } from './check.ts';
import { takesSnapshot } from './in-flight.ts';

export const followerLagCheck: Check = {
  id: 'follower-lag',
  title: 'follower lag',
  reads: 'raftIndexLag',
  metric: 'raftIndexLag',
  forSeconds: 5,
  clearSeconds: 10,
  ofMember: (member, { levelsOf }) => {
    const breach = breachOf(member.readings.raftIndexLag, levelsOf('raftIndexLag'));
    if (member.role === 'learner' || breach === undefined) return undefined;
    return {
      ...breach,
      unit: 'entries',
      text: `${formatCount(breach.value)} entries behind the furthest member > ${formatCount(breach.threshold ?? 0)}`,
      remedy: "Look at this member's disk and CPU and at its link to the leader.",
      source: 'etcd snapshots a follower that falls behind by more than the entries it keeps (5000 by default)',
    };
  },
  unknown: (_, member) => member !== undefined && member.readings.raftIndexLag.value === undefined,
  cleared: ({ max }, after) =>
    `caught up ${after}${max === undefined ? '' : ` (was ${formatCount(max)} entries behind)`}`,
};

export const revisionLagCheck: Check = {
  id: 'revision-lag',
  title: 'revision lag',
  reads: 'revisionLag, appliedIndex in the Status of each member',
  forSeconds: 5,
  clearSeconds: 10,
  ofMember: (member, { levelsOf }, facts) => {
    const source = 'header revision in the Status of each member, read within one tick';
    const breach = breachOf(member.readings.revisionLag, levelsOf('revisionLag'));
    const gap = measureRevisionGap(member, facts);
    if (hasIssue(member, 'diverged'))
      return {
        severity: 'critical',
        value: Math.abs(gap),
        threshold: 0,
        unit: 'entries',
        text: `${formatCount(Math.abs(gap))} revisions ${gap > 0 ? 'ahead' : 'behind'} although it has applied the same log: its data differs`,
        remedy: remedies['alarm-corrupt'],
        source,
      };
    // A member that is too far ahead would make all others seem to lag.
    if (member.role === 'learner' || breach === undefined || gap >= 0) return undefined;
    return {
      ...breach,
      unit: 'entries',
      text: `${formatCount(breach.value)} revisions behind the furthest member > ${formatCount(breach.threshold ?? 0)}`,
      remedy: "Look at this member's disk and CPU: it applies more slowly than the others.",
      source,
    };
  },
  unmeasured: (facts) => unmeasuredReadings(facts, 'revisionLag'),
  unknown: (_, member) => member !== undefined && member.readings.revisionLag.value === undefined,
};

/** How many revisions a member is ahead of the others, or behind them if negative. Diverged members are no reference. */
function measureRevisionGap({ id, sample: { status } }: MemberView, { members }: Pick<Facts, 'members'>): number {
  const others = members.filter((other) => other.id !== id && other.sample.status !== undefined);
  const intact = others.filter((other) => !hasIssue(other, 'diverged'));
  const revisions = (intact.length > 0 ? intact : others).map(({ sample }) => Number(sample.status?.revision));
  return status === undefined || revisions.length === 0 ? 0 : Number(status.revision) - Math.max(...revisions);
}

export const noNewEntryCheck: Check = {
  id: 'no-new-entry',
  title: 'no new entry',
  reads: 'standstillSeconds',
  metric: 'standstillSeconds',
  forSeconds: 5,
  clearSeconds: 10,
  ofMember: (member, { levelsOf, moment }) => {
    const breach = breachOf(member.readings.standstillSeconds, levelsOf('standstillSeconds'));
    // Without a leader it gets no entry either: that has a check of its own.
    if (isLearner(member.sample) || seesLeader(member.sample) === false || breach === undefined) return undefined;
    const behind = member.readings.raftIndexLag.value;
    return {
      ...breach,
      severity: takesSnapshot(member) ? 'warning' : breach.severity,
      unit: 'seconds',
      text: `has taken no new entry for ${lastedAt(moment, breach.value)}${behind ? `, ${formatCount(behind)} behind` : ''}, while the others go on`,
      remedy:
        'Take no other voter down: it counts for no quorum. Look at its disk, and whether large packets of the leader reach it.',
      source: 'the raft log of a voter that is well moves on with that of the leader',
    };
  },
  unknown: (_, member) => member !== undefined && member.readings.standstillSeconds.value === undefined,
  cleared: (_, after) => `takes new entries again ${after}`,
};

export const nothingCommittedCheck: Check = {
  id: 'nothing-committed',
  title: 'nothing is committed',
  reads: 'etcd_server_proposals_pending and the committed index of the leader, over three seconds',
  evaluate: ({ commitsNothingSince, at, leader }, { moment }) => {
    if (commitsNothingSince === undefined) return [];
    const seconds = Math.max(0, at - commitsNothingSince) / 1000;
    return {
      severity: 'critical',
      value: seconds,
      unit: 'seconds',
      text: `${leader.name ?? 'the leader'} was given writes, and nothing has been committed for ${lastedAt(moment, seconds)}`,
      remedy: 'Look at the disks of the followers, and whether large packets of the leader reach them.',
      source: 'a write is committed when a quorum has stored it',
    };
  },
  unmeasured: (facts) =>
    unmeasuredReadings(facts, 'proposalsPending').filter(({ subject }) => subject === facts.leader.id),
  unknown: ({ leader }) => leader.id === undefined,
  cleared: (_, after) => `writes are committed again ${after}`,
};
