import { formatBytes, formatTimes } from '../../../util/format.ts';
import { listChecksTagged } from '../../checks/checks.ts';
import { isSendingToPeers } from '../../checks/members/membership.ts';
import { isSendingSnapshot } from '../../checks/storage/in-flight.ts';
import { getWorstSeverity } from '../../core/severity.ts';
import { onHost } from '../../core/step.ts';
import { getPageSpan, sumIncrease } from '../../history/page-span.ts';
import { snapshotFailures } from '../../metrics/failure-counters.ts';
import { isLearner } from '../../sample/access.ts';
import { getFreeDiskBytes } from '../../sample/host-sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import { isStarting } from '../../view/members/member-state.ts';
import { findLeader } from '../../view/members/members.ts';
import { listUnavailableVoters } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  downtimeChecks,
  type PossibleCause,
  slowRequestChecks,
} from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';
import { listMtuSteps } from './replication-stalled.ts';

/** A member serves clients only after applying the raft log, so without entries it looks frozen or unstarted. */
export const notCatchingUp: CauseDefinition = {
  id: 'not-catching-up',
  title: 'not catching up',
  alertRemedy: 'Run etcdoc diagnose logs on the host of this member. Do not stop another voter.',
  outranks: ['member-hung', 'never-started'],
  chart: 'behind',
  diagnostic: 'logs',
  find: (context) => {
    const { view, moment } = context;
    const leader = findLeader(view.members);
    return view.members.flatMap((member) => {
      const isRunning =
        member.role === 'unstarted' ? isSendingToPeers(moment, member.id) : isStarting(member, 'catching-up');
      if (leader === undefined || !isRunning || member.state.kind === 'crash-looping') return [];
      const support = getFindings(context, ['member-down', 'member-unstarted'], member.id);
      if (support.every(({ severity }) => severity === 'info')) return [];
      const asVoter = !isLearner(member.sample) && { holdsVoters: true, consequences: downtimeChecks };
      const explanation = explainDelay(context, member, leader);
      return { about: member, support, ...asVoter, ...explanation };
    });
  },
};

function explainDelay(context: CauseContext, member: MemberView, leader: MemberView): Omit<PossibleCause, 'support'> {
  const logs = context.commands.logs(member);
  if (isSendingSnapshot(leader, member))
    return {
      confidence: 'high',
      headline: `${member.label} is still copying the database.`,
      evidence: [`${leader.label} is sending it a snapshot`],
      steps: ['Wait until it has caught up', logs],
    };
  const brief = `${isLearner(member.sample) ? 'Learner ' : ''}${member.label} has not caught up`;
  return {
    confidence: 'medium',
    headline: `${brief}.`,
    evidence: [
      'it is connected to its peers, but has not applied the raft log',
      'no snapshot is being sent; the reason can be a long WAL, a slow disk, a snapshot that it is still installing, or a network that drops large packets',
    ],
    against: 'not frozen: it responds to its peers',
    steps: [logs, ...listMtuSteps(leader, member)],
  };
}

/** A member needs a snapshot to catch up, and the leader keeps failing to send it. */
export const snapshotFailing: CauseDefinition = {
  id: 'snapshot-failing',
  title: 'snapshot transfer fails',
  alertRemedy: "Check the member's free disk space and the network from the leader. Its log has the error.",
  isInferred: true,
  outranks: ['not-catching-up', 'member-starting', 'learner-stalled'],
  chart: 'behind',
  diagnostic: 'logs',
  find: (context) => {
    const leader = findLeader(context.view.members);
    const set = leader?.sample.metrics?.set;
    if (!leader || !set || !sumSeries(set, snapshotFailures)) return [];
    return context.view.members.flatMap((member) => {
      const failures = sumSeries(set, snapshotFailures, { To: member.id }) ?? 0;
      const isBehind = member.sample.status === undefined || (member.readings.raftIndexLag.value ?? 0) > 0;
      // A member that has exited fails its transfers too, and that is the better explanation.
      const hasExited = member.state.kind === 'down' || member.state.kind === 'crash-looping';
      if (failures < minFailures || !isBehind || hasExited) return [];
      const isRising =
        sumIncrease(getPageSpan(context.moment, leader.id, recentSeconds), snapshotFailures, { To: member.id }) > 0;
      const isRetrying = context.moment.historySeconds() < recentSeconds && isSendingSnapshot(leader, member);
      return isRising || isRetrying ? explainFailures(context, { leader, member, failures, isRising }) : [];
    });
  },
};

const minFailures = 2;
const recentSeconds = 120;

type Transfer = {
  readonly leader: MemberView;
  readonly member: MemberView;
  readonly failures: number;
  readonly isRising: boolean;
};

function explainFailures(context: CauseContext, { leader, member, failures, isRising }: Transfer): PossibleCause {
  const size = leader.readings.dbSizeBytes.value;
  const free = getFreeDiskBytes(member.sample.host);
  const hasSpace = free === undefined || size === undefined ? undefined : free > size;
  const isPortClosed = member.sample.peerPort?.state === 'refuses';
  const checks = ['member-down', 'member-unstarted', 'learner', 'learner-stuck', ...listChecksTagged('lag')] as const;
  const support = getFindings(context, checks, member.id);
  const isOnlyVoterDown = listUnavailableVoters(context.view).every((voter) => voter === member);
  return {
    about: member,
    confidence: isRising ? 'high' : 'medium',
    severity: getWorstSeverity(support, 'warning'),
    headline: `${member.label} needs a snapshot${size === undefined ? '' : ` of ${formatBytes(size)}`}, but sending it keeps failing.`,
    brief: `Snapshots to ${member.label} keep failing`,
    dont: 'replace the member: a new one needs the same snapshot',
    support,
    ownConsequences: [...slowRequestChecks, 'linearizable-read', 'no-leader'],
    consequences: ['snapshot-in-flight', 'failures-rising', ...(isOnlyVoterDown ? downtimeChecks : [])],
    evidence: [
      `${leader.label} has failed to send it ${formatTimes(failures)} since its start`,
      hasSpace === false && `only ${formatBytes(free ?? 0)} is free on the disk of ${member.label}`,
      isPortClosed && `its peer URL ${member.sample.peerPort?.url} refuses connections`,
    ],
    steps: [
      isPortClosed && `Make ${member.label} listen on its peer URL, or correct the URL with etcdctl member update`,
      hasSpace === false && `Free disk space on ${member.label}. Do not delete anything under member/`,
      hasSpace !== false &&
        !isPortClosed &&
        `Remove size and time limits from any proxy or tunnel in front of ${member.sample.peerUrls.join(', ')}`,
      hasSpace === undefined && onHost(member, 'df -h', 'the snapshot must fit beside the database'),
      context.commands.logs(leader),
    ],
  };
}
