import { formatDuration, formatInteger, formatTimes } from '../../../util/format.ts';
import type { CheckId } from '../../core/check-id.ts';
import { getSecondsSinceRestart, isUnreached, listRecentEpisodes } from '../../history/episodes/episodes.ts';
import { evaluateQuery } from '../../metrics/evaluate-query.ts';
import { createMetricContext } from '../../metrics/evaluation.ts';
import { increase } from '../../metrics/query.ts';
import { findLeader } from '../../view/members/members.ts';
import { adviseSetting, toElectionGoal } from '../../view/settings.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext, CauseDefinition } from '../cause-definition.ts';
import { describeReading, findMaxIfHealthy, formatWithSubject, getFindings } from '../evidence.ts';

const windowSeconds = 900;

/** Problems that delay or drop heartbeats, and so trigger elections. */
const electionChecks: readonly CheckId[] = ['wal-fsync-p99', 'backend-commit-p99', 'peer-rtt-p99', 'peer-disconnected'];

/** The leader keeps changing, and no slow disk, slow link or missing member explains it. */
export const leaderFlapping: CauseDefinition = {
  id: 'leader-flapping',
  title: 'leader flapping',
  diagnostic: 'network',
  chart: 'round-trip',
  find: (context) => {
    const support = getFindings(context, ['leader-changes']).filter(({ severity }) => severity !== 'info');
    if (support.length === 0) return [];
    const { view } = context;
    const recent = view.leader.spans.filter(({ toAt }) => toAt > view.at - windowSeconds * 1000).slice(-6);
    const getName = (id = 'nobody') => view.members.find((member) => member.id === id)?.label ?? id.slice(0, 8);
    const recentLeaders = recent.map(
      ({ id, fromAt }) => `${getName(id)} ${formatDuration((view.at - fromAt) / 1000)} ago`,
    );
    const disk = findMaxIfHealthy(view.members, 'walFsyncP99');
    const withoutMetrics = view.members.filter(({ access }) => access === 'api-only').map(({ label }) => label);
    const leader = findLeader(view.members);
    const formerLeader = view.members.find(({ label }) => label === view.leader.last?.from);
    const reasons = listElectionTriggers(context);
    // An unknown heartbeat counter does not prove that no heartbeat was late.
    const isUnexplained =
      reasons.length === 0 && view.members.every((member) => countLateHeartbeats(context, member) !== undefined);
    return {
      confidence: withoutMetrics.length > 0 || isUnexplained ? 'low' : 'medium',
      headline: isUnexplained
        ? `The leader changed ${formatTimes(support[0]?.value ?? 0)} for no visible reason.`
        : 'The leader keeps changing.',
      effect: 'Reads and writes work, with a short pause at each change.',
      dont: isUnexplained ? undefined : 'restart the leader: that causes another election',
      support,
      consequences: ['no-leader', 'heartbeat-failures', 'proposals-failed', 'proposals-pending', 'linearizable-read'],
      evidence: [
        support[0]?.text,
        reasons.length > 0 && `in the same period: ${reasons.join(', ')}`,
        recentLeaders.length > 1 && `leaders: ${recentLeaders.join(', ')}`,
        withoutMetrics.length > 0 &&
          `no metrics from ${withoutMetrics.join(', ')}, so disk latency and RTT are unknown`,
      ],
      against: disk ? `not the disks at present (${describeReading(disk.member, 'walFsyncP99')} at most)` : undefined,
      steps: [
        formerLeader &&
          isUnexplained &&
          context.commands.logs(formerLeader, '"leadership transfer" means that it was moved, not elected'),
        leader && !isUnexplained && context.commands.logs(leader),
        'Compare the times with restarts, leader moves and CPU steal (top, %st) on each host',
        context.commands.etcdoc('diagnose network'),
        ...(isUnexplained
          ? []
          : adviseSetting(view.members, toElectionGoal(view.members), () =>
              context.commands.locateFlags('Set --election-timeout to at least ten times the RTT'),
            )),
      ],
    };
  },
};

function listElectionTriggers(context: CauseContext): string[] {
  const { view, moment, alerts } = context;
  const from = view.at - windowSeconds * 1000;
  const memberEvents = view.members.flatMap((member) => {
    const { id, label } = member;
    const late = countLateHeartbeats(context, member);
    return [
      getSecondsSinceRestart(moment, id) < windowSeconds && `${label} restarted`,
      listRecentEpisodes(moment, id, windowSeconds).some(isUnreached) && `${label} was temporarily unreachable`,
      late && `${label} sent ${formatInteger(late)} late heartbeats`,
    ].filter((text) => typeof text === 'string');
  });
  const resolved = alerts.filter(
    ({ check, clearedAt, absentSince }) => electionChecks.includes(check) && (clearedAt ?? absentSince ?? 0) > from,
  );
  const slow = [...getFindings(context, electionChecks), ...resolved.map(({ finding }) => finding)].filter(
    ({ severity }) => severity !== 'info',
  );
  return [...memberEvents, ...slow.map(formatWithSubject)];
}

const lateHeartbeats = increase('etcd_server_heartbeat_send_failures_total', { exactly: windowSeconds });

const countLateHeartbeats = ({ moment }: CauseContext, { sample }: MemberView): number | undefined =>
  evaluateQuery(lateHeartbeats, createMetricContext(moment, sample, windowSeconds)).value;
