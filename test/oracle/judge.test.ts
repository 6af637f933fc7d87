import { join } from 'node:path';
import { expect, test } from 'vitest';
import { judgeRun, listMistakes } from './judge.ts';

// recorded-runs.slow.test.ts judges all stored runs.
test('the first two lines are true throughout a recorded run', async () => {
  const { samples, errors } = await judgeRun(join(import.meta.dirname, '../fixtures/oracle/three-hosts'));
  expect(errors).toEqual([]);
  expect(samples).toBeGreaterThan(500);
});

const fault = {
  kind: 'freeze',
  members: ['cp-2'],
  leader: 'cp-1',
  startedAt: 0,
  removedAt: 40_000,
  recoveredAt: 40_000,
} as const;
const truth = { faults: [fault], acknowledgedAt: Array.from({ length: 80 }, (_, second) => second * 1000) };
const screen = { badge: 'AT RISK', headline: 'cp-2 is frozen.', effect: 'Writes work.', allowsDrain: false };
const scene = { ...screen, at: 20_000, openedAt: 0, truth, faults: [fault], fault, isFaultMeasurable: true };

test.each([
  ['claims service without a write', { truth: { ...truth, acknowledgedAt: [] } }],
  ['reports an outage while writes work', { badge: 'NO WRITES' }],
  ['reports a fault that is over', { at: 60_000 }],
  ['misses the fault', { badge: 'HEALTHY' }],
  ['allows a drain during the fault', { allowsDrain: true }],
  ['allows a drain below a problem', { at: 45_000, allowsDrain: true }],
  ['blames another member', { headline: 'cp-3 restarted and is back.' }],
  ['names the wrong cause', { headline: 'cp-2 has a slow disk.' }],
  ['hides a planned reboot', { fault: { ...fault, kind: 'planned-reboot' as const, uncordonedAt: 50_000 } }],
  ['sends the first step to the wrong member', { steps: ['on cp-1: dmesg'] }],
  ['advises a disruption without proof', { isGuess: true, steps: ['Restart etcd on cp-2'] }],
])('the judge finds a screen that %s', (mistake, change) => {
  expect(listMistakes(scene)).toEqual([]);
  expect(listMistakes({ ...scene, ...change }).join()).toContain(mistake);
});
