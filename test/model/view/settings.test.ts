import { expect, test } from 'vitest';
import type { SettingDifference } from '../../../src/model/sample/next-start.ts';
import { suggestQuota } from '../../../src/model/view/quota.ts';
import { adviseAutoCompaction, adviseSetting, toQuotaGoal } from '../../../src/model/view/settings.ts';
import type { MemberView } from '../../../src/model/view/view.ts';

const makeMember = (label: string, tuning: string[] = [], ...differences: SettingDifference[]) =>
  ({
    label,
    readings: { quotaBytes: { value: 2000 } },
    sample: { flags: { tuning }, host: { nextStart: { drift: { differences } } } },
  }) as unknown as MemberView;
const edit = { name: 'quota-backend-bytes', file: '/etc/default/etcd', configured: '8000' };

test.each([
  ['too low', [], ['Set it on a,b']],
  [
    'in its files',
    [edit],
    [
      {
        disruptive: expect.stringMatching(
          /restart etcd on a to apply --quota-backend-bytes=8000 from .etc.default.etcd$/,
        ),
      },
      'Set it on b',
    ],
  ],
  ['too low in its files', [{ ...edit, configured: '10' }], ['Set it on a,b']],
  ['in a file that another overrides', [{ ...edit, overriddenBy: '/other' }], ['Set it on a,b']],
])('a value that is %s', (_, edits, expected) => {
  const members = [makeMember('a', [], ...edits), makeMember('b')];
  expect(
    adviseSetting(members, toQuotaGoal(4000), (lacking) => `Set it on ${lacking.map(({ label }) => label)}`),
  ).toEqual(expected);
});

test.each([
  ['auto-compaction-retention=0', /^Start etcd with/],
  ['auto-compaction-retention=1h', /^Wait for the next/],
])('the advice on compaction with %s', (flag, expected) => {
  expect(adviseAutoCompaction([makeMember('a', [flag])])).toMatch(expected);
});

test('a quota that a member already has is not advised', () => {
  expect(adviseSetting([makeMember('a')], toQuotaGoal(2000), () => 'Set it')).toEqual([]);
  const readings = { quotaBytes: { value: 8 * 2 ** 30 }, dbSizeBytes: { value: 2 ** 30 } };
  expect(suggestQuota({ readings } as MemberView)).toBeUndefined();
});
