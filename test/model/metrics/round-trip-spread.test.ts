import { expect, test } from 'vitest';
import { sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { measureRttSpread } from '../../../src/model/metrics/distributions.ts';

/** The spread when a records each of these RTTs to b twice. b is down in sample `downAt`. */
function measureSpread(records: readonly number[], downAt?: number) {
  const series = (part: string) => `etcd_network_peer_round_trip_time_seconds_${part}{To="${toMemberId('b')}"}`;
  const samples = [0, ...records].map((_, at) => {
    const sum = records.slice(0, at).reduce((all, one) => all + 2 * one, 0);
    const page = { [series('count')]: 2 * at, [series('sum')]: sum };
    return sampleCluster(30 * at, { a: { page }, b: at === downAt ? 'down' : {} });
  });
  return measureRttSpread({ sampleAt: (at) => samples[at] }, records.length, toMemberId('a'), toMemberId('b'));
}

test("the spread covers five minutes of etcd's observations", () => {
  expect(measureSpread([2, 4, 6])).toEqual({ min: 2, max: 6, deviation: 2 });
  expect(measureSpread([99, ...Array(10).fill(1)])).toEqual({ min: 1, max: 1, deviation: 0 });
});

test('there is no spread for two observations or a peer that was down', () => {
  expect([measureSpread([2, 4]), measureSpread([2, 4, 6], 1)]).toEqual([undefined, undefined]);
});
