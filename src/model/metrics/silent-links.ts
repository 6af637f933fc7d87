import { memoizeRecent } from '../../util/collections.ts';
import { timings } from '../core/timings.ts';
import { isDowntime, isUnreached, listEpisodes } from '../history/episodes/episodes.ts';
import type { Moment } from '../history/moment.ts';
import { sumIncrease } from '../history/page-span.ts';
import { getLinkDetectionSeconds, missingShare } from '../history/peer-traffic.ts';
import { isLearner, isUnstarted, seesLeader } from '../sample/access.ts';
import { peerBytesFamilies } from '../sample/peer-link-state.ts';
import { findLeaderSample } from '../sample/raft-status.ts';
import type { MemberSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import { listVersions, toMinorVersion } from '../sample/versions.ts';
import { createMetricContext, evaluateCounter, type MetricContext } from './evaluation.ts';
import type { QueryOfKind } from './query.ts';

/** Long enough for nine link heartbeats on each of two connections. */
const window = { exactly: 15 };
/** Every pair is compared, which would take too long with more members. */
const maxMembers = 15;
/** Each poll rereads the last 90 seconds, which is 180 samples at the shortest interval. */
const cacheSize = 200;

/** Two member ids: `to` receives nothing from `from`. */
export type SilentPair = { readonly from: string; readonly to: string };

/**
 * Finds followers that are partitioned from each other. The leader still reaches both, and since 3.5 a peer whose
 * packets are dropped still counts as active. But every member sends the same link heartbeats to every peer, and the
 * receiver counts them all as From="0" (rafthttp/stream.go). If it counts fewer than were sent, the peers from which it
 * receives nothing else are silent.
 */
export const findSilentPairs = memoizeRecent(detectPairs, cacheSize);

/** Like `findSilentPairs`, but returns a view's members, in their order. Both ends respond and see a leader. */
export function findSilentLinks<Member extends { readonly id: string }>(
  moment: Moment,
  { members }: { readonly members: readonly Member[] },
): readonly { readonly from: Member; readonly to: Member }[] {
  const pairs = findSilentPairs(moment);
  const isSilent = (from: Member, to: Member) => pairs.some((pair) => pair.from === from.id && pair.to === to.id);
  return members.flatMap((to) => members.flatMap((from) => (isSilent(from, to) ? [{ from, to }] : [])));
}

type InboundTraffic = {
  readonly context: MetricContext;
  /** Peers from which the member received nothing, except possibly heartbeats. */
  readonly quiet: readonly MemberSample[];
  /** The missing heartbeats, in units of one peer's heartbeats. */
  readonly missing: number;
};

function detectPairs(moment: Moment): readonly SilentPair[] {
  const { members } = moment.sample;
  const connected = members.filter((member) => member.metrics && seesLeader(member) === true);
  if (connected.length < 3 || members.length > maxMembers) return [];
  // The size of a heartbeat differs between minor releases.
  if (new Set(listVersions(moment.sample).map(toMinorVersion)).size !== 1) return [];
  // A member that is away or has just joined sends little.
  const hasChanged = moment.since(2 * window.exactly).sample.members.length !== members.length;
  const absences = members.flatMap((member) =>
    isUnstarted(member)
      ? []
      : (listEpisodes(moment, member.id).findLast((one) => isUnreached(one) || isDowntime(one)) ?? []),
  );
  if (hasChanged || absences.some(({ end }) => end === undefined)) return [];
  const validFrom = Math.max(...absences.map(({ end = moment }) => end.mono + timings.startSeconds * 1000));
  const contexts = connected.map((member) => createMetricContext(moment, member, 0));
  if (contexts.some((context) => getWindowStart(context) < validFrom)) return [];
  // Pages from different times agree on the traffic only if they cover the same leader.
  if (connected.some(({ metrics }) => metrics?.relay) && !contexts.every(isUnderCurrentLeader)) return [];
  const peers = members.filter((member) => !isUnstarted(member)).length - 1;
  const inbound = contexts.flatMap((context) => measureInbound(context, contexts, peers) ?? []);
  const lacking = new Set(
    inbound.filter(({ missing }) => missing >= missingShare).map(({ context }) => context.member),
  );
  return inbound.flatMap(({ context: { member }, quiet, missing }) => {
    // When exactly two members miss one peer each, they miss each other.
    const silent = lacking.size === 2 && lacking.has(member) ? quiet.filter((peer) => lacking.has(peer)) : quiet;
    // When there are more quiet peers than missing ones, it is not known which of them are silent.
    if (missing < silent.length - 1 + missingShare || isLearner(member)) return [];
    return silent.flatMap((from) => (isLearner(from) ? [] : [{ from: from.id, to: member.id }]));
  });
}

const getWindowStart = ({ member, pageSpan }: MetricContext): number =>
  (member.metrics?.mono ?? 0) - (pageSpan(window)?.seconds ?? 0) * 1000;

/** The election can be older than the first sample, so the pages must show this themselves. */
function isUnderCurrentLeader({ moment, member, pageSpan }: MetricContext): boolean {
  const span = pageSpan(window);
  const leader = findLeaderSample(moment.sample);
  if (span === undefined) return true;
  if (leader === undefined || sumIncrease(span, 'etcd_server_leader_changes_seen_total') > 0) return false;
  const isLeading = member.metrics && sumSeries(member.metrics.set, 'etcd_server_is_leader') === 1;
  if (member.id === leader.id) return isLeading === true;
  return !isLeading && sumIncrease(span, peerBytesFamilies.received, { From: leader.id }) > 0;
}

function measureInbound(
  to: MetricContext,
  contexts: readonly MetricContext[],
  peers: number,
): InboundTraffic | undefined {
  // Relayed pages can cover a shorter time than the other members' pages.
  const measureRate = (query: QueryOfKind<'rate'>, context: MetricContext) => {
    const { value, windowSeconds = 0 } = evaluateCounter(query, context);
    return windowSeconds < getLinkDetectionSeconds(peers + 1) ? undefined : value;
  };
  const value = measureRate(toRateQuery('received', 'From', '0'), to);
  if (value === undefined) return undefined;
  const quiet = contexts.filter(
    (peer) => peer !== to && evaluateCounter(toRateQuery('received', 'From', peer.member.id), to).value === 0,
  );
  if (quiet.length === 0) return undefined;
  // Followers send each other only link heartbeats, so this is one peer's share. A busy peer sends fewer.
  const sent = Math.min(...quiet.map((context) => measureRate(toRateQuery('sent', 'To', to.member.id), context) ?? 0));
  return sent > 0
    ? { context: to, quiet: quiet.map(({ member }) => member), missing: peers - value / sent }
    : undefined;
}

function toRateQuery(direction: 'sent' | 'received', label: 'To' | 'From', id: string): QueryOfKind<'rate'> {
  return { kind: 'rate', family: peerBytesFamilies[direction], where: { [label]: id }, window };
}
