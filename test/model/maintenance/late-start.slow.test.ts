import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { removeMetrics } from '../../../lab/oracle/reduce-evidence.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { type RebootSchedule, simulateReboots, toWallMs } from './rolling-reboot.ts';

function listScreens(samples: readonly ClusterSample[]) {
  const monitor = createMonitor({ windowSeconds: 60, waitsForAlerts: true });
  return samples.map((sample) => {
    const { badge, headline, goOn } = getDiagnosis(monitor.push(sample));
    return `${badge.label} ${headline} ${goOn?.word} ${goOn?.text}`;
  });
}

function scheduleReboot(cordoned: number, hasEvent = true) {
  const back = cordoned + 20;
  const node: RebootSchedule['node'] = (second) => ({
    cordonedAt: toWallMs(cordoned),
    rebootedAt: hasEvent && second >= back ? toWallMs(back) : undefined,
  });
  return { cordoned, drained: cordoned + 4, down: cordoned + 10, back, uncordoned: back + 10, node };
}

test('whenever top starts and loses its tunnels, it offers no finished node and ends after the last one', async () => {
  const schedules = { b: scheduleReboot(10), c: scheduleReboot(100), a: scheduleReboot(190) };
  const all = simulateReboots(226, schedules, { handsOver: 196 });
  const anyIndex = fc.nat(all.length - 1);
  const property = fc.property(anyIndex, anyIndex, (first, lostAt) => {
    const samples = all
      .map((sample, index) => removeMetrics(sample, ({ name }) => name === 'a' || index < lostAt))
      .slice(first);
    for (const [index, screen] of listScreens(samples).entries()) {
      const at = samples[index]?.at ?? 0;
      for (const [name, { down }] of Object.entries(schedules))
        if (at >= toWallMs(down)) expect(screen).not.toMatch(new RegExp(`GO .*\\b(${name} is next|[Rr]eboot ${name})`));
      expect(screen.includes('all 3 nodes were rebooted'), screen).toBe(at >= toWallMs(schedules.a.uncordoned));
    }
  });
  await fc.assert(property, { numRuns: 20 });
});

const withEvent = scheduleReboot(5000);
const withoutEvent = scheduleReboot(5000, false);

test.each([
  [
    'started in turn',
    { a: { back: 4000 }, b: { back: 4500 }, c: withoutEvent },
    'DONE Nothing is left to do: etcd restarted on all 3 nodes',
  ],
  ['started together', { a: { back: 4490 }, b: { back: 4500 }, c: withoutEvent }, 'WAIT Check whether a is done'],
  [
    'started without a reboot event',
    { a: { back: 4000 }, b: { back: 4500 }, c: withEvent },
    'WAIT Check whether a is done',
  ],
  ['started long ago', { a: { back: 100 }, b: { back: 600 }, c: withEvent }, '1 of 3 nodes is done. GO a is next'],
])('after the reboot of its own node, if the other members %s', (_, schedules, expected) => {
  const samples = simulateReboots(5090, schedules, { first: 5014 });
  expect(listScreens(samples).at(-1)).toContain(expected);
});

test('a reboot half an hour before the first cordon is neither counted nor offered again', () => {
  const schedules = { b: scheduleReboot(3200), a: scheduleReboot(5000), c: scheduleReboot(5100) };
  const last = listScreens(simulateReboots(5190, schedules, { first: 4990 })).at(-1);
  expect(last).toContain('At least 2 of 3 nodes are done. WAIT Check whether b is done: it was rebooted at');
});

test('a maintenance that follows unwatched reboots starts from zero, and names them', () => {
  const earlier = { a: scheduleReboot(700), b: scheduleReboot(800), c: scheduleReboot(900) };
  const screens = listScreens([
    ...simulateReboots(1008, earlier, { first: 1000 }),
    ...simulateReboots(1100, { ...earlier, a: scheduleReboot(1010) }, { first: 1010 }),
  ]);
  expect(screens[0]).toContain('DONE Nothing is left to do: all 3 nodes were rebooted');
  expect(screens.at(-1)).toBe(
    'MAINTENANCE At least 1 of 3 nodes is done. WAIT Check whether c is done: it was rebooted at 14:15:20.',
  );
});

// Both recordings show one rolling reboot of cp-2, cp-1 and cp-3 under real kubelets, with RKE2's listen addresses.
test.each(['after-own-reboot', 'laptop-reboots'])('%s stays in MAINTENANCE until all nodes are done', async (name) => {
  const path = join(import.meta.dirname, `../../fixtures/kubernetes/${name}.ndjson.gz`);
  const screens = listScreens(await Array.fromAsync(readSamples(path)));
  const start = screens.findIndex((screen) => screen.startsWith('MAINTENANCE'));
  expect(screens.slice(start).filter((screen) => !/^MAINTENANCE|^HEALTHY All/.test(screen))).toEqual([]);
  const afterSecondReboot = screens.slice(screens.findLastIndex((screen) => screen.includes('cp-1 is rebooting')) + 1);
  expect(afterSecondReboot.filter((screen) => /reboot cp-[12]|cp-[12] is next/i.test(screen))).toEqual([]);
  expect(screens.at(-1)).toContain('DONE Nothing is left to do: all 3 nodes were rebooted');
});
