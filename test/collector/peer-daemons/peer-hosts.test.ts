import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { makeHostSample, makeMember } from '../../../lab/samples/samples.ts';
import { openMemberPage } from '../../../src/collector/peer-daemons/member-page.ts';
import { createPeerHosts } from '../../../src/collector/peer-daemons/peer-daemons.ts';
import type { MemberSample } from '../../../src/model/sample/sample.ts';
import { makeDaemonSample, memberId } from './member-pages.ts';

beforeEach(() => vi.useFakeTimers({ toFake: ['performance', 'Date'] }));
afterEach(() => vi.useRealTimers());

const url = 'http://10.0.0.11:8080/member';
const { status } = makeMember('a', {}, 0);

/** Fakes an in-process peer daemon. `hostOf` takes a sample of its member. */
function createPeerDaemon() {
  const page = openMemberPage();
  const state = { asked: 0, hangs: false };
  const add = createPeerHosts({
    listUrls: () => [url],
    pages: {
      drop: () => undefined,
      read: async () => {
        state.asked += 1;
        if (state.hangs) await new Promise(() => {});
        return { body: Buffer.from(page.text() ?? ''), seconds: 0, mono: performance.now() };
      },
    },
  });
  return {
    state,
    add,
    samples: (change: Partial<MemberSample>) => {
      vi.advanceTimersByTime(15_000);
      page.update(makeDaemonSample(performance.now() - 5, change), memberId);
    },
    hostOf: async (change: Partial<MemberSample> = {}) => {
      const sample = makeDaemonSample(0, { status, ...change });
      return (await add({ ...sample, members: sample.members.slice(0, 1) })).members[0]?.host;
    },
  };
}

test('fetches host stats once per daemon sample', async () => {
  const { samples, hostOf, state } = createPeerDaemon();
  samples({ host: makeHostSample(0) });
  samples({ host: makeHostSample(15) });
  expect(await hostOf()).toEqual({ ...makeHostSample(0), from: url });
  expect([await hostOf(), await hostOf()]).toEqual(Array(2).fill({ ...makeHostSample(15), from: url }));
  expect(state.asked).toBe(1);
  vi.advanceTimersByTime(50_000);
  expect(await hostOf()).toBeUndefined();
});

test('skips a daemon without local host stats for five minutes', async () => {
  const { samples, hostOf, state } = createPeerDaemon();
  samples({ host: { ...makeHostSample(0), from: 'http://10.0.0.12:8080/member' } });
  expect(await hostOf()).toBeUndefined();
  vi.advanceTimersByTime(270_000);
  samples({ host: makeHostSample(0) });
  expect([await hostOf(), state.asked]).toEqual([undefined, 1]);
  samples({ host: makeHostSample(15) });
  expect(await hostOf()).toBeDefined();
});

test('skips local, unresponsive and loopback members, and a hung daemon does not block sampling', async () => {
  const { hostOf, state } = createPeerDaemon();
  for (const change of [{ host: makeHostSample(0) }, { status: undefined }, { endpoint: 'http://127.0.0.1:2379' }])
    await hostOf(change);
  expect(state.asked).toBe(0);
  state.hangs = true;
  expect([await hostOf(), await hostOf(), state.asked]).toEqual([undefined, undefined, 1]);
});

test('a member is marked until the first request for its daemon has ended', async () => {
  const { add, state } = createPeerDaemon();
  state.hangs = true;
  const sample = makeDaemonSample(0, { status });
  expect((await add(sample)).members[0]?.isDaemonPending).toBe(true);
  const { add: addWithoutPage } = createPeerDaemon();
  await expect.poll(async () => (await addWithoutPage(sample)).members[0]).toBe(sample.members[0]);
});

test('a reported risk outlasts failed requests for two minutes, but not a page without it', async () => {
  const { samples, hostOf } = createPeerDaemon();
  const startFiles = { volatileFiles: [{ storage: 'deleted', path: '/data' }] } as const;
  const risky = { host: { ...makeHostSample(0), startFiles } };
  samples(risky);
  expect((await hostOf())?.reportedRisks).toEqual(['storage']);
  // The daemon's page is stale after 45 s.
  vi.advanceTimersByTime(110_000);
  expect(await hostOf()).toEqual({ upSeconds: risky.host.upSeconds, from: url, reportedRisks: ['storage'] });
  vi.advanceTimersByTime(20_000);
  expect(await hostOf()).toBeUndefined();
  samples(risky);
  expect((await hostOf())?.reportedRisks).toEqual(['storage']);
  samples({ host: makeHostSample(15) });
  await hostOf();
  expect(await hostOf()).toEqual({ ...makeHostSample(15), from: url });
});
