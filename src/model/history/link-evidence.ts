import { timings } from '../core/timings.ts';
import type { MemberSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import { findOngoingEpisode, isDowntime, listEpisodes } from './episodes/episodes.ts';
import { getProcessAge } from './episodes/process-start.ts';
import type { Moment } from './moment.ts';
import { getPageSpanBetween, sumIncrease } from './page-span.ts';

/**
 * When a member last came back, in monotonic ms. Peers need a moment to reconnect after that. A relayed page can be
 * much older than its sample, so compare this with the page's own time.
 */
export function getReturnTime(moment: Moment, id: string): number {
  const absence = listEpisodes(moment, id).findLast((one) => one.end && (isDowntime(one) || one.kind !== 'unobserved'));
  if (absence?.end) return absence.end.mono;
  // The member can have returned just before etcdoc first saw it.
  const firstSeen = moment.memberChanges(id, 'access').find(({ value }) => value !== 'down')?.mono;
  const age = getProcessAge(moment.member(id)?.metrics, moment.at);
  if (firstSeen === undefined || !Number.isFinite(age)) return firstSeen ?? Number.NEGATIVE_INFINITY;
  return Math.min(firstSeen, moment.mono - (age - timings.startSeconds) * 1000);
}

/** A member's connections to a peer. Returns undefined if its page is from before either of them left or returned. */
export function countActiveLinks(moment: Moment, { id, metrics }: MemberSample, peerId: string): number | undefined {
  const count = metrics && sumSeries(metrics.set, 'etcd_network_active_peers', { Remote: peerId });
  if (metrics?.relay === undefined) return count;
  if (count === 0) return hadReconnected(moment, metrics.mono, [id, peerId]) ? 0 : undefined;
  const absence = findOngoingEpisode(moment, peerId);
  const pageAt = moment.at - (moment.mono - metrics.mono);
  return pageAt < (absence?.lastSeenAt ?? 0) ? undefined : count;
}

/** Whether the members had time to reconnect before `mono`. */
export const hadReconnected = (moment: Moment, mono: number, ids: readonly string[]): boolean =>
  ids.every((id) => mono >= getReturnTime(moment, id) + timings.reconnectSeconds * 1000);

/** When the leader last changed, in monotonic ms. */
export function getElectionTime(moment: Moment): number {
  const change = moment.changes('leader').at(-1);
  return change?.previousAt === undefined ? Number.NEGATIVE_INFINITY : change.mono;
}

/** Whether the leader's page counts no bytes from a follower since `start`. Undefined if it was not leading then. */
export function isUnheardSince(start: Moment, moment: Moment, leaderId: string, id: string): boolean | undefined {
  const span = getPageSpanBetween(start, moment, leaderId);
  const isLeading = span?.pairs.every(({ from, to }) =>
    [from, to].every((set) => sumSeries(set, 'etcd_server_is_leader')),
  );
  if (!isLeading || !span?.pairs.at(-1)?.to.shape.families.has(receivedBytes)) return undefined;
  return sumIncrease(span, receivedBytes, { From: id }) === 0;
}

const receivedBytes = 'etcd_network_peer_received_bytes_total';
