import { expect, test } from 'vitest';
import { registry } from '../../../src/model/metrics/registry.ts';
import { boundsOf, changedBounds } from '../../../src/model/metrics/thresholds.ts';

test('a view carries overridden thresholds in full, and the registry has the rest', () => {
  const bounds = changedBounds({ metrics: { walFsyncP99: { warning: 0.06 } } });
  expect(bounds).toEqual({ walFsyncP99: { ...registry.walFsyncP99.levels, warning: 0.06 } });
  expect(boundsOf({ bounds }, 'walFsyncP99')?.warning).toBe(0.06);
  expect(boundsOf({ bounds }, 'backendCommitP99')).toEqual(registry.backendCommitP99.levels);
  expect(changedBounds({ checks: { learner: false } })).toBeUndefined();
});

test('thresholds set per check also apply to its metric on screen', () => {
  const bounds = changedBounds({ checks: { 'wal-fsync-p99': { warning: 0.06 }, 'backend-commit-p99': false } });
  expect(bounds).toEqual({ walFsyncP99: { ...registry.walFsyncP99.levels, warning: 0.06 } });
});
