import { describe, expect, test } from 'vitest';
import {
  type MemberPlan,
  makePage,
  makeSample,
  type SamplePlan,
  sampleCluster,
  startTimeMs,
} from '../../../lab/samples/samples.ts';
import type { AlertNotification } from '../../../src/model/alerts/notification.ts';
import { createHeartbeatClock, createNotifier } from '../../../src/model/alerts/notifier.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { Alert } from '../../../src/model/view/finding.ts';

type Scene = Readonly<Record<string, MemberPlan | 'down' | 'hung' | 'gone'>>;

/** Watches a cluster as the daemon does, by default with a sample every 15 seconds. */
function startWatching(repeatSeconds = 300, interval = 15) {
  const monitor = createMonitor({ windowSeconds: 60 });
  const notices = createNotifier(repeatSeconds);
  let seconds = -interval;
  const step = (scene: Scene = {}, plan: Partial<SamplePlan> = {}) => {
    seconds += interval;
    const sample = sampleCluster(seconds, scene, { interval, ...plan });
    return notices.update(monitor.push(sample), sample.mono);
  };
  return { notices, step, reported: (...of: Parameters<typeof step>) => step(...of).map(formatNotification) };
}

const formatNotification = ({ occasion, state, severity, alert }: AlertNotification) =>
  `${occasion} ${state} ${severity} ${alert.check} ${alert.subjectName}`;

describe('alert notifications', () => {
  test('are sent on each change and after each repeat interval', () => {
    const { reported, notices } = startWatching();
    expect(reported()).toEqual([]);
    const full = { c: { status: { errors: ['memberID:1 alarm:NOSPACE'] } } } as const;
    const first = reported(full);
    expect(first).toContain('raised firing critical alarm-nospace cluster');
    for (let sample = 1; sample < 20; sample += 1) expect(reported(full)).toEqual([]);
    expect(reported(full)).toContain('repeated firing critical alarm-nospace cluster');
    expect(notices.firing.map(({ alert }) => alert.check)).toContain('alarm-nospace');
    expect(reported()).toContain('cleared resolved critical alarm-nospace cluster');
    expect(reported()).toEqual([]);
    expect(notices.firing).toEqual([]);
  });

  test('resolve after they fired, even if the clock has stepped back', () => {
    const notifier = createNotifier(300);
    const monitor = createMonitor({ windowSeconds: 60 });
    const [fired] = notifier.update(
      monitor.push(sampleCluster(0, { c: { status: { errors: ['alarm:NOSPACE'] } } })),
      0,
    );
    const [resolved] = notifier.update({ ...monitor.push(sampleCluster(15)), at: 0 }, 15_000);
    expect(resolved?.state).toBe('resolved');
    expect(resolved?.at).toBeGreaterThan(fired?.at ?? Number.NaN);
  });

  test('wait for an election, but not for a lasting lack of a leader', () => {
    const { reported } = startWatching(300, 5);
    const leaderless = { status: { leaderId: undefined }, page: false } as const;
    const scene = { a: leaderless, b: leaderless, c: leaderless };
    reported();
    expect(reported(scene)).toEqual([]);
    expect(reported(scene)).toContain('raised firing critical no-leader cluster');
  });

  test('wait for the restart of a leader, even if a sample sees the election', () => {
    const { reported } = startWatching();
    const leaderless = { status: { leaderId: undefined }, page: false } as const;
    for (const scene of [{}, {}, { a: 'down', b: leaderless, c: leaderless }] as const)
      expect(reported(scene)).toEqual([]);
  });

  test('are critical for a crash loop, although no sample sees the member down', () => {
    const { reported } = startWatching();
    const lines = [-3600, 10, 25, 40].flatMap((startedAt, index) => {
      const page = makePage(15 * index - startedAt, { process_start_time_seconds: startTimeMs / 1000 + startedAt });
      return reported({ c: { page } });
    });
    expect(lines).toContain('raised firing critical repeated-failure c');
  });

  test('are critical at the third exit that a metrics-only daemon sees, despite a delay for member-down', () => {
    const monitor = createMonitor({ windowSeconds: 60, thresholds: { alertDelays: { 'member-down': 120 } } });
    const notifier = createNotifier(300);
    const lines = [-3600, undefined, 8, undefined, 18, undefined].map((startedAt, index) => {
      const seconds = 5 * index;
      const page =
        startedAt !== undefined &&
        makePage(seconds - startedAt, { process_start_time_seconds: startTimeMs / 1000 + startedAt });
      const sample = makeSample({ seconds, interval: 5, members: { a: { status: false, page } } });
      const members = sample.members.map((member) => ({ ...member, statusError: undefined }));
      return notifier
        .update(monitor.push({ ...sample, clusterId: undefined, members }), sample.mono)
        .map(formatNotification);
    });
    expect(lines).toEqual([[], [], [], [], [], ['raised firing critical repeated-failure a']]);
  });

  test('include the cause, endpoint and start time', () => {
    const { step } = startWatching(300, 5);
    step();
    const notifications = [step({ c: 'down' }), step({ c: 'down' }), step({ c: 'down' }), step({ c: 'down' })];
    const down = notifications.flat().find(({ alert }) => alert.check === 'member-down');
    expect(down).toMatchObject({
      occasion: 'raised',
      memberId: down?.alert.subject,
      endpoint: 'https://c:2379',
      cause: { cause: 'member-down', severity: 'critical' },
    });
    expect(down?.alert.raisedAt).toBeLessThan(down?.at ?? 0);
    const margin = notifications.flat().find(({ alert }) => alert.check === 'quorum-margin');
    expect(margin).toMatchObject({ alert: { subject: 'cluster' }, memberId: undefined });
  });

  test('are repeated once when the local log shows the reason', () => {
    const [monitor, notifier] = [createMonitor({ windowSeconds: 60 }), createNotifier(300)];
    const occasions = [0, 15, 30, 45, 60, 75, 90].flatMap((seconds) => {
      const view = monitor.push(sampleCluster(seconds, seconds > 0 ? { c: 'down' } : {}, { interval: 15 }));
      const causes = view.causes.map((cause) => (seconds >= 60 ? { ...cause, hasLocalReason: true } : cause));
      const alerts = notifier.update({ ...view, causes }, seconds * 1000);
      return alerts.flatMap(({ alert, occasion }) => (alert.check === 'member-down' ? `${seconds} ${occasion}` : []));
    });
    expect(occasions).toEqual(['30 raised', '60 repeated']);
  });

  test('are not sent for a short restart', () => {
    const { reported, notices } = startWatching(300, 2);
    reported();
    for (let sample = 0; sample < 5; sample += 1) {
      expect(reported({ c: 'down' })).toEqual([]);
      expect(notices.firing).toEqual([]);
    }
    for (let sample = 0; sample < 5; sample += 1) expect(reported()).toEqual([]);
  });

  test('are sent on the second missed sample at the default interval, not the first', () => {
    const { reported } = startWatching();
    reported();
    expect(reported({ c: 'down' })).toEqual([]);
    expect(reported({ c: 'down' })).toEqual([
      'raised firing critical member-down c',
      'raised firing warning quorum-margin cluster',
    ]);
  });

  test('are sent immediately on quorum loss', () => {
    const { reported } = startWatching(300, 1);
    reported();
    const alone = { a: { status: { leaderId: undefined, errors: ['etcdserver: no leader'] } } };
    const lines = reported({ ...alone, b: 'down', c: 'down' });
    expect(lines).toContain('raised firing critical quorum-lost cluster');
    expect(lines).toContain('raised firing critical member-down b');
  });

  test('are not sent for severity info', () => {
    const { step, notices } = startWatching();
    step();
    const restarted = {
      c: { page: makePage(15, { process_start_time_seconds: Date.UTC(2026, 10, 21, 14, 0, 5) / 1000 }) },
    };
    expect(step(restarted)).toEqual([]);
    expect(notices.firing).toEqual([]);
  });

  test('indicate whether the finding is currently measurable', () => {
    const { step, notices } = startWatching();
    const margin = () => notices.firing.find(({ alert }) => alert.check === 'quorum-margin');
    step();
    step({ c: 'down' });
    step({ c: 'down' });
    expect(margin()).toMatchObject({ isFindingGone: false });
    step({ a: 'down', b: 'down', c: 'down' });
    expect(margin()).toMatchObject({ isFindingGone: true });
    step({ c: 'down' });
    expect(margin()).toMatchObject({ isFindingGone: false });
  });

  test('are unaffected by wall clock jumps', () => {
    const { reported } = startWatching();
    const full = { c: { status: { errors: ['memberID:1 alarm:NOSPACE'] } } } as const;
    reported(full);
    for (const wallOff of [0, 7200, 7200, -7200, -7200, 0])
      expect(reported(full, { wallOff }).filter((line) => line.includes('alarm-nospace'))).toEqual([]);
  });

  test('fire and resolve by elapsed time, regardless of the wall clock', () => {
    const { reported } = startWatching(300, 2);
    const lagging = { c: { status: { raftIndex: -1000n } } };
    const lag = (scene: Scene, wallOff: number) =>
      reported(
        { ...scene, a: { clock: { offsetSeconds: -wallOff, errorSeconds: 0.5 } } },
        {
          wallOff,
        },
      ).filter((line) => line.includes('follower-lag'));
    lag({}, 0);
    // The condition must hold for five seconds. A one-hour jump of the wall clock, in either direction, has no effect.
    const raised = [0, 3600, 3600, -3600, -3600].map((wallOff) => lag(lagging, wallOff).length);
    expect(raised.slice(0, 3)).toEqual([0, 0, 0]);
    expect(raised.reduce((sum, lines) => sum + lines)).toBe(1);
    const cleared = [3600, 3600, -3600, -3600, -3600, -3600, -3600].flatMap((wallOff) => lag({}, wallOff));
    expect(cleared).toEqual(['cleared resolved warning follower-lag c']);
  });

  test('are sent when the alert worsens, but not when it improves', () => {
    const { reported } = startWatching(300, 15);
    const makeUsageScene = (ratio: number): Scene =>
      Object.fromEntries(
        ['a', 'b', 'c'].map((name) => [
          name,
          { status: { dbSizeBytes: ratio * 2147483648, dbInUseBytes: ratio * 2147483648 } },
        ]),
      );
    const of = (ratio: number) => reported(makeUsageScene(ratio)).filter((line) => /quota-used a/.test(line));
    for (let sample = 0; sample < 3; sample += 1) of(0.1);
    const lines = [...of(0.82), ...of(0.82), ...of(0.97), ...of(0.97), ...of(0.82), ...of(0.97)];
    expect(lines).toEqual(['raised firing warning quota-used a', 'worse firing critical quota-used a']);
  });

  test('treat a recurrence over 30 seconds after resolution as a new alert', () => {
    const { step } = startWatching(300, 15);
    const full = { c: { status: { errors: ['memberID:1 alarm:NOSPACE'] } } } as const;
    const occasions = (scene: Scene) =>
      step(scene).flatMap(({ occasion, alert }) => (alert.check === 'alarm-nospace' ? [occasion] : []));
    expect([...occasions({}), ...occasions(full), ...occasions({}), ...occasions(full), ...occasions({})]).toEqual([
      'raised',
      'cleared',
      'returned',
      'cleared',
    ]);
    for (let sample = 0; sample < 3; sample += 1) expect(occasions({})).toEqual([]);
    expect(occasions(full)).toEqual(['raised']);
  });

  test('are limited to repeats and one resolution while the alert flaps', () => {
    const { reported } = startWatching(300, 15);
    const full = { c: { status: { errors: ['memberID:1 alarm:NOSPACE'] } } } as const;
    const lines: string[] = [];
    for (let turn = 0; turn < 20; turn += 1) {
      lines.push(...reported(full));
      lines.push(...reported());
    }
    for (let sample = 0; sample < 25; sample += 1) lines.push(...reported());
    const nospace = lines.filter((line) => line.includes('alarm-nospace'));
    expect(nospace.filter((line) => line.startsWith('returned')).length).toBeLessThanOrEqual(4);
    expect(nospace.length).toBeLessThanOrEqual(14);
    expect(nospace.at(-1)).toBe('cleared resolved critical alarm-nospace cluster');
  });
});

test("the daemon's alert about itself also repeats, and resolves on the next sample", () => {
  const notices = createNotifier(60);
  const finding = {
    ...({
      check: 'stale',
      severity: 'critical',
      subjectType: 'cluster',
      subject: 'cluster',
      subjectName: 'etcdoc',
    } as const),
    ...{ text: 'no sample', remedy: '', source: '' },
  };
  const alert: Alert = { ...finding, key: 'own', raisedAt: 0, flaps: 0, finding };
  expect(notices.raiseSelfAlert(alert, 0, 0).map(formatNotification)).toEqual(['raised firing critical stale etcdoc']);
  expect(notices.raiseSelfAlert(alert, 30_000, 30_000)).toEqual([]);
  expect(notices.raiseSelfAlert(alert, 60_000, 60_000).map(formatNotification)).toEqual([
    'repeated firing critical stale etcdoc',
  ]);
  const monitor = createMonitor({ windowSeconds: 60 });
  const next = (seconds: number) => notices.update(monitor.push(sampleCluster(seconds)), seconds * 1000);
  expect(next(61).map(formatNotification)).toEqual(['cleared resolved critical stale etcdoc']);
  expect(next(62)).toEqual([]);
});

test('sends a heartbeat on the first sample and then at its own interval', () => {
  const clock = createHeartbeatClock(60);
  const monitor = createMonitor({ windowSeconds: 60 });
  const beats: number[] = [];
  for (let seconds = 0; seconds <= 180; seconds += 15) {
    const sample = sampleCluster(seconds, {}, { interval: 15 });
    const beat = clock.takeDue(monitor.push(sample), sample.mono, { status: 'healthy', firing: 0 });
    if (beat) beats.push(seconds);
    if (beat) expect(beat.summary).toContain('3/3 OK');
  }
  expect(beats).toEqual([0, 60, 120, 180]);
});
