import { formatCount, formatDuration } from '../basics/format.ts';
import { saidBefore } from '../basics/step.ts';
import { caughtUpEntries, learnerWait } from '../history/learner-wait.ts';
import type { Moment } from '../history/moment.ts';
import { exceededBound } from '../metrics/thresholds.ts';
import { isLearner } from '../sample/access.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import { type Check, remedies, unmeasuredMembers } from './check.ts';

/** etcd FAQ: more voters only make writes slower. */
const mostVoters = 7;

export const evenMembersCheck: Check = {
  id: 'even-members',
  title: 'even number of voters',
  reads: 'member list',
  evaluate: ({ quorum: { voters }, clusterId }) => {
    if (clusterId === undefined || voters === 0 || voters % 2 === 1) return [];
    const two = voters === 2;
    return {
      // An even number is normal for a moment while members are replaced, so it is only information.
      severity: two ? 'warning' : 'info',
      value: voters,
      unit: 'count',
      text: two
        ? '2 voters are less reliable than 1: losing either stops all writes'
        : `${voters} voters tolerate no more failures than ${voters - 1}`,
      remedy: remedies[voters > 7 ? 'too-many-members' : 'even-members'],
      source: 'etcd FAQ: why an odd number of members',
    };
  },
  unknown: withoutMembers,
};

export const tooManyMembersCheck: Check = {
  id: 'too-many-members',
  title: 'too many voters',
  reads: 'member list',
  levels: { warning: mostVoters },
  evaluate: ({ quorum: { voters }, clusterId }, { bounds }) => {
    if (clusterId === undefined) return [];
    const passed = exceededBound(voters, bounds);
    if (!passed) return [];
    return {
      ...passed,
      value: voters,
      unit: 'count',
      text: `${voters} voters > ${passed.threshold}, which slows down every write`,
      remedy: remedies['too-many-members'],
      source: 'etcd FAQ: at most seven members',
    };
  },
  unknown: withoutMembers,
};

function withoutMembers({ members }: Facts): boolean {
  return members.length === 0;
}

/** K3s and RKE2 remove a learner that makes no progress for this long. */
const stuckSeconds = 300;
/** K3s and RKE2 promote a learner within seconds. After this long somebody has forgotten it, and counts on one voter more than there is. */
export const forgottenSeconds = 300;

export const learnerCheck: Check = {
  id: 'learner',
  title: 'learner',
  reads: 'Status of the member, raftIndexLag, its start time',
  ofMember: (member, context, { members }) => {
    if (!isLearning(member)) return undefined;
    const lag = member.readings.raftIndexLag.value ?? 0;
    const leader = members.find(({ role }) => role === 'leader');
    const isForgotten = learnerWait(context.moment, member.id, forgottenSeconds).seconds >= forgottenSeconds;
    return {
      severity: isForgotten ? 'warning' : 'info',
      value: lag,
      unit: 'entries',
      text:
        lag > caughtUpEntries
          ? `learner, lagging by ${formatCount(lag)} entries`
          : 'learner has caught up and cannot vote until it is promoted',
      remedy:
        lag > caughtUpEntries || leader === undefined
          ? remedies.learner
          : saidBefore(
              'Promote it (K3s and RKE2 do that automatically)',
              context.etcdctl(leader, 'member promote', member.id),
            ),
      source: 'etcd learner design',
    };
  },
  unknown: (_, member) => member?.access === 'down',
};

export const learnerStuckCheck: Check = {
  id: 'learner-stuck',
  title: 'learner stuck',
  diagnostic: 'health',
  chart: 'behind',
  reads: 'raft index in the Status of the learner, over five minutes',
  thresholdUnit: 'seconds',
  levels: { warning: stuckSeconds },
  ofMember: (member, context) => {
    if (!isLearning(member)) return undefined;
    const lag = member.readings.raftIndexLag.value ?? 0;
    const { warning = stuckSeconds, critical = warning } = context.bounds;
    const most = Math.max(warning, critical);
    const stuck = lag > caughtUpEntries ? secondsWithoutProgress(context.moment, member.id, most) : 0;
    const passed = exceededBound(stuck, context.bounds);
    if (!passed) return undefined;
    return {
      ...passed,
      value: stuck,
      unit: 'seconds',
      text: `learner has made no progress for ${formatDuration(stuck)} and lags by ${formatCount(lag)} entries`,
      remedy: `Check its log and its connection to the leader. ${remedies['learner-stuck']}`,
      source: 'K3s and RKE2 evict a learner after five minutes without progress',
    };
  },
  unmeasured: (facts, context) => {
    const left = (context.bounds.warning ?? stuckSeconds) - context.moment.historySeconds();
    return unmeasuredMembers(facts, ({ role, readings }) =>
      left > 0 && role === 'learner' && (readings.raftIndexLag.value ?? 0) > caughtUpEntries ? left : undefined,
    ).filter(({ subject }) => facts.members.some(({ id, sample }) => id === subject && isLearner(sample)));
  },
  unknown: (_, member) => member?.access === 'down',
};

/** For how many seconds the raft index of a member has not changed, up to about twice the bound. */
function secondsWithoutProgress(moment: Moment, id: string, bound: number): number {
  const index = moment.member(id)?.status?.raftIndex;
  return moment.secondsWhile((then) => {
    const status = then.member(id)?.status;
    return status && status.raftIndex === index;
  }, 2 * bound);
}

const isLearning = ({ role, sample }: MemberView): boolean => role === 'learner' && sample.status !== undefined;
