import { expect, test } from 'vitest';
import { sampleCluster } from '../../lab/samples/samples.ts';
import { createIntervalPicker } from '../../src/daemon/poll-interval.ts';
import { createMonitor } from '../../src/model/monitor.ts';

const leaderless = { status: { leaderId: undefined }, page: false } as const;

test.each([
  ['a healthy cluster', {}, 15],
  ['a follower that is down', { c: 'down' }, 15],
  ['the election after the exit of the leader', { a: 'down', b: leaderless, c: leaderless }, 15],
  ['a majority that is down', { a: 'down', b: 'down', c: leaderless }, 5],
  ['members that elect no leader', { a: leaderless, b: leaderless, c: leaderless }, 5],
] as const)('the interval for %s', (_, scene, expected) => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const pickInterval = createIntervalPicker();
  monitor.push(sampleCluster(0));
  const view = monitor.push(sampleCluster(15, scene));
  expect(pickInterval(view, 0, 15)).toBe(expected);
  expect(pickInterval(view, 1000, 2)).toBe(2);
  expect(pickInterval(view, 60_000, 15)).toBe(15);
});
