import { expect, test } from 'vitest';
import { hasSuspectedStall, isCaughtUp, isDownAlready } from '../../../src/model/maintenance/voter-problems.ts';
import type { MemberView } from '../../../src/model/view/view.ts';
import { buildView, type MemberState } from './member-states.ts';

function buildMember(b: MemberState, changes: Partial<MemberView> = {}, sampleChanges: object = {}): MemberView {
  const member = buildView({ b }).members[1] ?? expect.fail();
  return { ...member, ...changes, sample: { ...member.sample, ...sampleChanges } };
}

test.each<[string, boolean, Parameters<typeof buildMember>]>([
  ['is healthy', false, ['healthy']],
  ['has crashed', true, ['crashed']],
  ['is hung', true, ['hung']],
  ['denies access', false, ['accessDenied']],
  ['has no address', false, ['noAddress']],
  ['is still heard by its peers', false, ['crashed', { isHeardByPeers: true }]],
  ['has a witness and an open peer port', false, ['crashed', {}, { witness: {}, peerPort: { state: 'answers' } }]],
])('a member that %s is down already: %s', (_, isDown, args) =>
  expect(isDownAlready(buildMember(...args))).toBe(isDown),
);

test('a member is caught up only with a known, small lag and backlog', () => {
  const states = ['healthy', 'farBehind', 'down'] as const;
  expect(states.map((state) => isCaughtUp(buildMember(state)))).toEqual([true, false, false]);
});

test('a stall is suspected from an overdue read of a voter, until it is confirmed', () => {
  const isSuspected = (...args: Parameters<typeof buildMember>) =>
    hasSuspectedStall({ ...buildView({}), members: [buildMember(...args)] });
  const states = ['healthy', 'learner', 'stalled'] as const;
  expect(states.map((state) => isSuspected(state, {}, { isReadOverdue: true }))).toEqual([true, false, false]);
  expect(isSuspected('healthy', { isDiskUnverified: true })).toBe(false);
});
