import { expect, test } from 'vitest';
import { pickHealthySuccessor, pickSuccessor } from '../../../src/model/maintenance/successor.ts';
import { makePeersPage, makeView } from '../causes/views.ts';
import { buildView, type Cluster, type MemberState, makeAlarmErrors } from './member-states.ts';
import { simulateReboots } from './rolling-reboot.ts';

const pickName = (cluster: Cluster) => pickSuccessor(buildView(cluster))?.label;

test.each<MemberState>(['slow', 'fragmented', 'cordoned', 'nodeNotReady', 'justStarted', 'oldTerm'])(
  'a healthy follower is preferred to one that is %s',
  (state) => {
    expect([pickName({ b: state }), pickName({ c: state })]).toEqual(['c', 'b']);
  },
);

test.each<MemberState>(['learner', 'farBehind', 'stalled', 'leaderless', 'defragmenting', 'down'])(
  'a slow follower is preferred to one that is %s',
  (state) => expect(pickName({ b: state, c: 'slow' })).toBe('c'),
);

test('a follower that would not reach a quorum is never picked', () => {
  const makeIsolatedMember = (seconds: number) => ({ page: makePeersPage(seconds, { a: 0 }) });
  expect(pickName({ b: makeIsolatedMember, c: 'down' })).toBeUndefined();
  expect(pickName({ b: makeIsolatedMember, c: 'learner' })).toBeUndefined();
});

test.each<[string, Cluster, string | undefined]>([
  ['is healthy', {}, 'b'],
  ['is slow', { b: 'slow' }, undefined],
  ['is cordoned', { b: 'cordoned' }, undefined],
  ['has an old term', { b: 'oldTerm' }, undefined],
  ['has raised an alarm', { b: () => ({ status: { errors: makeAlarmErrors('b', 'NOSPACE') } }) }, undefined],
])('a struggling leader is advised to move only to a healthy follower: one that %s', (_, cluster, name) =>
  expect(pickHealthySuccessor(buildView({ ...cluster, c: 'down' }))?.label).toBe(name),
);

test.each(['b', 'c'])('the leader of a cordoned node moves to %s, which is done', (name) => {
  const samples = simulateReboots(110, {
    [name]: { cordoned: 2, down: 10, back: 20, uncordoned: 30 },
    a: { cordoned: 100 },
  });
  expect(pickSuccessor(makeView(samples))?.label).toBe(name);
});
