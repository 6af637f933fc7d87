import { formatBytes, howOften } from '../basics/format.ts';
import { worseSeverity } from '../basics/severity.ts';
import { onHost } from '../basics/step.ts';
import { listChecksTagged } from '../checks/checks.ts';
import { isSendingSnapshot } from '../checks/in-flight.ts';
import { pageSpanOf } from '../history/page-span.ts';
import { grownIn } from '../history/spell.ts';
import { snapshotFailures } from '../metrics/failure-counters.ts';
import { freeBytesOf } from '../sample/host-sample.ts';
import { total } from '../sample/series-index.ts';
import { awayVoters } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';
import type { CauseContext, CauseRow, PossibleCause } from './cause-row.ts';
import { missingMember, slowRequests } from './cause-row.ts';
import { findingsOf } from './evidence.ts';
/** A member needs a snapshot to catch up, and the leader keeps failing to send it. */
export const snapshotFailing: CauseRow = {
  id: 'snapshot-failing',
  title: 'snapshot transfer fails',
  chart: 'behind',
  diagnostic: 'logs',
  states: ['no-tolerance'],
  reads: "the leader's etcd_network_snapshot_send_failures for a member that is not caught up",
  find: (context) => {
    const { members } = context.view;
    const leader = members.find(({ role }) => role === 'leader');
    const set = leader?.sample.metrics?.set;
    if (!leader || !set || !total(set, snapshotFailures)) return [];
    return members.flatMap((member) => {
      const failures = total(set, snapshotFailures, { To: member.id }) ?? 0;
      const isBehind = member.sample.status === undefined || (member.readings.raftIndexLag.value ?? 0) > 0;
      // A member that has exited fails its transfers too, and that is the better explanation.
      const hasExited = member.state.kind === 'down' || member.state.kind === 'crash-looping';
      if (failures < minFailures || !isBehind || hasExited) return [];
      const isRising =
        grownIn(pageSpanOf(context.moment, leader.id, recentSeconds), snapshotFailures, { To: member.id }) > 0;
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
  const free = freeBytesOf(member.sample.host);
  const hasRoom = free === undefined || size === undefined ? undefined : free > size;
  const isPortClosed = member.sample.peerPort?.state === 'refuses';
  const support = findingsOf(
    context,
    ['member-down', 'member-unstarted', 'learner', 'learner-stuck', ...listChecksTagged('lag')],
    member.id,
  );
  const isOnlyOneAway = awayVoters(context.view).every((one) => one === member);
  const guess = `something possibly cuts long transfers${hasRoom ? '' : `, or the disk of ${member.label} is full`}`;
  return {
    about: member,
    confidence: isRising ? 'high' : 'medium',
    severity: support.map(({ severity }) => severity).reduce(worseSeverity, 'warning'),
    headline: `${member.label} needs a snapshot${size === undefined ? '' : ` of ${formatBytes(size)}`}, but sending it keeps failing.`,
    brief: `Snapshots to ${member.label} keep failing`,
    dont: 'replace the member: a new one needs the same snapshot',
    support,
    ownConsequences: [...slowRequests, 'linearizable-read', 'no-leader'],
    consequences: ['snapshot-in-flight', 'failures-rising', ...(isOnlyOneAway ? missingMember : [])],
    evidence: [
      `${leader.label} has failed to send it ${howOften(failures)} since its start`,
      hasRoom === false && `only ${formatBytes(free ?? 0)} is free on the disk of ${member.label}`,
      isPortClosed ? `its peer URL ${member.sample.peerPort?.url} refuses connections` : hasRoom !== false && guess,
    ],
    steps: [
      isPortClosed && `Make ${member.label} listen on its peer URL, or correct the URL with etcdctl member update`,
      hasRoom === false && `Free disk space on ${member.label}. Do not delete anything under member/`,
      hasRoom !== false &&
        !isPortClosed &&
        `Remove size and time limits from any proxy or tunnel in front of ${member.sample.peerUrls.join(', ')}`,
      hasRoom === undefined && onHost(member, 'df -h', 'the snapshot must fit beside the database'),
      context.commands.logs(leader),
    ],
  };
}
