import { expect, test } from 'vitest';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import { planDefragmentation } from '../../../src/model/actions/defrag.ts';
import { concludeAction, explainEarlyStop, type StepOutcome } from '../../../src/model/actions/outcome.ts';
import { isPlan } from '../../../src/model/actions/plan.ts';

function explainStop(
  end: Pick<StepOutcome, 'status' | 'isFatal'>,
  flag: boolean,
  { cancelled = false, isLast = false } = {},
) {
  const plan = planDefragmentation(makeHealthyView(), { compaction: false, moveLeader: false, isWholeCluster: true });
  if (!isPlan(plan)) throw new Error(plan.reason);
  const outcomes = plan.steps.slice(0, 1).map((step) => ({ step, text: 'why', ...end }));
  return explainEarlyStop(
    concludeAction(plan, { outcomes, remaining: isLast ? [] : plan.steps.slice(1), cancelled }),
    flag,
  );
}

test('a run that skips members explains the effect of --continue-on-error', () => {
  expect(explainStop({ status: 'stopped' }, true)).toContain('only while all voters are healthy');
  expect(explainStop({ status: 'failed', isFatal: true }, true)).toContain('after etcd failed');
  expect(explainStop({ status: 'failed' }, false)).toContain('=false stops the run');
});

test('does not mention the flag when it is irrelevant', () => {
  expect(explainStop({ status: 'stopped' }, false)).toBeUndefined();
  expect(explainStop({ status: 'done' }, true, { cancelled: true })).toBeUndefined();
  expect(explainStop({ status: 'failed', isFatal: true }, true, { isLast: true })).toBeUndefined();
});
