import { formatCount, formatDuration, joinLabels, plural } from '../../../util/format.ts';
import { confirmStep, prefixStep, type Step } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import { caughtUpEntries, measureLearnerWait, measureStall } from '../../history/member-history.ts';
import type { Moment } from '../../history/moment.ts';
import { getPageSpan, sumIncrease } from '../../history/page-span.ts';
import { findBreachedLevel } from '../../metrics/thresholds.ts';
import { isLearner } from '../../sample/access.ts';
import type { Facts } from '../../view/facts.ts';
import { findLeader } from '../../view/members/members.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, type CheckContext, isSubjectDown, listUnmeasured, sharedRemedies } from '../check.ts';
import { isInForeignCluster } from './foreign-clusters.ts';

/** etcd FAQ: more voters only make writes slower. */
const maxVoters = 7;

export const evenMembersCheck: Check = {
  id: 'even-members',
  title: 'even number of voters',
  alertText: 'the number of voters is even',
  runbook: 'membership',
  inputs: 'member list',
  evaluate: ({ quorum: { voters }, clusterId, members }, { moment }) => {
    if (clusterId === undefined || voters === 0 || voters % 2 === 1) return [];
    const hasTwo = voters === 2;
    const [learner] = members.filter(({ sample }) => isLearner(sample));
    const third = learner
      ? `Promote ${learner.label} once it has caught up. K3s and RKE2 do that automatically.`
      : 'Add a third member.';
    return {
      // An even number is briefly normal while a member is replaced, so it is only info.
      severity: hasTwo && !isGrowing(moment) ? 'warning' : 'info',
      value: voters,
      unit: 'count',
      text: hasTwo
        ? '2 voters tolerate no failure: losing either stops writes'
        : `${voters} voters tolerate no more failures than ${voters - 1}`,
      remedy: hasTwo ? third : sharedRemedies[voters > maxVoters ? 'too-many-members' : 'even-members'],
      source: 'etcd FAQ: why an odd number of members',
    };
  },
  isInconclusive: hasNoMembers,
};

/** The normal time from one node's join to the next. */
const nextJoinSeconds = 300;

/** Whether a voter joined recently. A learner does not count, because it tolerates no failure. */
function isGrowing(moment: Moment): boolean {
  const [before, last] = moment.changes('voterCount').slice(-2);
  return (
    before !== undefined &&
    last !== undefined &&
    last.value > before.value &&
    moment.secondsSince(last) < nextJoinSeconds
  );
}

export const tooManyMembersCheck: Check = {
  id: 'too-many-members',
  title: 'too many voters',
  alertText: 'there are too many voters',
  unit: 'count',
  runbook: 'membership',
  standingUpTo: 'warning',
  inputs: 'member list',
  levels: { warning: maxVoters },
  evaluate: ({ quorum: { voters }, clusterId }, { thresholds }) => {
    if (clusterId === undefined) return [];
    const breach = findBreachedLevel(voters, thresholds);
    if (!breach) return [];
    return {
      ...breach,
      value: voters,
      unit: 'count',
      text: `${voters} voters > ${breach.threshold}, which slows down every write`,
      remedy: sharedRemedies['too-many-members'],
      source: 'etcd FAQ: at most seven members',
    };
  },
  isInconclusive: hasNoMembers,
};

function hasNoMembers({ members }: Facts): boolean {
  return members.length === 0;
}

/** K3s and RKE2 remove a learner that makes no progress for this long. */
const stuckSeconds = 300;
/** K3s and RKE2 promote a learner within seconds. After this long, the operator probably assumes that it votes. */
export const forgottenLearnerSeconds = 300;

export const describeLearners = (learners: readonly MemberView[]): string =>
  `${joinLabels(learners)} ${plural(learners, 'is a learner and is', 'are learners and are')} not promoted yet`;

export const learnerCheck: Check = {
  id: 'learner',
  title: 'learner',
  alertText: 'the learner has not been promoted',
  runbook: 'membership',
  standingUpTo: 'warning',
  inputs: 'Status of the member, raftIndexLag, its start time',
  evaluateMember: (member, context, { members }) => {
    if (!isRespondingLearner(member)) return undefined;
    const lag = member.readings.raftIndexLag.value ?? 0;
    const leader = findLeader(members);
    const isForgotten =
      measureLearnerWait(context.moment, member.id, forgottenLearnerSeconds).seconds >= forgottenLearnerSeconds;
    const isLagging = lag > caughtUpEntries;
    const promote = leader && !isLagging ? context.commands.etcdctl(leader, 'member promote', member.id) : undefined;
    return {
      severity: isForgotten ? 'warning' : 'info',
      value: lag,
      unit: 'entries',
      text: isLagging
        ? `learner, lagging by ${formatCount(lag)} entries`
        : 'learner has caught up and cannot vote until it is promoted',
      remedy: promote ? prefixStep('Promote it (K3s and RKE2 do that automatically)', promote) : sharedRemedies.learner,
      source: 'etcd learner design',
    };
  },
  isInconclusive: isSubjectDown,
};

export const learnerStuckCheck: Check = {
  id: 'learner-stuck',
  title: 'learner stuck',
  alertText: 'the learner is not catching up',
  unit: 'seconds',
  runbook: 'member-lagging',
  diagnostic: 'health',
  chart: 'behind',
  inputs: 'raft index in the Status of the learner, over five minutes',
  thresholdNote: 'seconds',
  levels: { warning: stuckSeconds },
  evaluateMember: (member, context) => {
    if (!isRespondingLearner(member)) return undefined;
    const lag = member.readings.raftIndexLag.value ?? 0;
    const stallSeconds = lag > caughtUpEntries ? (measureStall(context.moment, member.id) ?? 0) : 0;
    const breach = findBreachedLevel(stallSeconds, context.thresholds);
    if (!breach) return undefined;
    return {
      ...breach,
      value: stallSeconds,
      unit: 'seconds',
      text: `learner has made no progress for ${formatDuration(stallSeconds)} and lags by ${formatCount(lag)} entries`,
      remedy: `Check its log and its connection to the leader. ${sharedRemedies['learner-stuck']}`,
      source: 'K3s and RKE2 evict a learner after five minutes without progress',
    };
  },
  unmeasured: (facts, context) => {
    const secondsLeft = (context.thresholds.warning ?? stuckSeconds) - context.moment.historySeconds();
    return listUnmeasured(facts, ({ role, readings }) =>
      secondsLeft > 0 && role === 'learner' && (readings.raftIndexLag.value ?? 0) > caughtUpEntries
        ? secondsLeft
        : undefined,
    ).filter(({ subject }) => facts.members.some(({ id, sample }) => id === subject && isLearner(sample)));
  },
  isInconclusive: isSubjectDown,
};

const isRespondingLearner = ({ role, sample }: MemberView): boolean =>
  role === 'learner' && sample.status !== undefined;

export const memberUnstartedCheck: Check = {
  id: 'member-unstarted',
  title: 'member never started',
  alertText: 'the member was added but has never started',
  alertRemedy: 'Start etcd on its host with --initial-cluster-state=existing, and check its peer URL.',
  runbook: 'membership',
  inputs: 'member list',
  forSeconds: 60,
  evaluateMember: (member, { commands, moment }, facts) => {
    // cluster-mismatch reports a member that started as a separate cluster.
    if (member.role !== 'unstarted' || isInForeignCluster(facts, member)) return undefined;
    const isRunning = isSendingToPeers(moment, member.id);
    const isHarmless = isLearner(member.sample) || facts.quorum.canLose > 0;
    return {
      severity: isHarmless && isJustAdded(moment, member.id) ? 'info' : 'warning',
      text: `was added with peer URL ${member.sample.peerUrls.join(', ')} ${isRunning ? 'and is running, but has not joined' : 'but never started'}; ${isLearner(member.sample) ? 'it blocks other learners' : 'it already counts as a voter'}`,
      remedy: isRunning
        ? 'Check its log, and whether large packets from the leader reach it.'
        : buildUnstartedRemedy(facts, member, commands),
      source: 'etcd runtime reconfiguration guide',
    };
  },
  isInconclusive: (facts, member) => member !== undefined && isInForeignCluster(facts, member),
  formatCleared: () => 'has started or was removed',
};

/** The normal time from `member add` until etcd runs on the new host. */
const joinSeconds = 30;

/** Returns false for a member that was already in the first sample, because its age is unknown. */
export const isJustAdded = (moment: Moment, id: string): boolean =>
  moment.findLast((past) => past.sample.clusterId !== undefined && past.member(id) === undefined, joinSeconds) !==
  undefined;

/** Removal comes second, because a member that is receiving its first snapshot also looks unstarted. */
function buildUnstartedRemedy({ members }: Facts, { id }: MemberView, commands: CheckContext['commands']): Step {
  const start = 'Start etcd on that host with --initial-cluster-state existing.';
  const removal = commands.rescueMember(`${start} Only if the member is not needed, remove it`, id);
  // Only a leader's member list shows that the member has never started.
  return confirmStep(removal, findLeader(members) !== undefined) ?? start;
}

/** Whether raft messages from the member have arrived recently, which proves that its etcd is running. */
export const isSendingToPeers = (moment: Moment, id: string): boolean =>
  moment.sample.members.some((peer) => {
    const span = getPageSpan(moment, peer.id, timings.startSeconds);
    return sumIncrease(span, 'etcd_network_peer_received_bytes_total', { From: id }) > 0;
  });

/** etcd identifies members by id, so duplicate names only confuse people and scripts. */
export const sameNameCheck: Check = {
  id: 'same-name',
  title: 'duplicate member name',
  alertText: 'several members have the same name',
  alertRemedy: 'Give each member its own --name, one member at a time.',
  runbook: 'configuration-risks',
  inputs: 'member list',
  evaluate: (facts) => {
    const groups = findDuplicateNames(facts).map(([name, members]) => `${members.length} members are named ${name}`);
    if (groups.length === 0) return [];
    return {
      severity: 'info',
      text: groups.join(', '),
      remedy: 'Give each member a unique --name, and restart them one at a time. Keep each --data-dir unchanged.',
      source: 'etcd configuration: the name must be unique',
    };
  },
  isInconclusive: hasNoMembers,
};

export const findDuplicateNames = ({ members }: Facts): readonly (readonly [string, readonly MemberView[]])[] =>
  [...Map.groupBy(members, ({ sample }) => sample.name)].filter(([name, group]) => name !== '' && group.length > 1);
