import { describe, expect, test } from 'vitest';
import { fieldDisks } from '../../../lab/inject/field-disks.ts';
import { toMemberId } from '../../../lab/samples/samples.ts';
import { watchSamples } from '../../../lab/samples/watch-recording.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import { roundTripFamily } from '../../../src/model/metrics/first-round-trip.ts';
import { createMonitor, type MonitorOptions, screenOptions } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { type FieldPlan, simulateFieldCluster } from '../field-cluster.ts';

function watch(plan: FieldPlan, options: Partial<MonitorOptions> = {}) {
  const monitor = createMonitor({ ...screenOptions, ...options });
  return simulateFieldCluster(plan).map((sample) => monitor.push(sample));
}

const last = (views: readonly ClusterView[]) => views.at(-1) ?? expect.fail();
const listRefused = (view: ClusterView) =>
  assessDrains(view).flatMap(({ answer, label }) => (answer === 'no' ? label : []));
const listSlow = ({ members }: ClusterView) => members.flatMap(({ health, label }) => (health === 'SLOW' ? label : []));
/** What the headline, the table and the gate say, without repeats. */
const listStories = (views: readonly ClusterView[]) => [
  ...new Set(
    views.map((view) => `${getDiagnosis(view).headline} slow: ${listSlow(view)}; refused: ${listRefused(view)}`),
  ),
];
const calm = '3/3 members up. Tolerates 1 failure. slow: ; refused: ';
const blamesC = 'c has a slow disk. slow: c; refused: a,b';
const onlyC: FieldPlan['member'] = (name) => (name === 'c' ? {} : { page: false });
const slowDownC =
  (from: number, to = Infinity): NonNullable<FieldPlan['fault']> =>
  (name, second, duration) =>
    duration + (name === 'c' && second > from && second < to ? 0.08 : 0);

describe.each(fieldDisks)('on the disk %s', (disk) => {
  test.each([30, 7200])('members with %i s of uptime stay calm, also after a restart', (uptime) => {
    const stories = listStories(watch({ disk, uptime, seconds: 400, restarts: { b: 101 } }));
    expect(new Set(stories.map((story) => story.replace(/b restarted \w+ ago/, 'Tolerates 1 failure')))).toEqual(
      new Set([calm]),
    );
    expect(stories.at(-1)).toContain('b restarted 4m ago');
  });

  test('80 ms more per fsync is named within 10 s, and is over within 10 s', () => {
    const views = watch({ disk, seconds: 120, fault: slowDownC(20, 100) });
    expect(listStories(views.slice(15, 50))).toEqual([blamesC]);
    expect(getDiagnosis(last(views.slice(0, 20))).why[0]).toMatch(/^fsync p99 \d+ ms, .*usually [\d.]+ ms/);
    expect(views.slice(55).flatMap(listSlow)).toEqual([]);
  });

  test('a check of two samples knows what is usual, even without peers', () => {
    const check = (plan: Partial<FieldPlan>) =>
      last(watch({ disk, seconds: 5, interval: 5, member: onlyC, ...plan }, { windowSeconds: 5 }));
    expect(assessCluster(check({}))).toEqual({ verdict: 'healthy', exitCode: 0 });
    expect(assessCluster(check({}), 'warning')).toEqual({ verdict: 'healthy', exitCode: 1 });
    expect(listSlow(check({ fault: (_, second, duration) => duration + (second > -60 ? 0.035 : 0) }))).toEqual(['c']);
  });

  test("the daemon's alert fires once, and a slow member gets its own", async () => {
    const plan = { disk, seconds: 2400, interval: 15, restarts: { a: 500 }, fault: slowDownC(2200) };
    const { views } = await watchSamples(simulateFieldCluster(plan), 'daemon');
    const alerts = last(views).alerts.filter(({ check }) => check === 'wal-fsync-p99');
    expect(alerts.map(({ subjectName, flaps, clearedAt }) => [subjectName, flaps, clearedAt])).toEqual([
      ['c', 0, undefined],
      ['cluster', 0, undefined],
    ]);
  });
});

describe('what is usual does not excuse', () => {
  const disk = 'good';

  test('a fault that lasts far longer than the past, and through a restart', () => {
    const fault: FieldPlan['fault'] = (_, second, duration) => duration + (second > 20 ? 0.025 : 0);
    const views = watch({ disk, uptime: 60, seconds: 4500, interval: 15, member: onlyC, restarts: { c: 400 }, fault });
    expect(new Set(views.slice(3).map((view) => listSlow(view).join()))).toEqual(new Set(['c']));
  });

  test('a gradual decline of all disks', () => {
    const fault: FieldPlan['fault'] = (_, second, duration) => duration + Math.max(0, second) * 1e-5;
    expect(listSlow(last(watch({ disk, uptime: 60, seconds: 3600, interval: 15, fault })))).toEqual(['a', 'b', 'c']);
  });

  test('a member that has always been far slower than its peers', () => {
    const views = watch({ disk, seconds: 200, fault: (name, _, duration) => duration + (name === 'c' ? 0.035 : 0) });
    expect(new Set(views.slice(2).map((view) => getDiagnosis(view).headline))).toEqual(new Set(['c has a slow disk.']));
    // The cluster has lived with it.
    expect(assessDrains(last(views))[1]).toMatchObject({
      answer: 'yes',
      caveats: expect.arrayContaining([expect.stringContaining('c is slow')]),
    });
  });

  test('two members that have always been far slower than the third', () => {
    const views = watch({ disk, seconds: 100, fault: (name, _, duration) => duration + (name === 'a' ? 0 : 0.025) });
    const stories = views.slice(3).map((view) => `${getDiagnosis(view).headline} ${getDiagnosis(view).effect}`);
    expect(new Set(stories)).toEqual(
      new Set(['The disks of b and c are slow. Reads and writes work, but every write is slow.']),
    );
  });

  test.each([2, 5, 12, 20])('disks that have always been %i times slower than a shared one', (factor) => {
    const views = watch({ disk: 'shared', seconds: 100, fault: (_, __, duration) => duration * factor });
    const headlines = views.slice(10).map((view) => getDiagnosis(view).headline);
    expect(new Set(headlines)).toEqual(new Set(['All 3 disks are slow.']));
  });

  test('a slow hour in the past, once etcdoc has watched the disks without it', () => {
    const isSlow = (second: number) => second < -6400 || second > 1200;
    const fault: FieldPlan['fault'] = (_, second, duration) =>
      isSlow(second) && Math.abs(second) % 2 < 0.2 ? 0.2 : duration / 2;
    const views = watch({ disk, seconds: 1320, interval: 6, fault });
    expect(views.slice(0, 200).flatMap(listSlow)).toEqual([]);
    expect(listSlow(last(views))).toEqual(['a', 'b', 'c']);
  });

  test('a p99 that has always been critical', () => {
    const views = watch({
      disk,
      seconds: 200,
      fault: (_, second, duration) => (Math.abs(second) % 6 < 1 ? 1.5 : duration),
    });
    expect(new Set(views.slice(20).map((view) => assessCluster(view).verdict))).toEqual(new Set(['unhealthy']));
  });

  test.each([
    [1, ['c']],
    [0, []],
  ])('rare stalls, with %i failed proposals each', (failures, slow) => {
    const views = watch({
      disk,
      seconds: 100,
      member: onlyC,
      fault: (_, second, duration) => (Math.abs(second) % 45 < 0.4 ? 1.5 : duration),
      page: (_, second) => ({ etcd_server_proposals_failed_total: failures * Math.floor(second / 45) }),
    });
    expect(listSlow(last(views))).toEqual(slow);
  });

  test('two stalls soon after a slow period', () => {
    const stalls = [30, 34];
    const fault = (_: string, second: number, duration: number) => {
      if (stalls.some((at) => second >= at && second < at + 0.1)) return 1.5;
      return second > 0 && second < 12 ? duration + 0.08 : duration;
    };
    const views = watch({ disk, seconds: 36, member: onlyC, fault });
    expect([views.at(-5), views.at(-1)].map((view) => view && listSlow(view))).toEqual([[], ['c']]);
  });

  test("the user's threshold, which does not reach the gate", () => {
    const thresholds = { metrics: { walFsyncP99: { warning: 0.002 } } };
    const view = last(watch({ disk, seconds: 20 }, { thresholds }));
    expect([getDiagnosis(view).badge.label, listSlow(view), listRefused(view)]).toEqual([
      'DEGRADED',
      ['a', 'b', 'c'],
      [],
    ]);
  });
});

test('a raised threshold removes the notice, and a critical one alone keeps it', () => {
  const listFindings = (walFsyncP99: object) =>
    last(watch({ disk: 'shared', seconds: 60 }, { thresholds: { metrics: { walFsyncP99 } } }))
      .findings.filter(({ check }) => check === 'wal-fsync-p99')
      .map(({ text }) => text);
  expect(listFindings({ warning: 0.4 })).toEqual([]);
  expect(listFindings({ critical: 1 })).toEqual([
    expect.stringMatching(/^all disks miss etcd's guideline of 10 ms: fsync p99 is usually up to 1\d\d ms$/),
  ]);
});

test('accept_modest_disks removes the notices, and keeps the detection', () => {
  const thresholds = { acceptsModestDisks: true };
  const views = watch({ disk: 'shared', seconds: 100, fault: slowDownC(70) }, { thresholds });
  expect(views.slice(0, 35).map((view) => assessCluster(view, 'warning').exitCode)).not.toContain(1);
  expect(listStories(views.slice(40))).toEqual([blamesC]);
});

test('one faster disk does not make the others slow', () => {
  const views = watch({
    disk: 'shared',
    seconds: 200,
    fault: (name, _, duration) => (name === 'a' ? 0.0005 : duration),
  });
  expect(listStories(views)).toEqual([calm]);
});

test('the notice ends when the disks become fast', () => {
  const views = watch({ disk: 'good', seconds: 120, fault: (_, second) => (second < 20 ? 0.02 : 0.0005) });
  expect([views[5], last(views)].map((view) => assessCluster(view, 'warning').exitCode)).toEqual([1, 0]);
});

test.each([
  [1, 'HEALTHY'],
  [20, 'DEGRADED'],
])('%i times the usual rate of slow applies is %s', (factor, badge) => {
  const page: FieldPlan['page'] = (_, second) => ({ etcd_server_slow_apply_total: 3600 + (factor * second) / 2 });
  expect(getDiagnosis(last(watch({ disk: 'shared', seconds: 80, page }))).badge.label).toBe(badge);
});

describe('a peer RTT of 100 ms', () => {
  const judge = (wasSlow: boolean, isDistant: (from: string, to: string) => boolean) => {
    const page: FieldPlan['page'] = (from, second) => {
      const links = ['a', 'b', 'c']
        .filter((to) => to !== from)
        .map((to) => {
          const records = 2 * Math.floor(second / 30);
          const slow = isDistant(from, to) ? records + (wasSlow ? 480 : 0) : 0;
          const buckets = { 0.0016: 480 + records - slow, 0.0512: 0, 0.1024: slow, Infinity: 0 };
          return [`${roundTripFamily}{To="${toMemberId(to)}"}`, buckets];
        });
      return Object.fromEntries(links);
    };
    return listStories(watch({ disk: 'good', seconds: 100, page }).slice(-1))[0];
  };

  test('is calm if all links have always had it', () => expect(judge(true, () => true)).toBe(calm));
  test('is a problem if it is new', () => expect(judge(false, () => true)).toMatch(/^The network .* is slow/));
  test('is calm if one member has always had it', () =>
    expect(judge(true, (...ends) => ends.includes('c'))).toBe(calm));
  test('is a problem if the leader has always had it, because another leader would not wait', () =>
    expect(judge(true, (...ends) => ends.includes('a'))).toBe('The network to and from a is slow. slow: a; refused: '));
  test('closes the gate if it is new for one member', () =>
    expect(judge(false, (...ends) => ends.includes('c'))).toBe(
      'The network to and from c is slow. slow: c; refused: a,b',
    ));
});

test('a new process does not rely on a disk that has just slowed down', () => {
  const answers = watch({ disk: 'shared', seconds: 14, fault: slowDownC(2) }).map(
    (view) => assessDrains(view)[1]?.answer,
  );
  expect([...new Set(answers)]).toEqual(['unknown', 'no']);
});

describe('a fault that fills half of the past of a member without peers', () => {
  const watchUntil = (end: number, seconds: number) => {
    const fault: FieldPlan['fault'] = (_, second, duration) =>
      second > -60 && second < end && second % 3 !== 0 ? 0.4 : duration;
    return watch({ disk: 'shared', uptime: 120, writesPerSecond: 1, seconds, member: onlyC, fault });
  };

  test('is a fault after a few fsyncs, and never a modest disk', () => {
    const views = watchUntil(Infinity, 20);
    expect(views.slice(3).every(({ members }) => members[2]?.slowness?.metric === 'walFsyncP99')).toBe(true);
    expect(views.flatMap(({ findings }) => findings.filter(({ isUsual }) => isUsual))).toEqual([]);
  });

  test('does not turn the ordinary tail into a fault once it is over', () => {
    expect(watchUntil(0, 400).flatMap(listSlow)).toEqual([]);
  });
});
