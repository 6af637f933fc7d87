import { expect, test } from 'vitest';
import { toMemberId } from '../../../lab/samples/samples.ts';
import { timings } from '../../../src/model/core/timings.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import type { Facts } from '../../../src/model/view/facts.ts';
import type { MemberView } from '../../../src/model/view/view.ts';
import { buildView, type Cluster, fiveMembers } from './member-states.ts';

// The gate's answer if the view has one doubt about another voter.

type Edit = (member: MemberView) => Partial<MemberView>;
type Setting = Partial<Facts> & { readonly cluster?: Cluster };

function ask(name: string, edits: Readonly<Record<string, Edit>>, { cluster = {}, ...facts }: Setting = {}) {
  const view = buildView(cluster);
  const members = view.members.map((member) => ({ ...member, ...edits[member.label]?.(member) }));
  const drains = assessDrains({ ...view, members, isHistoryShort: false, ...facts });
  const { answer, blockers, ...drain } = drains.find(({ label }) => label === name) ?? expect.fail();
  return { ...drain, result: [answer, ...blockers.map(({ id }) => id)].join(' ') };
}

const editSample =
  (changes: object): Edit =>
  ({ sample }) => ({ sample: { ...sample, ...changes } });
const suspectDisk =
  (metric: string): Edit =>
  ({ latency }) => ({ latency: latency && { ...latency, judgments: { [metric]: { state: 'suspected' } } } });

test.each<[string, Edit, string, string]>([
  [
    'a round trip that was high before',
    () => ({ mayHaveSlowNetwork: true }),
    'unknown round-trips',
    'unknown round-trips',
  ],
  ['a burst of slow fsyncs', suspectDisk('walFsyncP99'), 'unknown disk-latency', 'yes'],
  ['a burst of slow commits', suspectDisk('backendCommitP99'), 'unknown disk-latency', 'yes'],
  [
    'one slow scrape',
    editSample({ metrics: undefined, metricsError: { kind: 'timeout' } }),
    'unknown response-time',
    'yes',
  ],
  ['a late read', () => ({ reads: 'late' }), 'unknown leader-link', 'wait leader-link'],
  ['an earlier late read', () => ({ hadLateRead: true }), 'unknown leader-link', 'yes'],
  [
    'a failed test write',
    () => ({ isDiskUnverified: true, writeError: 'timeout' }),
    'unknown write-evidence',
    'unknown write-evidence',
  ],
  ['only a proof by the leader', () => ({ reads: 'heard' }), 'yes', 'yes'],
])('%s counts only if the quorum needs that voter', (_, b, atFirst, later) => {
  expect(ask('c', { b }, { isHistoryShort: true }).result).toBe(atFirst);
  expect(ask('c', { b }).result).toBe(later);
  expect(ask('c', { b }, { isHistoryShort: true, cluster: fiveMembers }).result).toBe('yes');
});

test('a slow leader that delays all reads is asked to move, but a slow follower is refused', () => {
  const late: Edit = () => ({ reads: 'late' });
  expect(ask('a', { a: late, b: late, c: late }, { cluster: { a: 'slow' } }).result).toBe('after');
  expect(ask('a', { a: late, b: late, c: late }).result).toBe('wait leader-link');
  expect(ask('c', { a: late, b: late, c: late }, { cluster: { c: 'slow' } }).result).toBe('wait leader-link');
  expect(ask('a', { b: late }, { cluster: { a: 'slow' } }).result).toBe('wait leader-link');
});

test('the links between followers count as checked only with the metrics of all', () => {
  const getStatus = (name: string, edits: Record<string, Edit>) =>
    ask(name, edits, { cluster: fiveMembers }).conditions.find(({ id }) => id === 'peer-links')?.status;
  const e = editSample({ metrics: undefined });
  expect([getStatus('a', {}), getStatus('a', { e }), getStatus('c', { e })]).toEqual([
    'proven',
    'not-checked',
    'proven',
  ]);
});

const lackKubelet =
  (seconds: number, isSinceRestart = true): Edit =>
  () => ({ shortfall: { programs: ['kubelet'], seconds, isSinceRestart } });

test.each([
  [1, 'wait', true],
  [timings.leaseOverdueSeconds, 'no', true],
  [timings.rebootSeconds, 'no', false],
])('a kubelet that has been missing for %d seconds gives %s', (seconds, answer, isTransient) =>
  expect(ask('c', { b: lackKubelet(seconds) })).toMatchObject({ result: `${answer} node-not-ready`, isTransient }),
);

test.each([
  ['is overdue', lackKubelet(timings.leaseOverdueSeconds), 'yes'],
  ['has failed without a restart', lackKubelet(1, false), 'yes'],
  ['is about to be back', lackKubelet(1), 'wait node-not-ready'],
])('the answer for a node that %s, while another one is not back', (_, c, result) =>
  expect(ask('c', { b: lackKubelet(1), c }).result).toBe(result),
);

test('a kubelet lease without the leases of the control plane is pending at first', () => {
  const b: Edit = (member) => editSample({ node: { ...member.sample.node, kubeletAt: 1 } })(member);
  expect(ask('c', { b }, { isHistoryShort: true }).result).toBe('unknown nodes-pending');
  expect(ask('c', { b }).result).toBe('yes');
});

test('a broken link counts in either direction, and only between the voters that remain', () => {
  const b: Edit = () => ({ lostPeers: [toMemberId('c')] });
  expect(['a', 'b', 'c'].map((name) => ask(name, { b }).result)).toEqual(['no peer-links', 'yes', 'yes']);
});
