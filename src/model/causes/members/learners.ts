import { formatCount, formatDuration, plural } from '../../../util/format.ts';
import { describeLearners, forgottenLearnerSeconds } from '../../checks/members/membership.ts';
import { disruptive } from '../../core/step.ts';
import { caughtUpEntries, measureLearnerWait, measureStall } from '../../history/member-history.ts';
import { seesLeader } from '../../sample/access.ts';
import { findLeader } from '../../view/members/members.ts';
import { type CauseDefinition, detail } from '../cause-definition.ts';
import { getFindings, getPeerConnections, pickLeaderOrVoter } from '../evidence.ts';
import { blocksLearnersText } from './join-steps.ts';

/** A tool that adds a learner normally promotes it within this time. Kubernetes distributions poll less often. */
const promoteSeconds = 10;
const distroPromoteSeconds = 60;

export const learnerNotPromoted: CauseDefinition = {
  id: 'learner-not-promoted',
  title: 'learner not promoted',
  states: ['notice'],
  find: (context) => {
    const { moment, view, commands } = context;
    const leader = findLeader(view.members);
    return view.members.flatMap((member) => {
      if (member.role !== 'learner' || leader === undefined || !seesLeader(member.sample)) return [];
      const support = getFindings(context, ['learner'], member.id);
      const { seconds, isLowerBound } = measureLearnerWait(moment, member.id, forgottenLearnerSeconds);
      const isJoining = !isLowerBound && seconds < (commands.addsMembers ? distroPromoteSeconds : promoteSeconds);
      if (support.length === 0 || isJoining) return [];
      const { voters } = view.quorum;
      const waited = seconds < promoteSeconds ? '' : ` at least ${formatDuration(Math.floor(seconds))} ago`;
      return {
        about: member,
        confidence: 'high',
        headline: `${describeLearners([member])}.`,
        effect: `Reads and writes work, with ${plural(voters, '# voter')} instead of ${voters + 1}.`,
        support,
        evidence: [
          `it caught up${waited}, but cannot vote and rejects the requests of its clients`,
          commands.addsMembers && 'the distribution promotes the learners it adds; its log shows why it has not',
          blocksLearnersText,
          detail(`member id ${member.id}, raft index ${member.sample.status?.raftIndex}`),
        ],
        steps: [
          commands.etcdctl(leader, 'member promote', member.id),
          voters === 1 && 'Add a third member next: with two voters, losing either one stops all writes',
        ],
      };
    });
  },
};

/** A lagging learner that makes no progress for this long will not catch up on its own. */
const minStallSeconds = 15;

/** The raft index also stops advancing while a snapshot is being received. */
const onlyWithoutSnapshot = 'Only if it stays stalled and its log shows no incoming snapshot, stop it';

export const learnerStalled: CauseDefinition = {
  id: 'learner-stalled',
  title: 'learner stalled',
  outranks: ['learner-not-promoted'],
  acceptsLocalReason: true,
  diagnostic: 'health',
  chart: 'behind',
  find: (context) =>
    context.view.members.flatMap((member) => {
      const index = member.sample.status?.raftIndex;
      const support = getFindings(context, ['learner-stuck', 'learner'], member.id);
      const isStuck = support.some(({ check }) => check === 'learner-stuck');
      if (member.role !== 'learner' || index === undefined) return [];
      const lag = member.readings.raftIndexLag.value ?? 0;
      const stalledFor = measureStall(context.moment, member.id) ?? 0;
      if (!isStuck && (lag <= caughtUpEntries || stalledFor < minStallSeconds)) return [];
      const { disconnectedPeers } = getPeerConnections(context, member.id);
      const voter = pickLeaderOrVoter(context.view);
      return {
        about: member,
        confidence: isStuck || stalledFor >= 4 * minStallSeconds || disconnectedPeers.length > 0 ? 'high' : 'medium',
        severity: 'warning',
        headline: `Learner ${member.label} is not catching up.`,
        effect: 'Reads and writes work, because a learner does not vote. It cannot be promoted.',
        support,
        ownConsequences: ['follower-lag', 'revision-lag', 'peer-disconnected', 'member-unstarted'],
        evidence: [
          `its raft index has been ${index} for ${formatDuration(stalledFor)}`,
          `it lags by ${formatCount(lag)} entries`,
          disconnectedPeers.length > 0 && `${disconnectedPeers.join(', ')}: no active connection to it`,
        ],
        against: 'not just slow: its raft index is not advancing',
        steps: [
          context.commands.logs(member),
          'Check its disk and its connection to the leader (port 2380)',
          voter && disruptive(onlyWithoutSnapshot),
          voter && context.commands.rescueMember('then', member.label),
        ],
      };
    }),
};
