import { beforeAll, describe, expect, test } from 'vitest';
import { makePage, sampleCluster } from '../../../lab/samples/samples.ts';
import { formatUtcTime, watchSamples } from '../../../lab/samples/watch-recording.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { assessDrains, summarizeSafeToStop } from '../../../src/model/maintenance/can-drain.ts';
import { pickSuccessor } from '../../../src/model/maintenance/successor.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { MemberSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { makeView } from '../causes/views.ts';
import { listTimeline } from '../timeline/replay-timeline.ts';
import {
  type RebootSchedule,
  type RebootSchedules,
  rollingReboot,
  simulateReboots,
  toWallMs,
} from './rolling-reboot.ts';

/** Formats both badges with their sentences, and the exit codes without and with --fail-on warning. */
function formatStatus(view: ClusterView): string {
  const { badge, headline, goOn } = getDiagnosis(view);
  const codes = `${assessCluster(view).exitCode}${assessCluster(view, 'warning').exitCode}`;
  return [`${badge.label} ${headline}`, goOn && `${goOn.word} ${goOn.text}`, codes].filter(Boolean).join(' | ');
}
const formatStatusAt = (...given: Parameters<typeof simulateReboots>): string =>
  formatStatus(makeView(simulateReboots(...given)));
const healthyStatus = 'HEALTHY 3/3 members up. Tolerates 1 failure. | 00';
const rebooting: RebootSchedule = { cordoned: 10, down: 20 };

describe('three nodes in turn', () => {
  let views: readonly ClusterView[];
  beforeAll(async () => {
    ({ views } = await watchSamples(simulateReboots(1602), 'screen'));
  });

  test.each([
    [18, healthyStatus],
    [20, 'MAINTENANCE b is being drained: 14 pods are left. | WAIT Keep all nodes up until b is drained. | 00'],
    [32, 'MAINTENANCE b is being drained: 2 pods are left. | WAIT Keep all nodes up until b is drained. | 00'],
    [40, 'MAINTENANCE b is drained. | GO Reboot b now. API servers and next start not checked. | 00'],
    [114, 'MAINTENANCE b is back after 50s and can be uncordoned. | WAIT Uncordon b. Keep a and c up. | 00'],
    [158, 'MAINTENANCE b is done. | WAIT Keep a and c up for 2s: b just restarted. | 00'],
    [160, 'MAINTENANCE b is done. | GO Safe to take down c. For a, move the leader first. API servers'],
    [
      270,
      'MAINTENANCE c is rebooting as planned, down for 40s; b took 50s. | WAIT Keep a and b up until c has been back for 1 minute. | 01',
    ],
    [622, 'MAINTENANCE a is drained. | GO Move the leader, then reboot a: etcdoc move-leader | 00'],
    [690, 'MAINTENANCE a is back after 50s and can be uncordoned. | WAIT Uncordon a. Keep b and c up. | 00'],
    [
      700,
      'HEALTHY All 3 nodes were rebooted in 11m; writes never stopped. | DONE Nothing is left to do: all 3 nodes were rebooted. | 00',
    ],
    [1602, healthyStatus],
  ])('second %i: %s', (seconds, wanted) => expect(formatStatus(views[seconds / 2] ?? expect.fail())).toContain(wanted));

  test('the next node gets GO although its own commits are somewhat slow', () => {
    const samples = simulateReboots(160).map((sample, index) => {
      const seconds = 2 * index;
      const commits = { 0.032: 0, 0.064: seconds, Infinity: 0 };
      const page = makePage(seconds, { etcd_disk_backend_commit_duration_seconds: commits });
      const { metrics } = sampleCluster(seconds, { c: { page } }).members[2] ?? expect.fail();
      return {
        ...sample,
        members: sample.members.map((member) => (member.name === 'c' ? { ...member, metrics } : member)),
      };
    });
    const view = makeView(samples);
    expect(view.members[2]?.slowness?.metric).toBe('backendCommitP99');
    expect(formatStatus(view)).toMatch(/^DEGRADED .* GO Safe to take down c/);
  });

  test.each([false, true])('no alert fires, whether a host refuses connections or times out (%s)', async (hangs) => {
    const { lines } = await watchSamples(
      simulateReboots(760, { ...rollingReboot, c: { ...rollingReboot.c, hangs } }),
      'daemon',
    );
    expect(lines).toEqual([]);
  });

  test('does not claim uninterrupted writes after an election or an unobserved period', () => {
    expect(formatStatusAt(700, rollingReboot, { handsOver: 632 })).toMatch(
      /; writes (paused only for leader elections|stopped for 2s)\./,
    );
    const withGap = simulateReboots(700).filter(({ at }) => at < toWallMs(400) || at > toWallMs(500));
    expect(formatStatus(makeView(withGap))).toContain('not see all of it');
  });

  test('maintenance ends two minutes after a node if no other follows, and immediately if the cordon is reverted', () => {
    expect(formatStatusAt(240, { b: rollingReboot.b })).toContain('MAINTENANCE b is done.');
    expect(formatStatusAt(242, { b: rollingReboot.b })).toBe(healthyStatus);
    expect(formatStatusAt(20, { b: { cordoned: 10, uncordoned: 20 } })).toBe(healthyStatus);
  });

  test('the next one waits for the uncordon', () => {
    expect(formatStatusAt(200, { b: { ...rebooting, back: 40 } })).toContain('WAIT Uncordon b. Keep a and c up.');
  });
});

test('with five members the next is safe to stop at the uncordon, as announced during the reboot', () => {
  const five: RebootSchedules = { b: { cordoned: 100, down: 110, back: 130, uncordoned: 140 }, d: {}, e: {} };
  expect(formatStatusAt(120, five)).toContain('WAIT Keep a, c, d and e up until b is back and uncordoned.');
  expect(formatStatusAt(140, five)).toContain('GO Safe to take down c, d or e.');
});

test('rebooting the only member never shows GO and produces one line', () => {
  const alone = (last: number) =>
    makeView(
      simulateReboots(last, { a: { cordoned: 10, down: 20, back: 50, uncordoned: 60 } }).map((sample) => ({
        ...sample,
        members: sample.members.slice(0, 1),
      })),
    );
  expect(formatStatus(alone(18))).toContain('STOP Keep a up: etcd has only one voter.');
  expect(formatStatus(alone(30))).toMatch(/^NO ANSWER /);
  expect(formatStatus(alone(54))).toContain('WAIT Uncordon a.');
  expect(formatStatus(alone(70))).toContain('HEALTHY 1 node was rebooted in 50s; etcd was down for 30s.');
  expect(listTimeline(alone(70)).map(({ text }) => text)).toEqual(['a rebooted with an alert: down 30s']);
});

describe('an alarm', () => {
  const late: RebootSchedules = { b: rollingReboot.b, c: { cordoned: 200, down: 230, isOff: true } };
  test.each<[string, number, RebootSchedules, RegExp]>([
    ['not yet late', 410, late, /^MAINTENANCE c is rebooting.*01$/],
    ['late', 416, late, /^AT RISK c has been down for 3m06s; b took 50s\. \| STOP .*11$/],
    [
      'late with nothing learned',
      622,
      { b: { ...rebooting, isOff: true } },
      /^AT RISK b has been down for 10m02s\..*11$/,
    ],
    [
      'two cordons',
      14,
      { b: { cordoned: 10 }, c: { cordoned: 14 } },
      /^AT RISK b and c are cordoned at the same time\. \| STOP Uncordon c: writes stop if both go down\. \| 11$/,
    ],
    [
      'two of five',
      14,
      { b: { cordoned: 10 }, c: { cordoned: 14 }, d: {}, e: {} },
      /^DEGRADED b and c .*STOP Uncordon c: maintain one node at a time\. \| 01$/,
    ],
    [
      'a cordon too early',
      24,
      { b: rebooting, c: { cordoned: 24 } },
      /^AT RISK c is cordoned while b is down\. \| STOP Uncordon c: .*11$/,
    ],
    [
      'a forgotten uncordon',
      120,
      { b: { ...rebooting, back: 40 }, c: { cordoned: 120 } },
      /STOP Uncordon b: maintain one node at a time/,
    ],
    [
      'a second node not ready',
      24,
      { b: rebooting, c: { node: (at) => ({ ready: at < 24 }) } },
      /^AT RISK b has been down.*STOP.*11$/,
    ],
    ['a second voter down', 24, { b: rebooting, c: { down: 24 }, d: {}, e: {} }, /^AT RISK .*STOP.*11$/],
    ['the next one fails', 220, { b: rollingReboot.b, c: { down: 200 } }, /^AT RISK c is down\. \| STOP .*11$/],
    ['down without a cordon', 60, { b: { down: 20 } }, /^AT RISK b is down\. \| 11$/],
    ['cordoned after it failed', 60, { b: { down: 20, cordoned: 40 } }, /^AT RISK b is down\..*11$/],
    ['uncordoned while it is down', 60, { b: { ...rebooting, uncordoned: 50 } }, /^AT RISK b is down\..*11$/],
  ])('%s', (_, seconds, hour, wanted) => expect(formatStatusAt(seconds, hour)).toMatch(wanted));

  test.each([{ critical: 30 }, false] as const)('fires as configured: %o', (bounds) => {
    const view = makeView(simulateReboots(52, { b: rebooting }), {
      thresholds: { checks: { 'planned-reboot': bounds } },
    });
    expect(formatStatus(view)).toMatch(/^AT RISK b has been down for 32s.*11$/);
  });
});

describe('a first sample at second 50,000', () => {
  const now = 50_000;
  const alive: RebootSchedule = { node: (at) => ({ kubeletAt: toWallMs(at) }) };
  const formatSchedule = (hour: RebootSchedules) =>
    formatStatusAt(now + 4, { a: alive, ...hour }, { first: now, handsOver: 2 * now });
  const down = (cordonedAgo: number, kubeletAgo: number): RebootSchedule => ({
    cordoned: 0,
    down: 0,
    node: () => ({ cordonedAt: toWallMs(now - cordonedAgo), kubeletAt: toWallMs(now - kubeletAgo) }),
  });
  test.each<[string, RebootSchedules, RegExp]>([
    [
      'the lease tells for how long',
      { b: down(100, 46) },
      /^MAINTENANCE b is rebooting as planned, down for at least 40s.*01$/,
    ],
    ['and that it is too long', { b: down(1000, 900) }, /^AT RISK b has been down for at least 14m54s.*11$/],
    ['and that it failed first', { b: down(30, 200) }, /^AT RISK b is down.*11$/],
    ['it tells nothing while no lease is renewed', { a: {}, b: down(100, 900) }, /as planned, down for at least 4s/],
    ['an old cordon excuses nothing', { b: down(7200, 0) }, /^AT RISK b is down.*11$/],
    ['a node that is cordoned for good', { b: { cordoned: 0, node: () => ({ cordonedAt: toWallMs(0) }) } }, /^HEALTHY/],
    ['all are', { a: { cordoned: 0 }, b: { cordoned: 0 }, c: { cordoned: 0 } }, /^HEALTHY/],
    [
      'its process is younger than the cordon',
      { b: { ...down(200, 0), back: now - 20 } },
      /^MAINTENANCE b is back and can be uncordoned/,
    ],
  ])('%s', (_, hour, wanted) => expect(formatSchedule(hour)).toMatch(wanted));
});

test('line 2 does not suggest the member that just returned', () => {
  const summarizeAfter = (seconds: number) =>
    summarizeSafeToStop(makeView(simulateReboots(seconds, { b: { down: 10, back: 20 } }))).text;
  expect(summarizeAfter(66)).toBe('Keep all members up for 14s: b just restarted.');
  expect(summarizeAfter(80)).toContain('Safe to take down: b or c. For a, move the leader first.');
});

test('a real Kubernetes recording, at each maintenance step', async () => {
  const replay = readSamples('test/fixtures/recordings/maintenance/node-maintenance.ndjson.gz');
  const { views, lines } = await watchSamples(replay, 'screen');
  const moments = {
    '19:05:20': healthyStatus,
    '19:06:02':
      'MAINTENANCE cp-2 is cordoned; pods left: unknown. | WAIT Reboot cp-2 only after kubectl drain has finished. Keep cp-1 and cp-3 up. | 00',
    '19:06:44': 'MAINTENANCE cp-2 is rebooting as planned, down for 40s. | WAIT Keep cp-1 and cp-3 up',
    '19:06:56': 'MAINTENANCE cp-2 is back after 50s and can be uncordoned. | WAIT Uncordon cp-2.',
    '19:07:40': 'MAINTENANCE cp-2 is done. | WAIT Keep cp-1 and cp-3 up for 12s: cp-2 just restarted. | 00',
    '19:07:54': 'MAINTENANCE cp-2 is done. | GO Safe to take down cp-3.',
    '19:08:20': 'MAINTENANCE cp-1 is rebooting as planned, down for 22s; cp-2 took 50s. | WAIT',
    '19:08:48': 'MAINTENANCE cp-1 and cp-2 are done. | WAIT',
  };
  for (const [time, wanted] of Object.entries(moments))
    expect(
      views
        .filter(({ at }) => formatUtcTime(at) <= time)
        .slice(-1)
        .map(formatStatus)[0],
      time,
    ).toContain(wanted);
  expect(views.filter((view) => assessCluster(view).exitCode !== 0).map(({ at }) => formatUtcTime(at))).toEqual([]);
  // From 19:08:50 on, two disks are slow.
  expect(lines.filter(({ at }) => formatUtcTime(at) < '19:08:50')).toEqual([]);
});

test('drain approval waits until nodes are read, or notes that they are unreadable', () => {
  const answer = (nodePending: boolean) => {
    const unread = { node: undefined, nodeProblem: 'no answer', nodePending };
    const samples = simulateReboots(10).map((sample) => ({
      ...sample,
      members: sample.members.map((one) => ({ ...one, ...unread })),
    }));
    return assessDrains(makeView(samples))[1];
  };
  expect(answer(true)).toMatchObject({ answer: 'unknown', isTransient: true });
  expect(answer(false)).toMatchObject({
    answer: 'yes',
    caveats: expect.arrayContaining(['a cordon of a, c would not be seen (no answer)']),
  });
});

test.each<[string, Partial<MemberSample>]>([
  ['its node can no longer be read', { node: undefined, nodeProblem: 'no answer' }],
  ['it comes back with a wrong certificate', { statusError: { kind: 'tls', text: 'certificate has expired' } }],
])('a reboot counts as neither planned nor complete when %s', (_, change) => {
  const applyChange = (at: number, one: MemberSample) =>
    at >= toWallMs(50) && one.name === 'b' ? { ...one, ...change } : one;
  const view = makeView(
    simulateReboots(60, { b: rebooting }).map((sample) => ({
      ...sample,
      members: sample.members.map((one) => applyChange(sample.at, one)),
    })),
  );
  expect(formatStatus(view)).toMatch(/^AT RISK .*11$/);
  expect(view.events.map(({ step }) => step)).not.toContain('uncordoned');
  expect(view.timeline?.map(({ text }) => text).join()).not.toMatch(/reboot(ing|ed) as planned/);
});

test('the leader is not moved to a node that is cordoned', () => {
  expect(pickSuccessor(makeView(simulateReboots(18)))?.label).toBe('b');
  expect(pickSuccessor(makeView(simulateReboots(20)))?.label).toBe('c');
});

test('the first samples report a check in progress, not an idle cluster', () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const answers = [0, 2, 4, 6, 8, 10, 12, 14, 16].map((seconds) => {
    const idle = { status: { raftIndex: 100n, appliedIndex: 100n, revision: 50n }, page: makePage(0) };
    return summarizeSafeToStop(monitor.push(sampleCluster(seconds, { a: idle, b: idle, c: idle }))).text;
  });
  expect(answers.slice(0, -1).filter((text) => !/checking/i.test(text))).toEqual([]);
  expect(answers.at(-1)).toContain('cluster is idle');
});
