import { describe, expect, test } from 'vitest';
import { type MemberPlan, makeHostSample } from '../../../../lab/samples/samples.ts';
import { expectOnlyCause, makeRttPage, makeView, type OnlyCauseCase, simulateSamples, simulateView } from '../views.ts';

test.each<OnlyCauseCase>([
  [
    'slow links of one member',
    70,
    (at) => ({
      a: { page: makeRttPage(at, ['c'], 0.2048) },
      b: { page: makeRttPage(at, ['c'], 0.2048) },
      c: { page: makeRttPage(at, ['a', 'b'], 0.2048) },
    }),
    'slow-network c high',
  ],
  [
    'a slow link between two members',
    70,
    (at) => ({
      a: { page: makeRttPage(at, ['c'], 0.2048) },
      b: { page: makeRttPage(at, [], 0.2048) },
      c: { page: makeRttPage(at, ['a'], 0.2048) },
    }),
    'slow-network cluster high',
  ],
])('the only serious cause of %s', (_, seconds, plans, wanted) =>
  expectOnlyCause(simulateView(seconds, plans), wanted),
);

describe('packet loss', () => {
  const isSuspected = (seconds: number, getRtt: (at: number) => number, isOnMember = true) =>
    simulateView(seconds, (at) => ({
      a: isOnMember ? { host: makeHostSample(at) } : {},
      c: { status: { rttSeconds: getRtt(at) } },
    })).causes.some(({ cause }) => cause === 'slow-network');
  const lossy = (at: number) => (at < 40 && at % 6 === 2 ? 0.21 : 0.002);

  test('is suspected until the retransmissions stop', () => {
    expect([8, 40, 52].map((seconds) => isSuspected(seconds, lossy))).toEqual([false, true, false]);
  });

  function listHeadlines(
    seconds: number,
    getRetransmitted: (at: number) => number,
    plan = (_: number): MemberPlan => ({}),
  ) {
    const samples = simulateSamples(seconds, (at) => ({ a: { host: makeHostSample(at) }, c: plan(at) }));
    const measured = samples.map((sample, index) => {
      const tcp = { sent: 20, retransmitted: getRetransmitted(2 * index) };
      return { ...sample, members: sample.members.map((one) => (one.name === 'c' ? { ...one, tcp } : one)) };
    });
    return makeView(measured).causes.map(({ headline }) => headline);
  }
  const certain = ['The network between a and c loses packets.'];

  test('is certain while the kernel keeps retransmitting', () => {
    const getRetransmitted = (at: number) => (at >= 10 && at <= 20 ? 4 : 0);
    expect([12, 14, 32].map((seconds) => listHeadlines(seconds, getRetransmitted))).toEqual([[], certain, []]);
  });

  test('withdraws the guess that a slow member is starved', () => {
    const getRtt = (at: number) => [0.03, 0.34, 0.73, 0.54][(at / 2) % 4] ?? 0;
    const plan = (at: number): MemberPlan => ({ status: { rttSeconds: getRtt(at) }, page: false, error: 'timeout' });
    expect(listHeadlines(40, () => 0, plan)).toEqual(['c responds slowly.']);
    expect(listHeadlines(40, () => 4, plan)).toEqual(certain);
  });

  test('is ruled out if the kernel retransmits little or nothing', () => {
    const plan = (at: number) => ({ status: { rttSeconds: lossy(at) } });
    expect(listHeadlines(40, () => 0, plan)).toEqual([]);
    expect(listHeadlines(40, (at) => Number(at % 8 === 0))).toEqual([]);
  });

  test('is not suspected for a distant member, for other delays, or from a laptop', () => {
    expect(isSuspected(40, () => 0.21)).toBe(false);
    expect(isSuspected(40, (at) => (at * 0.0537) % 0.7)).toBe(false);
    expect(isSuspected(40, lossy, false)).toBe(false);
  });
});
