import { expect, test } from 'vitest';
import { makePage, startTimeMs } from '../../../lab/samples/samples.ts';
import { planDrainReady } from '../../../src/model/actions/drain-ready.ts';
import { isPlan } from '../../../src/model/actions/plan.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { simulateView } from '../causes/views.ts';

const planDrainFor = (name: string, view: ClusterView) => {
  const member = view.members.find(({ label }) => label === name);
  if (member === undefined) throw new Error(`no member ${name}`);
  const plan = planDrainReady(view, member, 60);
  return isPlan(plan) ? plan.steps.map(({ kind }) => kind) : `${plan.kind}: ${plan.reason}`;
};
const makeYoungMember = (at: number) => ({ page: makePage(at, { process_start_time_seconds: startTimeMs / 1000 }) });

test('moves the leader only when the others are healthy', () => {
  const well = simulateView(4, () => ({}));
  expect(planDrainFor('a', well)).toEqual(['ready', 'move-leader', 'ready']);
  expect(planDrainFor('b', well)).toEqual(['ready']);
});

test('waits only for transient conditions', () => {
  const fresh = simulateView(4, (at) => ({ c: makeYoungMember(at) }));
  expect([planDrainFor('a', fresh), planDrainFor('b', fresh)]).toEqual([['ready', 'move-leader', 'ready'], ['ready']]);
  const down = simulateView(4, () => ({ c: 'down' }));
  expect(planDrainFor('b', down)).toBe('refused: NO, 1 healthy voter of 3 would remain, 2 needed: c is unreachable');
  expect(
    planDrainFor(
      'b',
      simulateView(20, () => ({ a: 'down', b: 'down', c: 'down' })),
    ),
  ).toMatch(/^unknown: all members are unreachable/);
});
