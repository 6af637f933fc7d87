import { expect, test } from 'vitest';
import { makeSample } from '../../../../lab/samples/samples.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import type { EndpointSample, SampleError } from '../../../../src/model/sample/sample.ts';
import { formatStatusLine } from '../../../../src/model/summary/status-line.ts';
import { assessCluster } from '../../../../src/model/summary/verdict.ts';
import { toStepTexts } from '../../steps.ts';
import {
  expectOnlyCause,
  listSeriousCauses,
  type MemberPlans,
  type OnlyCauseCase,
  simulateView,
  summarizeCauses,
} from '../views.ts';

test.each<OnlyCauseCase>([
  [
    'silence of all, each host refusing',
    30,
    (at) => (at < 10 ? {} : { a: 'down', b: 'down', c: 'down' }),
    'no-answer cluster medium',
  ],
  [
    'silence of all, nothing refusing',
    30,
    (at) => (at < 10 ? {} : { a: 'hung', b: 'hung', c: 'hung' }),
    'no-answer cluster low',
  ],
  ['silence of all from the start', 2, () => ({ a: 'down', b: 'hung', c: 'down' }), 'no-answer cluster low'],
])('the only serious cause of %s', (_, seconds, plans, wanted) =>
  expectOnlyCause(simulateView(seconds, plans), wanted),
);

const allDown: MemberPlans = (at) => (at < 4 ? {} : { a: 'down', b: 'down', c: 'down' });

const makeEndpointsOnlyView = (...endpoints: EndpointSample[]) =>
  createMonitor({ windowSeconds: 60, distribution: 'rke2' }).push({
    ...makeSample({ seconds: 0, members: {}, endpoints }),
    clusterId: undefined,
  });

const makeFailingEndpoint = (endpoint: string, kind: SampleError['kind']): EndpointSample => ({
  endpoint,
  error: { kind, text: `it says ${kind}` },
});

test('when all members vanish, the headline says that quorum is unconfirmed, not lost', () => {
  for (const seconds of [4, 20]) {
    const view = simulateView(seconds, allDown);
    expect(assessCluster(view)).toEqual({ verdict: 'unknown', exitCode: 3 });
    expect(view.quorum.state).toBe('unknown');
    expect(view.findings[0]).toMatchObject({ check: 'endpoint-down', subject: 'cluster', severity: 'critical' });
    expect(view.findings[0]?.text).toBe('all 3 members are unreachable, so quorum cannot be confirmed');
    expect(summarizeCauses(listSeriousCauses(view))).toEqual(['no-answer cluster medium']);
    const [cause] = listSeriousCauses(view);
    expect(cause?.headline).toBe('All 3 members are unreachable.');
    expect(cause?.why[0]).toMatch(/^connections are refused/);
    expect(cause?.explains).toHaveLength(view.findings.length);
    expect(toStepTexts(cause?.next.slice(0, 2))).toEqual([
      'Start etcd on at least 2 of the 3 voters with their existing data',
      'on a: etcdoc diagnose logs  # shows errors and the last exit reason',
    ]);
    expect(cause?.evidence.at(-1)).toMatch(/^last response /);
  }
});

test('without refused connections, the first step is to check whether only etcdoc is cut off', () => {
  const view = simulateView(20, (at) => (at < 4 ? {} : { a: 'hung', b: 'hung', c: 'hung' }));
  const [cause] = listSeriousCauses(view);
  expect(cause?.why[0]).toContain(
    'connections time out, so this host is cut off, or etcd is frozen or waiting for its peers',
  );
  expect(toStepTexts(cause?.next)[0]).toMatch(/^from here and from another host: nc -vz /);
});

test('a single member that is down also has a cause', () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const view = monitor.push(makeSample({ seconds: 0, members: { a: { status: false } } }));
  expect(view.findings.map(({ check }) => check)).toEqual(['member-down']);
  expect(summarizeCauses(listSeriousCauses(view))).toEqual(['no-answer cluster medium']);
  expect(listSeriousCauses(view)[0]?.headline).toBe('The only member is unreachable.');
});

test('only responding members can confirm that there is no leader', () => {
  expect(formatStatusLine(simulateView(20, allDown))).toContain('0/3 ? STALE L=?');
  expect(formatStatusLine(simulateView(20, allDown))).not.toContain('no-leader');
});

test('one failing endpoint implies nothing about other members', () => {
  const [cause] = listSeriousCauses(makeEndpointsOnlyView(makeFailingEndpoint('https://127.0.0.1:2379', 'refused')));
  expect(cause?.headline).toBe('The endpoint is unreachable, and other members are unknown.');
  expect(toStepTexts(cause?.next)).toEqual([
    'on this host: etcdoc diagnose logs  # shows errors and the last exit reason',
    'by hand, on this host: tail -n 200 /var/log/pods/kube-system_etcd-*/etcd/*.log',
    'on this host: systemctl status rke2-server',
    'on another member, if there is one: etcdoc check  # shows whether the others have quorum',
    'if too few members can come back: etcdoc rescue quorum',
  ]);
});

test('several endpoints, and names that do not resolve', () => {
  const mixed = makeEndpointsOnlyView(
    makeFailingEndpoint('https://cp-1:2379', 'refused'),
    makeFailingEndpoint('https://[fd00::2]:2379', 'timeout'),
  );
  expect(listSeriousCauses(mixed)[0]).toMatchObject({
    cause: 'no-answer',
    evidence: [expect.any(String), '1 refused: it says refused; 1 timed out: it says timeout'],
  });
  const [cause] = listSeriousCauses(makeEndpointsOnlyView(makeFailingEndpoint('https://cp-1:2379', 'dns')));
  expect(toStepTexts(cause?.next)[0]).toBe(
    'from here: getent hosts cp-1  # fix DNS, or pass IP addresses with --endpoints',
  );
});

test.each(['tls', 'auth', 'reset', 'http', 'cluster-mismatch'] as const)(
  'a member that rejects requests by %s is not unresponsive',
  (kind) => {
    expect(
      summarizeCauses(makeEndpointsOnlyView(makeFailingEndpoint('https://cp-1:2379', kind)).causes).filter((name) =>
        name.startsWith('no-'),
      ),
    ).toEqual([]);
  },
);
