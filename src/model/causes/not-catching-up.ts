import { isSendingSnapshot } from '../checks/in-flight.ts';
import { isHeardByPeers } from '../checks/member-unstarted.ts';
import { isLearner } from '../sample/access.ts';
import { isStarting } from '../view/member-state.ts';
import type { MemberView } from '../view/view.ts';
import type { CauseContext, CauseRow, PossibleCause } from './cause-row.ts';
import { missingMember } from './cause-row.ts';
import { listMtuSteps } from './entries-not-stored.ts';
import { findingsOf } from './evidence.ts';
import { addLoggedWarning } from './general-evidence.ts';
/** A member serves clients only after it has applied the raft log, so one that receives no entries looks frozen or unstarted. */
export const notCatchingUp: CauseRow = {
  id: 'not-catching-up',
  title: 'not catching up',
  chart: 'behind',
  diagnostic: 'logs',
  states: ['no-tolerance'],
  reads: 'the peer port of a member that serves no clients, and the bytes that its peers receive from it',
  namedBy: ['member-down', 'member-unstarted'],
  find: (context) => {
    const { view, moment } = context;
    const leader = view.members.find(({ role }) => role === 'leader');
    return view.members.flatMap((member) => {
      const isRunning =
        member.role === 'unstarted' ? isHeardByPeers(moment, member.id) : isStarting(member, 'catching-up');
      if (leader === undefined || !isRunning || member.state.kind === 'crash-looping') return [];
      const support = findingsOf(context, ['member-down', 'member-unstarted'], member.id);
      if (support.every(({ severity }) => severity === 'info')) return [];
      const asVoter = !isLearner(member.sample) && { dont: 'take another voter down', consequences: missingMember };
      return addLoggedWarning(context, {
        about: member,
        support,
        ...asVoter,
        ...explainDelay(context, member, leader),
      });
    });
  },
};

function explainDelay(
  { commands }: CauseContext,
  member: MemberView,
  leader: MemberView,
): Omit<PossibleCause, 'support'> {
  const logs = commands.logs(member);
  if (isSendingSnapshot(leader, member))
    return {
      confidence: 'high',
      headline: `${member.label} is still copying the database.`,
      evidence: [`${leader.label} is sending it a snapshot`],
      steps: ['Wait until it has caught up', logs],
    };
  const brief = `${isLearner(member.sample) ? 'Learner ' : ''}${member.label} is not catching up`;
  return {
    confidence: 'medium',
    headline: `${brief}: large packets are possibly dropped (MTU).`,
    brief,
    evidence: [
      'it is connected to its peers, but has not applied the raft log',
      'no snapshot is being sent; a slow disk or a long WAL would look the same',
    ],
    against: 'not frozen: it responds to its peers',
    steps: [
      ...listMtuSteps(leader, member),
      `If it is still behind after that fix, restart etcd on ${member.label} to reset its connections`,
      logs,
    ],
  };
}
