import { expect, test } from 'vitest';
import { makePage } from '../../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { listUnconfirmed } from '../../../../src/model/summary/unconfirmed.ts';
import { simulateView } from '../../causes/views.ts';

const simulateWatchers = (seconds: number, countSlow: (at: number) => number, options = {}) =>
  simulateView(
    seconds,
    (at) => ({
      c: {
        page: makePage(at, {
          etcd_debugging_mvcc_slow_watcher_total: countSlow(at),
          etcd_debugging_mvcc_watcher_total: 40,
        }),
      },
    }),
    undefined,
    { waitsForAlerts: true, ...options },
  );

test('one watcher that stays behind for a minute raises an alert at once', () => {
  const view = simulateWatchers(80, (at) => Number(at >= 20));
  expect(view.alerts.map(({ key }) => key)).toEqual([expect.stringMatching(/^slow-watchers /)]);
  expect(getDiagnosis(view)).toMatchObject({
    badge: { label: 'DEGRADED' },
    headline: 'c: watches have been behind for 1m00s (1 of 40 now).',
    why: ['either a client has stopped reading its events, or etcd is not sending them'],
  });
});

test.each([
  ['for less than a minute', (at: number) => Number(at >= 30), {}],
  ['now and then', (at: number) => at % 10, {}],
  ['below a threshold from the config', () => 1, { thresholds: { checks: { 'slow-watchers': { warning: 500 } } } }],
])('watchers that are behind %s are no finding', (_, countSlow, options) => {
  expect(simulateWatchers(80, countSlow, options).findings).toEqual([]);
});

test('a short check says that it could not judge them', () => {
  expect(listUnconfirmed(simulateWatchers(4, () => 1))).toEqual([
    { check: 'slow-watchers', text: 'watches on c are behind', windowSeconds: 65 },
  ]);
  expect(listUnconfirmed(simulateWatchers(4, () => 0))).toEqual([]);
});
