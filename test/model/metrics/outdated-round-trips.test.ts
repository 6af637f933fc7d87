import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { recoveryEndMark } from '../../../lab/faults/cause-tracker.ts';
import { makePage, toMemberId } from '../../../lab/samples/samples.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createHistory } from '../../../src/model/history/history.ts';
import { isRoundTripOutdated } from '../../../src/model/metrics/evaluate-round-trip.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { sampleEvery } from '../checks/check-findings.ts';

/** The member pairs, as "from>to", whose RTT is stale after these samples. */
function listStalePairs(samples: readonly ClusterSample[]): string[] {
  const history = createHistory();
  const moment = samples.map((sample) => history.push(sample)).at(-1);
  const members = moment?.sample.members ?? [];
  return members
    .flatMap((from) => members.filter((to) => to !== from).map((to) => [from, to] as const))
    .filter(([from, to]) => moment && isRoundTripOutdated(moment, from.id, to.id))
    .map(([from, to]) => `${from.name}>${to.name}`);
}

describe('round trips are stale for 90 seconds', () => {
  const blind = { leaderId: undefined, errors: ['etcdserver: no leader'] };
  const cutOff = (from: number, to: number) => (at: number) =>
    at >= from && at < to ? { c: { page: makePage(at), status: blind } } : {};
  test('to and from a member that was unresponsive', () => {
    const hung = sampleEvery(2, 60, (at) => (at >= 10 && at < 30 ? { c: 'hung' } : {}));
    expect(listStalePairs(hung)).toEqual(['a>c', 'b>c', 'c>a', 'c>b']);
  });
  test('to and from a member that was leaderless longer than an election while others were not', () => {
    expect(listStalePairs(sampleEvery(2, 60, cutOff(10, 30)))).toEqual(['a>c', 'b>c', 'c>a', 'c>b']);
    expect(listStalePairs(sampleEvery(2, 112, cutOff(10, 30)))).toEqual(['a>c', 'b>c', 'c>a', 'c>b']);
    expect(listStalePairs(sampleEvery(2, 120, cutOff(10, 30)))).toEqual([]);
    expect(listStalePairs(sampleEvery(2, 60, cutOff(10, 12)))).toEqual([]);
    // One leaderless sample counts as one interval: a short pause at 5 s, but an outage at 15 s.
    expect(listStalePairs(sampleEvery(5, 60, cutOff(10, 15)))).toEqual([]);
    expect(listStalePairs(sampleEvery(15, 60, cutOff(15, 30)))).toEqual(['a>c', 'b>c', 'c>a', 'c>b']);
  });
  test('except with no leader, when the network may be at fault and each pair is evaluated', () => {
    const nobody = sampleEvery(2, 60, (at) => {
      const member = { page: makePage(at), status: at >= 10 && at < 30 ? blind : { leaderId: toMemberId('a') } };
      return { a: member, b: member, c: member };
    });
    expect(listStalePairs(nobody)).toEqual([]);
  });
  test('between two followers that were cut off from each other', async () => {
    const samples: ClusterSample[] = [];
    for await (const sample of readSamples(
      join(import.meta.dirname, '../../fixtures/recordings/faults/followers-apart.ndjson.gz'),
    ))
      samples.push(sample);
    const over = samples.findIndex(({ marks = [] }) => marks.some(({ text }) => text === recoveryEndMark));
    const leader = samples[over]?.members.find(({ id, status }) => id === status?.leaderId)?.name ?? '';
    const apart = listStalePairs(samples.slice(0, over + 5));
    expect(apart).toHaveLength(2);
    expect(apart.join()).not.toContain(leader);
  });
});
