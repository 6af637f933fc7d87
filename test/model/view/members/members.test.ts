import { expect, test } from 'vitest';
import { makeMember, makeSample, startTimeMs } from '../../../../lab/samples/samples.ts';
import { makeMemberView } from '../../../../lab/samples/views.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import { listVotersLeaderLast, sortMembers } from '../../../../src/model/view/members/members.ts';

test('sorts members in natural order, unnamed ones last', () => {
  const names = ['cp-10', '', 'cp-2', 'cp-1'];
  const members = names.map((name) => {
    const member = makeMemberView(name || '8e9e05c5');
    return { ...member, sample: { ...member.sample, name } };
  });
  expect(sortMembers(members).map(({ label }) => label)).toEqual(['cp-1', 'cp-2', 'cp-10', '8e9e05c5']);
});

test('the view sorts members regardless of the member list order', () => {
  const sample = makeSample({ seconds: 0, members: {} });
  const members = ['m10', 'm2', 'm1'].map((name, at) => makeMember('a', { id: `${at + 1}`, name }, sample.mono));
  const view = createMonitor({ windowSeconds: 60 }).push({ ...sample, members });
  expect(view.at).toBe(startTimeMs);
  expect(view.members.map(({ label }) => label)).toEqual(['m1', 'm2', 'm10']);
});

test('puts the leader last and omits members that cannot be defragmented', () => {
  const rows = [
    ['cp-1', { role: 'leader' }],
    ['cp-2', { role: 'follower' }],
    ['cp-3', { role: 'learner' }],
    ['cp-4', { role: 'follower', access: 'down' }],
    ['cp-5', { role: 'unstarted' }],
    ['cp-6', { role: 'follower' }],
  ] as const;
  const members = rows.map(([name, more]) => ({ ...makeMemberView(name), ...more }));
  expect(listVotersLeaderLast(members).map(({ label }) => label)).toEqual(['cp-2', 'cp-6', 'cp-1']);
});
