import { formatSeconds } from '../../../util/format.ts';
import { confirmReadDelay, measureReadDelay } from '../../history/read-delay.ts';
import { findBreachedLevel } from '../../metrics/thresholds.ts';
import type { Facts } from '../../view/facts.ts';
import { listSharedWaits } from '../../view/members/member-reads.ts';
import { isUnavailable } from '../../view/members/member-state.ts';
import { findLeader } from '../../view/members/members.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, type CheckContext, type CheckFinding, listMissingReadings } from '../check.ts';

export const linearizableReadCheck: Check = {
  id: 'linearizable-read',
  title: 'linearizable read',
  alertText: 'linearizable reads are slow or fail',
  alertRemedy: "Check the leader's disk and CPU, and the network from this member to the leader.",
  runbook: 'slow-requests',
  tags: ['heartbeat', 'election', 'slow-leader'],
  diagnostic: 'health',
  // A read that failed has no duration. Clients cannot avoid a delay that all members have.
  clientImpact: ({ value, subject }) => (value === undefined || subject === 'cluster' ? 'failure' : 'delay'),
  effect: 'Linearizable reads fail or are slow.',
  chart: 'answer-time',
  inputs: 'linearizableReadSeconds',
  metric: 'linearizableReadSeconds',
  clearSeconds: 10,
  evaluateMember: (member, context) => {
    const finding = member.reads === 'untested' ? undefined : reportReads(member, context);
    return finding && listSharedWaits(context.moment).length === 0 ? finding : undefined;
  },
  evaluate: reportSharedWait,
  unmeasured: (facts) =>
    listMissingReadings(facts, 'linearizableReadSeconds').filter(
      ({ subject }) => !facts.members.some((member) => member.id === subject && member.reads === 'blocked'),
    ),
  // A member that is down has not shown that its reads are fast again.
  isInconclusive: (_, member) => member !== undefined && (member.access === 'down' || !member.sample.linearizable),
};

const source = 'a linearizable read, as clients send it';

function reportReads({ id, sample }: MemberView, { moment, getLevels }: CheckContext): CheckFinding | undefined {
  const levels = getLevels('linearizableReadSeconds') ?? {};
  const seconds = measureReadDelay(moment, id) ?? 0;
  const confirmed = confirmReadDelay(moment, id);
  if (!Number.isFinite(confirmed))
    return {
      severity: 'critical',
      text: `linearizable read failed: ${sample.linearizable?.error?.text}`,
      shorter: ['linearizable read failed', 'read failed'],
      past: { text: 'linearizable read failed', shorter: ['read failed'] },
      remedy: 'Check the log of this member and its connection to the leader: its clients wait or fail.',
      source,
    };
  const breach = findBreachedLevel(confirmed, levels);
  if (breach === undefined) return undefined;
  const value = Number.isFinite(seconds) ? Math.max(seconds, confirmed) : confirmed;
  const isWaiting = sample.isReadOverdue && value !== sample.linearizable?.seconds;
  const brief = `read ${isWaiting ? 'has waited over' : 'took'} ${formatSeconds(value)}`;
  return {
    ...breach,
    value,
    unit: 'seconds',
    text: `linearizable ${brief}${isWaiting ? '' : ` > ${formatSeconds(breach.threshold)}`}`,
    shorter: [brief],
    past: { text: `read took ${isWaiting ? 'over ' : ''}${formatSeconds(value)}` },
    remedy: "Check the leader's disk and load, and this member's connection to it.",
    source,
  };
}

/** Reads also wait while there is no working leader, which has findings of its own. */
function reportSharedWait(facts: Facts, context: CheckContext): CheckFinding | [] {
  const { members, quorum, commitsStalledSince } = facts;
  const { moment } = context;
  const leader = findLeader(members);
  const isLeaderMissing = leader === undefined || (isUnavailable(leader) && leader.state.kind !== 'unknown');
  if (isLeaderMissing || quorum.state === 'lost' || commitsStalledSince !== undefined) return [];
  const waiting = listSharedWaits(moment);
  const readers = members.filter(({ sample }) => waiting.includes(sample));
  const [fastest] = readers.toSorted((a, b) => confirmReadDelay(moment, a.id) - confirmReadDelay(moment, b.id));
  const finding = fastest && reportReads(fastest, context);
  if (finding === undefined) return [];
  const brief = finding.value === undefined ? 'reads fail' : 'reads are slow';
  const past = { text: finding.value === undefined ? 'reads failed' : 'reads were slow' };
  return {
    ...finding,
    text: `${brief}: ${finding.text}`,
    shorter: [brief],
    past,
    remedy: `Check the log, disk and peer network of the leader ${leader.label}: every read waits for it.`,
  };
}
