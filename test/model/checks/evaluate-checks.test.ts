import { expect, test } from 'vitest';
import { makePage, sampleCluster } from '../../../lab/samples/samples.ts';
import { checks } from '../../../src/model/checks/checks.ts';
import type { CheckId } from '../../../src/model/core/check-id.ts';
import { metricRegistry } from '../../../src/model/metrics/registry.ts';
import { createMonitor } from '../../../src/model/monitor.ts';

const apiOnlyChecks: readonly CheckId[] = [
  'alarm-nospace',
  'alarm-corrupt',
  'version-skew',
  'downgrade-enabled',
  'quorum-lost',
  'no-leader',
  'even-members',
];

/** The checks that are unmeasured for the whole cluster when every member lacks either Status or metrics. */
function listUnmeasuredChecks(answers: { readonly status: false } | { readonly page: false }) {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (const seconds of [0, 2]) {
    const member = { page: makePage(seconds), ...answers };
    monitor.push(sampleCluster(seconds, { a: member, b: member, c: member }));
  }
  const unmeasured = monitor.latest?.unmeasured ?? [];
  return apiOnlyChecks.filter((id) => unmeasured.some(({ check, subject }) => check === id && subject === 'cluster'));
}

test('API-only checks do not pass when only metrics are available', () => {
  expect(listUnmeasuredChecks({ status: false })).toEqual(apiOnlyChecks);
  expect(listUnmeasuredChecks({ page: false })).toEqual([]);
});

test("a check documented with a single metric shows that metric's values", () => {
  const alone = checks.filter(({ inputs }) => Object.hasOwn(metricRegistry, inputs));
  expect(alone.length).toBeGreaterThan(10);
  for (const { metric, inputs } of alone) expect(metric).toBe(inputs);
});
