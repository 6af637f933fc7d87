import type { Reading } from '../../core/reading.ts';
import { isBreached } from '../../core/severity.ts';
import { timings } from '../../core/timings.ts';
import { findEpisodeSeries } from '../../history/episodes/episode-series.ts';
import { findRecentExits } from '../../history/episodes/member-exits.ts';
import { isJoining, measureLeaderless } from '../../history/member-history.ts';
import type { Moment } from '../../history/moment.ts';
import type { MetricId } from '../../metrics/registry.ts';
import { isMisconfigured } from '../../sample/absence.ts';
import {
  findStalledScrapeUrl,
  hasLocalError,
  hasOnlyTunnel,
  hasPrivatePort,
  hasResponded,
  isConnectionRejected,
  isFullyDenied,
  isHostUnreachable,
  isLearner,
  isReconnecting,
  isRefusal,
  isUnstarted,
  isWitnessed,
  lacksAddress,
  seesLeader,
} from '../../sample/access.ts';
import { hasConnectedPeer } from '../../sample/peer-link-state.ts';
import { findLeaderSample } from '../../sample/raft-status.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import { isAlarmActive } from '../alarms.ts';
import type { Alarm, ClusterView, MemberView } from '../view.ts';
import type { IndirectEvidence } from './indirect.ts';
import { isUnheardByLeader } from './leader-contact.ts';
import type { ReadState } from './member-reads.ts';
import {
  type CurrentMemberState,
  type MemberIssue,
  type MemberState,
  memberIssues,
  type StartPhase,
  toRunningState,
} from './member-state.ts';
import type { Slowness } from './slowness.ts';
import { isNewProcess, isPeerPortWaiting, isWaitingForPeers } from './starting.ts';

export type StateEvidence = {
  readonly member: MemberSample;
  readonly alarms: readonly Alarm[];
  /** Reads a metric against the default thresholds, ignoring the config file. */
  readonly read: (metric: MetricId) => Reading;
  readonly reads: ReadState;
  readonly indirect?: IndirectEvidence | undefined;
  readonly slowness?: Slowness | undefined;
};

export type StateContext = Pick<ClusterView, 'leader'> & { readonly moment: Moment };

type IssueEvidence = StateEvidence & Pick<MemberView, 'packetLoss' | 'starvation'>;

export function deriveMemberState(evidence: IssueEvidence, context: StateContext): MemberState {
  const { member } = evidence;
  const current = deriveCurrentState(evidence, context);
  // A bad certificate or another cluster at its address explains the failures better than restarts do.
  if (isMisconfigured(member)) return current;
  const { isLoop, isOngoing } = findRecentExits(context.moment, member.id);
  return isLoop && isOngoing ? { kind: 'crash-looping', current } : current;
}

function deriveCurrentState(evidence: IssueEvidence, context: StateContext): CurrentMemberState {
  const { member } = evidence;
  // A member that is being defragmented may not respond to Status.
  const isDefragmenting = issueRules.defragmenting(evidence, context);
  // A peer that runs is known to be a follower only while there is a leader to follow.
  const isSeen = member.status ?? (isWitnessed(member) && (member.metrics ?? findLeaderSample(context.moment.sample)));
  const unavailable = isSeen || isDefragmenting ? undefined : deriveUnavailableState(member, context.moment);
  if (unavailable !== undefined) return unavailable;
  return toRunningState(memberIssues.filter((issue) => issueRules[issue](evidence, context)));
}

/** The state of a member that returned no Status. Undefined if its metrics show that it runs normally. */
function deriveUnavailableState(member: MemberSample, moment: Moment): CurrentMemberState | undefined {
  if (isUnstarted(member)) return { kind: 'never-started' };
  const reason = findUnknownReason(member);
  if (reason !== undefined) return { kind: 'unknown', reason };
  if (isWaitingForPeers(moment, member)) return { kind: 'starting', phase: 'waiting-for-peers' };
  const { statusError } = member;
  const isUnresponsive = statusError?.kind === 'timeout' && (hasResponded(member) || !isHostUnreachable(statusError));
  if ((isUnresponsive || hasOnlyTunnel(member)) && isJoining(moment, member.id))
    return { kind: 'starting', phase: 'joining' };
  const transition = findTransition(moment, member.id);
  const isClosing = isConnectionRejected(statusError) && isAlive(moment, member.id);
  if (transition === 'starting' && (isUnresponsive || isClosing)) return { kind: 'starting', phase: 'loading' };
  // A frozen process does not respond on its peer port either.
  if (isUnresponsive && isPeerPortWaiting(member.peerPort) && isNewProcess(moment, member))
    return { kind: 'starting', phase: findCatchUpPhase(moment, member.id) };
  if (isUnresponsive) return { kind: 'hung' };
  if (transition === 'stopping' && isClosing) return { kind: 'stopping' };
  return hasResponded(member) ? undefined : { kind: 'down' };
}

/** etcd can start so soon after its host that no poll sees the closed port. */
const findCatchUpPhase = (moment: Moment, id: string): StartPhase =>
  moment.findLast((past) => isHostUnreachable(past.member(id)?.statusError), timings.startSeconds)
    ? 'loading'
    : 'catching-up';

function findUnknownReason(member: MemberSample) {
  if (isFullyDenied(member)) return 'denied';
  if (isWitnessed(member) || (hasPrivatePort(member) && lacksAddress(member))) return 'indirect';
  if (lacksAddress(member)) return isReconnecting(member) ? 'reconnecting' : 'no-address';
  return !hasResponded(member) && hasLocalError(member) ? 'local-error' : undefined;
}

/** A process without a client API is starting if it was just gone, and stopping if it just served clients. */
function findTransition(moment: Moment, id: string): 'starting' | 'stopping' | undefined {
  const last = moment.findLast((past) => {
    const { status, statusError: error } = past.member(id) ?? {};
    return status !== undefined || (error?.code === 'port-closed' && !isAlive(past, id));
  }, timings.shutdownSeconds);
  if (last === undefined) return undefined;
  if (last.member(id)?.status) return 'stopping';
  return moment.secondsSince(last) <= timings.startSeconds ? 'starting' : undefined;
}

const isAlive = (moment: Moment, id: string): boolean =>
  moment.member(id)?.metrics !== undefined || hasConnectedPeer(moment.sample.members, id);

/** A leader that is cut off reports itself for a while after the others have replaced it. */
const isDeposed = ({ id, status }: MemberSample, { moment, leader }: StateContext): boolean =>
  status?.leaderId === id && leader.id !== id && status.raftIndex === moment.previous?.member(id)?.status?.raftIndex;

const issueRules: Readonly<Record<MemberIssue, (evidence: IssueEvidence, context: StateContext) => boolean>> = {
  defragmenting: ({ read }) => (read('defragInFlight').value ?? 0) > 0,
  corrupt: (evidence) => isAlarmActive(evidence, 'CORRUPT'),
  diverged: ({ member }, { moment }) => moment.memberChanges(member.id, 'divergence').at(-1)?.value === 'confirmed',
  stalled: ({ member, read }) => !isLearner(member) && isBreached(read('standstillSeconds').level),
  'cut-off': ({ member }, { moment }) => measureLeaderless(moment, member.id) !== undefined,
  'no-leader': ({ member, indirect }, context) =>
    seesLeader(member) === false || indirect?.isCampaigning === true || isDeposed(member, context),
  'old-term': ({ member: { status } }, { leader }) => {
    if (status?.leaderId === undefined || leader.id === undefined) return false;
    return status.leaderId !== leader.id || status.term !== (leader.spans.at(-1)?.term ?? status.term);
  },
  'not-serving': ({ member, reads, read }) =>
    reads === 'blocked' || (!isLearner(member) && isBreached(read('applyLagSeconds').level)),
  slow: ({ slowness }) => slowness !== undefined,
  lagging: ({ read }) => isBreached(read('raftIndexLag').level) || isBreached(read('applyBacklog').level),
  'snapshot-transfer': ({ member, read }) =>
    (read('snapshotsInFlight').value ?? 0) > 0 || findSnapshotPhase(member) !== undefined,
  'api-unreachable': ({ member }) =>
    member.statusError !== undefined && member.statusError.kind !== 'address' && !isRefusal(member.statusError),
  unheard: ({ member }, { moment, leader }) => isUnheardByLeader(moment, member, leader),
  'packet-loss': ({ packetLoss }) => packetLoss !== undefined,
  starved: ({ starvation }) => starvation?.isHarmful === true,
  flapping: ({ member }, { moment }) => findEpisodeSeries(moment, member.id).length > 0,
  'slow-reads': ({ reads }) => reads === 'slow',
  // Only an action sends test writes. `applyProbe` sets this.
  'slow-test-write': () => false,
  'stalled-scrape': ({ member }) => findStalledScrapeUrl(member) !== undefined,
  // This depends on the state of the leader. `addLeaderLosses` sets it.
  'leader-losses': () => false,
};

export function findSnapshotPhase({ metrics }: MemberSample): 'receiving' | 'installing' | undefined {
  if (metrics === undefined) return undefined;
  if (sumSeries(metrics.set, 'etcd_server_snapshot_apply_in_progress_total')) return 'installing';
  return sumSeries(metrics.set, 'etcd_network_snapshot_receive_inflights_total') ? 'receiving' : undefined;
}
