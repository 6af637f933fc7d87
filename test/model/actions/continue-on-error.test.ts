import { expect, test } from 'vitest';
import { whyNotContinued } from '../../../src/model/actions/continue-on-error.ts';
import { planDefragmentation } from '../../../src/model/actions/defrag.ts';
import { concludeAction, type StepOutcome } from '../../../src/model/actions/outcome.ts';
import { isPlan } from '../../../src/model/actions/plan.ts';
import { healthyView } from '../views.ts';

function said(end: Pick<StepOutcome, 'how' | 'ends'>, flag: boolean, { cancelled = false, isLast = false } = {}) {
  const plan = planDefragmentation(healthyView(), { compaction: false, moveLeader: false, wholeCluster: true });
  if (!isPlan(plan)) throw new Error(plan.because);
  const outcomes = plan.steps.slice(0, 1).map((step) => ({ step, text: 'why', ...end }));
  return whyNotContinued(concludeAction(plan, { outcomes, left: isLast ? [] : plan.steps.slice(1), cancelled }), flag);
}

test('a run that skips members explains the effect of --continue-on-error', () => {
  expect(said({ how: 'stopped' }, true)).toContain('only while all voters are healthy');
  expect(said({ how: 'failed', ends: true }, true)).toContain('after etcd failed');
  expect(said({ how: 'failed' }, false)).toContain('=false stops the run');
});

test('does not mention the flag when it is irrelevant', () => {
  expect(said({ how: 'stopped' }, false)).toBeUndefined();
  expect(said({ how: 'done' }, true, { cancelled: true })).toBeUndefined();
  expect(said({ how: 'failed', ends: true }, true, { isLast: true })).toBeUndefined();
});
