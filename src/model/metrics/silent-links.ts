import { rememberRecent } from '../basics/get-or-create.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { answered, isLearner, seesLeader, unstarted } from '../sample/access.ts';
import type { MemberSample } from '../sample/sample.ts';
import { minorOf, versionsOf } from '../sample/versions.ts';
import { evaluateCounter, type MetricContext, metricContextAt } from './evaluation.ts';
import type { RecipeOf } from './recipe.ts';

/** Long enough for nine link heartbeats on each of two connections. */
const window = { exactly: 15 };
/** The window needs so many seconds per peer to tell missing heartbeats from late ones. */
const secondsPerPeer = 2;
/** For how long members have to be watched before their silent pairs are known. */
export const secondsToHear = (members: number): number => secondsPerPeer * Math.max(0, members - 1);
/** When this share of one peer's heartbeats is missing, they are surely not just late. */
const missingShare = 0.7;
/** Every pair is compared, which would take too long with more members. */
const mostMembers = 15;

/** Two member ids: `to` receives nothing from `from`. */
export type SilentPair = { readonly from: string; readonly to: string };

/**
 * Followers that are cut off from each other. The leader still reaches both, and since 3.5 a peer whose packets are dropped still counts as
 * active. But every member sends the same link heartbeats to every peer, and the receiver counts them all as From="0" (etcd's
 * rafthttp/stream.go). When it counts less than its peers sent, the peers from which it receives nothing else are silent.
 */
export const silentPairs = (moment: Moment): readonly SilentPair[] => recentPairs(moment);

/** As silentPairs, with the members of a view, in their order: both members of a link answer etcdoc and see a leader. */
export function silentLinks<Member extends { readonly id: string }>(
  moment: Moment,
  { members }: { readonly members: readonly Member[] },
): readonly { readonly from: Member; readonly to: Member }[] {
  const pairs = silentPairs(moment);
  const isSilent = (from: Member, to: Member) => pairs.some((pair) => pair.from === from.id && pair.to === to.id);
  return members.flatMap((to) => members.flatMap((from) => (isSilent(from, to) ? [{ from, to }] : [])));
}

/** For 90 seconds each new sample asks for the pairs of this one again: that are 180 samples at the shortest interval. */
const recentPairs = rememberRecent(pairsOf, 200);

/** What a member received from its peers. */
type Received = {
  readonly context: MetricContext;
  /** Peers from which it received nothing but, perhaps, heartbeats. */
  readonly quiet: readonly MemberSample[];
  /** The heartbeats of how many peers are missing. */
  readonly missing: number;
};

function pairsOf(moment: Moment): readonly SilentPair[] {
  const { members } = moment.sample;
  const connected = members.filter((member) => member.metrics && seesLeader(member) === true);
  if (connected.length < 3 || members.length > mostMembers) return [];
  // The size of a heartbeat differs between minor releases.
  if (new Set(versionsOf(moment.sample).map(minorOf)).size !== 1) return [];
  if (!haveAllAnswered(moment, 2 * window.exactly)) return [];
  const contexts = connected.map((member) => metricContextAt(moment, member, 0));
  const peers = members.filter((member) => !unstarted(member)).length - 1;
  const received = contexts.flatMap((context) => receivedBy(context, contexts, peers) ?? []);
  const short = new Set(received.filter(({ missing }) => missing >= missingShare).map(({ context }) => context.member));
  return received.flatMap(({ context: { member }, quiet, missing }) => {
    // When exactly two members miss one peer each, they miss each other.
    const silent = short.size === 2 && short.has(member) ? quiet.filter((peer) => short.has(peer)) : quiet;
    // When there are more quiet peers than missing ones, it is not known which of them are silent.
    if (missing < silent.length - 1 + missingShare || isLearner(member)) return [];
    return silent.flatMap((from) => (isLearner(from) ? [] : [{ from: from.id, to: member.id }]));
  });
}

/** Whether all members responded throughout the last `seconds`. One that has just started has sent little. */
function haveAllAnswered(moment: Moment, seconds: number): boolean {
  const sizes = moment.column(completeSizeColumn);
  const size = moment.sample.members.length;
  return moment.first(({ sampleNumber }) => sizes.at(sampleNumber) !== size, seconds) === undefined;
}

/** The number of members, if all that were ever started responded. */
const completeSizeColumn: ColumnDefinition = ({ sample: { members } }) =>
  members.every((member) => answered(member) || unstarted(member)) ? members.length : undefined;

function receivedBy(to: MetricContext, all: readonly MetricContext[], peers: number): Received | undefined {
  const { value, windowSeconds = 0 } = evaluateCounter(rateOf('received', 'From', '0'), to);
  if (value === undefined || windowSeconds < secondsToHear(peers + 1)) return undefined;
  const quiet = all.filter(
    (one) => one !== to && evaluateCounter(rateOf('received', 'From', one.member.id), to).value === 0,
  );
  if (quiet.length === 0) return undefined;
  // Followers send each other only link heartbeats, so this is what one peer's heartbeats amount to; one that sends few is busy, not cut off.
  const sent = Math.min(
    ...quiet.map((context) => evaluateCounter(rateOf('sent', 'To', to.member.id), context).value ?? 0),
  );
  return sent > 0
    ? { context: to, quiet: quiet.map(({ member }) => member), missing: peers - value / sent }
    : undefined;
}

const bytesFamilies = {
  sent: 'etcd_network_peer_sent_bytes_total',
  received: 'etcd_network_peer_received_bytes_total',
};

function rateOf(way: 'sent' | 'received', label: 'To' | 'From', id: string): RecipeOf<'rate'> {
  return { kind: 'rate', family: bytesFamilies[way], where: { [label]: id }, window };
}
