import { expect, test } from 'vitest';
import { measureRttSpread } from '../../../src/model/metrics/distributions.ts';
import { sampleCluster, toMemberId } from '../samples.ts';

/** Of a that records these round trips to b, two at a time; b is down in the sample `downAt`. */
function spreadOf(records: readonly number[], downAt?: number) {
  const series = (part: string) => `etcd_network_peer_round_trip_time_seconds_${part}{To="${toMemberId('b')}"}`;
  const samples = [0, ...records].map((_, at) => {
    const sum = records.slice(0, at).reduce((all, one) => all + 2 * one, 0);
    const page = { [series('count')]: 2 * at, [series('sum')]: sum };
    return sampleCluster(30 * at, { a: { page }, b: at === downAt ? 'down' : {} });
  });
  return measureRttSpread({ sampleAt: (at) => samples[at] }, records.length, toMemberId('a'), toMemberId('b'));
}

test("the spread covers five minutes of etcd's observations", () => {
  expect(spreadOf([2, 4, 6])).toEqual({ min: 2, max: 6, deviation: 2 });
  expect(spreadOf([99, ...Array(10).fill(1)])).toEqual({ min: 1, max: 1, deviation: 0 });
});

test('there is no spread for two observations or a peer that was down', () => {
  expect([spreadOf([2, 4]), spreadOf([2, 4, 6], 1)]).toEqual([undefined, undefined]);
});
