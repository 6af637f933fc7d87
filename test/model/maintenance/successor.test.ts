import { expect, test } from 'vitest';
import { fittestSuccessor } from '../../../src/model/maintenance/voter-state.ts';
import { peersPage } from '../causes/views.ts';
import { buildView, type Cluster, type MemberState } from './member-states.ts';

const pickSuccessor = (cluster: Cluster) => fittestSuccessor(buildView(cluster))?.label;

test.each<MemberState>(['slow', 'fragmented'])('a healthy follower is preferred to one that is %s', (state) => {
  expect([pickSuccessor({ b: state }), pickSuccessor({ c: state })]).toEqual(['c', 'b']);
});

test.each<MemberState>(['learner', 'farBehind', 'stalled', 'leaderless', 'defragmenting', 'down'])(
  'a slow follower is preferred to one that is %s',
  (state) => expect(pickSuccessor({ b: state, c: 'slow' })).toBe('c'),
);

test('a follower that would not reach a quorum is never picked', () => {
  const isolated = (seconds: number) => ({ page: peersPage(seconds, { a: 0 }) });
  expect(pickSuccessor({ b: isolated, c: 'down' })).toBeUndefined();
  expect(pickSuccessor({ b: isolated, c: 'learner' })).toBeUndefined();
});
