import { formatDuration, plural } from '../basics/format.ts';
import { forgottenSeconds } from '../checks/voters.ts';
import { learnerWait } from '../history/learner-wait.ts';
import { seesLeader } from '../sample/access.ts';
import { type CauseRow, detail } from './cause-row.ts';
import { findingsOf } from './evidence.ts';
import { noOtherLearner } from './join-steps.ts';

/** Who adds a learner promotes it within this time; a distribution looks less often. */
const joinSeconds = 10;
const distributionSeconds = 60;

/** A learner that has caught up, and that nobody makes a voter. */
export const learnerNotPromoted: CauseRow = {
  id: 'learner-not-promoted',
  title: 'learner not promoted',
  states: ['notice'],
  reads: 'raft index of the learner over time, and its start time',
  namedBy: ['learner'],
  find: (context) => {
    const { moment, view, commands } = context;
    const leader = view.members.find(({ role }) => role === 'leader');
    return view.members.flatMap((member) => {
      if (member.role !== 'learner' || leader === undefined || !seesLeader(member.sample)) return [];
      const support = findingsOf(context, ['learner'], member.id);
      const { seconds, mayBeLonger } = learnerWait(moment, member.id, forgottenSeconds);
      const isJoining = !mayBeLonger && seconds < (commands.addsMembers ? distributionSeconds : joinSeconds);
      if (support.length === 0 || isJoining) return [];
      const { voters } = view.quorum;
      const waited = seconds < joinSeconds ? '' : ` for at least ${formatDuration(Math.floor(seconds))}`;
      return {
        about: member,
        confidence: 'high',
        headline: `Learner ${member.label} has caught up but is not promoted.`,
        effect: `Reads and writes work, with ${plural(voters, '# voter')} instead of ${voters + 1}.`,
        support,
        evidence: [
          `it has been a learner${waited} and cannot vote`,
          commands.addsMembers && 'the distribution promotes the learners it adds; its log shows why it has not',
          noOtherLearner,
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
