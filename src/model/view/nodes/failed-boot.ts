import { parseUrlHost } from '../../../util/address.ts';
import { timings } from '../../core/timings.ts';
import { findOngoingEpisode, wasGone } from '../../history/episodes/episodes.ts';
import { findRecentExits } from '../../history/episodes/member-exits.ts';
import type { ColumnDefinition, Moment } from '../../history/moment.ts';
import { isStillDown } from '../../history/node-maintenance.ts';
import { isMisconfigured } from '../../sample/absence.ts';
import { isConnectionRejected, isHostUnreachable, isOnThisHost } from '../../sample/access.ts';
import { findCertificateFaults, isSelfSigned } from '../../sample/certificate-faults.ts';
import { hasExitError } from '../../sample/log-sample.ts';
import { findLeaderSample } from '../../sample/raft-status.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import { hasIssue, isStarting, type MemberState } from '../members/member-state.ts';
import { getRenewals } from './node-return.ts';
import { findLockedStop, type PlannedStop } from './planned-stop.ts';

/**
 * Whether a member that went down for a maintenance is failing on a host that is up, which no reboot explains. A normal
 * shutdown and boot show most of these signs briefly, so each must outlast its phase.
 */
export function isFailingOnLiveHost(moment: Moment, member: MemberSample, state: MemberState): boolean {
  const { id } = member;
  const steps = moment
    .changes('maintenances')
    .at(-1)
    ?.value.findLast(({ memberId }) => memberId === id);
  const stop = steps && isStillDown(steps) ? steps : findLockedStop(moment, id);
  if (stop === undefined) return false;
  const isWaiting = isStarting({ state }, 'waiting-for-peers');
  if (isMisconfigured(member) || (isWaiting && hasBadCertificate(member, moment.at))) return true;
  if (state.kind === 'crash-looping' || hasIssue({ state }, 'cut-off') || hasIssue({ state }, 'defragmenting'))
    return true;
  if (findRecentExits(moment, id).isLoop || hasFailedLocally(moment, member, stop)) return true;
  const hasLasted = (sign: ColumnDefinition, seconds: number): boolean => {
    const column = moment.column(sign, id);
    const holds = ({ sampleNumber }: Moment) => column.at(sampleNumber) === 1;
    return holds(moment) && moment.secondsWhile(holds, seconds) >= seconds;
  };
  const episode = findOngoingEpisode(moment, id);
  const isOldProcess = episode?.lastSeenAt !== undefined && !wasGone(episode) && episode.outcome !== 'restarted';
  // Without any metrics, a member that loads its data also seems to wait.
  const lacksPeers = isWaiting && moment.sample.members.some(({ metrics }) => metrics !== undefined);
  // The last probe of a shutdown can be repeated for as long again.
  const phaseSeconds = 2 * timings.shutdownSeconds;
  return (
    // A one-shot check cannot wait, and the two ports of a healthy member differ only for an instant.
    hasLasted(lacksPeerPort, moment.historySeconds() < 2 * timings.startSeconds ? 0 : timings.startSeconds) ||
    hasLasted(lacksClientPort, phaseSeconds) ||
    ((isOldProcess || lacksPeers) && hasLasted(hasProcess, phaseSeconds)) ||
    (isOldProcess && hasLasted(servesOnlyMetrics, hangSeconds)) ||
    (isStarting({ state }, 'catching-up') && hasLasted(getsNoSnapshot, timings.joinSeconds)) ||
    hasLasted(isDownOnLiveHost, timings.bootSeconds)
  );
}

function hasBadCertificate({ peerPort, peerUrls }: MemberSample, at: number): boolean {
  const certificate = peerPort?.certificate;
  return (
    certificate !== undefined &&
    !isSelfSigned(certificate) &&
    findCertificateFaults(certificate, peerUrls[0], [], at).length > 0
  );
}

/** The log and the host's uptime also cover the time before the first sample. */
function hasFailedLocally({ sample, at }: Moment, member: MemberSample, { downAt = at }: PlannedStop): boolean {
  const exit = sample.diagnostics?.exits?.find(({ memberId }) => memberId === member.id);
  const isCurrent = exit !== undefined && !exit.hasRestarted;
  if (isCurrent && hasExitError(exit) && exit.at > (exit.history?.bootedAt ?? 0)) return true;
  const downSeconds = (at - Math.min(downAt, isCurrent ? exit.at : at)) / 1000;
  return isOnThisHost(member) && Math.min(member.host?.upSeconds ?? 0, downSeconds) >= timings.bootSeconds;
}

/** A sign counts only in the samples in which the member does not serve clients. */
function defineSign(matches: (member: MemberSample, moment: Moment) => boolean): ColumnDefinition {
  return (moment, id) => {
    const member = moment.member(id);
    return Number(member !== undefined && member.status === undefined && matches(member, moment));
  };
}

const isPeerPortOpen = ({ peerPort }: MemberSample): boolean =>
  peerPort?.state === 'answers' || peerPort?.state === 'silent';

/** A tunnel or a load balancer accepts and refuses connections whether or not the member's host is up. */
const isDirect = ({ endpoint, peerUrls, clientUrls }: MemberSample): boolean =>
  [...peerUrls, ...clientUrls].some((url) => parseUrlHost(url) === parseUrlHost(endpoint));

const isRunning = (member: MemberSample): boolean =>
  isPeerPortOpen(member) || (member.metrics !== undefined && member.metrics.relay === undefined);

const hasProcess = defineSign(isRunning);

const hangSeconds = 3;

/** A shutdown closes the client port instead. */
const servesOnlyMetrics = defineSign(
  ({ metrics, statusError }) => metrics !== undefined && !metrics.relay && statusError?.kind === 'timeout',
);

const getsNoSnapshot = defineSign((member, { sample }) => {
  const page = findLeaderSample(sample)?.metrics?.set;
  return (
    isRunning(member) &&
    page !== undefined &&
    !sumSeries(page, 'etcd_network_snapshot_send_inflights_total', { To: member.id })
  );
});

const lacksPeerPort = defineSign(
  (member) => member.peerPort?.clientState === 'silent' && !isPeerPortOpen(member) && isDirect(member),
);

const lacksClientPort = defineSign(
  (member) =>
    isPeerPortOpen(member) && (isConnectionRejected(member.statusError) || isHostUnreachable(member.statusError)),
);

/** A kubelet that runs is seen to renew its lease within this time. */
const renewalSeconds = 25;

/** 1 while the member is down on a host that is up. */
export const isDownOnLiveHost: ColumnDefinition = defineSign(
  (member, moment) =>
    isRunning(member) ||
    (isConnectionRejected(member.statusError) && isDirect(member)) ||
    moment.secondsSince({ mono: getRenewals(moment, member).kubelet ?? -Infinity }) < renewalSeconds,
);
