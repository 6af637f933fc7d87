import { expect, test } from 'vitest';
import { listMistakes } from '../../lab/oracle/judge.ts';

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

const makeClientLog = (ms: number | null, lastEventAt = Number.POSITIVE_INFINITY) => {
  const times = Array.from({ length: 300 }, (_, second) => second * 1000);
  return { reads: times.map((at) => [at, ms] as const), eventsAt: times.filter((at) => at <= lastEventAt) };
};

test.each([
  ['calls a member ok while its clients wait', makeClientLog(null), { okMembers: ['cp-2'] }],
  ['misses clients that wait', makeClientLog(1500), { badge: 'HEALTHY' }],
  ['allows a drain that needs a member whose clients wait', makeClientLog(null), { drainable: ['cp-1'] }],
  [
    'says that clients wait while they are served',
    makeClientLog(5),
    { headline: 'cp-2 is slow, so its clients wait.' },
  ],
  ['misses watches that get no events', makeClientLog(5, 10_000), { slowWatches: { 'cp-2': false } }],
])('the judge finds a screen that %s', (mistake, log, change) => {
  const acknowledgedAt = log.reads.map(([at]) => at);
  const clients = { 'cp-1': makeClientLog(5), 'cp-2': log, 'cp-3': makeClientLog(5) };
  const calm = { ...scene, badge: 'DEGRADED', at: 250_000, truth: { ...truth, acknowledgedAt, clients } };
  expect(listMistakes(calm)).toEqual([]);
  expect(listMistakes({ ...calm, ...change }).join()).toContain(mistake);
});
