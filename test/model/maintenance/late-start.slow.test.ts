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

function scheduleReboot(cordoned: number) {
  const back = cordoned + 20;
  const node: RebootSchedule['node'] = (second) => ({
    cordonedAt: toWallMs(cordoned),
    rebootedAt: second >= back ? toWallMs(back) : undefined,
  });
  return { cordoned, drained: cordoned + 4, down: cordoned + 10, back, uncordoned: back + 10, node };
}

const schedules = { b: scheduleReboot(10), c: scheduleReboot(100), a: scheduleReboot(190) };

test('whenever top starts, it is calm, and calls only the nodes done that it watched', async () => {
  const all = simulateReboots(350, schedules, { handsOver: 196 });
  const property = fc.property(fc.nat(113), fc.boolean(), (first, hasAllMetrics) => {
    const samples = all
      .map((sample) => removeMetrics(sample, ({ name }) => name === 'a' || hasAllMetrics))
      .slice(first);
    const unwatched = Object.entries(schedules).flatMap(([name, { uncordoned }]) =>
      uncordoned <= 2 * first ? name : [],
    );
    const screens = listScreens(samples);
    for (const screen of screens) {
      expect(screen).toMatch(/^(?:HEALTHY|MAINTENANCE) /);
      expect(screen).not.toMatch(/STOP|Check whether/);
      for (const name of unwatched) expect(screen).not.toMatch(new RegExp(`\\b${name}( and \\w)? (is|are) done|DONE`));
    }
    if (2 * first < schedules.b.down) expect(screens.join()).toContain('DONE Nothing is left to do');
    expect(screens.at(-1)).toMatch(/^HEALTHY .* undefined undefined$/);
  });
  await fc.assert(property, { numRuns: 20 });
});

test('the maintenance is not done while the members run different releases', () => {
  const samples = simulateReboots(226, schedules, { handsOver: 196 }).map((sample) => ({
    ...sample,
    members: sample.members.map((member) =>
      member.name === 'b' && member.status && sample.at >= toWallMs(schedules.b.back)
        ? { ...member, status: { ...member.status, version: '3.5.17' } }
        : member,
    ),
  }));
  expect(listScreens(samples).join()).not.toContain('DONE');
});

// Both recordings show one rolling reboot of cp-2, cp-1 and cp-3 under real kubelets, with RKE2's listen addresses.
test.each([
  ['after-own-reboot', 'MAINTENANCE cp-3 is done.'],
  ['laptop-reboots', 'DONE Nothing is left to do: all 3 nodes were rebooted'],
])('%s stays calm, and ends with what it has watched', async (name, end) => {
  const path = join(import.meta.dirname, `../../fixtures/recordings/maintenance/${name}.ndjson.gz`);
  const screens = listScreens(await Array.fromAsync(readSamples(path)));
  const start = screens.findIndex((screen) => screen.startsWith('MAINTENANCE'));
  expect(screens.slice(start).filter((screen) => !/^MAINTENANCE|^HEALTHY/.test(screen))).toEqual([]);
  expect(screens.at(-1)).toContain(end);
});
