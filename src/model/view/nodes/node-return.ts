import { joinNames, plural } from '../../../util/format.ts';
import { timings } from '../../core/timings.ts';
import { maxMaintenanceSeconds } from '../../history/cordoned-nodes.ts';
import { type Episode, isDowntime, listEpisodes } from '../../history/episodes/episodes.ts';
import { getProcessAge } from '../../history/episodes/process-start.ts';
import { type LeaseRenewals, leaseReadDelayMs } from '../../history/lease-renewals.ts';
import type { ColumnDefinition, Moment } from '../../history/moment.ts';
import { hasResponded, lacksAddress } from '../../sample/access.ts';
import { isOnMemberHost } from '../../sample/kubernetes-sample.ts';
import type { ClusterSample, MemberSample } from '../../sample/sample.ts';

/** What is missing on a node whose etcd is running. */
export type NodeShortfall = {
  /** The programs that do not renew their leases. Empty if the node is only not ready. */
  readonly programs: readonly ('kubelet' | 'API server')[];
  /** How long they have had to renew, or the node to become ready. */
  readonly seconds: number;
  /** They have not renewed since etcd restarted. */
  readonly isSinceRestart: boolean;
};

/** The kubelet and the API server renew every 10 seconds, and count as down after 40. */
const leaseMs = 40_000;

/**
 * The one rule for whether a node is back: it is ready, and its kubelet and API server have valid leases that were
 * renewed since etcd started. Ready alone can be left over from before a reboot. An unknown lease is not required.
 * A member without a Node object needs only its API server.
 */
export function findNodeShortfall(moment: Moment, member: MemberSample): NodeShortfall | undefined {
  // A node that is not back also breaks the port-forward to its member.
  if (!isPossiblyUp(member)) return undefined;
  const renewals = getRenewals(moment, member);
  // A program that stopped long before any maintenance is not expected back.
  const ifExpected = (mono = -Infinity) => (moment.secondsSince({ mono }) < maxMaintenanceSeconds ? mono : Infinity);
  const kubelet = ifExpected(renewals.kubelet);
  const apiServer = needsApiServer(moment.sample) ? (renewals.apiServer ?? -Infinity) : ifExpected(renewals.apiServer);
  if (member.node === undefined && apiServer === Infinity) return undefined;
  const startedMono = findStart(moment, member);
  const validFrom = moment.mono - leaseMs - Math.max(leaseReadDelayMs, moment.sample.intervalSeconds * 1000);
  const lacksKubelet = kubelet < startedMono || (kubelet < validFrom && canRenew(moment, validFrom));
  const lacksApiServer = apiServer < Math.max(startedMono, validFrom);
  if (!lacksKubelet && !lacksApiServer)
    return member.node?.ready === false ? measureNotReady(moment, member) : undefined;
  const renewedMono = Math.min(kubelet, apiServer);
  return {
    programs: [...(lacksKubelet ? (['kubelet'] as const) : []), ...(lacksApiServer ? (['API server'] as const) : [])],
    seconds: moment.secondsSince({ mono: Math.max(renewedMono, startedMono) }),
    isSinceRestart: renewedMono < startedMono,
  };
}

/** A member without a lease lacks its API server only if every running one is known to be on another member's host. */
function needsApiServer({ controlPlane, members }: ClusterSample): boolean {
  if (!controlPlane?.isOnEveryMember || controlPlane.problem !== undefined) return false;
  const { leases, readAt } = controlPlane;
  const running = leases.filter(({ kind, renewedAt }) => kind === 'apiserver' && readAt - renewedAt < leaseMs);
  return running.length > 0 && running.every(({ host = '' }) => members.some((member) => isOnMemberHost(host, member)));
}

export const isOverdue = ({ seconds }: NodeShortfall): boolean => seconds >= timings.leaseOverdueSeconds;

/** "the API server of cp-2 is not back", or "its API server is not back" without a label. */
export function describeShortfall(shortfall: NodeShortfall, label?: string): string {
  const { programs, isSinceRestart } = shortfall;
  const names = programs.length === 0 ? 'node' : joinNames(programs);
  const subject = label === undefined ? `its ${names}` : `the ${names} of ${label}`;
  if (programs.length === 0) return `${subject} is not ready`;
  if (isSinceRestart)
    return `${subject} ${plural(programs, 'is', 'are')} not back${isOverdue(shortfall) ? '' : ' yet'}`;
  return `${subject} ${plural(programs, 'has an expired lease', 'have expired leases')}`;
}

const isPossiblyUp = (member: MemberSample): boolean => hasResponded(member) || lacksAddress(member);

const isUpButNotReady: ColumnDefinition = (moment, id) => {
  const member = moment.member(id);
  return Number(member?.node?.ready === false && isPossiblyUp(member));
};

/** Counts only until the node is overdue. */
function measureNotReady(moment: Moment, { id }: MemberSample): NodeShortfall {
  const column = moment.column(isUpButNotReady, id);
  const seconds = moment.secondsWhile(({ sampleNumber }) => column.at(sampleNumber) === 1, timings.leaseOverdueSeconds);
  return { programs: [], seconds, isSinceRestart: false };
}

export const getRenewals = (moment: Moment, { id }: MemberSample): LeaseRenewals =>
  moment.memberChanges(id, 'renewals').at(-1)?.value ?? {};

/** The latest time at which etcd can have started, in elapsed ms. -Infinity if nothing suggests a restart. */
function findStart(moment: Moment, { id, metrics, status }: MemberSample): number {
  const restart = listEpisodes(moment, id).findLast(canBeRestart);
  const observed = restart ? (restart.end ?? moment).mono : -Infinity;
  if (metrics !== undefined) return Math.max(observed, moment.mono - getProcessAge(metrics, moment.at) * 1000);
  // The holder of the lock can have restarted just before etcdoc connected.
  const { lock, hasRestarted } = moment.changes('lock').at(-1)?.value ?? {};
  return restart === undefined && hasRestarted && lock?.memberId === id
    ? (status?.connectedMono ?? observed)
    : observed;
}

/** Without metrics, the reboot of a cordoned node can stay unconfirmed. */
const canBeRestart = (episode: Episode): boolean =>
  episode.outcome === 'restarted' || (episode.wasPlanned && isDowntime(episode) && episode.outcome !== 'same-process');

/** Without an API server no kubelet can renew, so an expired lease says nothing about its node. */
const canRenew = (moment: Moment, validFrom: number): boolean =>
  moment.sample.members.some((member) =>
    Object.values(getRenewals(moment, member)).some((mono = -Infinity) => mono >= validFrom + leaseReadDelayMs),
  );
