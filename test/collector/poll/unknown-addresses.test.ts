import { expect, test } from 'vitest';
import { createAddressChecker } from '../../../src/collector/poll/unknown-addresses.ts';
import { peersPage, samplesUntil, viewOf } from '../../model/causes/views.ts';
import { idOf } from '../../model/samples.ts';

const failedSends = `etcd_network_peer_sent_failures_total{To="${idOf('c')}"}`;

test.each([
  ['both peers are connected to it', { a: 1, b: 1, failuresPerSecond: 0 }, 'address-unknown'],
  ['both peers have lost it', { a: 0, b: 0, failuresPerSecond: 10 }, 'member-down'],
  ['the gauge of one peer is stuck', { a: 0, b: 1, failuresPerSecond: 0 }, 'member-down'],
  ['the gauges of both peers are stuck', { a: 1, b: 1, failuresPerSecond: 10 }, 'member-down'],
])('the port of c is closed, and %s', async (_, { a, b, failuresPerSecond }, cause) => {
  const checkAddresses = createAddressChecker({
    client: () => expect.fail('no request is needed'),
    findClient: () => undefined,
    wasShared: () => false,
    pageSources: undefined,
  });
  const polled = samplesUntil(4, (at) => ({
    a: { page: { ...peersPage(at, { b: 1, c: a }), [failedSends]: 50 + at * failuresPerSecond } },
    b: { page: peersPage(at, { a: 1, c: b }) },
    c: 'down',
  }));
  const samples = [];
  for (const sample of polled) samples.push({ ...sample, members: await checkAddresses(sample.members) });
  expect(viewOf(samples).causes[0]?.cause).toBe(cause);
});
