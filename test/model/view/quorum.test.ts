import { describe, expect, test } from 'vitest';
import { type MemberPlan, sampleCluster, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { simulateSamples } from '../causes/views.ts';

const buildLastView = (samples: readonly ClusterSample[]) => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const views = samples.map((sample) => monitor.push(sample));
  const view = views.at(-1);
  if (!view) throw new Error('no view');
  return view;
};
const repeatSamples = (seconds: number, plan: Parameters<typeof sampleCluster>[1], step = 2) =>
  Array.from({ length: seconds / step + 1 }, (_, i) => sampleCluster(i * step, plan));
const listChecks = (samples: readonly ClusterSample[]) => buildLastView(samples).findings.map(({ check }) => check);

const noLeader: MemberPlan = { status: { leaderId: undefined, errors: ['etcdserver: no leader'] } };
const idle = { status: { raftIndex: 1000n, appliedIndex: 1000n } };
const learner: MemberPlan = { learner: true };

describe('quorum', () => {
  test.each<[string, readonly ClusterSample[], string, number, number, number]>([
    ['all well', repeatSamples(0, {}), 'ok', 3, 3, 1],
    ['one down', repeatSamples(0, { c: 'down' }), 'ok', 3, 2, 0],
    ['one hung', repeatSamples(0, { c: 'hung' }), 'ok', 3, 2, 0],
    ['two down, the survivor sees no leader', repeatSamples(0, { a: noLeader, b: 'down', c: 'down' }), 'lost', 3, 0, 0],
    ['two hung, the survivor sees no leader', repeatSamples(0, { a: noLeader, b: 'hung', c: 'hung' }), 'lost', 3, 0, 0],
    [
      'two down a moment ago, the survivor still names a leader',
      repeatSamples(2, { a: idle, b: 'down', c: 'down' }),
      'unknown',
      3,
      1,
      0,
    ],
    ['one answers and keeps committing', repeatSamples(20, { b: 'hung', c: 'hung' }), 'ok', 3, 1, 0],
    [
      'one answers and only calls itself leader',
      repeatSamples(60, { a: idle, b: 'down', c: 'down' }),
      'unknown',
      3,
      1,
      0,
    ],
    ['cluster unreachable', repeatSamples(60, { a: 'down', b: 'down', c: 'down' }), 'unknown', 3, 0, 0],
    ['an election with all up', repeatSamples(4, { a: noLeader, b: noLeader, c: noLeader }), 'unknown', 3, 0, 0],
    ['all up and no leader for long', repeatSamples(20, { a: noLeader, b: noLeader, c: noLeader }), 'lost', 3, 0, 0],
    ['one cut off from its peers', repeatSamples(20, { c: noLeader }), 'ok', 3, 2, 0],
    ['a learner', repeatSamples(0, { d: learner }), 'ok', 3, 3, 1],
    [
      'a learner down takes no vote',
      repeatSamples(0, { d: { ...learner, status: false, page: false } }),
      'ok',
      3,
      3,
      1,
    ],
    [
      'a learner does not make up for a voter',
      repeatSamples(0, { b: 'down', c: 'down', a: noLeader, d: learner }),
      'unknown',
      3,
      0,
      0,
    ],
    [
      'an added member that never started has a vote',
      repeatSamples(0, { d: { name: '', clientUrls: [], status: false, page: false } }),
      'ok',
      4,
      3,
      0,
    ],
    ['metrics only) of the leader', repeatSamples(0, { b: { status: false }, c: { status: false } }), 'ok', 3, 3, 1],
    ['one member', repeatSamples(0, { b: 'gone', c: 'gone' }), 'ok', 1, 1, 0],
  ])('%s', (_, samples, state, voters, healthy, canLose) =>
    expect(buildLastView(samples).quorum).toEqual({
      state,
      voters,
      healthy,
      needed: Math.floor(voters / 2) + 1,
      canLose,
    }),
  );

  const timedOut = { kind: 'timeout', text: 'timed out' } as const;
  test.each([
    ['succeeded just now', 18, undefined, 'ok'],
    ['succeeded a while ago', 12, undefined, 'unknown'],
    ['timed out', 12, timedOut, 'lost'],
    ['timed out before the followers left', 8, timedOut, 'unknown'],
    ['could not be sent', 18, { kind: 'local', text: 'too many open files' }, 'unknown'],
  ] as const)('without followers since second 10, after a read that %s', (_, readSecond, error, state) => {
    const linearizable = { at: startTimeMs + readSecond * 1000, error };
    const samples = simulateSamples(20, (second) => ({
      a: second < readSecond ? idle : { ...idle, linearizable },
      ...(second < 10 ? { b: idle, c: idle } : { b: 'down', c: 'down' }),
    }));
    expect(buildLastView(samples).quorum.state).toBe(state);
  });

  test('a read or a commit from before the followers left proves nothing', () => {
    const a = { linearizable: { at: startTimeMs + 1, seconds: 0.002 } };
    const view = buildLastView([sampleCluster(0), sampleCluster(2, { a, b: 'down', c: 'down' })]);
    expect(view.quorum.state).toBe('unknown');
    expect(view.writeAvailability?.at(-1)?.value).toBe('unknown');
  });

  test('is lost and regained', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    monitor.push(sampleCluster(0));
    expect(monitor.push(sampleCluster(2, { a: noLeader, b: 'down', c: 'down' })).quorum.state).toBe('lost');
    expect(monitor.push(sampleCluster(4)).quorum.state).toBe('ok');
    expect(monitor.latest?.events.map(({ text }) => text)).toContain('quorum restored after 2s');
  });
});

describe('quorum messages', () => {
  test('lost', () => {
    const [worst] = buildLastView(repeatSamples(0, { a: noLeader, b: 'down', c: 'down' })).findings;
    expect(worst).toMatchObject({ check: 'quorum-lost', severity: 'critical', value: 1, threshold: 2 });
    expect(worst?.text).toBe('quorum lost: only 1 of 3 voters responds, and 2 are needed');
  });
  test('apparently lost', () =>
    expect(buildLastView(repeatSamples(0, { a: noLeader, b: 'hung', c: 'hung' })).findings[0]?.text).toMatch(
      /a quorum that etcdoc cannot reach$/,
    ));
  test('an election is not quorum loss', () => {
    const checks = listChecks(repeatSamples(2, { a: noLeader, b: noLeader, c: noLeader }));
    expect(checks).toContain('no-leader');
    expect(checks).not.toContain('quorum-lost');
    expect(checks).not.toContain('quorum-margin');
  });
  test('without margin', () => {
    expect(listChecks(repeatSamples(0, { c: 'down' }))).toContain('quorum-margin');
    expect(listChecks(repeatSamples(0, {}))).not.toContain('quorum-margin');
    expect(listChecks(repeatSamples(0, { b: 'gone', c: 'gone' }))).not.toContain('quorum-margin');
    const five = { d: {}, e: 'down' } as const;
    expect(listChecks(repeatSamples(0, five))).not.toContain('quorum-margin');
  });
  test('an unresponsive cluster reports only that, and which members are down', () =>
    expect(new Set(listChecks(repeatSamples(0, { a: 'down', b: 'down', c: 'down' })))).toEqual(
      new Set(['endpoint-down', 'member-down']),
    ));
});

describe('a metrics page alone', () => {
  const makeSingleMemberSample = (
    seconds: number,
    peers: Readonly<Record<string, number>>,
    hasLeader: number,
    committed = 0,
  ): ClusterSample => {
    const links = Object.entries(peers).map(([id, up]) => [`etcd_network_active_peers{Local="1",Remote="${id}"}`, up]);
    const page = {
      etcd_server_has_leader: hasLeader,
      etcd_server_proposals_committed_total: committed,
      ...Object.fromEntries(links),
    };
    return { ...sampleCluster(seconds, { a: { status: false, page }, b: 'gone', c: 'gone' }), clusterId: undefined };
  };
  const sampleLeaderless = (peers: Readonly<Record<string, number>>) =>
    [0, 10, 20, 30].map((at) => makeSingleMemberSample(at, peers, 0));
  const describeFinding = (samples: readonly ClusterSample[], check: string) =>
    buildLastView(samples).findings.find((finding) => finding.check === check)?.text;

  test('shows that its member has no leader, without implying quorum loss', () => {
    expect(buildLastView(sampleLeaderless({ '2': 0, '3': 0 })).quorum.state).toBe('unknown');
    expect(listChecks(sampleLeaderless({ '2': 0, '3': 0 }))).not.toContain('quorum-lost');
    expect(describeFinding(sampleLeaderless({ '2': 0, '3': 0 }), 'no-leader')).toBe(
      'no leader for at least 30s: a sees none and is connected to no peer; the view of the other members is unknown',
    );
    expect(describeFinding(sampleLeaderless({ '2': 1, '3': 0 }), 'no-leader')).toMatch(
      /: a sees none and is connected to 1 of its peers;/,
    );
    expect(describeFinding(sampleLeaderless({}), 'no-leader')).toMatch(/: a sees none; the view of the other/);
  });
  test('proves quorum by a commit, unless its member has no peers', () => {
    const getState = (peers: Record<string, number>, ...commits: number[]) =>
      buildLastView(commits.map((count, index) => makeSingleMemberSample(2 * index, peers, 1, count))).quorum.state;
    expect(getState({ '2': 1 }, 70, 70)).toBe('unknown');
    expect(getState({ '2': 1 }, 70, 71)).toBe('ok');
    expect(getState({}, 70, 70)).toBe('ok');
  });

  test('or two are not assumed to cover all voters', () => {
    const page = { etcd_server_has_leader: 1 };
    const pages = { a: { status: false, page }, b: { status: false, page }, c: 'gone' } as const;
    const two: ClusterSample = { ...sampleCluster(0, pages), clusterId: undefined };
    expect(listChecks([two])).not.toContain('even-members');
    const one: ClusterSample = { ...sampleCluster(0, { ...pages, b: 'down' }), clusterId: undefined };
    expect(listChecks([one])).not.toContain('quorum-margin');
  });
});

describe('the leader', () => {
  const makeLeaderSample = (seconds: number, name: string, term: bigint) => {
    const status = { leaderId: toMemberId(name), term };
    return sampleCluster(seconds, { a: { status }, b: { status }, c: { status } });
  };

  test('is the one reported with the highest term', () => {
    const view = buildLastView([
      sampleCluster(0, {
        a: { status: { term: 2n } },
        b: { status: { term: 3n, leaderId: toMemberId('b') } },
        c: { status: { term: 9n, leaderId: undefined } },
      }),
    ]);
    expect(view.leader).toMatchObject({ id: toMemberId('b'), name: 'b', changes: 0 });
    expect(view.term).toBe(9n);
    expect(view.members.map(({ role }) => role)).toEqual(['follower', 'leader', 'follower']);
  });
  test('is identified by the other members when it is unresponsive', () => {
    const view = buildLastView([sampleCluster(0, { a: 'down' })]);
    expect(view.members[0]).toMatchObject({ role: 'leader', health: 'DOWN' });
  });
  test('changes are counted and reported, except the first leader seen', () => {
    const silent = sampleCluster(4, { a: 'down', b: noLeader, c: noLeader });
    const view = buildLastView([
      makeLeaderSample(0, 'a', 2n),
      makeLeaderSample(2, 'a', 2n),
      silent,
      makeLeaderSample(6, 'b', 3n),
      makeLeaderSample(8, 'b', 3n),
    ]);
    expect(view.leader).toMatchObject({
      name: 'b',
      changes: 1,
      coveredSeconds: 8,
      last: { from: 'a', to: 'b' },
    });
    expect(view.leader.spans.map(({ name, fromAt, toAt }) => [name, (toAt - fromAt) / 1000])).toEqual([
      ['a', 4],
      [undefined, 2],
      ['b', 2],
    ]);
    const lines = view.events.filter(({ text }) => text.startsWith('leader changed')).map(({ text }) => text);
    expect(lines).toEqual(['leader changed: a -> b after 2s without a leader, term 3']);
  });
  test('counts a re-election as a change', () => {
    const view = buildLastView([makeLeaderSample(0, 'a', 2n), makeLeaderSample(2, 'a', 4n)]);
    expect(view.leader.changes).toBe(1);
    expect(view.events[0]?.text).toBe('leader changed: a re-elected, term 4');
  });
  test('leaves a gap in the timeline while no member is reachable', () => {
    const view = buildLastView([
      makeLeaderSample(0, 'a', 2n),
      sampleCluster(2, { a: 'down', b: 'down', c: 'down' }),
      makeLeaderSample(4, 'a', 2n),
    ]);
    expect(view.leader.spans.map(({ name }) => name)).toEqual(['a', 'a']);
    expect(view.leader).toMatchObject({ changes: 0 });
  });
  test('four changes in a quarter of an hour are a warning, three are not', () => {
    const sampleLeaderChanges = (count: number) =>
      Array.from({ length: count + 1 }, (_, i) => makeLeaderSample(i * 2, i % 2 ? 'b' : 'a', BigInt(2 + i)));
    expect(listChecks(sampleLeaderChanges(4))).toContain('leader-changes');
    expect(listChecks(sampleLeaderChanges(3))).not.toContain('leader-changes');
  });
});
