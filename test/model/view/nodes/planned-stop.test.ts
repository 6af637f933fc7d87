import { expect, test } from 'vitest';
import { sampleCluster, startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import { createNotifier } from '../../../../src/model/alerts/notifier.ts';
import { getDrain } from '../../../../src/model/maintenance/can-drain.ts';
import { toBlockedSignal } from '../../../../src/model/maintenance/signal.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import type { MaintenanceLock } from '../../../../src/model/sample/lock-sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';

type Scene = {
  readonly lockedAt?: number;
  readonly releasedAt?: number;
  readonly lock?: Partial<MaintenanceLock>;
  readonly isOtherDown?: boolean;
};

/** The member c stops at second 60, on a host that stays up. Returns the second at which `member-down` fires for it. */
function watchStop(last: number, { lockedAt = 30, releasedAt = Infinity, lock, isOtherDown }: Scene = {}) {
  const [monitor, notifier] = [createMonitor({ windowSeconds: 60 }), createNotifier(3600)];
  const since = startTimeMs + lockedAt * 1000;
  const reservation = {
    action: 'drain-ready',
    by: 'c',
    since,
    memberId: toMemberId('c'),
    phase: 'prepared',
    ...lock,
  } as const;
  let firedAt: number | undefined;
  for (let seconds = 0; seconds <= last; seconds += 15) {
    const members = seconds < 60 ? {} : ({ c: 'down', ...(isOtherDown && { b: 'down' }) } as const);
    const sample = sampleCluster(seconds, members, { interval: 15 });
    const view = monitor.push(seconds >= lockedAt && seconds < releasedAt ? { ...sample, reservation } : sample);
    const alerts = notifier.update(view, sample.mono);
    if (alerts.some(({ alert }) => alert.key === `member-down ${toMemberId('c')}`)) firedAt ??= seconds;
  }
  const view = monitor.latest ?? expect.fail();
  return { firedAt, firing: notifier.firing, view, diagnosis: getDiagnosis(view) };
}

test('a member that stops while it holds the maintenance lock raises no alert', () => {
  const { firing, firedAt, diagnosis } = watchStop(210);
  expect([firing, firedAt]).toEqual([[], undefined]);
  expect([diagnosis.headline, diagnosis.goOn?.word]).toEqual(['c has been down as planned for 2m30s.', 'WAIT']);
});

test('a planned stop has one row in Events', () => {
  const { timeline = [] } = watchStop(210).view;
  expect(timeline.filter(({ kind }) => kind === 'incident').map(({ short }) => short)).toEqual(['c down']);
});

test('a run that holds the lock is a reason to wait, not a problem', () => {
  const { view } = watchStop(45, { lock: { phase: 'running' } });
  const signal = toBlockedSignal(view, getDrain(view, view.members[1] ?? expect.fail()));
  expect(signal).toMatchObject({ answer: 'wait', text: expect.stringContaining('is running on host c') });
});

test.each<[string, Scene, number]>([
  ['its host has been up for three minutes', {}, 240],
  ['the lock is released', { releasedAt: 120 }, 120],
  ['it was down before the lock was taken', { lockedAt: 68 }, 75],
  ['another member holds the lock', { lock: { memberId: toMemberId('b') } }, 75],
  ['drain-ready has not answered yet', { lock: { phase: 'running' } }, 75],
  ['another voter is down too', { isOtherDown: true }, 60],
])('it raises an alert if %s', (_, scene, seconds) => {
  expect(watchStop(300, scene).firedAt).toBe(seconds);
});
