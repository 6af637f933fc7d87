import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { assessDrains, getDrainExitCode, summarizeSafeToStop } from '../../../src/model/maintenance/can-drain.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { makeView } from '../causes/views.ts';
import {
  buildSample,
  buildSamples,
  buildView,
  type Cluster,
  fiveMembers,
  listDrainable,
  type MemberState,
  makeAlarmErrors,
} from './member-states.ts';

const findDrain = (view: ClusterView, name: string) =>
  assessDrains(view).find(({ memberId }) => memberId === toMemberId(name));

describe('the verdict for a healthy follower in a cluster of three, and whether waiting helps', () => {
  test.each<[MemberState, string, boolean]>([
    ['healthy', 'yes', true],
    ['cordoned', 'wait', true],
    ['nodeNotReady', 'wait', true],
    ['rebooting', 'wait', true],
    ['justStarted', 'wait', true],
    ['slow', 'no', true],
    ['lagging', 'no', true],
    ['stalled', 'no', true],
    ['crashed', 'no', true],
    ['hung', 'no', true],
    ['down', 'no', false],
    ['neverStarted', 'no', false],
    ['accessDenied', 'no', false],
    ['learner', 'no', false],
    ['noAddress', 'unknown', false],
  ])('when the other follower is %s: %s, %s', (state, answer, isTransient) => {
    expect(findDrain(buildView({ c: state }), 'b')).toMatchObject({ answer, isTransient });
  });
});

const applyToAll = (state: Cluster[string]): Cluster => ({ a: state, b: state, c: state });
const planDeniedStatus =
  (isLeader: number) =>
  (seconds: number): MemberPlan => ({
    status: false,
    error: 'auth',
    page: makePage(seconds, {
      etcd_server_is_leader: isLeader,
      etcd_server_proposals_committed_total: 1000 + seconds,
    }),
  });
const leaderless: MemberPlan = { status: { leaderId: undefined } };

test.each<[string, Cluster, string, string]>([
  ['a member whose own node is not ready', { b: 'nodeNotReady' }, 'b', 'yes'],
  [
    'a voter while the node of a learner is not ready',
    { d: () => ({ learner: true, node: { ready: false } }) },
    'b',
    'yes',
  ],
  ['a learner while no voter can be spared', { c: 'down', d: 'learner' }, 'd', 'yes'],
  ['a member that never started', { c: 'slow', d: 'neverStarted', e: 'healthy' }, 'd', 'yes'],
  ['a member that is down while a node is cordoned', { b: 'cordoned', c: 'down' }, 'c', 'wait'],
  ['a member that is down while another is slow', { b: 'slow', c: 'down' }, 'c', 'no'],
  ['one of five while another is down', { ...fiveMembers, c: 'down' }, 'b', 'yes'],
  ['one of five while another is rebooting', { ...fiveMembers, c: 'rebooting' }, 'b', 'wait'],
  ['one of five while another has no address', { ...fiveMembers, c: 'noAddress' }, 'b', 'unknown'],
  [
    'a voter while a learner has no address',
    { d: () => ({ learner: true, status: false, page: false, error: 'address' }) },
    'b',
    'yes',
  ],
  [
    'a voter that leaves too few, even with one that has no address',
    { ...fiveMembers, c: 'noAddress', d: 'down', e: 'slow' },
    'b',
    'no',
  ],
  ['a voter that has no address', { b: 'noAddress' }, 'b', 'unknown'],
  ['a voter that has no address while another is slow', { b: 'noAddress', c: 'slow' }, 'b', 'no'],
  [
    'a voter while another follows a different leader',
    { c: () => ({ status: { leaderId: toMemberId('b') } }) },
    'b',
    'no',
  ],
  [
    'a voter while another is in an old term and cordoned',
    { c: (seconds) => ({ status: { term: 1n }, node: { cordoned: seconds > 0 } }) },
    'b',
    'no',
  ],
  ['a voter during an election', applyToAll((seconds) => (seconds < 8 ? {} : leaderless)), 'b', 'unknown'],
  [
    'a voter while the alarms cannot be read',
    { ...applyToAll(planDeniedStatus(0)), a: planDeniedStatus(1) },
    'b',
    'unknown',
  ],
  [
    'a learner while no member is reachable',
    { ...applyToAll('down'), d: () => ({ learner: true, status: false, page: false }) },
    'd',
    'unknown',
  ],
])('the verdict for %s', (_, cluster, name, answer) => {
  expect(findDrain(buildView(cluster), name)?.answer).toBe(answer);
});

test('does not approve a drain based on stale samples', () => {
  const view = buildView({});
  expect(listDrainable({ ...view, freshness: { ...view.freshness, state: 'stale' } })).toEqual([]);
});

test("does not approve a drain until every other voter's node has been read", () => {
  const samples = buildSamples({}).map((sample) => ({
    ...sample,
    members: sample.members.map((one) => (one.name === 'c' ? { ...one, node: undefined, nodePending: true } : one)),
  }));
  expect(listDrainable(makeView(samples))).toEqual(['c']);
});

test('the lock outlasts a restart until the member has rejoined and caught up', () => {
  const answerAfterRestart = (status: MemberPlan['status'] & object) => {
    const c = (seconds: number) => ({
      status,
      page: makePage(seconds, { process_start_time_seconds: startTimeMs / 1000 }),
    });
    const reservation = { action: 'drain-ready', by: 'cp-3', since: startTimeMs - 10_000, memberId: toMemberId('c') };
    const samples = buildSamples({ ...fiveMembers, c }).map((sample) => ({ ...sample, reservation }));
    return findDrain(makeView(samples), 'b')?.answer;
  };
  expect(answerAfterRestart({})).toBe('yes');
  expect(answerAfterRestart({ leaderId: undefined })).toBe('no');
  expect(answerAfterRestart({ appliedIndex: 1n, raftIndex: 2000n })).toBe('no');
});

test('the exit code reflects the worst verdict', () => {
  const exitCode = (cluster: Cluster) => getDrainExitCode(assessDrains(buildView(cluster)), true);
  expect(exitCode({ c: 'slow' })).toBe(1);
  expect(exitCode({ c: 'noAddress', d: 'learner' })).toBe(3);
});

test('the summary names the members that must stay up', () => {
  const listNamed = (cluster: Cluster) =>
    summarizeSafeToStop(buildView(cluster))
      .text.split(':')[0]
      ?.match(/\b[a-e]\b/g) ?? [];
  expect(listNamed({ c: 'slow' })).toEqual(['a', 'b']);
  expect(listNamed({ b: 'cordoned' })).toEqual(['a', 'c']);
});

describe('no member is safe to take down', () => {
  test.each(['sendingSnapshot', 'receivingSnapshot', 'defragmenting'] as const)(
    'while another member is %s, even with a voter to spare',
    (state) => {
      const view = buildView({ ...fiveMembers, c: state });
      for (const name of ['a', 'b']) expect(findDrain(view, name)).toMatchObject({ answer: 'no', isTransient: true });
    },
  );

  test.each(['NOSPACE', 'CORRUPT'] as const)('during a %s alarm, and waiting does not help', (type) => {
    const view = buildView({ ...fiveMembers, c: () => ({ status: { errors: makeAlarmErrors('c', type) } }) });
    expect(assessDrains(view)).toMatchObject(view.members.map(() => ({ answer: 'no', isTransient: false })));
  });

  test('while the leader keeps changing', () => {
    const afterElections = (count: number) =>
      makeView(
        [0, 1, 2, 3, 4].map((index) => {
          const elections = Math.min(index, count);
          const status = { leaderId: toMemberId(elections % 2 ? 'b' : 'a'), term: BigInt(2 + elections) };
          return buildSample(index * 4, { a: () => ({ status }), b: () => ({ status }), c: () => ({ status }) });
        }),
      );
    expect(listDrainable(afterElections(1))).toEqual(['a', 'b', 'c']);
    expect(listDrainable(afterElections(4))).toEqual([]);
  });
});

test('a voter that has just started does not stand in for one whose disk is not verified', () => {
  const canDrainB = (cluster: Cluster) => {
    const view = buildView({ ...fiveMembers, ...cluster });
    const members = view.members.map((member) => ({ ...member, isDiskUnverified: member.label === 'c' }));
    return listDrainable({ ...view, members }).includes('b');
  };
  expect([canDrainB({}), canDrainB({ d: 'justStarted' })]).toEqual([true, false]);
});
