import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster } from '../../lab/samples/samples.ts';
import { sampleFeed } from '../../src/loop/measure.ts';
import { assessDrains } from '../../src/model/maintenance/can-drain.ts';
import { assessCluster, needsMoreSamples } from '../../src/model/summary/verdict.ts';

/** A feed of three members whose sample timestamps are `interval` seconds apart. */
const createFeed = (interval: number, plan: (seconds: number) => Readonly<Record<string, MemberPlan>>) => async () => ({
  source: (async function* () {
    for (let seconds = 0; ; seconds += interval) yield sampleCluster(seconds, plan(seconds), { interval });
  })(),
  setInterval: (seconds: number) => {
    interval = seconds;
  },
  sampleNow: () => {},
  close: () => {},
});

test('observes members with unknown uptime for a minute before one is safe to stop', async () => {
  const member = { page: false } as const;
  const openFeed = () => createFeed(5, () => ({ a: member, b: member, c: member }));
  const samples: number[] = [];
  const options = { windowSeconds: 5, samples: 2, timeoutMs: 30_000, onSample: (count: number) => samples.push(count) };
  const short = await sampleFeed(openFeed(), options);
  expect([samples.length, short && assessDrains(short).map(({ answer }) => answer)]).toEqual([
    2,
    ['wait', 'wait', 'wait'],
  ]);
  const long = await sampleFeed(openFeed(), {
    ...options,
    extension: { isNeeded: (view) => assessDrains(view).some(({ answer }) => answer === 'wait'), maxMs: 30_000 },
  });
  expect([samples.length - 2, long && assessDrains(long).map(({ answer }) => answer)]).toEqual([
    13,
    ['after', 'yes', 'yes'],
  ]);
});

test('a requested wait goes on if the second sample arrives after the time limit', async () => {
  const open = async () => ({
    ...(await createFeed(5, () => ({}))()),
    source: (async function* () {
      yield sampleCluster(0);
      await sleep(50);
      yield sampleCluster(5);
    })(),
  });
  const extension = { isNeeded: () => false, maxMs: 600_000, isRequested: true };
  const view = await sampleFeed(open, { windowSeconds: 5, samples: 2, timeoutMs: 10, extension });
  expect(view?.at).toBe(sampleCluster(5).at);
});

test('reports a first sample that arrives after the time limit', async () => {
  const open = async () => ({
    ...(await createFeed(5, () => ({}))()),
    source: (async function* () {
      await sleep(150);
      yield sampleCluster(0);
      await new Promise(() => undefined);
    })(),
  });
  expect((await sampleFeed(open, { windowSeconds: 5, samples: 2, timeoutMs: 100 }))?.members).toHaveLength(3);
});

describe('a voter that sees no leader while others have one', () => {
  const makeLeaderless = (seconds: number) => ({ c: { status: { leaderId: undefined }, page: makePage(seconds) } });
  const runCheck = async (windowSeconds: number, plan: Parameters<typeof createFeed>[1]) => {
    let samples = 0;
    const view = await sampleFeed(createFeed(windowSeconds, plan), {
      windowSeconds,
      samples: 2,
      timeoutMs: 30_000,
      extension: { isNeeded: needsMoreSamples, maxMs: 30_000, intervalSeconds: 1 },
      onSample: (count) => {
        samples = count;
      },
    });
    return { samples, exitCode: assessCluster(view).exitCode, causes: view?.causes.map(({ cause }) => cause) };
  };
  test.each([
    [0.5, 6],
    [1, 5],
    [3, 3],
    [5, 2],
  ])('is critical with a window of %s s too, after %s samples', async (windowSeconds, samples) => {
    expect(await runCheck(windowSeconds, makeLeaderless)).toEqual({ samples, exitCode: 1, causes: ['partition'] });
  });
  test('is treated as an election and no longer watched once it sees a leader', async () => {
    const planBriefLeaderLoss = (seconds: number): Readonly<Record<string, MemberPlan>> =>
      seconds < 3 ? makeLeaderless(seconds) : {};
    expect(await runCheck(1, planBriefLeaderLoss)).toEqual({ samples: 4, exitCode: 0, causes: [] });
  });
  test('causes no extra sample if there is no such voter', async () => {
    expect(await runCheck(1, () => ({}))).toEqual({ samples: 2, exitCode: 0, causes: [] });
  });
});
