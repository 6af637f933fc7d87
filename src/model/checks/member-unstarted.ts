import { type Step, saidBefore } from '../basics/step.ts';
import { timings } from '../basics/timings.ts';
import type { Moment } from '../history/moment.ts';
import { pageSpanOf } from '../history/page-span.ts';
import { grownIn } from '../history/spell.ts';
import { isLearner } from '../sample/access.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import type { Check, CheckContext } from './check.ts';
import { runsElsewhere } from './other-clusters.ts';

export const memberUnstartedCheck: Check = {
  id: 'member-unstarted',
  title: 'member never started',
  reads: 'member list',
  forSeconds: 60,
  ofMember: (member, { etcdctl, moment }, facts) => {
    // Where it runs as another cluster, cluster-mismatch says it.
    if (member.role !== 'unstarted' || runsElsewhere(facts, member)) return undefined;
    const isRunning = isHeardByPeers(moment, member.id);
    const isHarmless = isLearner(member.sample) || facts.quorum.canLose > 0;
    return {
      severity: isHarmless && isJustAdded(moment, member.id) ? 'info' : 'warning',
      text: `was added with peer URL ${member.sample.peerUrls.join(', ')} ${isRunning ? 'and is running, but has not joined' : 'but never started'}; ${isLearner(member.sample) ? 'it blocks other learners' : 'it already counts as a voter'}`,
      remedy: isRunning
        ? 'Check its log, and whether large packets from the leader reach it.'
        : unstartedRemedy(facts, member, etcdctl),
      source: 'etcd runtime reconfiguration guide',
    };
  },
  unknown: (facts, member) => member !== undefined && runsElsewhere(facts, member),
  cleared: () => 'has started or was removed',
};

/** From `member add` until etcd runs there, when all goes well. */
const joinSeconds = 30;

/** Whether we saw the member being added a moment ago. Of one that was there at our first look nobody tells the age. */
export const isJustAdded = (moment: Moment, id: string): boolean =>
  moment.last((then) => then.sample.clusterId !== undefined && then.member(id) === undefined, joinSeconds) !==
  undefined;

/** A member that takes the data of the others for the first time has no name yet, either. */
function unstartedRemedy({ members }: Facts, { id }: MemberView, etcdctl: CheckContext['etcdctl']): Step {
  const start = 'Start etcd on that host with --initial-cluster-state existing.';
  const leader = members.find(({ role }) => role === 'leader');
  return leader === undefined
    ? start
    : saidBefore(`${start} Only if the member is not needed, remove it`, etcdctl(leader, 'member remove', id));
}

/** Whether raft messages from the member have arrived recently, which proves that its etcd is running. */
export const isHeardByPeers = (moment: Moment, id: string): boolean =>
  moment.sample.members.some(
    (peer) =>
      grownIn(pageSpanOf(moment, peer.id, timings.startSeconds), 'etcd_network_peer_received_bytes_total', {
        From: id,
      }) > 0,
  );
