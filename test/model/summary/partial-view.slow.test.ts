import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster } from '../../../lab/samples/samples.ts';
import type { ClusterSample, ErrorCode } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { formatStatusLine } from '../../../src/model/summary/status-line.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { type MemberPlans, makeSlowPage, makeView, planAll, simulateSamples, simulateView } from '../causes/views.ts';

const summarize = (view: ClusterView): string => {
  const { badge, headline, effect } = getDiagnosis(view);
  return `${badge.label} ${headline} ${effect}`.trim();
};

const listEffects = (view: ClusterView): string =>
  [getDiagnosis(view).effect, ...view.causes.map(({ effect }) => effect)].join(' ');

describe('a learner', () => {
  const makeRejectingPage = (seconds: number) =>
    makePage(seconds, {
      'grpc_server_handled_total{grpc_code="Unavailable",grpc_method="Put",grpc_type="unary"}': 5 * seconds,
    });

  test('that is the only visible member says nothing about the voters', () => {
    const view = simulateView(6, () => ({ a: 'gone', b: 'gone', c: { learner: true } }));
    expect(summarize(view)).toMatch(/^UNKNOWN c is a learner and is not promoted yet\. Quorum is unknown/);
    expect(assessCluster(view).exitCode).toBe(3);
    expect(formatStatusLine(view)).toContain('?/?');
  });

  test.each([
    ['before its promotion', Number.POSITIVE_INFINITY, 'info'],
    ['just after its promotion', 18, 'info'],
    ['unlike a voter', 0, 'critical'],
  ])('rejects requests without an alert, %s', (_, promotedAt, severity) => {
    const view = simulateView(20, (seconds) => ({
      c: { learner: seconds < promotedAt, page: makeRejectingPage(seconds) },
    }));
    expect(view.findings.find(({ check }) => check === 'grpc-failed')?.severity).toBe(severity);
  });
});

test.each<[string, number, MemberPlans, string]>([
  ['shortly after a join', 60, (seconds) => ({ b: { learner: seconds < 10 }, c: 'gone' }), 'info'],
  ['long after a join', 320, (seconds) => ({ b: { learner: seconds < 10 }, c: 'gone' }), 'warning'],
  ['after a removal', 20, (seconds) => ({ c: seconds < 10 ? {} : 'gone' }), 'warning'],
  ['from the start', 4, () => ({ c: 'gone' }), 'warning'],
])('two voters %s', (_, seconds, plans, severity) => {
  expect(simulateView(seconds, plans).findings.find(({ check }) => check === 'even-members')?.severity).toBe(severity);
});

describe('"reads and writes work"', () => {
  const slow = (plan: MemberPlan = {}) =>
    planAll((seconds) => ({ page: makeSlowPage(seconds, 0.512, 0.512), ...plan }));

  test('is said only if the API responds, because metrics show neither reads nor alarms', () => {
    expect(listEffects(simulateView(10, slow()))).toContain('Reads and writes work');
    expect(listEffects(simulateView(10, slow({ status: false, error: 'reset' })))).not.toContain(
      'Reads and writes work',
    );
  });

  test.each<[string, MemberPlan]>([
    ['if alarms cannot be read', { status: false, error: 'auth' }],
    ['during an election', { status: { leaderId: undefined } }],
    ['while reads fail', { linearizable: { at: 1, error: { kind: 'timeout', text: 'timed out' } } }],
  ])('is not said %s', (_, plan) => {
    expect(listEffects(simulateView(10, slow(plan)))).not.toContain('Reads and writes work');
  });

  test.each<[ErrorCode, string]>([
    ['server-cert-expired', 'Clients cannot connect.'],
    ['client-cert-expired', 'Whether writes work is unknown.'],
  ])('gives way to the evidence of %s', (errorCode, effect) => {
    const plan = { status: false, error: 'tls', errorCode, page: makePage(0) } as const;
    expect(
      getDiagnosis(
        simulateView(
          10,
          planAll(() => plan),
        ),
      ).effect,
    ).toBe(effect);
  });
});

describe('members that stop responding', () => {
  const stall = (seconds: number, latency: number, state: 'hung' | 'down', names: readonly string[]) =>
    simulateView(20 + seconds, (at) => ({
      ...planAll(() => ({ page: makeSlowPage(at, latency, latency) }))(at),
      ...(at > 20 && Object.fromEntries(names.map((name) => [name, state]))),
    }));

  test.each([[['c']], [['b', 'c']], [['a', 'b', 'c']]])('keep their slow disks as the cause: %s', (names) => {
    expect(getDiagnosis(stall(4, 0.512, 'hung', names)).headline).toMatch(/disk/);
  });

  test.each([
    ['for longer than a stall', 14, 0.512, 'hung'],
    ['with disks that are only a little slow', 4, 0.032, 'hung'],
    ['because they have exited', 4, 0.512, 'down'],
  ] as const)('are not blamed on disks %s', (_, seconds, latency, state) => {
    expect(getDiagnosis(stall(seconds, latency, state, ['c'])).headline).not.toMatch(/disk/);
  });
});

test.each([
  ['a port that has served a page', 'response-timeout', 1, 'degraded'],
  ['an open port that never has', 'response-timeout', 0, 'healthy'],
  ['a port behind a firewall', undefined, 0, 'healthy'],
] as const)('a metrics timeout on %s', (_, code, pageSeconds, verdict) => {
  const metricsError = { kind: 'timeout', text: 'timed out', attempts: [{ url: 'http://a:2381', code }] } as const;
  const samples = simulateSamples(
    4,
    planAll((at) => (at < pageSeconds ? {} : { page: false })),
  );
  const view = makeView(
    samples.map((sample) => ({ ...sample, members: sample.members.map((member) => ({ ...member, metricsError })) })),
  );
  expect(assessCluster(view).verdict).toBe(verdict);
  expect(view.findings.some(({ remedy }) => String(remedy).includes('Expose'))).toBe(code === undefined);
});

describe('a login that is refused for lack of a leader', () => {
  const leaderless = { status: false, page: false, error: 'rpc', errorCode: 'no-leader' } as const;

  test('shows that a member is cut off', () => {
    expect(getDiagnosis(simulateView(10, () => ({ c: leaderless }))).headline).toMatch(/^c is cut off/);
  });

  test('shows that quorum is lost', () => {
    expect(simulateView(4, () => ({ a: 'down', b: 'down', c: leaderless })).quorum.state).toBe('lost');
  });

  test('is a response even without a member list', () => {
    const endpoints = [{ endpoint: 'http://a:2379', error: { kind: 'rpc', code: 'no-leader', text: '' } }] as const;
    const view = makeView([{ ...sampleCluster(0), clusterId: undefined, members: [], endpoints }]);
    expect(summarize(view)).toMatch(/^UNHEALTHY a:2379 responds but sees no leader\./);
    expect(assessCluster(view).exitCode).toBe(1);
  });
});

test.each([
  [2, 'first response after 2s'],
  [30, 'cluster unreachable for at least 30s'],
])('no response for the first %s s is logged as "%s"', (seconds, text) => {
  const endpoints = [{ endpoint: 'http://a:2379', error: { kind: 'timeout', text: 'timed out' } }] as const;
  const hide = (sample: ClusterSample) => ({ ...sample, clusterId: undefined, members: [], endpoints });
  const view = makeView(
    simulateSamples(seconds + 20, () => ({})).map((sample, i) => (2 * i < seconds ? hide(sample) : sample)),
  );
  expect(view.timeline?.map((entry) => entry.text).sort()).toEqual(['etcdoc started: interval 2s', text].sort());
});
