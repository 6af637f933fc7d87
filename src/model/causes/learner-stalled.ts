import { formatCount, formatDuration } from '../basics/format.ts';
import { caughtUpEntries } from '../history/learner-wait.ts';
import { trueForSeconds } from '../history/member-history.ts';
import { type CauseRow, detail } from './cause-row.ts';
import { findingsOf, leaderOrVoter, peerConnectionsOf } from './evidence.ts';

/** A learner that is behind and has made no progress for this long does not catch up by itself. */
const standstillSeconds = 15;

/** While it receives a snapshot, its raft index stands still, too. */
const onlyWithoutSnapshot = 'Only if it stays stalled and its log shows no incoming snapshot, remove it:';

/** A learner that makes no progress; one that catches up does. */
export const learnerStalled: CauseRow = {
  id: 'learner-stalled',
  title: 'learner stalled',
  diagnostic: 'health',
  reads: 'raft index of the learner over time, raftIndexLag, etcd_network_active_peers',
  chart: 'behind',
  namedBy: ['learner-stuck'],
  find: (context) =>
    context.view.members.flatMap((member) => {
      const index = member.sample.status?.raftIndex;
      const support = findingsOf(context, ['learner-stuck', 'learner'], member.id);
      const stuck = support.some(({ check }) => check === 'learner-stuck');
      if (member.role !== 'learner' || index === undefined) return [];
      const lag = member.readings.raftIndexLag.value ?? 0;
      const still = trueForSeconds(context.moment, member.id, ({ status }) => status?.raftIndex === index) ?? 0;
      if (!stuck && (lag <= caughtUpEntries || still < standstillSeconds)) return [];
      const { disconnectedPeers } = peerConnectionsOf(context, member.id);
      const voter = leaderOrVoter(context.view);
      return {
        about: member,
        confidence: stuck || still >= 4 * standstillSeconds || disconnectedPeers.length > 0 ? 'high' : 'medium',
        severity: 'warning',
        headline: `Learner ${member.label} is not catching up.`,
        effect: 'Reads and writes work, because a learner does not vote. It cannot be promoted.',
        support,
        ownConsequences: ['follower-lag', 'revision-lag', 'peer-disconnected', 'member-unstarted'],
        evidence: [
          `its raft index has been ${index} for ${formatDuration(still)}`,
          `it lags by ${formatCount(lag)} entries`,
          disconnectedPeers.length > 0 && `${disconnectedPeers.join(', ')}: no active connection to it`,
        ],
        against: 'not just slow: its raft index is not advancing',
        steps: [
          context.commands.logs(member),
          'Check its disk and its connection to the leader (port 2380)',
          // A learner would refuse this call.
          ...(voter
            ? [
                onlyWithoutSnapshot,
                context.commands.etcdctl(voter, 'member remove', member.id),
                detail('Add it again with an empty data directory: the voters have all data'),
              ]
            : []),
        ],
      };
    }),
};
