import { expect, test } from 'vitest';
import { makePage } from '../../../../lab/samples/samples.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import type { StatusSample } from '../../../../src/model/sample/sample.ts';
import { formatBriefReport } from '../../../../src/report/check-text.ts';
import { renderReplayScreen } from '../../../ui/replay/replay.ts';
import { toStepTexts } from '../../steps.ts';
import { memberStarting } from '../cases/member-starting.ts';
import {
  expectOnlyCause,
  listSeriousCauses,
  type MemberPlans,
  type OnlyCauseCase,
  simulateSamples,
  simulateView,
} from '../views.ts';

test.each<OnlyCauseCase>([
  [
    'quorum',
    30,
    (at) =>
      at < 10
        ? {}
        : {
            a: 'down',
            b: 'down',
            c: {
              page: makePage(at, { etcd_server_has_leader: 0 }),
              status: { leaderId: undefined, errors: ['etcdserver: no leader'] },
            },
          },
    'quorum-lost cluster high',
  ],
])('the only serious cause of %s', (_, seconds, plans, wanted) =>
  expectOnlyCause(simulateView(seconds, plans), wanted),
);

test('quorum loss says how many voters restore it, and when to rebuild', () => {
  const blind = { status: { version: '3.4.30', leaderId: undefined, errors: ['etcdserver: no leader'] } };
  const simulateFiveMembers = (over: ReturnType<MemberPlans>) =>
    simulateView(30, (at) => (at < 10 ? { d: {}, e: {} } : over));
  const lost = listSeriousCauses(simulateFiveMembers({ a: 'down', b: 'down', c: blind, d: 'down', e: 'down' }))[0];
  expect(lost?.why).toEqual(['a, b, d and e refuse connections: etcd is not running', '1 of 5 voters left, 3 needed']);
  expect(toStepTexts(lost?.do).filter((step) => step.includes('ps -fC etcd'))).toHaveLength(2);
  expect(lost?.do[0]).toBe('Start etcd on 2 of a, b, d and e to restore quorum');
  expect(lost?.dont).toBe('delete a data directory or remove a member');
  expect(toStepTexts(lost?.next).join()).toContain('if they cannot come back: etcdoc rescue quorum');
  const enough = listSeriousCauses(simulateFiveMembers({ a: 'down', b: 'down', c: blind, d: blind, e: blind }))[0];
  expect(enough?.why.at(-1)).toBe('3 of 5 voters left, 3 needed, but they elect no leader');
  expect(toStepTexts(enough?.next).join()).not.toMatch(/snapshot|rescue/);
  // The unresponsive members could still have a quorum that is unreachable from here.
  const cutOff = listSeriousCauses(simulateFiveMembers({ a: 'down', b: 'hung', c: blind, d: 'hung', e: 'down' }))[0];
  expect(toStepTexts(cutOff?.next).find((step) => step.includes('a quorum'))).toContain('on the hosts of b and d');
});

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

const leaderless = { status: { leaderId: undefined } };

const survivors = {
  running: simulateSamples(30, (at) => (at < 10 ? {} : { a: leaderless, b: 'down', c: 'down' })),
  restarted: memberStarting[1] ?? [],
};

test('the first step is the fix, and the second saves the remaining data', () => {
  expect(getQuorumLossSteps({}).first).toBe('Start etcd on a or b to restore quorum');
  expect(getQuorumLossSteps({}).second).toMatch(/^Back up c now, while it has all its data: .*c:2379 etcdoc snapshot/);
  expect(getQuorumLossSteps({ revision: 470n }).second).toMatch(/^Back up c now.*all but the last 30 revisions: /);
});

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
