import { expect, onTestFinished, test, vi } from 'vitest';
import { toMemberId } from '../../../lab/samples/samples.ts';
import { createAddressChecker } from '../../../src/collector/poll/unknown-addresses.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { makePeersPage, makeView, simulateSamples } from '../../model/causes/views.ts';

const failedSends = `etcd_network_peer_sent_failures_total{To="${toMemberId('c')}"}`;

async function buildView(polled: readonly ClusterSample[], { wasShared = false } = {}) {
  const checkAddresses = createAddressChecker({
    client: () => expect.fail('no request is needed'),
    findClient: () => undefined,
    wasShared: () => wasShared,
    pageSources: undefined,
  });
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const samples = [];
  for (const sample of polled) {
    vi.advanceTimersByTime(2_000);
    samples.push({ ...sample, members: await checkAddresses(sample.members) });
  }
  return makeView(samples);
}

test.each([
  ['both peers are connected to it', { a: 1, b: 1, failuresPerSecond: 0 }, 'address-unknown'],
  ['both peers have lost it', { a: 0, b: 0, failuresPerSecond: 10 }, 'member-down'],
  ['the gauge of one peer is stuck', { a: 0, b: 1, failuresPerSecond: 0 }, 'member-down'],
  ['the gauges of both peers are stuck', { a: 1, b: 1, failuresPerSecond: 10 }, 'member-down'],
])('the port of c is closed, and %s', async (_, { a, b, failuresPerSecond }, cause) => {
  const polled = simulateSamples(4, (at) => ({
    a: { page: { ...makePeersPage(at, { b: 1, c: a }), [failedSends]: 50 + at * failuresPerSecond } },
    b: { page: makePeersPage(at, { a: 1, c: b }) },
    c: 'down',
  }));
  expect((await buildView(polled)).causes[0]?.cause).toBe(cause);
});

test.each([
  ['HUNG', 'are connected to it', 1],
  ['DOWN', 'have lost it', 0],
])('a member that freezes behind a load balancer is %s while its peers %s', async (health, _, link) => {
  const polled = simulateSamples(6, (at) => ({
    a: { page: makePeersPage(at, { b: 1, c: at < 6 ? 1 : link }) },
    b: { page: makePeersPage(at, { a: 1, c: at < 6 ? 1 : link }) },
    // After the timeout, the next poll tries its advertised address, where nothing listens.
    ...(at >= 4 && { c: at === 4 ? 'hung' : 'down' }),
  }));
  expect((await buildView(polled, { wasShared: true })).members[2]?.health).toBe(health);
});

test('a member that has responded at its address stays down, even if its peers count it as connected', async () => {
  const polled = simulateSamples(30, (at) => ({
    a: { page: makePeersPage(at, { b: 1, c: 1 }) },
    b: { page: makePeersPage(at, { a: 1, c: 1 }) },
    ...(at >= 4 && { c: 'down' }),
  }));
  const view = await buildView(polled);
  expect([view.members[2]?.health, getDiagnosis(view).badge.label]).toEqual(['DOWN', 'AT RISK']);
});

test('a member that was down from the start keeps its address while it boots', async () => {
  const polled = simulateSamples(10, (at) => ({
    a: { page: makePeersPage(at, { b: 1, c: Number(at >= 8) }) },
    b: { page: makePeersPage(at, { a: 1, c: Number(at >= 8) }) },
    c: 'down',
  }));
  expect(getDiagnosis(await buildView(polled)).badge.label).toBe('AT RISK');
});
