/**
 * `deriveMemberState` decides the state from samples alone, regardless of alert thresholds, muted checks and rule sets.
 * Checks, causes, actions, the drain gate and the screen all read it.
 */
export type MemberState = CurrentMemberState | { readonly kind: 'crash-looping'; readonly current: CurrentMemberState };

/** The state in the latest sample. A crash-looping member alternates between several of these. */
export type CurrentMemberState =
  | { readonly kind: 'up' }
  | { readonly kind: 'degraded'; readonly issues: readonly MemberIssue[] }
  | { readonly kind: 'starting'; readonly phase: StartPhase }
  | { readonly kind: 'stopping' | 'hung' | 'down' | 'never-started' }
  | {
      readonly kind: 'unknown';
      readonly reason: 'denied' | 'reconnecting' | 'indirect' | 'no-address' | 'local-error';
    };

/**
 * `joining`: a new member copies the database. `loading`: the process runs, but does not serve clients yet.
 * `catching-up`: it is connected to its peers, and has taken longer than usual to serve clients.
 */
export type StartPhase = 'joining' | 'waiting-for-peers' | 'loading' | 'catching-up';

/** Everything that can be wrong with a running member, worst first. The gate has a row for each. */
export const memberIssues = [
  'defragmenting',
  'corrupt',
  'diverged',
  'stalled',
  'cut-off',
  'no-leader',
  // It still replicates and votes, but its clients wait. The term that it reports is that of its last applied entry.
  'not-serving',
  'old-term',
  'slow',
  'lagging',
  'snapshot-transfer',
  'api-unreachable',
  // It follows the leader, but the leader receives nothing from it.
  'unheard',
  'packet-loss',
  'starved',
  // It has dropped out repeatedly, and is expected to again.
  'flapping',
  'slow-reads',
  'slow-test-write',
  'stalled-scrape',
  'leader-losses',
] as const;

export type MemberIssue = (typeof memberIssues)[number];

type WithState = { readonly state: MemberState };

export const getCurrentState = ({ state }: WithState): CurrentMemberState =>
  state.kind === 'crash-looping' ? state.current : state;

export function hasIssue(member: WithState, issue: MemberIssue): boolean {
  const state = getCurrentState(member);
  return state.kind === 'degraded' && state.issues.includes(issue);
}

export function isStarting(member: WithState, phase: StartPhase): boolean {
  const state = getCurrentState(member);
  return state.kind === 'starting' && state.phase === phase;
}

/** A member that is degraded, rejects our user, lacks a tunnel or is seen only indirectly is still available. */
export function isUnavailable(member: WithState): boolean {
  const state = getCurrentState(member);
  if (state.kind === 'unknown') return state.reason === 'no-address' || state.reason === 'local-error';
  return state.kind !== 'up' && state.kind !== 'degraded';
}

/** Whether the next samples can show the state of a member that is seen only through its peers. */
export const awaitsWitness = ({ state }: WithState): boolean => state.kind === 'unknown' && state.reason === 'indirect';

export const toRunningState = (issues: readonly MemberIssue[]): CurrentMemberState =>
  issues.length === 0 ? { kind: 'up' } : { kind: 'degraded', issues };

/** Adds or removes an issue of a running member. Other states are worse than any issue, so they are unchanged. */
export function setIssue(state: MemberState, issue: MemberIssue, isPresent: boolean): MemberState {
  if (state.kind !== 'up' && state.kind !== 'degraded') return state;
  return toRunningState(memberIssues.filter((one) => (one === issue ? isPresent : hasIssue({ state }, one))));
}
