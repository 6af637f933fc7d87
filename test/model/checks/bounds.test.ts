import { expect, test } from 'vitest';
import { boundedChecks } from '../../../src/model/checks/checks.ts';
import { metricIds, registry } from '../../../src/model/metrics/registry.ts';
import { levelsWith } from '../../../src/model/metrics/thresholds.ts';

test("thresholds set by check id apply to the check's metric", () => {
  const judged = metricIds.filter((id) => registry[id].check || registry[id].judgedBy);
  expect(judged.length).toBeGreaterThan(15);
  for (const id of judged) {
    const check = registry[id].check?.id ?? registry[id].judgedBy;
    if (!check) throw new Error(id);
    expect(levelsWith({ checks: { [check]: { warning: 123 } } })(id)?.warning).toBe(123);
    expect(boundedChecks).toContain(check);
  }
});

test('boolean checks have no thresholds', () => {
  for (const id of ['quorum-lost', 'no-leader', 'alarm-nospace', 'member-down'] as const)
    expect(boundedChecks).not.toContain(id);
});

test('lower is worse for an in-use ratio or remaining time', () => {
  for (const id of ['dbInUseRatio', 'secondsToQuota'] as const)
    expect(levelsWith({ metrics: { [id]: { warning: 1 } } })(id)).toEqual({ warning: 1, below: true });
});
