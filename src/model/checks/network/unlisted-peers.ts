import { formatDuration, joinNames, plural } from '../../../util/format.ts';
import { countActiveLinks, isUnheardSince } from '../../history/link-evidence.ts';
import type { Moment } from '../../history/moment.ts';
import { getPageSpan, sumIncrease } from '../../history/page-span.ts';
import { areMembersKnown } from '../../sample/access.ts';
import { listSeries } from '../../sample/metric-set.ts';
import { sumSeries } from '../../sample/series-index.ts';
import type { Facts } from '../../view/facts.ts';
import type { MemberView } from '../../view/view.ts';
import type { CheckFinding } from '../check.ts';

/** Without etcd's API there are no cordons, so a lost peer can be rebooting until the critical time. */
const lostSeconds = { warning: 60, critical: 600 };
/** etcd probes each member at least every 30 seconds, and stops when that member is removed. */
const probeWindowSeconds = 40;
const probes = 'etcd_network_peer_round_trip_time_seconds_count';

/** Reports the peers that a member has lost, if its metrics page is all that etcdoc can read. */
export function checkUnlistedPeers(moment: Moment, { id, sample }: MemberView, facts: Facts): CheckFinding | undefined {
  if (areMembersKnown(facts) || sample.metrics === undefined) return undefined;
  const lost = listSeries(sample.metrics.set, probes).flatMap(({ labels: { To: peerId = '' } }) => {
    if (facts.members.some((member) => member.id === peerId) || !isLost(moment, id, peerId)) return [];
    if (sumIncrease(getPageSpan(moment, id, probeWindowSeconds), probes, { To: peerId }) === 0) return [];
    const seconds = moment.secondsWhile((past) => isLost(past, id, peerId), lostSeconds.critical);
    return seconds < lostSeconds.warning ? [] : { peerId, seconds };
  });
  if (lost.length === 0) return undefined;
  const seconds = Math.min(Math.max(...lost.map((peer) => peer.seconds)), lostSeconds.critical);
  const peers = `${plural(lost, 'member')} ${joinNames(lost.map(({ peerId }) => peerId))}`;
  return {
    severity: seconds < lostSeconds.critical ? 'warning' : 'critical',
    value: lost.length,
    unit: 'count',
    text: `has had no contact with ${peers} for at least ${formatDuration(seconds)}`,
    remedy:
      'Unless a node is rebooting, run etcdoc check on this node to see which one is down or cut off. Do not stop another voter.',
    source: 'etcd_network_active_peers; etcd still probes the peer, so it was not removed',
  };
}

/** A connection to a host without power stays open for minutes, but the leader misses its responses at once. */
function isLost(moment: Moment, id: string, peerId: string): boolean | undefined {
  const member = moment.member(id);
  if (member?.metrics === undefined) return undefined;
  if (sumSeries(member.metrics.set, probes, { To: peerId }) === undefined) return false;
  if (!countActiveLinks(moment, member, peerId)) return true;
  return moment.previous !== undefined && isUnheardSince(moment.previous, moment, id, peerId) === true;
}
