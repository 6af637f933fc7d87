import { expect, test } from 'vitest';
import { derivePast } from '../../../src/model/history/past/past.ts';
import type { PastSample, WalTick } from '../../../src/model/sample/past-sample.ts';
import type { MemberSample } from '../../../src/model/sample/sample.ts';
import { simulateSamples } from '../causes/views.ts';
import { a, ago, b, formatPast, logged, term, written } from './past-facts.ts';

// One case for each guard against a lost or an invented event. The local member is c, and times are ages in seconds.

function derive(facts: PastSample, changes: Partial<MemberSample> = {}) {
  const [first = expect.fail()] = simulateSamples(0, () => ({}));
  const sample = { ...first, members: first.members.map((member) => ({ ...member, ...changes })) };
  const past = derivePast(facts, sample, { sampleNumber: 0, at: first.at, mono: first.mono });
  return {
    past,
    lines: formatPast(past, sample)
      .slice(0, -1)
      .map((line) => line.trim()),
  };
}

const election = (age: number) => ({ kind: 'election', term, age }) as const;
const restart = (age: number) => ({ kind: 'restart', memberId: a, age }) as const;
const editTicks = (facts: PastSample, edit: (tick: WalTick) => WalTick[]): PastSample => ({
  ...facts,
  wal: facts.wal && { ...facts.wal, ticks: facts.wal.ticks.flatMap(edit) },
});
const keepEvery = (seconds: number, facts: PastSample) =>
  editTicks(facts, (tick) => ((ago(0) - tick[0]) % (seconds * 1000) === 0 ? [tick] : []));
const handover = [
  [100, 'leader-lost', b, term - 1],
  [100, 'vote', undefined, term],
  [99.9, 'leader', a, term],
] as const;

test.each<[string, PastSample, string[]]>([
  [
    'alarms that are raised and disarmed together',
    logged(
      [200, 'nospace-disarmed'],
      [100, 'nospace-raised'],
      [90, 'nospace-raised'],
      [70, 'pre-vote'],
      [50, 'nospace-disarmed'],
      [49, 'nospace-disarmed'],
    ),
    ['outage 100.0..50.0 nospace'],
  ],
  ['events outside the window', logged([950, 'peer-closed', a], [850, 'peer-back', a], [-5, 'peer-closed', b]), []],
  ['a short fsync', logged([100, 'slow-fsync']), []],
  ['a peer that is still away', logged([30, 'peer-closed', a]), ['a went-away 30.0']],
  ['a leader that is still lost', logged([20, 'leader-lost', a, term]), ['c lost-leader 20.0']],
  [
    'a peer whose return the log cannot show',
    logged([200, 'peer-closed', a], [100, 'start'], [100, 'restart'], [99, 'peer-back', a]),
    ['c unobserved 100.0..100.0 restarted 100.0'],
  ],
  ['connections that the stopping member closed', logged([100, 'stop'], [99, 'peer-closed', a]), ['c went-away 100.0']],
  [
    'a closed connection to a process that still runs',
    logged([100, 'peer-closed', a], [50, 'peer-back', a]),
    ['a silent 100.0..50.0 same-process'],
  ],
  [
    'a connection that fails again at once',
    logged([100, 'peer-closed', a], [80, 'peer-back', a], [79, 'peer-closed', a], [50, 'peer-back', a]),
    ['a silent 100.0..50.0 same-process'],
  ],
  [
    'the first leader of a new cluster',
    logged([100, 'start'], [99, 'vote', undefined, 3], [99, 'leader', a, 3]),
    ['c started 100.0'],
  ],
  [
    'a first start after an earlier run, as when the data was lost',
    logged([300, 'start'], [100, 'start']),
    ['c unobserved 100.0..100.0 restarted 100.0', 'c started 300.0'],
  ],
  ['the leader of term 2', logged([99, 'vote', undefined, 2], [99, 'leader', a, 2]), []],
  ['a leader that wins again', logged([200, 'leader', a, term - 1], [100, 'leader', a, term]), ['election 100.0 a>a']],
  ['a handover', logged(...handover), ['election 99.9 b>a transfer']],
  [
    'a quick election after a lost peer',
    logged([101, 'peer-closed', b], ...handover),
    ['election 99.9 b>a', 'b went-away 101.0'],
  ],
  [
    'a pause that ends with an election',
    written([110, 100], election(110)),
    ['election 100.0 ?>?', 'outage 109.0..100.0 election isPartial'],
  ],
  [
    'a pause and an election while a node is cordoned',
    written([110, 100], { kind: 'cordon', node: 'a', age: 130 }, election(110)),
    ['election 100.0 ?>?'],
  ],
  [
    'a pause that ends with a handover',
    { ...logged(...handover), ...written([110, 100], election(110)) },
    ['election 99.9 b>a transfer'],
  ],
  [
    'an election after a pre-vote',
    logged([100, 'pre-vote', undefined, term - 1], ...handover),
    ['election 99.9 b>a failover'],
  ],
  [
    'a campaign on request',
    logged([100, 'transfer', undefined, term - 1], [100, 'pre-vote', undefined, term - 1], ...handover),
    ['election 99.9 b>a transfer'],
  ],
  [
    'an alarm that only the WAL has',
    written([0, 0], { kind: 'nospace-raised', age: 100 }, { kind: 'nospace-disarmed', age: 50 }),
    ['outage 100.0..49.0 nospace'],
  ],
  [
    'a pause of the WAL that begins long before the logged loss of quorum',
    {
      ...written([190, 100], election(190)),
      ...logged(
        [111, 'peer-closed', a],
        [111, 'peer-closed', b],
        [106, 'leader-lost', b, term - 1],
        [101, 'peer-back', a],
        [101, 'peer-back', b],
        [100, 'vote', undefined, term],
        [100, 'leader', a, term],
      ),
    },
    [
      'a silent 111.0..101.0 same-process',
      'b silent 111.0..101.0 same-process wasLeader',
      'election 100.0 b>a failover',
      'outage 111.0..100.0 quorum-lost',
    ],
  ],
  [
    'a lost peer in a log of warnings',
    { ...logged(), log: { from: ago(900), infoAt: 0, events: [{ kind: 'peer-closed', at: ago(30), memberId: a }] } },
    [],
  ],
  ['a pause long after an election', written([110, 100], election(300)), ['election 299.0 ?>?']],
  ['a pause of three seconds', written([103, 100], election(103)), ['election 100.0 ?>?']],
  [
    'a pause of only the clock',
    editTicks(written([110, 100], election(110)), ([at, writes, bytes]) => [
      [at, at === ago(110) ? 50 : writes, bytes],
    ]),
    ['election 100.0 ?>?'],
  ],
  ['the usual time between two writes', keepEvery(5, written([0, 0], election(105))), ['election 100.0 ?>?']],
  ['an election in an idle cluster', keepEvery(100, written([0, 0], election(200))), []],
  ['entries that a snapshot replaced', written([110, 100], { kind: 'hole', age: 110 }, election(110)), []],
])('%s', (_, facts, expected) => expect(derive(facts).lines).toEqual(expected));

test('a second announcement is a second start only if that member was lost in between', () => {
  const countStarts = (age: number, peer: string | undefined) =>
    derive(
      {
        ...logged([age, 'peer-closed', peer], [age - 1, 'peer-back', peer]),
        ...written([0, 0], restart(110), restart(100)),
      },
      { metrics: undefined },
    )
      .past.episodes.get(a ?? '')
      ?.flatMap(({ restarts }) => restarts).length;
  expect([countStarts(105, a), countStarts(105, b), countStarts(300, a)]).toEqual([2, 1, 1]);
});

test('the WAL proves that no election is missing only after its last hole or undated election', () => {
  const measureReach = (facts: PastSample) =>
    (ago(0) - derive(facts, { metrics: undefined }).past.electionsFrom) / 1000;
  expect(measureReach(written([0, 0], election(300), restart(200)))).toBe(900);
  expect(measureReach(written([110, 100], { kind: 'hole', age: 110 }))).toBe(100);
  expect(measureReach(keepEvery(100, written([0, 0], election(300))))).toBe(200);
});

test.each([
  [200, true],
  [20, false],
])('a node that was cordoned %d seconds ago makes an absence planned: %s', (age, wasPlanned) => {
  const node = { name: 'a', cordoned: true, cordonedAt: ago(age) };
  const { past } = derive(logged([100, 'peer-closed', a], [50, 'peer-back', a]), { node });
  expect(past.episodes.get(a ?? '')).toMatchObject([{ wasPlanned }]);
});

test('a log proves that no election is missing only if it has info lines and the current term', () => {
  const measureReach = (facts: PastSample, infoAt: number, currentTerm: number) => {
    const [first = expect.fail()] = simulateSamples(0, () => ({ a: { page: false }, b: { page: false } }));
    const end = { sampleNumber: 0, at: first.at, mono: first.mono, term: BigInt(currentTerm) };
    return (
      (ago(0) - derivePast({ ...facts, log: facts.log && { ...facts.log, infoAt } }, first, end).electionsFrom) / 1000
    );
  };
  expect(measureReach(logged(...handover), ago(10), term)).toBe(900);
  expect(measureReach(logged(...handover), ago(10), term + 1)).toBe(0);
  expect(measureReach(logged(), 0, term)).toBe(0);
});

test('without pre-vote, a vote alone does not prove a transfer', () => {
  const [{ status } = expect.fail()] = simulateSamples(0, () => ({}))[0]?.members ?? [];
  expect(derive(logged(...handover), { status: status && { ...status, version: '3.4.23' } }).lines).toEqual([
    'election 99.9 b>a',
  ]);
});
