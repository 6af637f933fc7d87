import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { listFindingsFor, listUnmeasuredFor, sampleEvery } from './check-findings.ts';

const makeExtraMembers = (names: string): Record<string, MemberPlan> =>
  Object.fromEntries([...names].map((name) => [name, { page: makePage(0) }]));

describe('the number of voters', () => {
  test('an even count is info, since every membership change passes through it; two is a warning', () => {
    expect(listFindingsFor('even-members', [sampleCluster(0, makeExtraMembers('d'))])).toMatchObject([
      { severity: 'info', text: '4 voters tolerate no more failures than 3' },
    ]);
    expect(listFindingsFor('even-members', [sampleCluster(0, { c: 'gone' })])).toMatchObject([
      { severity: 'warning', value: 2 },
    ]);
    expect(listFindingsFor('even-members', [sampleCluster(0, makeExtraMembers('defgh'))])[0]?.remedy).toMatch(
      /^Remove/,
    );
    expect(listFindingsFor('even-members', [sampleCluster(0)])).toEqual([]);
    expect(listFindingsFor('even-members', [sampleCluster(0, { d: { learner: true } })])).toEqual([]);
  });
  test('more than seven', () => {
    expect(listFindingsFor('too-many-members', [sampleCluster(0, makeExtraMembers('defg'))])).toEqual([]);
    expect(listFindingsFor('too-many-members', [sampleCluster(0, makeExtraMembers('defgh'))])).toMatchObject([
      { severity: 'warning', value: 8 },
    ]);
    const bounded = { checks: { 'too-many-members': { warning: 5 } } };
    expect(listFindingsFor('too-many-members', [sampleCluster(0, makeExtraMembers('defg'))], bounded)).toMatchObject([
      { threshold: 5 },
    ]);
    const critical = { checks: { 'too-many-members': { critical: 6 } } };
    expect(listFindingsFor('too-many-members', [sampleCluster(0, makeExtraMembers('defg'))], critical)).toMatchObject([
      { severity: 'critical' },
    ]);
  });
});

describe('client URLs without TLS', () => {
  const [tls, plain, loopback] = ['https://10.0.0.1:2379', 'http://10.0.0.2:2379', 'http://127.0.0.1:2379'] as const;
  /** The findings for three members that advertise these client URLs. Each is polled at its first URL. */
  const checkClientUrls = (a: readonly string[], b: readonly string[], c: readonly string[]) => {
    const sample = sampleCluster(0, { a: { clientUrls: a }, b: { clientUrls: b }, c: { clientUrls: c } });
    const members = sample.members.map((member) => ({ ...member, endpoint: member.clientUrls[0] ?? '' }));
    return listFindingsFor('client-url-without-tls', [{ ...sample, members }]);
  };
  test('are a finding if other members use TLS', () => {
    expect(checkClientUrls([tls], [plain], [tls])).toMatchObject([
      { severity: 'warning', subjectName: 'b', text: expect.stringContaining(`advertises ${plain} although the`) },
    ]);
    expect(checkClientUrls([tls], [tls, plain], [loopback])).toMatchObject([
      { subjectName: 'b' },
      { subjectName: 'c' },
    ]);
  });
  test('are not a finding if no member uses TLS, or on an additional loopback URL', () => {
    expect(checkClientUrls([plain], [plain], [loopback])).toEqual([]);
    expect(checkClientUrls([tls, loopback], [tls], [tls])).toEqual([]);
  });
});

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

describe('learners', () => {
  const at = (index: (seconds: number) => number) => (seconds: number) => ({
    a: { status: { raftIndex: 50_000n }, page: makePage(seconds) },
    d: { learner: true, page: false as const, status: { raftIndex: BigInt(index(seconds)) } },
  });
  test('stuck after five minutes without progress', () => {
    expect(
      listFindingsFor(
        'learner-stuck',
        sampleEvery(
          10,
          320,
          at(() => 10),
        ),
      ),
    ).toMatchObject([
      { severity: 'warning', text: expect.stringMatching(/no progress for 5m20s and lags by 50k entries/) },
    ]);
    const bounds = { checks: { 'learner-stuck': { critical: 310 } } };
    const stuck = at(() => 10);
    expect(listFindingsFor('learner-stuck', sampleEvery(10, 320, stuck), bounds)).toMatchObject([
      { severity: 'critical' },
    ]);
    expect(
      listFindingsFor(
        'learner-stuck',
        sampleEvery(
          10,
          290,
          at(() => 10),
        ),
      ),
    ).toEqual([]);
    expect(
      listUnmeasuredFor(
        'learner-stuck',
        sampleEvery(
          10,
          290,
          at(() => 10),
        ),
      ),
    ).toMatchObject([{ text: 'needs 10s more history' }]);
  });
  test('catching up or caught up is info, unless left unpromoted for minutes', () => {
    const getSeverity = (seconds: number, index: (seconds: number) => number) => {
      expect(listFindingsFor('learner-stuck', sampleEvery(10, seconds, at(index)))).toEqual([]);
      return listFindingsFor('learner', sampleEvery(10, seconds, at(index))).map(({ severity }) => severity);
    };
    expect(getSeverity(400, (seconds) => seconds)).toEqual(['info']);
    expect(getSeverity(290, () => 50_000)).toEqual(['info']);
    expect(getSeverity(300, () => 50_000)).toEqual(['warning']);
    expect(getSeverity(400, (seconds) => (seconds < 200 ? seconds : 50_000))).toEqual(['info']);
  });
});
