import { formatBytes, joinLabels, plural } from '../../../util/format.ts';
import { clamp } from '../../../util/math.ts';
import { peerRemedy } from '../../checks/network/peer-disconnected.ts';
import { buildMtuPingStep } from '../../commands/endpoint.ts';
import { isPresent, type Optional, onHost, type Step } from '../../core/step.ts';
import { getPageSpan, sumIncrease } from '../../history/page-span.ts';
import { formatObservedDuration } from '../../history/streak.ts';
import { createMetricContext, evaluateCounter } from '../../metrics/evaluation.ts';
import { countVoters, seesLeader } from '../../sample/access.ts';
import { isRespondingToLeader } from '../../view/members/leader-contact.ts';
import { hasIssue } from '../../view/members/member-state.ts';
import { findLeader } from '../../view/members/members.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  type PossibleCause,
  slowMemberChecks,
} from '../cause-definition.ts';
import { getFindings, listAffectedMembers } from '../evidence.ts';
import { listLinkSteps, pingForLoss } from '../network/firewall-steps.ts';

const memberConsequences = [...slowMemberChecks, 'peer-disconnected'] as const;

/** A voter responds and follows the leader but stores no entries: its disk hangs, or large packets are dropped. */
export const replicationStalled: CauseDefinition = {
  id: 'entries-not-stored',
  title: 'replication stalled',
  outranks: ['member-hung', 'member-down'],
  pastState: 'was not replicating',
  diagnostic: 'disk',
  states: ['no-leader'],
  chart: 'behind',
  find: (context) => {
    const { responded, needed, unobservable } = countVoters(context.moment.sample);
    // Without a responding majority, the missing voters are the cause.
    if (getFindings(context, ['nothing-committed']).length > 0)
      return responded + unobservable < needed ? [] : explainStalledCluster(context);
    const stalled = listAffectedMembers(context, getFindings(context, ['no-new-entry']));
    // A leader whose disk hangs cannot step down, so it still names itself after the others have replaced it.
    return stalled.flatMap((member) =>
      seesLeader(member.sample) === false ? [] : explainStalledMember(context, member),
    );
  },
};

function explainStalledMember(context: CauseContext, member: MemberView): PossibleCause {
  const { quorum } = context.view;
  const stallSeconds = member.readings.standstillSeconds.value ?? 0;
  const reason = diagnoseStall(context, member, stallSeconds);
  const symptom = `${member.label} has stored no new entry for ${formatObservedDuration(context.moment, stallSeconds)}`;
  return {
    about: member,
    confidence: reason.kind === undefined ? 'medium' : 'high',
    headline: reason.kind ? `${symptom}: ${reasonTexts[reason.kind]}.` : `${symptom} while the others advance.`,
    brief: reason.kind ? `${member.label} is stalled: ${reasonTexts[reason.kind]}` : symptom,
    effect: `Reads and writes work, but not through ${member.label}.${quorum.canLose === 0 ? ' If one more voter fails, writes stop.' : ''}`,
    holdsVoters: true,
    // Its clients also block if its database is on the same disk.
    support: getFindings(context, ['no-new-entry', 'member-down'], member.id),
    ownConsequences: memberConsequences,
    consequences: hasIssue(member, 'old-term') ? ['quorum-margin', 'split-view'] : ['quorum-margin'],
    // Both forms of the headline have the reason.
    evidence: [
      detail(reason.text),
      ...reason.evidence,
      detail(getFindings(context, ['no-new-entry'], member.id)[0]?.text),
    ],
    steps: reason.steps,
  };
}

const reasonTexts = {
  lost: 'packets from the leader are lost',
  mtu: 'large packets are dropped (MTU)',
  disk: 'no fsync completes on its disk',
} as const;

type ClusterStall = {
  /** The leader, or the last one if it has stepped down. */
  readonly leader: MemberView | undefined;
  /** The followers that the evidence points at. */
  readonly suspects: readonly (StallReason & { readonly member: MemberView })[];
  /** The voters that the leader could replicate to. */
  readonly followers: readonly MemberView[];
};

function locateStall(context: CauseContext): ClusterStall {
  const {
    members,
    leader: { spans },
    at,
    commitsStalledSince = at,
  } = context.view;
  const leader =
    findLeader(members) ?? members.find(({ id }) => id === spans.findLast((span) => span.id !== undefined)?.id);
  const followers = members.filter((member) => member !== leader && member.role === 'follower');
  const reasons = followers.map((member) => {
    const reason = diagnoseStall(context, member, (at - commitsStalledSince) / 1000);
    if (reason.kind !== undefined) return { member, ...reason };
    // Status waits for the database, and the metrics page does not.
    const text = 'it serves its metrics but no requests, as if its disk hangs';
    return member.state.kind === 'hung' && { member, ...reason, text, steps: listDiskSteps(member) };
  });
  return { leader, followers, suspects: reasons.filter(isPresent) };
}

/** No follower stores the leader's entries, so nothing is committed. */
function explainStalledCluster(context: CauseContext): PossibleCause {
  const stall = locateStall(context);
  const { leader, suspects } = stall;
  const name = leader?.label ?? 'the leader';
  const [suspect] = suspects.length === 1 ? suspects : [];
  const stalled = suspect && `${suspect.member.label} has stopped replicating`;
  const reason = stalled ?? `too few members replicate from ${name}`;
  const soleVoter = context.view.quorum.voters === 1 ? leader : undefined;
  return {
    confidence: suspects.some(({ kind }) => kind !== undefined) ? 'high' : 'medium',
    severity: 'critical',
    // No member lags when nothing is committed.
    chart: 'load',
    headline: `No writes are committed${suspects.length > 0 ? `: ${reason}` : ` under ${leader ? `the leader ${name}` : 'any leader'}`}.`,
    brief: stalled ?? 'No writes are committed',
    dont: 'restart a member until you know the cause',
    support: getFindings(context, ['nothing-committed']),
    consequences: [
      ...memberConsequences,
      'no-new-entry',
      'quorum-lost',
      ...(soleVoter ? [soleVoter] : suspects.map(({ member }) => member)).flatMap(({ id }) =>
        getFindings(context, ['member-down'], id),
      ),
    ],
    evidence: [
      soleVoter && 'a single voter waits only for its own fsync',
      ...suspects.flatMap(({ member, text, evidence }) => [text && `${member.label}: ${text}`, ...evidence]),
      detail(getFindings(context, ['nothing-committed'])[0]?.text),
    ],
    steps: suspects.length > 0 ? [...new Set(suspects.flatMap(({ steps }) => steps))] : listOpenSteps(stall),
  };
}

/** Without a suspect, the fault is in what the followers share: the leader, or its links. */
function listOpenSteps({ leader, followers }: ClusterStall): readonly Optional<Step>[] {
  if (leader === undefined) return [peerRemedy];
  if (followers.length === 0 || leader.state.kind === 'hung') return listDiskSteps(leader);
  // A leader whose disk hangs cannot step down.
  const hosts = seesLeader(leader.sample) === false ? followers : [leader, ...followers];
  return [
    `Check the network from ${leader.label} to ${joinLabels(followers)} in both directions, and the ${plural(hosts, 'disk')} of ${joinLabels(hosts)}`,
    onHost(`on ${joinLabels(hosts)}`, 'etcdoc check', 'reads the metrics, process and log on that host'),
    ...followers.map((member) => buildMtuPingStep(leader, member)),
  ];
}

type StallReason = {
  /** `lost`, `mtu`: entries do not arrive. `disk`: they arrive, but no fsync completes. Undefined if inconclusive. */
  readonly kind: 'lost' | 'mtu' | 'disk' | undefined;
  readonly text?: string;
  readonly evidence: readonly string[];
  readonly steps: readonly Optional<Step>[];
};

const [minWindowSeconds, maxWindowSeconds] = [4, 15];
/** Heartbeats are far smaller than entries. The margin allows for the two scrapes not being simultaneous. */
const minArrivedShare = 0.5;

/** Compares the bytes sent by the leader with the bytes received since replication stalled. */
function diagnoseStall(context: CauseContext, member: MemberView, stallSeconds: number): StallReason {
  const seconds = clamp(Math.floor(stallSeconds), minWindowSeconds, maxWindowSeconds);
  const leader = context.view.members.find(({ id }) => id === context.view.leader.id);
  const readRate = (source: MemberView | undefined, family: string, where?: Readonly<Record<string, string>>) => {
    if (source === undefined) return undefined;
    const metrics = createMetricContext(context.moment, source.sample, seconds);
    return evaluateCounter({ kind: 'rate', family, where, window: { exactly: seconds } }, metrics).value;
  };
  const sent = readRate(leader, 'etcd_network_peer_sent_bytes_total', { To: member.id });
  const arrived = leader && readRate(member, 'etcd_network_peer_received_bytes_total', { From: leader.id });
  const fsyncs = readRate(member, 'etcd_disk_wal_fsync_duration_seconds_count');
  const steps = { lost: listMtuSteps(leader, member), disk: listDiskSteps(member) };
  if (leader === undefined || !sent || arrived === undefined)
    return { kind: undefined, evidence: [], steps: [...steps.disk, ...steps.lost] };
  const isLost = arrived < sent * minArrivedShare;
  const traffic = `${leader.label} sends ${formatBytes(sent)}/s to ${member.label}, ${isLost ? 'but only' : 'and'} ${formatBytes(arrived)}/s arrive`;
  // If not even heartbeats arrive, the size of the packets is not the reason.
  if (arrived === 0) return { kind: undefined, evidence: [traffic], steps: [peerRemedy, ...steps.disk, ...steps.lost] };
  if (isLost) {
    if (!fitsMtu(context, member, leader, stallSeconds))
      return { kind: 'lost', evidence: [traffic], steps: [pingForLoss(leader, member), ...steps.lost] };
    const text = 'small packets arrive, large ones do not (MTU)';
    return { kind: 'mtu', text, evidence: [traffic], steps: steps.lost };
  }
  // A leader that gets no response sends only heartbeats, which need no fsync.
  if (isRespondingToLeader(context.moment, member.id, leader.id))
    return {
      kind: undefined,
      evidence: [traffic],
      steps: [...listLinkSteps(leader, member), ...steps.lost, ...steps.disk],
    };
  // A raft loop that is blocked for another reason looks the same.
  if (fsyncs === 0)
    return {
      kind: 'disk',
      text: reasonTexts.disk,
      evidence: [`${traffic}; no fsync has completed`],
      steps: steps.disk,
    };
  return { kind: undefined, evidence: [traffic], steps: [...steps.disk, ...steps.lost] };
}

/** Random packet loss also stalls a connection, but a retransmission gets through within this time. */
const maxRetransmitSeconds = 10;

/** An MTU problem lasts, and lets the heartbeats through all the time. A link that was just restored does not. */
function fitsMtu({ moment }: CauseContext, member: MemberView, leader: MemberView, stallSeconds: number): boolean {
  const isBrief = stallSeconds < Math.min(maxRetransmitSeconds, moment.historySeconds() - minWindowSeconds);
  const earlier = getPageSpan(moment.since(minWindowSeconds), member.id, minWindowSeconds);
  const wasSilent =
    earlier && sumIncrease(earlier, 'etcd_network_peer_received_bytes_total', { From: leader.id }) === 0;
  return !isBrief && !wasSilent && member.packetLoss === undefined;
}

export const listMtuSteps = (leader: MemberView | undefined, member: MemberView): readonly Optional<Step>[] => [
  leader && buildMtuPingStep(leader, member),
  leader && 'If that fails, lower the MTU of the tunnel or network interface between them',
];

const listDiskSteps = (member: MemberView): readonly Step[] => [
  onHost(member, 'dmesg | tail', 'look for disk errors or detached storage'),
  onHost(member, 'iostat -x 1', 'look for stuck requests'),
];
