import { formatDuration, formatValue } from '../basics/format.ts';
import { timings } from '../basics/timings.ts';
import { currentState, hasIssue, type MemberIssue } from '../view/member-state.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** Why a voter cannot be relied on to commit writes. */
export type VoterProblem = {
  /** Follows the name of the voter in a sentence. */
  readonly text: string;
  readonly brief?: string | undefined;
  /** It can end without anyone's help, so waiting is worthwhile. */
  readonly isTransient: boolean;
  /** The voter still takes part in raft, so actions that take no member down can go on. */
  readonly isMinor?: boolean | undefined;
};

/** Returns what a member's state means for maintenance, or undefined if the member is healthy. */
export function findVoterProblem(member: MemberView): VoterProblem | undefined {
  const { state, ageSeconds = Number.POSITIVE_INFINITY, sample } = member;
  const mayComeBack = ageSeconds < timings.rebootSeconds || sample.node?.cordoned === true;
  switch (state.kind) {
    case 'up':
      return undefined;
    case 'degraded':
      return state.issues.map((issue) => issueProblems[issue](member)).find((problem) => problem !== undefined);
    case 'starting':
      return {
        text: state.phase === 'waiting-for-peers' ? 'is waiting for its peers' : 'is starting',
        isTransient: mayComeBack,
      };
    case 'stopping':
      return { text: 'is shutting down', isTransient: true };
    case 'hung':
      return { text: 'is hung', isTransient: mayComeBack };
    case 'down':
      return { text: 'is unreachable', isTransient: mayComeBack };
    case 'crash-looping':
      return { text: 'keeps restarting', isTransient: false };
    case 'never-started':
      return { text: 'never started', isTransient: false };
    case 'unknown':
      return {
        text: state.reason === 'no-address' ? 'cannot be queried from here' : `is not measured: ${member.trouble}`,
        isTransient: false,
      };
  }
}

/** ★ What each issue means for maintenance. A full database is not an issue here, because actions are its cure. */
const issueProblems: Readonly<Record<MemberIssue, (member: MemberView) => VoterProblem | undefined>> = {
  defragmenting: () => ({ text: 'is being defragmented', isTransient: true }),
  corrupt: () => ({ text: 'has corrupt data (alarm CORRUPT)', isTransient: false }),
  diverged: () => ({ text: 'holds different data than the other members', isTransient: false }),
  stalled: ({
    readings: {
      standstillSeconds: { value = 0 },
    },
  }) => ({
    text: `has stored no new entry for ${formatDuration(value)} while the others advance`,
    isTransient: value < timings.diskStallSeconds,
  }),
  'cut-off': () => ({ text: 'sees no leader', isTransient: false }),
  'no-leader': () => ({ text: 'sees no leader', isTransient: true }),
  'old-term': () => ({ text: 'does not follow the current leader yet', isTransient: true, isMinor: true }),
  slow: ({
    readings: {
      walFsyncP99: { value },
    },
  }) => ({
    text: `is SLOW${value === undefined ? '' : ` (fsync p99 ${formatValue(value, 'seconds')})`}`,
    brief: 'is SLOW',
    isTransient: true,
    isMinor: true,
  }),
  lagging: () => ({ text: 'is lagging', isTransient: true, isMinor: true }),
  // The gate blocks on a snapshot transfer anywhere in the cluster.
  'snapshot-transfer': () => undefined,
  // Raft does not need the client port.
  'api-unreachable': () => undefined,
};

/** Returns a sentence that says why a member does not take part in raft now, or undefined if it does. */
export function whyUnfit(member: MemberView): string | undefined {
  const problem = findVoterProblem(member);
  return problem === undefined || problem.isMinor ? undefined : `${member.label} ${problem.text}`;
}

/** Whether the member's process is gone or unresponsive, so that stopping its host takes nothing from the quorum. */
export const isDownAlready = (member: MemberView): boolean =>
  member.access === 'down' && ['down', 'hung', 'stopping'].includes(currentState(member).kind);

/** How many entries a member whose log moves on may be behind the others and still count as in step: members are asked a moment apart. */
export const inStepEntries = 1000;

/** How many entries a member is behind, in what it has or in what it has applied; undefined while that is not known. */
export function entriesBehind({ readings }: MemberView): number | undefined {
  const { raftIndexLag, applyBacklog } = readings;
  if (raftIndexLag.value === undefined) return undefined;
  return Math.max(raftIndexLag.value, applyBacklog.value ?? 0);
}

export const isInStep = (member: MemberView): boolean =>
  (entriesBehind(member) ?? Number.POSITIVE_INFINITY) <= inStepEntries;

/** Whether a voter lacks entries and was not seen to take one: the next seconds tell whether its log stands still. */
export const mayStandStill = ({ members }: ClusterView): boolean =>
  members.some(
    (member) =>
      isVoter(member) &&
      member.untested &&
      (member.readings.raftIndexLag.value ?? 0) > 0 &&
      !hasIssue(member, 'stalled'),
  );
