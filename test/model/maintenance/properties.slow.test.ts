import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isPlan } from '../../../src/model/actions/plan.ts';
import { planMoveLeader } from '../../../src/model/actions/single-step.ts';
import { checks } from '../../../src/model/checks/checks.ts';
import type { CheckId } from '../../../src/model/core/check-id.ts';
import { rulesOptions } from '../../../src/model/core/option-values.ts';
import { findSuggestedAction } from '../../../src/model/core/step.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import { pickSuccessor } from '../../../src/model/maintenance/successor.ts';
import { metricIds } from '../../../src/model/metrics/registry.ts';
import type { MonitorOptions } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { buildView, listDrainable, type MemberState, memberStates } from './member-states.ts';

type States = Readonly<Record<string, MemberState>>;

const allStates = Object.keys(memberStates) as MemberState[];
const snapshotStates: readonly MemberState[] = ['sendingSnapshot', 'receivingSnapshot'];
/** The states in which a voter can be relied on to commit writes. */
const healthyStates: readonly MemberState[] = ['healthy', 'cordoned', 'nodeNotReady', 'fragmented', ...snapshotStates];

/** Clusters of three to five members, of which about a third are in one of `states`. */
function generateCluster(states: readonly MemberState[]): fc.Arbitrary<States> {
  const healthy = { weight: 2, arbitrary: fc.constant<MemberState>('healthy') };
  const follower = fc.oneof(healthy, fc.constantFrom(...states));
  const leader = fc.oneof(healthy, fc.constantFrom<MemberState>('slow', 'cordoned', 'justStarted'));
  return fc.record(
    { a: leader, b: follower, c: follower, d: follower, e: follower },
    { requiredKeys: ['a', 'b', 'c'] },
  );
}

const listHealthyVoters = (cluster: States): string[] =>
  Object.entries(cluster).flatMap(([name, state]) => (healthyStates.includes(state) ? name : []));

const muteChecks = (ids: readonly CheckId[]): Partial<MonitorOptions> => ({
  thresholds: { checks: Object.fromEntries(ids.map((id) => [id, false])) },
});

test('an approved drain of a voter leaves a quorum of healthy voters', async () => {
  let yeses = 0;
  const property = fc.property(generateCluster(allStates), (cluster) => {
    const voters = Object.keys(cluster).filter((name) => cluster[name] !== 'learner');
    for (const name of listDrainable(buildView(cluster)).filter((label) => voters.includes(label))) {
      yeses += 1;
      const remaining = listHealthyVoters(cluster).filter((other) => other !== name);
      expect(remaining.length, `without ${name}`).toBeGreaterThan(voters.length / 2);
    }
  });
  await fc.assert(property, { numRuns: 50 });
  expect(yeses).toBeGreaterThan(0);
});

test('drain verdicts do not depend on --rules, muted checks or thresholds', async () => {
  const limit = fc.constantFrom(1e-9, 1e9);
  const levels = fc.record({ warning: limit, critical: limit });
  const settings: fc.Arbitrary<Partial<MonitorOptions>> = fc.oneof(
    fc.constantFrom(...rulesOptions).map((rules) => ({ rules })),
    fc.subarray(checks.map(({ id }) => id)).map(muteChecks),
    fc.constant(muteChecks(checks.map(({ id }) => id))),
    levels.map((all) => ({ thresholds: { metrics: Object.fromEntries(metricIds.map((id) => [id, all])) } })),
    levels.map((all) => ({ thresholds: { checks: Object.fromEntries(checks.map(({ id }) => [id, all])) } })),
  );
  const listAnswers = (view: ClusterView) => assessDrains(view).map(({ answer, isTransient }) => [answer, isTransient]);
  const property = fc.property(generateCluster(allStates), settings, (cluster, options) => {
    expect(listAnswers(buildView(cluster, options))).toEqual(listAnswers(buildView(cluster)));
  });
  await fc.assert(property, { numRuns: 60 });
});

test('all advice names the successor that pickSuccessor picks', async () => {
  const property = fc.property(generateCluster([...allStates, 'fragmented', 'fragmented']), (cluster) => {
    const view = buildView(cluster);
    const plan = planMoveLeader(view, undefined);
    const successor = pickSuccessor(view)?.id;
    if (isPlan(plan)) expect(plan.steps).toMatchObject([{ to: { id: successor } }]);
    const advice = [...assessDrains(view).map(({ first }) => first), ...view.causes.map((cause) => cause.do)];
    for (const action of advice.map(findSuggestedAction))
      if (action?.id === 'move-leader') expect(action.member).toBe(successor);
  });
  await fc.assert(property, { numRuns: 40, examples: [[{ a: 'slow', b: 'cordoned', c: 'healthy' }]] });
});

test('the headline does not claim fault tolerance while no member is safe to stop', async () => {
  const property = fc.property(generateCluster(allStates), (cluster) => {
    const view = buildView(cluster, muteChecks(checks.map(({ id }) => id)));
    if (assessDrains(view).every(({ answer }) => answer === 'no'))
      expect(getDiagnosis(view).headline).not.toMatch(/Tolerates/);
  });
  await fc.assert(property, { numRuns: 30, examples: [[{ a: 'healthy', b: 'healthy', c: 'receivingSnapshot' }]] });
});
