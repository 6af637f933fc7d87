import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster } from '../../../../lab/samples/samples.ts';
import { listFindingsFor, listUnmeasuredFor, makeSamples, sampleEvery } from '../check-findings.ts';

test('a learner catches up, has caught up, or is stuck', () => {
  const at = (index: (seconds: number) => number, count = 3) =>
    listFindingsFor(
      'learner',
      makeSamples(count, (seconds) => ({
        a: { status: { raftIndex: 50_000n } },
        d: { learner: true, page: false, status: { raftIndex: BigInt(index(seconds)) } },
      })),
    );
  expect(at((seconds) => seconds * 10)).toMatchObject([{ severity: 'info', text: 'learner, lagging by 50k entries' }]);
  expect(at(() => 50_000)).toMatchObject([{ severity: 'info', text: expect.stringContaining('caught up') }]);
  expect(at(() => 10, 160)).toMatchObject([{ severity: 'info', text: 'learner, lagging by 50k entries' }]);
  expect(at((seconds) => seconds, 160)).toMatchObject([{ severity: 'info' }]);
  expect(at(() => 50_000, 140)).toMatchObject([{ severity: 'info' }]);
  expect(listFindingsFor('learner', [sampleCluster(0)])).toEqual([]);
});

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
  test('two voters are a warning with a learner too, and are not told to remove a member', () => {
    const learner: MemberPlan = { learner: true, page: false, status: { learner: true } };
    expect(listFindingsFor('even-members', [sampleCluster(0, { c: 'gone' })])).toMatchObject([
      { severity: 'warning', remedy: 'Add a third member.' },
    ]);
    expect(listFindingsFor('even-members', [sampleCluster(0, { c: learner })])).toMatchObject([
      { severity: 'warning', remedy: expect.stringMatching(/^Promote /) },
    ]);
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
