import { expect, test } from 'vitest';
import { pickSuccessor } from '../../../src/model/maintenance/successor.ts';
import { makePeersPage } from '../causes/views.ts';
import { buildView, type Cluster, type MemberState } from './member-states.ts';

const pickName = (cluster: Cluster) => pickSuccessor(buildView(cluster))?.label;

test.each<MemberState>(['slow', 'fragmented'])('a healthy follower is preferred to one that is %s', (state) => {
  expect([pickName({ b: state }), pickName({ c: state })]).toEqual(['c', 'b']);
});

test.each<MemberState>(['learner', 'farBehind', 'stalled', 'leaderless', 'defragmenting', 'down'])(
  'a slow follower is preferred to one that is %s',
  (state) => expect(pickName({ b: state, c: 'slow' })).toBe('c'),
);

test('a follower that would not reach a quorum is never picked', () => {
  const makeIsolatedMember = (seconds: number) => ({ page: makePeersPage(seconds, { a: 0 }) });
  expect(pickName({ b: makeIsolatedMember, c: 'down' })).toBeUndefined();
  expect(pickName({ b: makeIsolatedMember, c: 'learner' })).toBeUndefined();
});
