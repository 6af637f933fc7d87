import { expect, test } from 'vitest';
import { toMemberId } from '../../../lab/samples/samples.ts';
import { formatStep } from '../../../src/model/core/step.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { StatusSample } from '../../../src/model/sample/sample.ts';
import { formatBriefReport } from '../../../src/report/check-text.ts';
import { renderReplayScreen } from '../../ui/replay/replay.ts';
import { memberStarting } from './troubles/member-starting.ts';
import { makePeersPage, makeView, simulateSamples, simulateView } from './views.ts';

/** The first two steps after a and b go down at revision 500 and only c is left. */
function getQuorumLossSteps(left: Partial<StatusSample>) {
  const before = { status: { revision: 500n } };
  const c = { status: { revision: 500n, ...left, leaderId: undefined } };
  const plans = (at: number) => (at < 10 ? { a: before, b: before } : ({ a: 'down', b: 'down', c } as const));
  const [cause = expect.fail()] = simulateView(30, plans).causes;
  return {
    first: cause.do.map(formatStep)[0],
    second: cause.do.map(formatStep)[1],
  };
}

test('the first step is the fix, and the second saves the remaining data', () => {
  expect(getQuorumLossSteps({}).first).toBe('Start etcd on a or b to restore quorum');
  expect(getQuorumLossSteps({}).second).toMatch(/^Back up c now, while it has all its data: .*c:2379 etcdoc snapshot/);
  expect(getQuorumLossSteps({ revision: 470n }).second).toMatch(/^Back up c now.*all but the last 30 revisions: /);
});

const leaderless = { status: { leaderId: undefined } };
const survivors = {
  running: simulateSamples(30, (at) => (at < 10 ? {} : { a: leaderless, b: 'down', c: 'down' })),
  restarted: memberStarting[1] ?? [],
};

test.each(Object.entries(survivors))('the screen and check point a %s survivor to rescue quorum', (_, samples) => {
  for (const envFlags of ['', '--endpoints https://10.0.0.11:2379']) {
    const monitor = createMonitor({ windowSeconds: 30, connection: { envFlags } });
    for (const sample of samples) monitor.push(sample);
    expect(formatBriefReport(monitor.latest ?? expect.fail(), { failOn: 'warning' })).toContain('etcdoc rescue quorum');
    for (const [columns, rows] of [
      [80, 24],
      [120, 40],
    ] as const)
      expect(renderReplayScreen(monitor, columns, rows)).toContain(`etcdoc rescue quorum ${envFlags}`.trimEnd());
  }
});

test('check reports a cluster that lacks the local data, and does not advise a start or a replacement', () => {
  const otherHistory = { memberId: toMemberId('c'), revision: 188, conflict: 'never-joined' } as const;
  const samples = simulateSamples(30, () => ({ c: 'down' })).map((sample) => ({
    ...sample,
    diagnostics: { otherHistory },
  }));
  const report = formatBriefReport(makeView(samples, { distribution: 'systemd' }), { failOn: 'warning' });
  expect(report).toMatch(/^UNHEALTHY: AT RISK\. The cluster \(revision 900\) lacks the data of c \(revision\s+188\)/);
  expect(report).toContain('etcdoc rescue quorum');
  expect(report).not.toMatch(/systemctl start|rescue member/);
});

test('a member that never joined is compared before it is started', () => {
  const c = { status: false, page: false, clientUrls: [] } as const;
  const steps = simulateView(30, () => ({ c })).causes[0]?.do.map(formatStep);
  expect(steps?.[0]).toMatch(/^on c: etcdoc rescue quorum/);
  expect(steps?.join()).not.toContain('Start etcd');
});

test('the start of a masked unit unmasks it, also for a process that discovery found', () => {
  const connection = { unit: { name: 'etcd', isMasked: true } };
  const view = makeView(
    simulateSamples(30, () => ({ c: 'down' })),
    { distribution: 'process', connection },
  );
  expect(view.causes[0]?.do.slice(0, 2).map(formatStep)).toEqual([
    'on c: systemctl unmask etcd && systemctl start etcd',
    expect.stringMatching(/^on c: etcdoc diagnose logs/),
  ]);
});

test.each([
  ['its peers have lost it too', 0, 'if its host is gone for good: etcdoc rescue member c'],
  ['only etcdoc misses it', undefined, 'if it cannot come back: etcdoc help member-down  # shows the runbook'],
])('the last step for a member that stays down, if %s', (_, links, step) => {
  const samples = simulateSamples(90, (at) =>
    at < 10 ? {} : { a: { page: makePeersPage(at, links === undefined ? {} : { c: links }) }, c: 'down' },
  );
  const [cause = expect.fail()] = makeView(samples, { distribution: 'kubeadm' }).causes;
  for (const steps of [cause.do, cause.next]) expect(steps.map(formatStep).at(-1)).toBe(step);
});
