import { describe, expect, test } from 'vitest';
import { type MemberPlan, type SamplePlan, sampleCluster, startTimeMs } from '../../../lab/samples/samples.ts';
import { createNotifier, createQuietNotifier } from '../../../src/model/alerts/notifier.ts';
import { createMonitor, type MonitorOptions } from '../../../src/model/monitor.ts';
import { makeSlowPage } from '../causes/views.ts';
import { makeAlarmErrors } from '../maintenance/member-states.ts';
import { simulateReboots } from '../maintenance/rolling-reboot.ts';

type Members = Readonly<Record<string, MemberPlan | 'down' | 'hung' | 'gone'>>;

/** Connects a monitor to a notifier, as the daemon does. */
function startDaemon(options: Partial<MonitorOptions> = {}) {
  const monitor = createMonitor({ windowSeconds: 60, ...options });
  const notices = createNotifier(300);
  /** Adds a sample. Active alerts are listed as "check subject", and reported notices as "occasion check subject". */
  const poll = (seconds: number, members: Members = {}, plan: Partial<SamplePlan> = {}) => {
    const sample = sampleCluster(seconds, members, plan);
    const view = monitor.push(sample);
    const reported = notices.update(view, sample.mono);
    return {
      view,
      active: view.alerts.flatMap((alert) => (alert.clearedAt ? [] : `${alert.check} ${alert.subjectName}`)),
      reported: reported.map(({ occasion, alert }) => `${occasion} ${alert.check} ${alert.subjectName}`),
    };
  };
  return poll;
}

const leaderless = { status: { leaderId: undefined, errors: ['etcdserver: no leader'] } };
const full = { c: { status: { errors: makeAlarmErrors('c', 'NOSPACE') } } };
/** A member with an apply backlog of `entries`. Above 500 it is a warning, above 5000 critical. */
const withBacklog = (seconds: number, entries: number): MemberPlan => ({
  status: { appliedIndex: BigInt(1000 + seconds - entries) },
});

describe('an alert does not resolve', () => {
  test('while no member is reachable', () => {
    const poll = startDaemon();
    expect(poll(0, { a: leaderless, b: 'down', c: 'down' }).reported).toContain('raised quorum-lost cluster');
    for (const seconds of [15, 30, 45]) {
      const { active, reported } = poll(seconds, { a: 'down', b: 'down', c: 'down' });
      expect(active).toContain('quorum-lost cluster');
      expect(reported.filter((notice) => notice.startsWith('cleared'))).toEqual([]);
    }
    expect(poll(60).reported).toContain('cleared quorum-lost cluster');
  });

  test('while the metrics of its member are missing, and its finding is kept for ten seconds', () => {
    const poll = startDaemon();
    const slow = (seconds: number) => ({ page: makeSlowPage(seconds, 0.064, 0.004) });
    for (const seconds of [0, 10, 20]) poll(seconds, { b: slow(seconds), c: slow(seconds) });
    const pollWithoutMetrics = (seconds: number) => {
      const { view, active } = poll(seconds, { b: slow(seconds), c: { page: false } });
      expect(active).toContain('wal-fsync-p99 c');
      return view.findings.flatMap(({ check, subjectName }) => (check === 'wal-fsync-p99' ? subjectName : [])).sort();
    };
    expect([24, 28, 32].map(pollWithoutMetrics)).toEqual([['b', 'c'], ['b', 'c'], ['b']]);
  });

  test('when its cause turns into a possible restart', () => {
    const poll = startDaemon();
    poll(0);
    expect(poll(2, { b: 'down', c: 'down' }).reported).toContain('raised member-down c');
    expect(poll(4, { c: 'down' }).reported).toEqual(['cleared member-down b']);
  });
});

describe('an alert is raised', () => {
  test('for a second member with the same problem', () => {
    const poll = startDaemon();
    expect(poll(0, { b: withBacklog(0, 600) }).reported).toEqual(['raised apply-backlog b']);
    expect(poll(2, { b: withBacklog(2, 600), c: withBacklog(2, 600) }).reported).toEqual(['raised apply-backlog c']);
  });

  test('after its hold time when a recording continues with a new monotonic clock', () => {
    const monitor = createMonitor({ windowSeconds: 60, thresholds: { alertDelays: { 'alarm-nospace': 30 } } });
    const isRaised = (seconds: number, wallOff: number) =>
      monitor.push(sampleCluster(seconds, full, { wallOff })).alerts.some(({ check }) => check === 'alarm-nospace');
    expect([isRaised(500, -500), isRaised(0, 20), isRaised(10, 20)]).toEqual([false, false, true]);
  });

  test('as worsened when it turns critical again after repeating as a warning', () => {
    const poll = startDaemon();
    const reports = [6000, 600, 6000].map((entries, index) =>
      poll(index * 300, { c: withBacklog(index * 300, entries) }),
    );
    expect(reports.map(({ reported }) => reported.filter((notice) => notice.includes('apply-backlog')))).toEqual([
      ['raised apply-backlog c'],
      ['repeated apply-backlog c'],
      ['worse apply-backlog c'],
    ]);
  });
});

describe('a configured hold time', () => {
  /** When each alert is first active while c has a slow disk and a backlog. Polls are ten seconds apart. */
  function findRaiseTimes(alertDelays: Readonly<Record<string, number>>, backlog: number) {
    const poll = startDaemon({ thresholds: { alertDelays } });
    const times: Record<string, number> = {};
    for (let seconds = 0; seconds <= 50; seconds += 10) {
      const c = { page: makeSlowPage(seconds, 0.064, 0.128), ...(seconds > 0 && withBacklog(seconds, backlog)) };
      for (const alert of poll(seconds, { c }).active) times[alert] ??= seconds;
    }
    return times;
  }
  const diskWaits = { 'wal-fsync-p99': 20, 'backend-commit-p99': 40 };

  test('delays its check, and delays resulting warnings by the shortest hold time', () => {
    const times = { 'wal-fsync-p99 c': 30, 'backend-commit-p99 c': 50, 'apply-backlog c': 30 };
    expect(findRaiseTimes(diskWaits, 600)).toMatchObject(times);
  });

  test('does not delay a critical consequence', () => {
    expect(findRaiseTimes(diskWaits, 6000)).toMatchObject({ 'apply-backlog c': 10 });
  });

  test('does not delay the alerts of an unrelated cause', () => {
    expect(findRaiseTimes({ 'member-down': 40 }, 600)).toMatchObject({ 'wal-fsync-p99 c': 10, 'apply-backlog c': 10 });
  });
});

test('a resolution is reported while another member is down', () => {
  const poll = startDaemon();
  poll(0, { ...full, b: 'down' });
  expect(poll(2, { b: 'down' }).reported).toEqual(['cleared alarm-nospace cluster']);
});

test('a resolution is not attributed to another resolved alert', () => {
  const poll = startDaemon();
  poll(0, { ...full, b: 'down' });
  expect(poll(2).reported.toSorted()).toEqual([
    'cleared alarm-nospace cluster',
    'cleared member-down b',
    'cleared quorum-margin cluster',
  ]);
});

test('a planned reboot is logged once', () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const notify = createQuietNotifier();
  const samples = simulateReboots(20, {
    b: { cordoned: 2, down: 4, back: 8, uncordoned: 10 },
    c: { cordoned: 12, down: 14 },
  });
  const logged = samples.flatMap((sample) => {
    const view = monitor.push(sample);
    return notify(view).map(({ at, alert }) => [(at - startTimeMs) / 1000, alert.check, alert.subjectName]);
  });
  expect(logged).toEqual([
    [4, 'planned-reboot', 'b'],
    [14, 'planned-reboot', 'c'],
  ]);
});

describe('members that may only be restarting', () => {
  test('are not reported while a quorum is healthy', () => {
    const poll = startDaemon();
    poll(0);
    expect(poll(2, { c: 'down' })).toMatchObject({ active: expect.arrayContaining(['member-down c']), reported: [] });
  });

  test('are reported at once when too few voters are healthy', () => {
    const poll = startDaemon();
    poll(0);
    expect(poll(2, { b: 'down', c: 'down' }).reported).toEqual(
      expect.arrayContaining(['raised member-down b', 'raised member-down c', 'raised quorum-margin cluster']),
    );
  });
});
