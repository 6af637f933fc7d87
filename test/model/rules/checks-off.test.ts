import { expect, test } from 'vitest';
import { listDisabledChecks } from '../../../src/model/rules/rule-sets.ts';

test('a check can be disabled in the config', () => {
  expect(listDisabledChecks(undefined, 'etcdoc').size).toBe(0);
  const off = listDisabledChecks({ checks: { 'write-load': false, 'clock-skew': { warning: 2 } } }, 'etcdoc');
  expect([...off]).toEqual([['write-load', 'disabled in the config file']]);
});

test('a rule set evaluates only what it has rules for', () => {
  const off = listDisabledChecks({ checks: { 'wal-fsync-p99': false } }, 'mixin');
  expect(off.get('slow-apply')).toBe('the rule set mixin has no such rule');
  expect(off.get('wal-fsync-p99')).toBe('disabled in the config file');
  expect(off.has('quorum-lost')).toBe(false);
});
