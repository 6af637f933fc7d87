import { describe, expect, test } from 'vitest';
import type { MemberPlan } from '../../../lab/samples/samples.ts';
import { makeLatestView } from '../../../lab/samples/views.ts';
import { planDefrag } from '../../../src/model/maintenance/defrag-plan.ts';

const MiB = 1024 * 1024;
const makeSizedMember = (size: number, inUse: number, quota = 2048): MemberPlan => ({
  status: { dbSizeBytes: size * MiB, dbInUseBytes: inUse * MiB },
  page: { etcd_server_quota_backend_bytes: quota * MiB },
});
const planDefragFor = (members: Readonly<Record<string, MemberPlan>>) => planDefrag(makeLatestView(() => members));

describe('the plan', () => {
  test('takes followers first and the leader, a, last', () => {
    const { steps, warnings } = planDefragFor({
      a: makeSizedMember(500, 120),
      b: makeSizedMember(500, 150),
      c: makeSizedMember(400, 110),
    });
    expect(steps.map(({ label, leader }) => [label, leader])).toEqual([
      ['b', false],
      ['c', false],
      ['a', true],
    ]);
    expect(steps[0]).toMatchObject({ returnsBytes: 350 * MiB, because: 'less than half of the file is in use' });
    expect(warnings).toEqual([]);
  });

  test.each([
    ['half in use', makeSizedMember(400, 200)],
    ['little in use', makeSizedMember(400, 99)],
    ['almost full of data, below the quota', makeSizedMember(1600, 1500)],
  ])('skips members that are not worth defragmenting: %s', (_, member) => {
    const { steps, skipped } = planDefragFor({ a: makeSizedMember(10, 9), b: member, c: makeSizedMember(10, 9) });
    expect(steps).toEqual([]);
    expect(skipped.map(({ because }) => because)).toEqual(Array(3).fill('too little space is unused'));
  });

  test('includes a member near its quota, and says if that frees nothing', () => {
    const { steps, warnings } = planDefragFor({
      a: makeSizedMember(10, 9),
      b: makeSizedMember(90, 89, 100),
      c: makeSizedMember(90, 50, 100),
    });
    expect(steps.map(({ label, because }) => [label, because])).toEqual([
      ['b', '90 % of the quota is used'],
      ['c', '90 % of the quota is used'],
    ]);
    expect(warnings).toEqual(['b would free almost nothing. Compact or delete keys first.']);
  });

  test('skips learners and unresponsive members with a warning', () => {
    const { steps, skipped, warnings } = planDefragFor({
      a: makeSizedMember(500, 120),
      b: makeSizedMember(500, 120),
      c: { status: false },
      d: { ...makeSizedMember(500, 120), learner: true },
    });
    expect(steps.map(({ label }) => label)).toEqual(['b', 'a']);
    expect(skipped.map(({ label, because }) => `${label}: ${because}`)).toEqual([
      'c: it is unreachable',
      'd: a learner rejects the request',
    ]);
    expect(warnings.join(' ')).toContain('c is unreachable. Bring it back first');
  });

  test('warns when there is no quorum', () => {
    const { warnings } = planDefragFor({
      a: { status: { leaderId: undefined } },
      b: { status: false },
      c: { status: false },
    });
    expect(warnings[0]).toBe('The cluster has no quorum. Do not defragment now.');
  });

  test('is empty without members', () => expect(planDefragFor({})).toMatchObject({ steps: [], skipped: [] }));
});
