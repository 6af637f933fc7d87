import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';

const makeFsyncPlan = (seconds: number, slow: number): MemberPlan => ({
  page: makePage(seconds, {
    etcd_disk_wal_fsync_duration_seconds: { 0.008: (seconds - slow) * 50, 0.016: 0, 0.032: slow * 50, Infinity: 0 },
  }),
});
const makeLaggingMember = (behind: bigint, seconds = 0): MemberPlan => ({
  status: { raftIndex: 1000n - behind + BigInt(seconds) },
});
const toMs = (seconds: number) => startTimeMs + seconds * 1000;

describe('an alert', () => {
  test('tracks min and max while active, and stays listed once resolved', () => {
    const monitor = createMonitor({ windowSeconds: 2 });
    for (const [i, backlog] of [0, 600, 800, 1000, 0, 0, 0, 0, 0, 0, 0].entries())
      monitor.push(sampleCluster(i * 2, { c: { status: { appliedIndex: BigInt(1000 + i * 2 - backlog) } } }));
    const during = monitor.viewAt(3)?.alerts;
    expect(during).toMatchObject([
      { check: 'apply-backlog', subjectName: 'c', raisedAt: toMs(2), min: 600, max: 1000, flaps: 0 },
    ]);
    expect(during?.[0]?.clearedAt ?? during?.[0]?.absentSince).toBeUndefined();
    const [ending] = monitor.viewAt(5)?.alerts ?? [];
    expect([ending?.clearedAt, ending?.absentSince]).toEqual([undefined, toMs(8)]);
    expect(monitor.viewAt(0)?.alerts).toEqual([]);
    expect(monitor.latest?.alerts).toMatchObject([{ clearedAt: toMs(8), min: 600, max: 1000 }]);
    expect(monitor.latest?.events.map(({ kind, text }) => `${kind} ${text}`)).toEqual([
      'OK apply backlog is back to normal after at least 6s (max 1k)',
      'WARN apply backlog 600 > 500',
      'INFO etcdoc started: 3 members, interval 2s',
    ]);
  });

  test('fires only after its hold time', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const alerts = [0, 2, 4, 6].map(
      (seconds) =>
        monitor.push(
          sampleCluster(seconds, {
            c: makeLaggingMember(2000n, seconds),
            a: makeLaggingMember(0n, seconds),
            b: makeLaggingMember(0n, seconds),
          }),
        ).alerts.length,
    );
    expect(alerts).toEqual([0, 0, 0, 1]);
    expect(monitor.latest?.alerts[0]?.raisedAt).toBe(toMs(0));
    const brief = createMonitor({ windowSeconds: 60 });
    for (const [i, behind] of [0n, 2000n, 2000n, 0n, 2000n, 2000n, 0n].entries())
      brief.push(sampleCluster(i * 2, { c: makeLaggingMember(behind) }));
    expect(brief.latest?.alerts).toEqual([]);
  });

  test('on a percentile waits out the window in the daemon, unless it is critical', () => {
    const pages = (slowIn: readonly number[], bound: string) => {
      const counts = { '0.008': 0, [bound]: 0 };
      return Array.from({ length: 15 }, (_, i) => {
        counts[slowIn.includes(i) ? bound : '0.008'] = (counts[slowIn.includes(i) ? bound : '0.008'] ?? 0) + 12;
        const page = makePage(i * 15, { etcd_disk_wal_fsync_duration_seconds: { ...counts, Infinity: 0 } });
        return sampleCluster(i * 15, { c: { page } }, { interval: 15 });
      });
    };
    const measureAlerts = (slowIn: readonly number[], bound = '0.032') => {
      const [screen, daemon] = [undefined, 'outlast-window' as const].map((delay) => {
        const monitor = createMonitor({ windowSeconds: 60, alertDelay: delay });
        const seen = pages(slowIn, bound).map(
          (sample) => monitor.push(sample).alerts.filter(({ clearedAt }) => clearedAt === undefined).length,
        );
        return { first: seen.indexOf(1) * 15, forSeconds: monitor.latest?.alerts[0]?.forSeconds };
      });
      return { screen, daemon };
    };
    // A short burst raises an alert on the screen, but not in the daemon.
    for (const bursts of [[3], [3, 6, 9]]) {
      expect(measureAlerts(bursts)).toEqual({
        screen: { first: 45, forSeconds: 0 },
        daemon: { first: -15, forSeconds: undefined },
      });
    }
    expect(measureAlerts([3, 4, 5, 6, 7, 8, 9])).toEqual({
      screen: { first: 45, forSeconds: 0 },
      daemon: { first: 120, forSeconds: 75 },
    });
    expect(measureAlerts([3], '1.024').daemon).toEqual({ first: 45, forSeconds: 0 });
  });

  test('includes the values from before it was raised in min and max', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    for (const [i, behind] of [2000n, 1200n, 1600n, 3000n, 3000n].entries())
      monitor.push(sampleCluster(i * 2, { c: makeLaggingMember(behind, i * 2) }));
    expect(monitor.latest?.alerts).toMatchObject([{ check: 'follower-lag', min: 1200, max: 3000 }]);
  });

  test('is reused if it recurs soon, and is new if it recurs later', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const down = new Set([2, 6, 20, 100]);
    for (let seconds = 0; seconds <= 104; seconds += 2)
      monitor.push(sampleCluster(seconds, down.has(seconds) ? { c: 'down' } : {}));
    const alerts = monitor.latest?.alerts.filter(({ check }) => check === 'member-down');
    expect(alerts).toMatchObject([
      { raisedAt: toMs(100), clearedAt: toMs(102), flaps: 0 },
      { raisedAt: toMs(2), clearedAt: toMs(22), flaps: 2 },
    ]);
  });

  test('that flaps has the range of all occurrences, and logs the first few', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const backlog = (seconds: number) => (seconds % 24 < 4 ? 600 + seconds : 0);
    for (let seconds = 0; seconds < 240; seconds += 2)
      monitor.push(
        sampleCluster(seconds, { c: { status: { appliedIndex: BigInt(1000 + seconds - backlog(seconds)) } } }),
      );
    const alert = monitor.latest?.alerts[0];
    expect(monitor.latest?.alerts).toHaveLength(1);
    expect(alert).toMatchObject({ flaps: 9, min: 600, max: 818, raisedAt: toMs(0), clearedAt: toMs(220) });
    expect(monitor.latest?.events.filter(({ alertKey }) => alertKey === alert?.key)).toHaveLength(8);
  });

  test('keeps its worst severity, and has a log line when it gets worse', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const other = { status: { raftIndex: 5001n, appliedIndex: 5001n } };
    const others = { a: other, b: other };
    for (const [i, applied] of [4400n, 0n, 4400n].entries())
      monitor.push(sampleCluster(i * 2, { c: { status: { raftIndex: 5001n, appliedIndex: applied } }, ...others }));
    expect(monitor.latest?.alerts).toMatchObject([{ severity: 'critical', finding: { severity: 'warning' } }]);
    expect(monitor.latest?.events.map(({ kind }) => kind)).toEqual(['CRIT', 'WARN', 'INFO']);
  });

  test('does not resolve when its member stops responding', () => {
    const monitor = createMonitor({ windowSeconds: 4 });
    for (let i = 0; i < 4; i++) monitor.push(sampleCluster(i * 2, { c: makeFsyncPlan(i * 2, i * 2) }));
    for (let i = 4; i < 20; i++) monitor.push(sampleCluster(i * 2, { c: 'down' }));
    const alert = () => monitor.latest?.alerts.find(({ check }) => check === 'wal-fsync-p99');
    expect(alert()).toMatchObject({ subject: toMemberId('c') });
    expect(alert()?.clearedAt).toBeUndefined();
    for (let i = 20; i < 40; i++) monitor.push(sampleCluster(i * 2, { c: makeFsyncPlan(i * 2, 6) }));
    expect(alert()?.clearedAt).toBeDefined();
  });

  test('resolves when its member is removed, but not when all members stop responding', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const getClearedAt = () =>
      monitor.latest?.alerts.find(({ check, subject }) => check === 'member-down' && subject === toMemberId('c'))
        ?.clearedAt;
    monitor.push(sampleCluster(0, { c: 'down', a: { status: { errors: ['memberID:5 alarm:NOSPACE '] } } }));
    monitor.push(sampleCluster(2, { a: 'down', b: 'down', c: 'down' }));
    expect(monitor.latest?.alerts.find(({ check }) => check === 'alarm-nospace')?.clearedAt).toBeUndefined();
    monitor.push(sampleCluster(4, { c: 'gone' }));
    expect(getClearedAt()).toBe(toMs(4));
  });

  test('lists are bounded', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    for (let i = 0; i < 400; i++) monitor.push(sampleCluster(i * 40, i % 2 ? { c: 'down' } : {}, { interval: 40 }));
    expect(monitor.latest?.alerts.length).toBeLessThanOrEqual(110);
    expect(monitor.latest?.events.length).toBeLessThanOrEqual(1000);
  });

  test('lists active alerts by severity, then resolved ones newest first', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    monitor.push(sampleCluster(0, { b: 'down' }));
    monitor.push(sampleCluster(2));
    monitor.push(sampleCluster(4, { c: { status: { appliedIndex: 400n } } }));
    monitor.push(sampleCluster(6, { a: 'down', c: { status: { appliedIndex: 400n } } }));
    const order = monitor.latest?.alerts.map(
      ({ check, subjectName, clearedAt }) => `${check} ${subjectName}${clearedAt ? ' ended' : ''}`,
    );
    expect(order?.[0]).toBe('member-down a');
    expect(order?.filter((line) => line.endsWith(' ended'))).toEqual(['member-down b ended']);
    expect(order?.at(-1)).toBe('member-down b ended');
  });
});
