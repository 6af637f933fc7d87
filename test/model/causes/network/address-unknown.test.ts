import { expect, test } from 'vitest';
import { type MemberPlan, toMemberId } from '../../../../lab/samples/samples.ts';
import { assessDrains } from '../../../../src/model/maintenance/can-drain.ts';
import { onLocalhost, simulateOneReachable } from '../cases/address-unknown.ts';
import { listSeriousCauses, makeView, simulateView } from '../views.ts';

test('members without an address are unknown, with one warning listing the flag for each', () => {
  const view = makeView(simulateOneReachable(onLocalhost));
  expect(view.members.map(({ health }) => health)).toEqual(['ok', 'UNKNOWN', 'UNKNOWN']);
  expect(view.quorum).toMatchObject({ state: 'ok', healthy: 1, unknown: 2 });
  expect(view.findings.filter(({ severity }) => severity !== 'info')).toMatchObject([
    { check: 'address-unknown', severity: 'warning' },
  ]);
  expect(listSeriousCauses(view)).toMatchObject([{ headline: 'a, b and c all advertise https://localhost:2379.' }]);
  expect(view.causes[0]?.do).toContain('Set --advertise-client-urls=https://b:2379 on b');
});

test('no voter is safe to stop while one is unknown, including that one', () => {
  const view = simulateView(120, () => ({ c: { status: false, page: false, error: 'address' } }));
  expect(assessDrains(view).map(({ answer }) => answer)).toEqual(['unknown', 'unknown', 'unknown']);
});

test('members found anyway are info, and not a cause on K3s and RKE2', () => {
  const simulateNameSuffix = (ending: string) =>
    simulateView(4, () => Object.fromEntries([...'abc'].map((one) => [one, { ...onLocalhost, name: one + ending }])));
  expect(simulateNameSuffix('').causes).toMatchObject([{ cause: 'address-unknown', severity: 'info' }]);
  expect(simulateNameSuffix('-0a1b2c3d').causes).toEqual([]);
  expect(simulateNameSuffix('-0a1b2c3d').findings).toContainEqual(
    expect.objectContaining({ check: 'address-unknown', severity: 'info' }),
  );
});

test('voters polled during a leader transfer count toward quorum for one sample', () => {
  const between: MemberPlan = { status: { leaderId: undefined, term: 3n, errors: ['etcdserver: no leader'] } };
  const margin = (seconds: number) =>
    simulateView(seconds, (at) =>
      at < 10 ? {} : { a: between, b: between, c: { status: { leaderId: toMemberId('c'), term: 3n } } },
    )
      .findings.filter(({ check }) => check === 'quorum-margin')
      .map(({ severity }) => severity);
  expect([margin(10), margin(12)]).toEqual([[], ['critical']]);
});
