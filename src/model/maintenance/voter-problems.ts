import {
  formatDuration,
  formatDurationRange,
  formatInteger,
  formatSeconds,
  joinLabels,
  joinLabelsWithCommas,
  plural,
} from '../../util/format.ts';
import { isBreached } from '../core/severity.ts';
import { timings } from '../core/timings.ts';
import { lacksAddress, seesLeader } from '../sample/access.ts';
import { servesPeersOnly } from '../sample/peer-port-sample.ts';
import { maxCaughtUpLag } from '../sample/raft-status.ts';
import { getCurrentState, hasIssue, type MemberIssue } from '../view/members/member-state.ts';
import { formatSlowness } from '../view/members/slowness.ts';
import type { Starvation } from '../view/members/starvation.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** Why a voter cannot be relied on to commit writes. */
export type VoterProblem = {
  /** Follows the name of the voter in a sentence. */
  readonly text: string;
  /** How many times a measurement exceeds its threshold. */
  readonly excess?: number | undefined;
  /** The problem can clear without intervention, so waiting is worthwhile. */
  readonly isTransient: boolean;
  /** The voter still takes part in raft, so actions that stop no member can proceed. */
  readonly isMinor?: boolean | undefined;
  /** The voter serves reads and stores writes, but slowly. `--ignore latency` accepts that. */
  readonly isLatency?: boolean | undefined;
};

/** Returns what a member's state means for maintenance, or undefined if the member is healthy. */
export function findVoterProblem(
  member: MemberView,
  { acceptsLatency = false }: { readonly acceptsLatency?: boolean | undefined } = {},
): VoterProblem | undefined {
  const { state, ageSeconds = Number.POSITIVE_INFINITY, sample } = member;
  const isExpectedBack = ageSeconds < timings.rebootSeconds || sample.node?.cordoned === true;
  switch (state.kind) {
    case 'up':
      return undefined;
    case 'degraded':
      return state.issues
        .flatMap((issue) => issueProblems[issue](member) ?? [])
        .find(({ isLatency }) => !(isLatency && acceptsLatency));
    case 'starting':
      return {
        text: state.phase === 'waiting-for-peers' ? 'is waiting for its peers' : 'is starting',
        isTransient: isExpectedBack,
      };
    case 'stopping':
      return { text: 'is shutting down', isTransient: true };
    case 'hung':
      return { text: 'is hung', isTransient: isExpectedBack };
    case 'down':
      return { text: 'is unreachable', isTransient: isExpectedBack };
    case 'crash-looping':
      return { text: 'keeps restarting', isTransient: false };
    case 'never-started':
      return { text: 'never started', isTransient: false };
    case 'unknown':
      if (state.reason === 'indirect') return { text: 'is not known to follow the leader', isTransient: true };
      return {
        text: lacksAddress(sample) ? 'cannot be queried from here' : `is not measured: ${member.problem}`,
        isTransient: false,
      };
  }
}

/** Fits slow reads as well as reads that never complete, which look the same at first. */
const lateReadsText = 'does not serve reads in time';

const minor = { isTransient: true, isMinor: true };
const latency = { ...minor, isLatency: true };

function describeStarvation({ shortage: { kind }, isMeasured }: Starvation): string {
  if (!isMeasured) return 'responds slowly';
  return `is ${kind === 'memory' ? 'short of memory' : 'starved of CPU'}`;
}

/** "cp-2 is SLOW (...)". A failed voter comes first, and then the one that the headline's cause is about. */
export function describeWorstVoter({ causes }: ClusterView, voters: readonly MemberView[]): string | undefined {
  const subjects = causes.flatMap(({ subject, severity }) => (severity === 'info' ? [] : subject));
  const problems = voters.flatMap((member) => {
    const problem = findVoterProblem(member);
    return problem ? { ...problem, label: member.label, position: [...subjects, member.id].indexOf(member.id) } : [];
  });
  const [worst] = problems.sort(
    (a, b) =>
      Number(a.isMinor ?? 0) - Number(b.isMinor ?? 0) || a.position - b.position || (b.excess ?? 1) - (a.excess ?? 1),
  );
  return worst && `${worst.label} ${worst.text}`;
}

/** A full database is not listed, because it must not block the actions that fix it. */
const issueProblems: Readonly<Record<MemberIssue, (member: MemberView) => VoterProblem | undefined>> = {
  defragmenting: () => ({ text: 'is being defragmented', isTransient: true }),
  corrupt: () => ({ text: 'has corrupt data (alarm CORRUPT)', isTransient: false }),
  diverged: () => ({ text: 'holds different data than the other members', isTransient: false }),
  stalled: ({ readings }) => {
    const { value = 0 } = readings.standstillSeconds;
    const text = `has stored no new entry for ${formatDuration(value)} while the others advance`;
    return { text, isTransient: value < timings.diskStallSeconds };
  },
  'cut-off': () => ({ text: 'sees no leader', isTransient: false }),
  'no-leader': ({ sample }) => ({
    text: seesLeader(sample) ? 'has missed an election' : 'sees no leader',
    isTransient: true,
  }),
  'old-term': () => ({ text: 'does not follow the current leader yet', isTransient: true, isMinor: true }),
  'not-serving': ({ readings: { applyLagSeconds } }) => {
    const { value = 0, level } = applyLagSeconds;
    const text = isBreached(level)
      ? `is at least ${formatDuration(Math.floor(value))} behind in applying entries`
      : lateReadsText;
    return { text, isTransient: value < timings.diskStallSeconds };
  },
  slow: ({ slowness }) =>
    slowness?.isTolerable
      ? undefined
      : { ...latency, text: `is SLOW${slowness ? ` (${formatSlowness(slowness)})` : ''}`, excess: slowness?.excess },
  lagging: (member) => {
    const entries = countEntriesBehind(member) ?? member.readings.applyBacklog.value ?? 0;
    return { text: `is lagging (${formatInteger(entries)} entries)`, isTransient: true, isMinor: true };
  },
  // The drain gate already blocks on a snapshot transfer anywhere in the cluster.
  'snapshot-transfer': () => undefined,
  // Raft does not need the client port.
  'api-unreachable': () => undefined,
  unheard: () => ({ ...minor, text: 'does not reach the leader' }),
  'packet-loss': ({ packetLoss }) => ({
    ...latency,
    text: packetLoss?.isMeasured ? 'loses packets' : 'has delayed responses',
  }),
  starved: ({ starvation }) => starvation && { ...latency, text: describeStarvation(starvation) },
  flapping: () => ({ ...minor, text: 'keeps dropping out' }),
  'slow-reads': () => ({ ...minor, text: lateReadsText }),
  'slow-test-write': ({ slowWriteSeconds = 0 }) => ({
    ...minor,
    text: `took ${formatSeconds(slowWriteSeconds)} for a test write`,
  }),
  'stalled-scrape': () => ({ ...latency, text: 'does not serve its metrics in time' }),
  'leader-losses': () => ({ ...minor, text: 'keeps losing the leader' }),
};

/** Returns the reason why a member is not taking part in raft, or undefined if it is. */
export function explainIneligibility(member: MemberView): string | undefined {
  const problem = findVoterProblem(member);
  return problem === undefined || problem.isMinor ? undefined : `${member.label} ${problem.text}`;
}

/** "a test write through m2 failed: no response within 5000 ms" */
export const describeWriteFailures = (failed: readonly MemberView[]): string =>
  `a test write through ${joinLabels(failed)} failed: ${[...new Set(failed.map(({ writeError }) => writeError))].join('; ')}`;

/** Whether the member does not respond, and nothing shows that it still votes. A hung one still sends keepalives. */
export function isDownAlready(member: MemberView): boolean {
  const { peerPort, witness } = member.sample;
  if (member.access !== 'down' || servesPeersOnly(peerPort) || (witness && peerPort?.state === 'answers')) return false;
  const { kind } = getCurrentState(member);
  return kind === 'down' ? !member.isHeardByPeers : kind === 'hung' || kind === 'stopping';
}

/** The greater of the replication lag and the apply backlog, or undefined if unknown. */
export function countEntriesBehind({ readings }: MemberView): number | undefined {
  const { raftIndexLag, applyBacklog } = readings;
  if (raftIndexLag.value === undefined) return undefined;
  return Math.max(raftIndexLag.value, applyBacklog.value ?? 0);
}

/** The lag of a member that cannot be queried is unknown, so it only has to take part in raft. */
export const isCaughtUp = (member: MemberView): boolean =>
  member.indirect?.isInRaft ?? (countEntriesBehind(member) ?? Number.POSITIVE_INFINITY) <= maxCaughtUpLag;

/** Whether a voter has an overdue read, or lags without storing entries. The next samples show if it is stalled. */
export const hasSuspectedStall = ({ members }: ClusterView): boolean =>
  members.some((member) => {
    if (!isVoter(member) || hasIssue(member, 'stalled') || hasIssue(member, 'not-serving')) return false;
    const isBehind = member.isDiskUnverified && (member.readings.raftIndexLag.value ?? 0) > 0;
    return isBehind || member.sample.isReadOverdue === true;
  });

const getUptime = (member: MemberView): number | undefined =>
  member.readings.uptimeSeconds.value ?? member.recalledUptimeSeconds;

/** A lower bound for the uptime. Without metrics, it is how long the member has been responding. */
const getMinUptime = (member: MemberView): number => getUptime(member) ?? member.observedUptimeSeconds ?? 0;
export const isRecentlyStarted = (member: MemberView): boolean => getMinUptime(member) < timings.minVoterUptimeSeconds;
export const reportsUptime = (member: MemberView): boolean => getUptime(member) !== undefined;

export const uptimeRemedy = `wait until every other voter has been up for ${formatDuration(timings.minVoterUptimeSeconds)}`;

/** "m2, m3 started 20s to 31s ago (needs 1m00s uptime)" */
export function describeRecentStarts(recent: readonly MemberView[]): string {
  const [withUptime, withoutUptime] = [recent.filter(reportsUptime), recent.filter((member) => !reportsUptime(member))];
  const parts: string[] = [];
  if (withUptime.length > 0) parts.push(`${joinLabelsWithCommas(withUptime)} started ${formatUptimes(withUptime)} ago`);
  if (withoutUptime.length > 0) {
    const hasTimedOut = withoutUptime.every(({ sample }) => sample.metricsError?.kind === 'timeout');
    const problem = `${plural(withoutUptime, 'reports', 'report')} no uptime${hasTimedOut ? ' (the metrics request timed out)' : ''}`;
    const seen = `${plural(withoutUptime, 'was', 'were')} seen running for ${formatUptimes(withoutUptime)}`;
    parts.push(`${joinLabelsWithCommas(withoutUptime)} ${problem} and ${seen}`);
  }
  return `${parts.join(', ')} (needs ${formatDuration(timings.minVoterUptimeSeconds)} uptime)`;
}

const formatUptimes = (members: readonly MemberView[]): string =>
  formatDurationRange(members.map(getMinUptime).map(Math.floor));

/** Seconds until `needed` of these voters have enough uptime, or undefined if they already do. */
export function getUptimeWaitSeconds(running: readonly MemberView[], needed: number): number | undefined {
  const uptime = running.map(getMinUptime).toSorted((a, b) => b - a)[needed - 1] ?? 0;
  return uptime < timings.minVoterUptimeSeconds ? Math.ceil(timings.minVoterUptimeSeconds - uptime) : undefined;
}

export function summarizeRecentStarts(recent: readonly MemberView[]): string {
  const names = recent.length > 2 ? `${recent.length} voters` : joinLabels(recent);
  if (!recent.every(reportsUptime)) return `the uptime of ${names} is unknown`;
  // Without an observed restart, this can be a member's first start.
  const hasRestarted = recent.length === 1 && recent[0]?.restartedAt !== undefined;
  return `${names} just ${hasRestarted ? 'restarted' : 'started'}`;
}
