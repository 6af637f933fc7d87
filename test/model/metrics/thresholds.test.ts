import { expect, test } from 'vitest';
import { thresholdChecks } from '../../../src/model/checks/checks.ts';
import { metricIds, metricRegistry } from '../../../src/model/metrics/registry.ts';
import { createLevelsLookup, getLevelOverrides, getMetricLevels } from '../../../src/model/metrics/thresholds.ts';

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

test("thresholds set by check id apply to the check's metric", () => {
  const checkedMetrics = metricIds.filter((id) => metricRegistry[id].check || metricRegistry[id].checkedBy);
  expect(checkedMetrics.length).toBeGreaterThan(15);
  for (const id of checkedMetrics) {
    const check = metricRegistry[id].check?.id ?? metricRegistry[id].checkedBy;
    if (!check) throw new Error(id);
    expect(createLevelsLookup({ checks: { [check]: { warning: 123 } } })(id)?.warning).toBe(123);
    expect(thresholdChecks).toContain(check);
  }
});

test('boolean checks have no thresholds', () => {
  for (const id of ['quorum-lost', 'no-leader', 'alarm-nospace', 'member-down'] as const)
    expect(thresholdChecks).not.toContain(id);
});

test('lower is worse for an in-use ratio or remaining time', () => {
  for (const id of ['dbInUseRatio', 'secondsToQuota'] as const)
    expect(createLevelsLookup({ metrics: { [id]: { warning: 1 } } })(id)).toEqual({ warning: 1, below: true });
});
