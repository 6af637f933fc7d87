import { expect, test } from 'vitest';
import { causeCases, planFollower, planLeader } from '../cases/cases.ts';
import { makeView, simulateView } from '../views.ts';

test('stalled replication reports lost traffic only if traffic is lost', () => {
  const [lost, arrived] = causeCases['entries-not-stored'].slice(0, 2).map((samples) => makeView(samples).causes[0]);
  expect(lost?.evidence.join()).toMatch(/, but only \S+ arrive/);
  expect(arrived?.evidence.join()).toMatch(/, and \S+ arrive/);
});

test('lost entries are blamed on the MTU only once a retransmission should have got through', () => {
  const getHeadline = (seconds: number) =>
    simulateView(seconds, (at) => {
      const stored = Math.min(at, 20);
      const c = planFollower(at, stored, at === 0 ? 1 : (stored + (at - stored) / 20) / at);
      return { a: planLeader(at, at), b: planFollower(at, at), c };
    }).causes[0]?.headline;
  expect(getHeadline(28)).toMatch(/packets from the leader are lost/);
  expect(getHeadline(36)).toMatch(/MTU/);
});

test('a link that was just restored is not blamed on the MTU', () => {
  const { causes } = simulateView(60, (at) => {
    const received = at < 60 ? Math.min(at, 20) : 20.1;
    return {
      a: planLeader(at, at),
      b: planFollower(at, at),
      c: planFollower(at, Math.min(at, 20), received / (at || 1)),
    };
  });
  expect(causes[0]?.headline).toMatch(/packets from the leader are lost/);
});
