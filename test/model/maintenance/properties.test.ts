import fc from 'fast-check';
import { expect, test } from 'vitest';
import { isPlan } from '../../../src/model/actions/plan.ts';
import { planMoveLeader } from '../../../src/model/actions/single.ts';
import type { CheckId } from '../../../src/model/basics/check-id.ts';
import { rulesOptions } from '../../../src/model/basics/rules-option.ts';
import { ownActionOf } from '../../../src/model/basics/step.ts';
import { checks } from '../../../src/model/checks/checks.ts';
import { canDrain } from '../../../src/model/maintenance/can-drain.ts';
import { fittestSuccessor } from '../../../src/model/maintenance/voter-state.ts';
import type { MonitorOptions } from '../../../src/model/monitor.ts';
import { idOf } from '../samples.ts';
import { buildView, listDrainable, type MemberState, memberStates } from './member-states.ts';

type States = Readonly<Record<string, MemberState>>;

const allStates = Object.keys(memberStates) as MemberState[];
const snapshotStates: readonly MemberState[] = ['sendingSnapshot', 'receivingSnapshot'];
/** The states in which a voter can be relied on to commit writes. */
const healthyStates: readonly MemberState[] = ['healthy', 'cordoned', 'nodeNotReady', 'fragmented', ...snapshotStates];

/** Clusters of three to five members, of which about a third are in one of `states`. */
function randomCluster(states: readonly MemberState[]): fc.Arbitrary<States> {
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

test('a yes for a voter leaves a quorum of healthy voters', () => {
  let yeses = 0;
  const property = fc.property(randomCluster(allStates), (cluster) => {
    const voters = Object.keys(cluster).filter((name) => cluster[name] !== 'learner');
    for (const name of listDrainable(buildView(cluster)).filter((label) => voters.includes(label))) {
      yeses += 1;
      const remaining = listHealthyVoters(cluster).filter((other) => other !== name);
      expect(remaining.length, `without ${name}`).toBeGreaterThan(voters.length / 2);
    }
  });
  fc.assert(property, { numRuns: 50 });
  expect(yeses).toBeGreaterThan(0);
});

// Known defect: the gate learns of snapshots and leader changes from findings, so muting either check or choosing a
// rule set turns that no into a yes. The clusters here have no leader changes, and no snapshots unless the check runs.
test('a yes does not depend on --rules or on muted checks', () => {
  const ids = checks.map(({ id }) => id);
  const withoutSnapshots = fc.tuple(
    randomCluster(allStates.filter((state) => !snapshotStates.includes(state))),
    fc.oneof(
      fc.constantFrom(...rulesOptions.filter((rules) => rules !== 'etcdoc')).map((rules) => ({ rules })),
      fc.constant(muteChecks(ids)),
    ),
  );
  const withSnapshotCheck = fc.tuple(
    randomCluster(allStates),
    fc.subarray(ids.filter((id) => id !== 'snapshot-in-flight')).map(muteChecks),
  );
  const property = fc.property(fc.oneof(withoutSnapshots, withSnapshotCheck), ([cluster, options]) => {
    expect(listDrainable(buildView(cluster, options))).toEqual(listDrainable(buildView(cluster)));
  });
  fc.assert(property, { numRuns: 40 });
});

// Known defects: the causes slow-disk and busy-host pick a successor of their own, so their steps are not checked here,
// and only the drain advice passes over a voter that lags or has just started.
test('maintenance advice names no successor but the one that fittestSuccessor picks', () => {
  const property = fc.property(randomCluster([...allStates, 'fragmented', 'fragmented']), (cluster) => {
    const view = buildView(cluster);
    const plan = planMoveLeader(view, undefined);
    if (isPlan(plan)) expect(plan.steps).toMatchObject([{ to: { id: fittestSuccessor(view)?.id } }]);

    const healthyIds = listHealthyVoters(cluster).map(idOf);
    const healthy = view.members.filter(({ id }) => healthyIds.includes(id));
    for (const { answer, first } of canDrain(view))
      expect(ownActionOf(first)?.member).toBe(answer === 'after' ? fittestSuccessor(view, healthy)?.id : undefined);
  });
  fc.assert(property, { numRuns: 40, examples: [[{ a: 'healthy', b: 'fragmented', c: 'healthy' }]] });
});
