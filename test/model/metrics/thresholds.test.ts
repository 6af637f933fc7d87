import { expect, test } from 'vitest';
import { metricRegistry } from '../../../src/model/metrics/registry.ts';
import { getLevelOverrides, getMetricLevels } from '../../../src/model/metrics/thresholds.ts';

test('a view carries overridden thresholds in full, and the registry has the rest', () => {
  const levelOverrides = getLevelOverrides({ metrics: { walFsyncP99: { warning: 0.06 } } });
  expect(levelOverrides).toEqual({ walFsyncP99: { ...metricRegistry.walFsyncP99.levels, warning: 0.06 } });
  expect(getMetricLevels({ levelOverrides }, 'walFsyncP99')?.warning).toBe(0.06);
  expect(getMetricLevels({ levelOverrides }, 'backendCommitP99')).toEqual(metricRegistry.backendCommitP99.levels);
  expect(getLevelOverrides({ checks: { learner: false } })).toBeUndefined();
});

test('thresholds set per check also apply to its metric on screen', () => {
  const bounds = getLevelOverrides({ checks: { 'wal-fsync-p99': { warning: 0.06 }, 'backend-commit-p99': false } });
  expect(bounds).toEqual({ walFsyncP99: { ...metricRegistry.walFsyncP99.levels, warning: 0.06 } });
});
