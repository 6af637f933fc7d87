import { formatSeconds, joinLabels } from '../../../util/format.ts';
import { getPeerHost } from '../../commands/endpoint.ts';
import type { Reading } from '../../core/reading.ts';
import { isBreached } from '../../core/severity.ts';
import { onHost } from '../../core/step.ts';
import { pickHealthySuccessor } from '../../maintenance/successor.ts';
import { isOnThisHost } from '../../sample/access.ts';
import type { PacketLoss } from '../../view/members/packet-loss.ts';
import { countsTowardsQuorum, getBestCaseMargin } from '../../view/quorum.ts';
import { adviseSetting, toElectionGoal } from '../../view/settings.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  type PossibleCause,
  rateConfidence,
  slowLeaderChecks,
  slowMemberChecks,
} from '../cause-definition.ts';
import { findMaxIfHealthy, getFindings, getSoleMember } from '../evidence.ts';
import { pingForLoss } from './firewall-steps.ts';

type Link = { readonly from: MemberView; readonly to: MemberView; readonly rtt: Reading };

/** The members measure a high peer RTT. Normal fsync latency rules out the disks. */
export const slowNetwork: CauseDefinition = {
  id: 'slow-network',
  title: 'slow network',
  isInferred: true,
  outranks: ['learner-stalled', 'leader-flapping'],
  diagnostic: 'network',
  chart: 'round-trip',
  find: (context) => {
    const lossy = context.view.members.filter(({ packetLoss }) => packetLoss !== undefined);
    if (lossy.length > 0) return explainPacketLoss(context, lossy);
    const links = listLinks(context);
    const slow = links.filter(({ rtt }) => isBreached(rtt.level));
    const support = getFindings(context, ['peer-rtt-p99']);
    if (slow.length === 0 || support.length === 0) return [];
    const affected = new Set(slow.flatMap(({ from, to }) => [from.id, to.id]));
    const observations = Math.max(...slow.map(({ rtt }) => rtt.observations ?? 0));
    const members = context.view.members.filter(({ id }) => affected.has(id));
    const disk = findMaxIfHealthy(members, 'walFsyncP99');
    const isDiskSlow = getFindings(context, ['wal-fsync-p99']).some(({ subject }) => affected.has(subject));
    const location = locateSlowLinks(context, slow, links);
    const successor = location.about?.role === 'leader' ? pickHealthySuccessor(context.view) : undefined;
    return {
      ...location,
      confidence: rateConfidence({ isGuess: observations < 2, isConfirmed: observations >= 4 && !isDiskSlow }),
      cpuSymptom: 'Peer round trips',
      affectsClients: isQuorumDistant(context, slow),
      effect: 'Reads and writes work, but every write needs a round trip.',
      support,
      severity: slow.some(({ rtt }) => rtt.level === 'critical') ? 'critical' : 'warning',
      consequences: [...slowLeaderChecks, 'peer-disconnected', 'follower-lag', 'revision-lag'],
      evidence: slow.slice(0, 4).map(describeRtt),
      against: disk ? `not the disks (fsync p99 at most ${formatSeconds(disk.value)})` : undefined,
      steps: [
        successor && context.commands.moveLeader(successor, 'takes the slow links out of the write path'),
        ...slow
          .slice(0, 2)
          .map(({ from, to }) => onHost(from, `ping -c 20 ${getPeerHost(to)}; mtr -rwc 20 ${getPeerHost(to)}`)),
        onHost(
          'on both ends',
          'ss -ti',
          'retransmits point to a saturated uplink, a lossy port, a tunnel or a migrated VM',
        ),
        ...adviseSetting(context.view.members, toElectionGoal(context.view.members), () =>
          context.commands.locateFlags(
            'Raise --heartbeat-interval and --election-timeout only if the latency is permanent',
          ),
        ),
      ],
    };
  },
};

/** If several members seem to lose packets, the common part is this host. */
function explainPacketLoss(context: CauseContext, lossy: readonly MemberView[]): PossibleCause {
  const local = getSoleMember(context.view.members.filter(({ sample }) => isOnThisHost(sample)));
  const suspects = lossy.length > 1 && local ? [local] : lossy;
  const path = local && lossy.length === 1 ? `between ${local.label} and` : 'to and from';
  const isMeasured = lossy.some(({ packetLoss }) => packetLoss?.isMeasured);
  return {
    about: getSoleMember(suspects),
    confidence: isMeasured ? 'high' : 'medium',
    severity: 'warning',
    title: isMeasured ? 'packet loss' : 'delayed responses',
    headline: isMeasured
      ? `The network ${path} ${joinLabels(suspects)} loses packets.`
      : `Some responses ${path} ${joinLabels(suspects)} are delayed.`,
    effect: 'Reads and writes work, but some are slow.',
    holdsVoters: true,
    support: [],
    consequences: [...slowMemberChecks, 'peer-rtt-p99'],
    evidence: lossy.flatMap(({ label, packetLoss }) => (packetLoss ? describePacketLoss(label, packetLoss) : [])),
    steps: [
      ...lossy.map((member) => pingForLoss(local, member)),
      ...suspects.map((member) => onHost(member, 'ip -s link; ss -ti', 'look for errors, drops and retransmits')),
    ],
  };
}

function describePacketLoss(label: string, loss: PacketLoss): string {
  if (loss.isMeasured) return `this host retransmitted ${loss.retransmitted} of ${loss.sent} TCP segments to ${label}`;
  const raft = loss.delaysRaft ? ', and raft messages were delayed too' : '';
  return `${loss.latePolls} of ${loss.polls} polls of ${label} were late by a TCP retransmission timeout${raft}`;
}

/** Both ends must be up, because a member keeps reporting the RTT of a peer that is down. */
function listLinks({ view }: CauseContext): Link[] {
  const reachable = view.members.filter(({ access }) => access !== 'down');
  return reachable.flatMap((from) =>
    reachable.flatMap((to) => {
      const rtt = view.rtt[from.id]?.[to.id];
      return rtt?.value === undefined ? [] : [{ from, to, rtt }];
    }),
  );
}

/** Whether the leader needs a link with a critical RTT to reach a majority. */
function isQuorumDistant({ view: { leader, quorum } }: CauseContext, slow: readonly Link[]): boolean {
  const distant = slow.filter(
    ({ from, to, rtt }) => from.id === leader.id && rtt.level === 'critical' && countsTowardsQuorum(to),
  );
  return distant.length > 0 && distant.length > getBestCaseMargin(quorum);
}

/** Names the slow link, or the member that all slow links share. */
function locateSlowLinks({ view }: CauseContext, slow: readonly Link[], links: readonly Link[]) {
  const pairs = new Set(slow.map(({ from, to }) => [from.id, to.id].sort().join(' ')));
  const common = view.members.filter(({ id }) => slow.every(({ from, to }) => from.id === id || to.id === id));
  const [first] = slow;
  if (pairs.size === 1 && first && view.members.length > 2)
    return { headline: `The network between ${first.from.label} and ${first.to.label} is slow.` };
  const [member] = common;
  if (common.length === 1 && member && links.length > slow.length)
    return { about: member, headline: `The network to and from ${member.label} is slow.` };
  return { headline: 'The network between the members is slow.' };
}

const describeRtt = ({ from, to, rtt }: Link): string =>
  `peer RTT ${from.label} to ${to.label} ${formatSeconds(rtt.value ?? 0)}${rtt.observations === undefined ? '' : ` (${rtt.observations} observations)`}`;
