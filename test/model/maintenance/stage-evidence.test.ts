import { expect, test } from 'vitest';
import { type MemberPlan, makePage, startTimeMs } from '../../../lab/samples/samples.ts';
import { deriveMaintenanceStage } from '../../../src/model/maintenance/stage.ts';
import { listPastReboots } from '../../../src/model/view/nodes/reboots.ts';
import { simulateView } from '../causes/views.ts';

type Scenario = {
  readonly podsLeft: number;
  readonly back: (second: number) => MemberPlan;
  readonly uncordonAt?: number;
};

/** The node of b is cordoned at second 10, and b does not respond from second 20 to 26. */
function simulateScenario(second: number, { podsLeft, back, uncordonAt = Number.POSITIVE_INFINITY }: Scenario) {
  return simulateView(second, (at) => {
    const cordoned = at >= 10 && at < uncordonAt;
    const pods = cordoned && { podsLeft, hasAllPods: true, evictedAt: startTimeMs + 12_000 };
    const plan = at >= 26 ? back(at) : at >= 20 && { status: false, page: false, error: 'timeout' };
    const b = { ...plan, node: { cordoned, bootId: 'first', ...pods, ...(plan as MemberPlan).node } } as MemberPlan;
    return { a: { node: {} }, b, c: { node: {} } };
  });
}

function describeStage(second: number, scenario: Scenario) {
  const stage = deriveMaintenanceStage(simulateScenario(second, scenario));
  return stage && `${stage.headline} ${stage.goOn.word} ${stage.goOn.text}`;
}

const makeResumedMember = () => ({});
const makeMemberWithoutMetrics = () => ({ page: false as const });
const makeRestartedMember = (at: number) => ({
  page: makePage(at - 25, { process_start_time_seconds: startTimeMs / 1000 + 25 }),
});
const makeRebootedMember = (at: number) => ({ ...makeRestartedMember(at), node: { bootId: 'second' } });

test.each([makeResumedMember, makeMemberWithoutMetrics, makeRestartedMember])(
  'a blocked drain stays blocked when the member was only %o',
  (back) => {
    expect(describeStage(24, { podsLeft: 1, back })).toMatch(
      /^b has been down for 4s, and its node is not drained. WAIT/,
    );
    expect(describeStage(40, { podsLeft: 1, back })).toBe(
      'b is being drained: 1 pod is left. WAIT Keep all nodes up until b is drained.',
    );
    expect(listPastReboots(simulateScenario(40, { podsLeft: 1, back }))).toEqual([]);
  },
);

test.each([
  [makeResumedMember, /^b is drained. GO Reboot b now/],
  [makeMemberWithoutMetrics, /^b responds again, but no restart is confirmed. WAIT/],
  [makeRestartedMember, /^etcd restarted on b, but the node has not reported a reboot. WAIT/],
  [makeRebootedMember, /^b is back after 6s and can be uncordoned/],
])('a drained node whose member was %o', (back, expected) => {
  expect(describeStage(40, { podsLeft: 0, back })).toMatch(expected);
});

test.each([makeResumedMember, makeMemberWithoutMetrics])(
  'a node does not count as done when its member was only %o',
  (back) => {
    expect(describeStage(50, { podsLeft: 0, back, uncordonAt: 40 })).toBeUndefined();
  },
);

test.each([
  [{ podScan: { read: 12_000, total: 30_000 } }, 'pods left: unknown. The count of all 30,000 pods is at 40%.'],
  [
    { podsLeft: 3, podScan: { read: 600, total: 30_000, pause: 'c lags' } },
    'at least 3 pods are left. The pod count is paused at 2%: c lags.',
  ],
  [{ podScan: { read: 1, problem: 'pods are encrypted' } }, 'Its pods cannot be counted: pods are encrypted.'],
])('an unfinished pod scan is explained, and never allows the reboot: %j', (progress, text) => {
  const plan = (at: number) => ({ node: at >= 10 ? { cordoned: true, ...progress } : {} });
  const stage = deriveMaintenanceStage(simulateView(20, (at) => ({ a: { node: {} }, b: plan(at), c: { node: {} } })));
  expect(`${stage?.headline} ${stage?.detail}`).toContain(text);
  expect(stage?.goOn.word).toBe('WAIT');
});
