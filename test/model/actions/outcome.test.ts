import { expect, test } from 'vitest';
import { makeClusterView, makeDownMember, makeMemberView } from '../../../lab/samples/views.ts';
import { concludeAction, type StepOutcome } from '../../../src/model/actions/outcome.ts';
import type { ActionPlan, NamedMember, PlanStep } from '../../../src/model/actions/plan.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';

const m1 = { id: '1', label: 'm1' };
const compact: PlanStep = { kind: 'compact' };
const ready = { kind: 'ready', member: m1, seconds: 60, allowsLeader: false, canMoveLeader: false } as const;
const plan: ActionPlan = { action: 'compact', title: 'compact', steps: [compact, ready], skipped: [], cautions: [] };
const compacted: StepOutcome = { step: compact, status: 'done', text: 'compacted to revision 9' };
const concludeCancelled = (outcomes: readonly StepOutcome[], remaining: readonly PlanStep[] = []) =>
  concludeAction(plan, { outcomes, remaining, cancelled: true });

test('a canceled run reports what was and was not done', () => {
  expect(concludeCancelled([compacted], [ready])).toMatchObject({
    status: 'cancelled',
    summary: 'cancelled; compacted to revision 9; not done: the wait until m1 is safe to take down',
  });
});

test('a signal after completion has no effect, but one that interrupts a wait in the last step does', () => {
  expect(concludeCancelled([compacted]).status).toBe('done');
  expect(concludeCancelled([{ ...compacted, isInterrupted: true }])).toMatchObject({
    status: 'cancelled',
    summary: 'cancelled; compacted to revision 9',
  });
});

const disarm: PlanStep = { kind: 'disarm', alarms: ['NOSPACE'], maxUsedRatio: 0.98 };
const disarmed: StepOutcome = { step: disarm, status: 'done', text: 'the alarm NOSPACE is disarmed' };
const concludeWithView = (outcomes: readonly StepOutcome[], view: ClusterView) =>
  concludeAction(plan, { outcomes, remaining: [], cancelled: false, view, viewBefore: healthy });
const [leader, follower, other] = [
  makeMemberView('m1', { role: 'leader' }),
  makeMemberView('m2'),
  makeMemberView('m3'),
];
const healthy = makeClusterView([leader, follower, other]);

test('an alarm that is active again at the end does not count as disarmed', () => {
  expect(concludeWithView([compacted, disarmed], healthy).status).toBe('done');
  const alarms = [{ memberId: follower.id, memberName: 'm2', type: 'NOSPACE' }] as const;
  expect(concludeWithView([compacted, disarmed], { ...healthy, alarms })).toMatchObject({
    status: 'failed',
    summary: 'the NOSPACE alarm is active again, so all writes are rejected; compacted to revision 9',
  });
});

test('the final leader determines whether the move succeeded', () => {
  const [from, to] = [follower, leader].map(({ id, label }) => ({ id, label })) as [NamedMember, NamedMember];
  const moved: StepOutcome = { step: { kind: 'move-leader', from, to }, status: 'done', text: 'the leader moved from' };
  expect(concludeWithView([moved], healthy)).toMatchObject({ status: 'done', summary: 'the leader moved from' });
  const later = makeClusterView([{ ...leader, role: 'follower' }, follower, { ...other, role: 'leader' }]);
  expect(concludeWithView([moved], later)).toMatchObject({ status: 'failed', summary: 'the leader is now m3, not m1' });
});

test('a defragmented member that is down at the end is not a success, but its file is smaller', () => {
  const step: PlanStep = {
    kind: 'defragment',
    member: { id: other.id, label: 'm3' },
    isLeader: false,
    movesLeader: false,
  };
  const bytes = { before: 9 * 2 ** 20, after: 2 ** 20 };
  const smaller: StepOutcome = { step, status: 'done', text: 'm3 is defragmented', seconds: 1, bytes };
  expect(concludeWithView([smaller], healthy).status).toBe('done');
  expect(concludeWithView([smaller], makeClusterView([leader, follower, makeDownMember('m3')]))).toMatchObject({
    status: 'failed',
    state: 'm1 is the leader; m3 is unreachable',
    summary: 'm3 is unreachable; 1 member defragmented in 1 s: 9.0M before, 1.0M now',
  });
});

test('a fatal failure counts even in an optional step', () => {
  const step: PlanStep = { kind: 'growth', seconds: 15 };
  expect(concludeWithView([disarmed, { step, status: 'failed', text: 'it was not seen' }], healthy).status).toBe(
    'done',
  );
  expect(
    concludeWithView(
      [disarmed, { step, status: 'failed', isFatal: true, text: 'the database is full again' }],
      healthy,
    ),
  ).toMatchObject({
    status: 'failed',
    summary: 'the database is full again; the alarm NOSPACE is disarmed',
  });
});
