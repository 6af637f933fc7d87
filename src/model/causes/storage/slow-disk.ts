import { formatSeconds, formatValue, joinLabels } from '../../../util/format.ts';
import type { CheckId } from '../../core/check-id.ts';
import { getShownValue } from '../../core/reading.ts';
import { onHost } from '../../core/step.ts';
import { pickHealthySuccessor } from '../../maintenance/successor.ts';
import { usualFactor } from '../../metrics/latency/allowance.ts';
import { farFactor } from '../../metrics/latency/limits.ts';
import { compareWithUsual } from '../../metrics/latency/read-latency.ts';
import { metricRegistry } from '../../metrics/registry.ts';
import { findBreachedLevel } from '../../metrics/thresholds.ts';
import type { Confidence } from '../../view/cause.ts';
import type { Finding } from '../../view/finding.ts';
import { getCurrentState } from '../../view/members/member-state.ts';
import { isVoter, listMissingVoters, listOtherAvailableVoters } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  type PossibleCause,
  slowLeaderChecks,
  slowMemberChecks,
} from '../cause-definition.ts';
import { findMaxIfHealthy, findMaxReading, getFindings, isOverThreshold, listReadingTexts } from '../evidence.ts';

export const diskChecks: readonly CheckId[] = ['wal-fsync-p99', 'backend-commit-p99'];
const diskMetrics = ['walFsyncP99', 'backendCommitP99'] as const;

/** Normal RTTs rule out the network, and fast disks on the other members rule out the load. */
export const slowDisk: CauseDefinition = {
  id: 'slow-disk',
  title: 'slow disk',
  isInferred: true,
  outranks: ['slow-network', 'overload'],
  pastState: 'had high disk latency',
  diagnostic: 'disk',
  chart: 'fsync',
  find: (context) => {
    const slow = context.view.members.filter(({ id }) => getFindings(context, diskChecks, id).length > 0);
    const measured = context.view.members.filter(({ readings }) => readings.walFsyncP99.value !== undefined);
    const isAll = measured.every((member) => slow.includes(member));
    if (slow.length > 1 && (isAll || blocksEveryQuorum(context, slow)) && !hasOutlier(slow))
      return [explainSeveralDisks(context, slow, isAll)];
    return [
      ...slow
        .toSorted((a, b) => (b.slowness?.excess ?? 0) - (a.slowness?.excess ?? 0))
        .map((member) => explainSlowDisk(context, member, measured)),
      ...explainLagWithoutMetrics(context),
    ];
  },
};

/**
 * A commit also needs CPU time, so a slow commit alone does not prove a slow disk. Returns undefined if the fsync
 * latency can explain the slow commits, which includes a disk on which both have always been high.
 */
function describeFsync({ readings: { walFsyncP99, backendCommitP99 }, latency }: MemberView): string | undefined {
  if (walFsyncP99.level !== 'ok' || latency?.judgments.walFsyncP99?.state === 'suspected') return undefined;
  const { levels = {} } = metricRegistry.walFsyncP99;
  const { value = 0 } = walFsyncP99;
  const isNearThreshold = findBreachedLevel(usualFactor * value, levels) !== undefined;
  if (!isNearThreshold || !findBreachedLevel(latency?.judgments.walFsyncP99?.current ?? value, levels)) return 'normal';
  return compareWithUsual(backendCommitP99, 'seconds') === undefined ? undefined : 'as usual';
}

const hasNormalFsync = (member: MemberView): boolean => describeFsync(member) !== undefined;

const blocksEveryQuorum = ({ view: { members, quorum } }: CauseContext, slow: readonly MemberView[]): boolean =>
  slow.every((member) => isVoter(member) && isOverThreshold(member, 'walFsyncP99')) &&
  members.filter(isVoter).length - slow.length < quorum.needed;

/** The median is steadier than the p99 of a short period. */
function getFsync({ readings: { walFsyncP99 }, latency }: MemberView): number {
  const { state, isUnfit, usualMedian } = latency?.judgments.walFsyncP99 ?? {};
  const hasChanged = state === 'slow' && !isUnfit;
  return walFsyncP99.median?.value ?? (hasChanged ? undefined : usualMedian) ?? walFsyncP99.value ?? 0;
}

const getShownFsync = ({ readings }: MemberView): number => getShownValue(readings.walFsyncP99) ?? 0;

function hasOutlier(slow: readonly MemberView[]): boolean {
  const [first = 0, second = 0] = slow.map(getFsync).sort((a, b) => b - a);
  return second > 0 && first >= farFactor * second;
}

function explainSlowDisk(context: CauseContext, member: MemberView, measured: readonly MemberView[]): PossibleCause {
  const support = getFindings(context, diskChecks, member.id);
  const peers = measured.filter(({ id }) => id !== member.id && getFindings(context, diskChecks, id).length === 0);
  const others = findMaxIfHealthy(peers, 'walFsyncP99') && Math.max(...peers.map(getShownFsync));
  const [slowFsync, slowCommit] = [isOverThreshold(member, 'walFsyncP99'), isOverThreshold(member, 'backendCommitP99')];
  const rtt = member.readings.peerRttP99;
  const ruledOut = [
    rtt.level === 'ok' && rtt.value !== undefined ? `the network (RTT ${formatSeconds(rtt.value)})` : undefined,
    others === undefined ? undefined : 'the load (the other members keep up)',
  ].filter((text) => text !== undefined);
  const isLeader = member.role === 'leader';
  const successor = isLeader && isOverThreshold(member, 'walFsyncP99') ? pickHealthySuccessor(context.view) : undefined;
  const confidence = rateConfidence(member, slowFsync, slowCommit);
  const hog = describeDiskHog(context, [member]);
  const symptom = slowFsync ? 'slow fsyncs' : 'slow commits';
  return {
    about: member,
    confidence,
    cpuSymptom: hasNormalFsync(member) && 'Commits',
    ...(isWithinDefaults(support)
      ? describeCustomBreach(`The disk of ${member.label} is`)
      : {
          headline: hasNormalFsync(member)
            ? `${member.label} commits slowly, although its fsync is ${describeFsync(member)}.`
            : `${member.label} has ${confidence === 'low' && slowCommit !== slowFsync ? symptom : 'a slow disk'}.`,
          effect: describeEffect(context, member),
          holdsVoters: true,
        }),
    support,
    ownConsequences: [...slowMemberChecks, 'past-trouble'],
    consequences: [
      ...(isLeader || wasRecentLeader(context, member) ? slowLeaderChecks : []),
      ...listStallFindings(context, support),
    ],
    evidence: [
      describeLatency(member, others),
      hog?.evidence,
      ...listReadingTexts(member, diskMetrics).map(detail),
      detail(describeFsyncCount(member)),
    ],
    against: ruledOut.length === 0 ? undefined : `not ${ruledOut.join(', not ')}`,
    steps: [
      hog?.step,
      successor && context.commands.moveLeader(successor, 'takes this disk out of the write path'),
      {
        ...onHost(member, 'etcdoc diagnose disk', 'shows disk utilization and other writers'),
        byHand: [
          onHost(member, 'iostat -x 1', 'await and %util of the etcd disk'),
          onHost(member, 'pidstat -d 1', 'shows other writers'),
        ],
      },
      detail(`Move other I/O off the disk of ${member.label}, or give etcd a faster disk`),
    ],
  };
}

/** etcd's default heartbeat interval. Many disks are slower than the thresholds and still never stall. */
const minStallLatencySeconds = 0.1;

/** Voters that time out for a moment are probably waiting for disks that are known to be very slow. */
function listStallFindings(context: CauseContext, support: readonly Finding[]): readonly (CheckId | Finding)[] {
  const isWaiting = (member: MemberView) =>
    ['hung', 'degraded'].includes(getCurrentState(member).kind) &&
    support.some(({ subject, value = 0 }) => subject === member.id && value >= minStallLatencySeconds);
  const missing = listMissingVoters(context.view);
  if (missing.length === 0 || !missing.every(isWaiting)) return [];
  return [...missing.flatMap(({ id }) => getFindings(context, ['member-down'], id)), 'quorum-margin', 'endpoint-down'];
}

/** Names the process that saturates the disk of one of these members, and what to do about it. */
function describeDiskHog({ moment }: CauseContext, members: readonly MemberView[]) {
  const hog = moment.sample.diagnostics?.diskHog;
  const member = members.find(({ id }) => id === hog?.memberId);
  if (hog === undefined || member === undefined || hasNormalFsync(member)) return undefined;
  const process = `${hog.name} (pid ${hog.pid})`;
  const disk = members.length === 1 ? 'the same disk' : `the disk of ${member.label}`;
  return {
    evidence: `${process} writes ${formatValue(hog.bytesPerSecond, 'bytesPerSecond')} to ${disk}`,
    step: `Stop ${process} on ${member.label}, or limit its writes`,
  };
}

/** Whether the disks meet the default thresholds and exceed only custom ones. */
const isWithinDefaults = (support: readonly Finding[]): boolean =>
  support.every(({ check, value = 0, isCustomThreshold }) => {
    const { levels } = metricRegistry[check === 'wal-fsync-p99' ? 'walFsyncP99' : 'backendCommitP99'];
    return isCustomThreshold === true && value <= (levels?.warning ?? 0);
  });

const describeCustomBreach = (prefix: string) => ({
  headline: `${prefix} slower than your threshold.`,
  effect: 'Reads and writes work.',
});

function rateConfidence(member: MemberView, slowFsync: boolean, slowCommit: boolean): Confidence {
  const observations = member.readings.walFsyncP99.observations ?? 0;
  if (!slowFsync || observations < 5) return 'low';
  return slowCommit && observations >= 20 && member.readings.peerRttP99.level !== 'warning' ? 'high' : 'medium';
}

function explainSeveralDisks(context: CauseContext, slow: readonly MemberView[], isAll: boolean): PossibleCause {
  const worst = findMaxReading(slow, 'walFsyncP99');
  const support = getFindings(context, diskChecks);
  const hog = describeDiskHog(context, slow);
  const successor = slow.some(({ role }) => role === 'leader') ? pickHealthySuccessor(context.view) : undefined;
  const all = slow.length === 2 ? 'Both disks are' : `All ${slow.length} disks are`;
  const prefix = isAll ? all : `The disks of ${joinLabels(slow)} are`;
  return {
    confidence: 'medium',
    ...(isWithinDefaults(support)
      ? describeCustomBreach(prefix)
      : {
          headline: slow.every(hasNormalFsync)
            ? `The members commit slowly, although fsync is ${slow.every((member) => describeFsync(member) === 'normal') ? 'normal' : 'as usual'}.`
            : `${prefix} slow.`,
          cpuSymptom: slow.every(hasNormalFsync) && 'Commits',
          effect: `Reads and writes work, but ${slow.every(hasNormalFsync) ? 'can be' : 'every write is'} slow.`,
          holdsVoters: true,
        }),
    support,
    consequences: [...slowMemberChecks, ...slowLeaderChecks, 'past-trouble', ...listStallFindings(context, support)],
    evidence: [hog?.evidence, ...slow.map((member) => `${member.label}: ${describeLatency(member)}`)],
    steps: [
      hog?.step,
      successor && context.commands.moveLeader(successor, 'keeps heartbeats off a slow disk'),
      onHost(`on each host, ${worst?.member.label ?? 'the slowest'} first`, 'iostat -x 1'),
      'Check what the volumes share: a datastore, a backup window or a snapshot job',
    ],
  };
}

/** Without metrics, a slow disk is only a guess, so the advice says how to confirm it. */
function explainLagWithoutMetrics(context: CauseContext): PossibleCause[] {
  return context.view.members.flatMap((member) => {
    const support = getFindings(context, ['apply-backlog', 'follower-lag'], member.id);
    if (member.access !== 'api-only' || support.length === 0) return [];
    return {
      about: member,
      confidence: 'low',
      headline: `${member.label} is lagging.`,
      support,
      evidence: [
        ...listReadingTexts(member, ['raftIndexLag', 'applyBacklog']),
        'it exposes no metrics, so the cause (disk, CPU or network) is unknown',
      ],
      steps: [
        onHost(member, 'iostat -x 1 3; top'),
        'Expose its metrics (--metrics-urls, or etcdoc serve on that host), then check again',
      ],
    };
  });
}

/** "fsync p99 254 ms, usually 12 ms (other members: 15 ms at most)". `others` is their highest fsync p99. */
function describeLatency(member: MemberView, others = Number.POSITIVE_INFINITY): string {
  const isFsync = isOverThreshold(member, 'walFsyncP99') || !isOverThreshold(member, 'backendCommitP99');
  const reading = member.readings[isFsync ? 'walFsyncP99' : 'backendCommitP99'];
  if (reading.value === undefined) return 'its last measured disk latency was high';
  const usual = compareWithUsual(reading, 'seconds');
  const peers =
    isFsync && usualFactor * others < reading.value ? ` (other members: ${formatSeconds(others)} at most)` : '';
  return `${isFsync ? 'fsync' : 'commit'} p99 ${formatSeconds(reading.value)}${usual ? `, ${usual}` : ''}${peers}`;
}

/** A write waits for the WAL of a quorum, but only for the backend of the member that serves it. */
function describeEffect({ view: { quorum, members } }: CauseContext, member: MemberView): string {
  if (member.role === 'learner') return 'Reads and writes work, because a learner does not vote.';
  if (!isOverThreshold(member, 'walFsyncP99')) return `Reads and writes work, but can be slow through ${member.label}.`;
  if (member.role === 'leader') return 'It is the leader, so every write waits for this disk.';
  const fast = listOtherAvailableVoters(members, member).filter(
    (voter) => !isOverThreshold(voter, 'walFsyncP99'),
  ).length;
  if (fast < quorum.needed) return 'Reads work. Every write waits for a slow disk.';
  return fast - 1 < quorum.needed
    ? 'Reads and writes work. If another member fails, every write waits for this disk.'
    : 'Reads and writes work without this disk.';
}

function wasRecentLeader({ view }: CauseContext, { id }: MemberView): boolean {
  return view.leader.spans.some((span) => span.id === id && span.toAt > view.at - 900_000);
}

function describeFsyncCount({ readings }: MemberView): string | undefined {
  const { observations, windowSeconds } = readings.walFsyncP99;
  if (observations === undefined) return undefined;
  return `${observations} fsyncs in ${windowSeconds === undefined ? 'the window' : `${Math.round(windowSeconds)} s`}`;
}
