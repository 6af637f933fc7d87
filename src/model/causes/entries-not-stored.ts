import { formatBytes, namesOf } from '../basics/format.ts';
import { type Optional, onHost, type Step } from '../basics/step.ts';
import { pingLarge } from '../commands/endpoint.ts';
import { lastedAt } from '../history/lasted.ts';
import { evaluateCounter, metricContextAt } from '../metrics/evaluation.ts';
import { otherVoters } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail, type PossibleCause, slowRequests } from './cause-row.ts';
import { findingsOf } from './evidence.ts';

/** What a member that stores nothing does to its own clients. */
const memberConsequences = [
  ...slowRequests,
  ...(['linearizable-read', 'follower-lag', 'revision-lag', 'peer-disconnected'] as const),
];

/** A voter that stores no new entry, although it answers and follows the leader: its disk hangs, or large messages do not reach it. */
export const entriesNotStored: CauseRow = {
  id: 'entries-not-stored',
  title: 'replication stalled',
  diagnostic: 'disk',
  states: ['no-commits', 'no-tolerance'],
  reads: 'standstillSeconds, bytes sent by the leader and received by the member, completed fsyncs',
  chart: 'behind',
  namedBy: ['no-new-entry', 'nothing-committed'],
  find: (context) => {
    const stuck = findingsOf(context, ['nothing-committed']);
    if (stuck.length > 0) return wholeLog(context);
    return findingsOf(context, ['no-new-entry']).flatMap((finding) => {
      const member = context.view.members.find(({ id }) => id === finding.subject);
      return member === undefined ? [] : oneMember(context, member);
    });
  },
};

function oneMember(context: CauseContext, member: MemberView): PossibleCause {
  const { quorum, members } = context.view;
  const standstill = member.readings.standstillSeconds.value ?? 0;
  const found = whyNotStored(context, member, standstill);
  const seconds = lastedAt(context.moment, standstill);
  const others = otherVoters(members, member);
  return {
    about: member,
    confidence: found.why === undefined ? 'medium' : 'high',
    headline: `${member.label} has stored no new entry for ${seconds}${headlines[found.why ?? 'unknown']}.`,
    brief: `${member.label} has stored no new entry for ${seconds}`,
    effect: `Reads and writes work, but not through ${member.label}.${quorum.canLose === 0 ? ' If one more voter fails, writes stop.' : ''}`,
    dont: others.length === 0 ? undefined : `take down ${namesOf(others, 'or')}`,
    // Its clients wait, too, when its database is on that disk.
    support: findingsOf(context, ['no-new-entry', 'member-down'], member.id),
    ownConsequences: memberConsequences,
    consequences: ['quorum-margin'],
    evidence: [found.text, ...found.evidence, detail(findingsOf(context, ['no-new-entry'], member.id)[0]?.text)],
    steps: found.steps,
  };
}

const headlines = {
  lost: ': large packets are dropped (MTU)',
  disk: ': fdatasync hangs on its disk',
  unknown: ' while the others advance',
} as const;

/** No follower stores what the leader sends, so that nothing is committed. */
function wholeLog(context: CauseContext): PossibleCause {
  const { members, leader, at, commitsNothingSince = at } = context.view;
  const standstill = (at - commitsNothingSince) / 1000;
  const followers = members.filter(({ id, role }) => id !== leader.id && role === 'follower');
  const found = followers.map((member) => ({ member, ...whyNotStored(context, member, standstill) }));
  const known = found.filter(({ why }) => why !== undefined);
  const [first = found[0]] = known;
  const only = context.view.quorum.voters === 1 ? members.find(({ id }) => id === leader.id) : undefined;
  return {
    confidence: known.length > 0 ? 'high' : 'medium',
    severity: 'critical',
    // Nobody is behind when nothing is committed.
    chart: 'load',
    headline: only
      ? `No writes are committed: the disk of ${only.label} is probably stalled.`
      : `No writes are committed: too few members replicate from ${leader.name ?? 'the leader'}.`,
    brief: 'No writes are committed',
    dont: 'restart a member until you know the cause',
    support: findingsOf(context, ['nothing-committed']),
    consequences: [...memberConsequences, 'no-new-entry', ...(only ? (['member-down'] as const) : [])],
    evidence: [
      only && 'a single voter waits only for its own fsync',
      ...known.flatMap(({ member, text, evidence }) => [`${member.label}: ${text}`, ...evidence]),
      detail(findingsOf(context, ['nothing-committed'])[0]?.text),
    ],
    steps: only ? diskSteps(only) : (first?.steps ?? []),
  };
}

type Reason = {
  /** `lost`: what the leader sends does not arrive. `disk`: it arrives, and no fsync ends. Undefined when the metrics do not tell. */
  readonly why: 'lost' | 'disk' | undefined;
  readonly text?: string;
  readonly evidence: readonly string[];
  readonly steps: readonly Optional<Step>[];
};

const [leastSeconds, mostSeconds] = [4, 15];
/** Heartbeats alone are far less than the entries; the pages of the two members are read a moment apart. */
const arrivedShare = 0.5;

/** Compares what the leader has sent with what has arrived since the log stands still. */
function whyNotStored(context: CauseContext, member: MemberView, standstill: number): Reason {
  const seconds = Math.min(mostSeconds, Math.max(leastSeconds, Math.floor(standstill)));
  const leader = context.view.members.find(({ id }) => id === context.view.leader.id);
  const rate = (of: MemberView | undefined, family: string, where?: Readonly<Record<string, string>>) => {
    if (of === undefined) return undefined;
    const own = metricContextAt(context.moment, of.sample, seconds);
    return evaluateCounter({ kind: 'rate', family, where, window: { exactly: seconds } }, own).value;
  };
  const sent = rate(leader, 'etcd_network_peer_sent_bytes_total', { To: member.id });
  const arrived = leader && rate(member, 'etcd_network_peer_received_bytes_total', { From: leader.id });
  const fsyncs = rate(member, 'etcd_disk_wal_fsync_duration_seconds_count');
  const steps = { lost: listMtuSteps(leader, member), disk: diskSteps(member) };
  if (leader === undefined || !sent || arrived === undefined)
    return { why: undefined, evidence: [], steps: [...steps.disk, ...steps.lost] };
  const bytes = `${leader.label} sends ${formatBytes(sent)}/s to ${member.label}, but only ${formatBytes(arrived)}/s arrive`;
  if (arrived < sent * arrivedShare)
    return {
      why: 'lost',
      text: 'small packets arrive, large ones do not (MTU)',
      evidence: [bytes],
      steps: steps.lost,
    };
  if (fsyncs === 0)
    return {
      why: 'disk',
      text: 'fdatasync hangs on its disk',
      evidence: [`${bytes}; no fsync has completed`],
      steps: steps.disk,
    };
  return { why: undefined, evidence: [bytes], steps: [...steps.disk, ...steps.lost] };
}

export const listMtuSteps = (leader: MemberView | undefined, member: MemberView): readonly Optional<Step>[] => [
  leader && pingLarge(leader, member),
  'If that fails, lower the MTU of the tunnel or network interface between them',
];

const diskSteps = (member: MemberView): readonly Step[] => [
  onHost(member, 'dmesg | tail', 'look for disk errors or detached storage'),
  onHost(member, 'iostat -x 1', 'look for stuck requests'),
];
