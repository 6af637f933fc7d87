import { formatInteger, joinLabels, plural } from '../../../util/format.ts';
import { describeIncomingSnapshot } from '../../checks/storage/in-flight.ts';
import { onHost } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import { hasStoppedApplying } from '../../history/apply-lag.ts';
import { measureReadDelay } from '../../history/read-delay.ts';
import { pickHealthySuccessor } from '../../maintenance/successor.ts';
import { getAppliedIndex, getCommitIndex } from '../../sample/raft-status.ts';
import { hasCompletedRead } from '../../view/members/member-reads.ts';
import { hasIssue } from '../../view/members/member-state.ts';
import { findLeader } from '../../view/members/members.ts';
import { countsTowardsQuorum } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import { type CauseContext, type CauseDefinition, type PossibleCause, slowMemberChecks } from '../cause-definition.ts';
import { checkOnHost, formatWithSubject, getFindings, getSoleMember, listAffectedMembers } from '../evidence.ts';

const supportChecks = ['apply-lag', 'linearizable-read'] as const;

/** A member responds and votes, but its clients wait. This is the symptom, so a cause with evidence outranks it. */
export const notServing: CauseDefinition = {
  id: 'not-serving',
  title: 'waiting clients',
  acceptsLocalReason: true,
  isTitleRedundant: true,
  pastState: 'kept its clients waiting',
  diagnostic: 'logs',
  find: (context) => {
    const findings = getFindings(context, supportChecks).filter(({ severity }) => severity !== 'info');
    const groups = Map.groupBy(listAffectedMembers(context, findings), (member) => findSymptom(context, member));
    return [
      ...[...groups].map(([symptom, members]) => explainSymptom(context, symptom, members)),
      explainSharedDelay(context) ?? [],
    ].flat();
  },
};

/** etcd counts a read that waits for the leader as a slow apply of the member that serves it. */
const delayChecks = ['slow-apply', 'slow-read-index', 'linearizable-read'] as const;

/** etcd's own limit for a slow request. */
const slowRequestSeconds = 0.1;
const recentSeconds = 30;

/** A member is to blame for slow requests only if the leader and the other followers are fast. */
function explainSharedDelay(context: CauseContext): PossibleCause | undefined {
  const { view, moment, commands } = context;
  const support = getFindings(context, delayChecks).filter(({ severity, isUsual }) => severity !== 'info' && !isUsual);
  const leader = findLeader(view.members);
  if (support.length === 0 || leader === undefined) return undefined;
  const followers = view.members.filter(({ role, sample }) => role === 'follower' && sample.status !== undefined);
  const countSlowReads = ({ id }: MemberView) =>
    moment.past(recentSeconds).filter((past) => (measureReadDelay(past, id) ?? 0) > slowRequestSeconds).length;
  const isOwnFault = ({ id, reads }: MemberView) =>
    reads === 'slow' || reads === 'blocked' || getFindings(context, ['apply-lag'], id).length > 0;
  const heartbeats = getFindings(context, ['heartbeat-failures'], leader.id);
  const isLeaderSlow = heartbeats.length > 0 && support.some(({ subject }) => subject === leader.id);
  const areAllSlow = followers.length > 1 && followers.every((member) => countSlowReads(member) >= 2);
  if (!(isLeaderSlow || areAllSlow) || view.members.some(isOwnFault)) return undefined;
  return {
    confidence: 'medium',
    title: 'slow reads',
    headline: 'Reads are slow.',
    effect: `Reads and writes work, but ${areAllSlow ? 'are slow through every follower' : 'can be slow'}.`,
    holdsVoters: true,
    chart: 'linearizableReadSeconds',
    support,
    consequences: heartbeats,
    evidence: [
      `every read waits for the leader ${leader.label}`,
      ...[...heartbeats, ...support].map(formatWithSubject),
    ],
    steps: [checkOnHost(leader), commands.etcdoc('diagnose network')],
  };
}

/** The forms for one member and for several. */
const symptoms = {
  stopped: ['has stopped applying entries', 'have stopped applying entries'],
  behind: ['applies entries late', 'apply entries late'],
  reads: ['does not serve reads in time', 'do not serve reads in time'],
} as const;

type Symptom = keyof typeof symptoms;

function findSymptom(context: CauseContext, { id }: MemberView): Symptom {
  if (getFindings(context, ['apply-lag'], id).length === 0) return 'reads';
  return hasStoppedApplying(context.moment, id) ? 'stopped' : 'behind';
}

function explainSymptom(context: CauseContext, symptom: Symptom, members: readonly MemberView[]): PossibleCause {
  const { view, commands } = context;
  const [one, several] = symptoms[symptom];
  const brief = `${joinLabels(members)} ${plural(members, one, several)}`;
  const support = members.flatMap(({ id }) => getFindings(context, supportChecks, id));
  const about = getSoleMember(members);
  const snapshot = about && describeIncomingSnapshot(about);
  const leader = members.find(({ role }) => role === 'leader');
  const successor = leader && pickHealthySuccessor(view);
  // A reason that all members share is most likely on the leader.
  const suspect = leader ?? members[0];
  const isSlow = symptom !== 'stopped' && members.every(({ sample }) => hasCompletedRead(sample, view.leader.since));
  const isStuck = about !== undefined && symptom === 'stopped' && isStuckForGood(context, about);
  return {
    about,
    confidence: isStuck ? 'high' : 'medium',
    headline: `${brief}, so ${plural(members, 'its', 'their')} clients wait.`,
    brief,
    effect: `Reads and writes work, but ${isSlow ? 'are slow' : 'not'} through ${joinLabels(members, 'or')}.`,
    // Clients move away from a member that is cut off, but this one looks healthy to them.
    affectsClients: members.some((member) => hasIssue(member, 'not-serving') && countsTowardsQuorum(member)),
    holdsVoters: true,
    chart: symptom === 'reads' ? 'linearizableReadSeconds' : 'applyLagSeconds',
    support,
    consequences: [
      ...members.flatMap(({ id }) => getFindings(context, slowMemberChecks, id)),
      ...getFindings(context, ['linearizable-read'], 'cluster'),
    ],
    evidence: [
      about && symptom === 'stopped' && describeIndexes(about),
      ...support.map(formatWithSubject),
      snapshot && `it ${snapshot}`,
    ],
    steps: suspect
      ? [
          commands.logs(suspect),
          successor && commands.moveLeader(successor),
          isStuck && view.quorum.canLose > 0 && commands.restartEtcd(suspect, 'if the log shows no progress'),
          suspect.access !== 'full' && checkOnHost(suspect),
          onHost(suspect, 'iostat -x 1 3; top -bn 1 | head', 'look for a busy disk or CPU'),
        ]
      : [],
  };
}

/** A defragmentation or a hung disk blocks Status too, and a restart would only prolong those. */
function isStuckForGood({ view }: CauseContext, member: MemberView): boolean {
  const isAlone = view.members.every((other) => other === member || other.state.kind === 'up');
  const hasLasted = (member.readings.applyLagSeconds.value ?? 0) >= timings.diskStallSeconds;
  return isAlone && hasLasted && member.sample.status !== undefined && !describeIncomingSnapshot(member);
}

function describeIndexes({ sample }: MemberView): string {
  const [applied, committed] = [getAppliedIndex(sample) ?? 0, getCommitIndex(sample) ?? 0];
  return `its applied index stays at ${formatInteger(applied)}, and its commit index is ${formatInteger(committed)}`;
}
