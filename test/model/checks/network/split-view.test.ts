import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, toMemberId } from '../../../../lab/samples/samples.ts';
import { listFindingsFor, listUnmeasuredFor, sampleEvery } from '../check-findings.ts';

describe('split-view', () => {
  const makeLeaderPlan = (leader: string | undefined, term: bigint): MemberPlan => ({
    status: { leaderId: leader && toMemberId(leader), term },
    page: makePage(0),
  });
  test('two simultaneous leaders are critical if they persist', () => {
    const split = (at: number) => (at < 4 ? {} : { c: makeLeaderPlan('c', 3n) });
    expect(listFindingsFor('split-view', sampleEvery(2, 4, split))).toEqual([]);
    expect(listFindingsFor('split-view', sampleEvery(2, 8, split))).toMatchObject([
      { severity: 'critical', text: 'a, b see leader a at term 2; c sees leader c at term 3' },
    ]);
  });
  test('one that sees no leader while the others do is a warning', () =>
    expect(
      listFindingsFor(
        'split-view',
        sampleEvery(5, 5, () => ({ b: makeLeaderPlan(undefined, 7n) })),
      ),
    ).toMatchObject([{ severity: 'warning', text: 'a, c see leader a at term 2; b sees no leader' }]));
  test('ignores an election that members observe at slightly different times', () => {
    const election = (at: number) =>
      at < 6
        ? {}
        : at === 6
          ? { b: makeLeaderPlan('b', 3n) }
          : { a: makeLeaderPlan('b', 3n), b: makeLeaderPlan('b', 3n), c: makeLeaderPlan('b', 3n) };
    for (const end of [4, 6, 8, 10, 12])
      expect(listFindingsFor('split-view', sampleEvery(2, end, election))).toEqual([]);
  });
  test('a candidate with a rising term counts as a single no-leader view', () =>
    expect(
      listFindingsFor(
        'split-view',
        sampleEvery(2, 8, (at) => ({ c: makeLeaderPlan(undefined, BigInt(at + 3)) })),
      ),
    ).toHaveLength(1));
  test('members with different member lists', () => {
    const makeKnownPeersPlan = (count: number) => ({
      page: makePage(
        0,
        Object.fromEntries([...'abcd'.slice(0, count)].map((one) => [`etcd_network_known_peers{Remote="${one}"}`, 1])),
      ),
    });
    expect(
      listFindingsFor(
        'split-view',
        sampleEvery(5, 5, () => ({ a: makeKnownPeersPlan(3), b: makeKnownPeersPlan(3), c: makeKnownPeersPlan(4) })),
      ),
    ).toMatchObject([{ severity: 'warning', text: 'a, b see 3 members; c sees 4 members' }]);
  });
  test('reports that it needs two members and two samples', () => {
    expect(listUnmeasuredFor('split-view', [sampleCluster(0)])).toMatchObject([{ text: 'needs a second sample' }]);
    expect(
      listUnmeasuredFor(
        'split-view',
        sampleEvery(1, 1, () => ({})),
      ),
    ).toMatchObject([{ text: 'needs 2s more history' }]);
    expect(
      listUnmeasuredFor(
        'split-view',
        sampleEvery(1, 3, () => ({})),
      ),
    ).toEqual([]);
    expect(listUnmeasuredFor('split-view', [sampleCluster(0, { b: 'down', c: 'down' })])).toMatchObject([
      { text: 'needs responses from two members' },
    ]);
  });
});
