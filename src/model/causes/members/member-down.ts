import { formatDuration, joinNames } from '../../../util/format.ts';
import { onHost } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import { hasStoppedApplying } from '../../history/apply-lag.ts';
import { findFrequentDisconnects } from '../../history/episodes/failed-starts.ts';
import { findRecentExits } from '../../history/episodes/member-exits.ts';
import { hasOnlyTunnel } from '../../sample/access.ts';
import type { Confidence } from '../../view/cause.ts';
import { isStarting } from '../../view/members/member-state.ts';
import { isVoter } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  downtimeChecks,
  type PossibleCause,
} from '../cause-definition.ts';
import { getFindings, listDiagnosableMembers } from '../evidence.ts';
import { type Exhaustion, findExhaustion } from '../host/exhaustion.ts';
import { shortageSteps } from '../host/shortage-steps.ts';
import { adviseReplacement } from './join-steps.ts';
import { withFailedReboot } from './node-maintenance.ts';
import { describeDisconnects, describeMemberExits, explainCrashLoop, listCrashSteps } from './restart.ts';
import { concludeUnreachable, isRunningElsewhere, type MemberConclusion } from './unreachable-member.ts';

/** The process or host is gone (connection refused, reset or unroutable), or the process is crash-looping. */
export const memberDown: CauseDefinition = {
  id: 'member-down',
  title: 'member down',
  outranks: ['slow-disk'],
  acceptsLocalReason: true,
  diagnostic: 'health',
  reportsDowntime: true,
  find: (context) => [
    ...listDiagnosableMembers(context)
      .filter(({ state }) => state.kind === 'down' || state.kind === 'stopping')
      .filter((member) => !isRunningElsewhere(concludeUnreachable(context, member)))
      .map((member) => withFailedReboot(context, member, explainDownMember(context, member))),
    ...listDiagnosableMembers(context)
      .filter(({ state }) => state.kind === 'crash-looping')
      .map((member) => explainCrashLoop(context, member)),
  ],
};

function explainDownMember(context: CauseContext, member: MemberView): PossibleCause {
  const { exits, isLoop } = findRecentExits(context.moment, member.id);
  const exhaustion = findExhaustion(context, member);
  const isStopping = member.state.kind === 'stopping';
  const hasFailedToStart = isLoop || exits.at(-1)?.evidence === 'peers';
  const isRecent =
    !hasFailedToStart &&
    !exhaustion?.isCurrent &&
    (isStopping || hasJustFailed(context, member, timings.restartSeconds));
  const conclusion = concludeUnreachable(context, member, isRecent);
  const { disconnectedPeers, failure } = conclusion.witnesses;
  const disconnects = describeDisconnects(context, member);
  const isRetired = conclusion.id === 'node-deleted';
  const isRunning = conclusion.id === 'port-closed';
  const mayBeLooping =
    !isRecent && !isRetired && !isRunning && (hasFailedToStart || hasFrequentDisconnects(context, member));
  const isPortClosed = failure === 'closed';
  const confidence = rateConfidence(conclusion, isRecent, disconnectedPeers.length > 0);
  return {
    about: member,
    confidence,
    severity: isRecent ? 'info' : undefined,
    headline: `${member.label} ${isStopping ? 'is shutting down' : describeState(conclusion, exhaustion, isRecent)}.`,
    brief: formatBrief(member, isPortClosed && !isRecent && !isRunning),
    holdsVoters: true,
    dont: mayBeLooping || isRetired ? undefined : 'remove a member that still has its data',
    support: getFindings(context, ['member-down'], member.id),
    consequences: downtimeChecks,
    ownConsequences: ['disk-space'],
    evidence: [
      exhaustion?.evidence,
      hasFailedToStart && describeMemberExits(context, exits),
      mayBeLooping && disconnects,
      ...conclusion.evidence,
      describeLastResponse(member),
      disconnectedPeers.length > 0 && `${joinNames(disconnectedPeers)} also lost the connection`,
      !mayBeLooping && detail(disconnects),
    ],
    against: isPortClosed ? 'not frozen: its host refuses connections immediately' : undefined,
    steps:
      mayBeLooping && !exhaustion
        ? [adviseStart(conclusion, isLoop), ...listCrashSteps(context, member)]
        : [
            ...(exhaustion?.steps ?? []),
            ...conclusion.steps,
            !isRetired && !isRunning && !isRecent && adviseIfGone(context, member, confidence),
          ],
  };
}

/** While a crash loop is only a guess, starting etcd remains the first step. */
const adviseStart = ({ id, steps }: MemberConclusion, isLoop: boolean) => id === 'not-running' && !isLoop && steps[0];

const formatBrief = ({ label, state }: MemberView, isDown: boolean): string | undefined =>
  state.kind === 'stopping' ? undefined : `${label} is ${isDown ? 'down' : 'unreachable'}`;

const adviseIfGone = ({ view, commands }: CauseContext, member: MemberView, confidence: Confidence) =>
  confidence === 'high'
    ? adviseReplacement(view, commands, member, 'if its host is gone for good')
    : { where: 'if it cannot come back', command: 'etcdoc help member-down', remark: 'shows the runbook' };

function rateConfidence({ id, isGuess }: MemberConclusion, isRecent: boolean, peersAgree: boolean): Confidence {
  if (id === 'stopped' || id === 'node-deleted') return 'high';
  if (isRecent) return 'low';
  return peersAgree && !isGuess ? 'high' : 'medium';
}

function describeState({ id, state }: MemberConclusion, exhaustion: Exhaustion | undefined, isRecent: boolean) {
  if (exhaustion)
    return exhaustion.isCurrent ? `is down: ${exhaustion.summary}` : `went down with ${exhaustion.summary}`;
  return id === 'not-running' && isRecent ? 'is unreachable' : state;
}

/** Twice the kubelet's maximum restart backoff. */
const maxLoopSeconds = 600;

/** The member was down before etcdoc started, and a peer lost it so often that it could be in restart backoff. */
const hasFrequentDisconnects = ({ moment }: CauseContext, { id, ageSeconds }: MemberView): boolean =>
  ageSeconds === undefined &&
  moment.historySeconds() < maxLoopSeconds &&
  (findFrequentDisconnects(moment.sample, id)?.everySeconds ?? maxLoopSeconds) < maxLoopSeconds;

/** The process exists but does not respond: it is stopped, blocked on disk I/O, or its packets are dropped. */
export const memberHung: CauseDefinition = {
  id: 'member-hung',
  title: 'member hung',
  alertRemedy: "Check the member's process state, its disk and the network. Do not stop another voter.",
  outranks: ['slow-disk'],
  diagnostic: 'health',
  acceptsLocalReason: true,
  isNote: true,
  reportsDowntime: true,
  find: (context) =>
    listDiagnosableMembers(context).flatMap((member) => {
      if (isUnresponsive(member)) return explainHungMember(context, member);
      const isBlocked = member.state.kind === 'hung' && hasStoppedApplying(context.moment, member.id);
      return isBlocked ? explainBlockedMember(context, member) : [];
    }),
};

/** Only the member's metrics respond. They show the symptom, so any cause with evidence for a reason ranks higher. */
function explainBlockedMember(context: CauseContext, member: MemberView): PossibleCause {
  const brief = `${member.label} has stopped applying entries`;
  return {
    about: member,
    confidence: 'low',
    headline: `${brief}, so its clients wait.`,
    brief,
    affectsClients: isVoter(member),
    holdsVoters: true,
    dont: `restart ${member.label} until you know the cause`,
    chart: 'applyLagSeconds',
    support: getFindings(context, ['member-down'], member.id),
    consequences: downtimeChecks,
    evidence: [
      'it serves its metrics, but its API times out',
      'a hung disk and a defragmentation both look like this',
      describeLastResponse(member),
    ],
    steps: [
      onHost(member, 'etcdoc diagnose disk', 'shows whether the disk is busy or hung'),
      context.commands.logs(member),
    ],
  };
}

function explainHungMember(context: CauseContext, member: MemberView): PossibleCause {
  const isJoining = isStarting(member, 'joining');
  const isLoading = isStarting(member, 'loading');
  const isRecent = isJoining || isLoading || hasJustFailed(context, member, timings.pauseSeconds);
  const conclusion = concludeUnreachable(context, member, isRecent);
  const { connectedPeers, disconnectedPeers } = conclusion.witnesses;
  const isStopped = conclusion.id === 'stopped';
  const isConnected = connectedPeers.length > 0 && disconnectedPeers.length === 0;
  const shortage = !isStopped && member.starvation?.isMeasured ? member.starvation.shortage : undefined;
  const startState = isJoining ? 'was just added and does not serve clients yet' : isLoading && 'is starting';
  return withFailedReboot(context, member, {
    about: member,
    confidence: rateConfidence(conclusion, isRecent, isConnected),
    severity: isRecent ? 'info' : undefined,
    headline: `${member.label} ${(!isStopped && startState) || conclusion.state}.`,
    brief: isJoining || isLoading ? undefined : `${member.label} is not responding`,
    holdsVoters: !isJoining,
    dont: conclusion.id === 'maybe-defragmenting' ? `restart ${member.label} until you know the cause` : undefined,
    support: getFindings(context, ['member-down'], member.id),
    consequences: downtimeChecks,
    evidence: [
      shortage && `etcd is starved: ${shortage.summary}`,
      ...(shortage?.evidence ?? []).map(detail),
      ...conclusion.evidence,
      describeLastResponse(member),
      isConnected && `${joinNames(connectedPeers)}: connected to it`,
      disconnectedPeers.length > 0 && `${joinNames(disconnectedPeers)}: lost the connection`,
    ],
    against:
      isLoading || isStopped || hasOnlyTunnel(member.sample)
        ? undefined
        : 'not an exited process: connections are not refused',
    steps: [...(shortage ? shortageSteps[shortage.kind](member) : []), ...conclusion.steps],
  });
}

const isUnresponsive = ({ state, access }: MemberView): boolean =>
  state.kind === 'starting' ? state.phase !== 'waiting-for-peers' : state.kind === 'hung' && access === 'down';

/** On average, a member fails half an interval after its last response. One that never responded is not restarting. */
const hasJustFailed = ({ view }: CauseContext, { ageSeconds }: MemberView, graceSeconds: number): boolean =>
  ageSeconds !== undefined && ageSeconds - view.intervalSeconds / 2 < graceSeconds;

const describeLastResponse = ({ ageSeconds }: MemberView): string =>
  ageSeconds === undefined ? 'down since before etcdoc started' : `last response ${formatDuration(ageSeconds)} ago`;
