import { expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster } from '../../../lab/samples/samples.ts';
import { parseMetrics } from '../../../src/etcd/metrics/parse-metrics.ts';
import { collectedFamilies } from '../../../src/model/metrics/registry.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { type ClusterCondition, evaluateConditions } from '../../../src/model/releases/conditions.ts';
import { sumSeries } from '../../../src/model/sample/series-index.ts';
import { fixturePages } from '../../etcd/metrics/fixture-pages.ts';

const authRevision = 'etcd_debugging_auth_revision';
const granted = 'etcd_debugging_lease_granted_total';
const renewed = 'etcd_debugging_lease_renewed_total';

/** Evaluates the conditions of a cluster with the members `a`, `b` and `c`. */
function evaluateMembers(members: Parameters<typeof sampleCluster>[1], distribution?: 'kubeadm') {
  const view = createMonitor({ windowSeconds: 60 }).push(sampleCluster(0, members));
  return evaluateConditions(view, distribution);
}
const applyToAll = (plan: MemberPlan) => ({ a: plan, b: plan, c: plan });
const exposeOnAll = (over: Parameters<typeof makePage>[1]) => applyToAll({ page: makePage(0, over) });
const makeLeasePage = (count: number) => ({ [granted]: count, [renewed]: 0 });

test.each<[string, ClusterCondition, boolean | undefined, Parameters<typeof sampleCluster>[1]]>([
  ['no user was ever made', 'users', false, exposeOnAll({ [authRevision]: 1 })],
  ['a user was made', 'users', true, exposeOnAll({ [authRevision]: 4 })],
  ['a release that does not show it', 'users', undefined, {}],
  ['metrics are not given', 'users', undefined, applyToAll({ page: false })],
  ['a member that refuses who asks', 'users', true, { b: { status: false, error: 'auth' } }],
  ['an hour without a lease', 'leases', false, exposeOnAll(makeLeasePage(0))],
  ['a lease', 'leases', true, exposeOnAll(makeLeasePage(1))],
  [
    'a lease that one member renewed',
    'leases',
    true,
    { ...exposeOnAll(makeLeasePage(0)), a: { page: makePage(0, { [granted]: 0, [renewed]: 9 }) } },
  ],
  [
    'no lease since a restart',
    'leases',
    undefined,
    exposeOnAll({ ...makeLeasePage(0), process_start_time_seconds: Date.UTC(2026, 10, 21, 14) / 1000 - 60 }),
  ],
  ['one member has unknown', 'leases', undefined, { ...exposeOnAll(makeLeasePage(0)), b: {} }],
  ['three members', 'several', true, {}],
  ['three members', 'single', false, {}],
  ['one member', 'several', false, { b: 'gone', c: 'gone' }],
  ['one member', 'single', true, { b: 'gone', c: 'gone' }],
  ['voters alone', 'learner', false, {}],
  ['a learner', 'learner', true, { c: { learner: true } }],
  ['addresses with https', 'tls', true, {}],
])('%s: %s is %s', (_, condition, expected, members) => expect(evaluateMembers(members)[condition]).toBe(expected));

test.each([...fixturePages])('the metrics page of etcd %s reveals users and leases', (_, text) => {
  const set = parseMetrics(Buffer.from(text), collectedFamilies);
  expect(sumSeries(set, authRevision)).toBe(1);
  expect([sumSeries(set, granted), sumSeries(set, renewed)]).toEqual([expect.any(Number), expect.any(Number)]);
});

test('conditions that depend on etcd flags are unknown unless a distribution sets them', () => {
  for (const condition of ['v2', 'otherClients', 'revokedCertificates'] as const) {
    expect(evaluateMembers({})[condition]).toBeUndefined();
    expect(evaluateMembers({}, 'kubeadm')[condition]).toBe(false);
  }
});
