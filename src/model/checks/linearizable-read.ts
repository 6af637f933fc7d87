import { formatSeconds } from '../basics/format.ts';
import { isLearner } from '../sample/access.ts';
import type { MemberView } from '../view/view.ts';
import { breachOf, type Check, type CheckContext, type CheckFinding, unmeasuredReadings } from './check.ts';

export const linearizableReadCheck: Check = {
  id: 'linearizable-read',
  title: 'linearizable read',
  tags: ['heartbeat', 'election', 'slow-leader'],
  diagnostic: 'health',
  effect: 'Linearizable reads through it fail or are slow.',
  chart: 'answer-time',
  reads: 'linearizableReadSeconds',
  metric: 'linearizableReadSeconds',
  clearSeconds: 10,
  ofMember: (member, context) => failedRead(member) ?? slowRead(member, context),
  unmeasured: (facts) =>
    unmeasuredReadings(facts, 'linearizableReadSeconds').filter(
      ({ subject }) => !facts.members.some((member) => member.id === subject && failedRead(member)),
    ),
  // While a member is down, nobody knows whether its reads are fast again.
  unknown: (_, member) => member !== undefined && (member.access === 'down' || !member.sample.linearizable),
};

/**
 * Not for learners, which refuse such reads, nor for members that want a user, because they have answered, nor for
 * members that are down, which member-down reports.
 */
function failedRead(member: MemberView): CheckFinding | undefined {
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

function slowRead(member: MemberView, { levelsOf }: CheckContext): CheckFinding | undefined {
  const breach = breachOf(member.readings.linearizableReadSeconds, levelsOf('linearizableReadSeconds'));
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
