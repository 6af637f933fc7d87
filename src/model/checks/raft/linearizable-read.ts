import { formatSeconds } from '../../../util/format.ts';
import { isLearner } from '../../sample/access.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, type CheckContext, type CheckFinding, listMissingReadings, toBreach } from '../check.ts';

export const linearizableReadCheck: Check = {
  id: 'linearizable-read',
  title: 'linearizable read',
  alertText: 'linearizable reads are slow or fail',
  alertRemedy: "Check the leader's disk and CPU, and the network from this member to the leader.",
  runbook: 'slow-requests',
  tags: ['heartbeat', 'election', 'slow-leader'],
  diagnostic: 'health',
  // A read that failed has no duration.
  clientImpact: ({ value }) => (value === undefined ? 'failure' : 'delay'),
  effect: 'Linearizable reads through it fail or are slow.',
  chart: 'answer-time',
  inputs: 'linearizableReadSeconds',
  metric: 'linearizableReadSeconds',
  clearSeconds: 10,
  evaluateMember: (member, context) => reportFailedRead(member) ?? reportSlowRead(member, context),
  unmeasured: (facts) =>
    listMissingReadings(facts, 'linearizableReadSeconds').filter(
      ({ subject }) => !facts.members.some((member) => member.id === subject && reportFailedRead(member)),
    ),
  // A member that is down has not shown that its reads are fast again.
  isInconclusive: (_, member) => member !== undefined && (member.access === 'down' || !member.sample.linearizable),
};

/** Ignores learners (they reject such reads), auth errors (the member did respond) and members that are down. */
function reportFailedRead(member: MemberView): CheckFinding | undefined {
  const error = member.sample.linearizable?.error;
  if (!error || error.kind === 'auth' || member.access === 'down' || isLearner(member.sample)) return undefined;
  return {
    severity: 'critical',
    text: `linearizable read failed: ${error.text}`,
    shorter: ['linearizable read failed', 'read failed'],
    remedy: 'Check quorum and the leader: this member cannot confirm reads, so its clients wait or fail.',
    source: 'a linearizable read, as clients send it',
  };
}

function reportSlowRead(member: MemberView, { getLevels }: CheckContext): CheckFinding | undefined {
  const breach = toBreach(member.readings.linearizableReadSeconds, getLevels('linearizableReadSeconds'));
  return (
    breach && {
      ...breach,
      unit: 'seconds',
      text: `linearizable read took ${formatSeconds(breach.value)} > ${formatSeconds(breach.threshold ?? 0)}`,
      shorter: [`read took ${formatSeconds(breach.value)}`],
      remedy: "Check the leader's disk and load, and this member's connection to it.",
      source: 'a linearizable read, as clients send it',
    }
  );
}
