import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import { simulateView } from '../causes/views.ts';

const incidents = join(import.meta.dirname, '../../fixtures/recordings/faults');
const verdictRank = { unhealthy: 0, degraded: 1, healthy: 2, unknown: 0 } as const;
const allowed = { critical: 0, warning: 1, info: 2 } as const;

test.each(['furious-client', 'large-reads', 'one-way-partition'].map((name) => `${name}.ndjson.gz`))(
  'the verdict on %s is never milder than its worst cause',
  async (file) => {
    const monitor = createMonitor({ windowSeconds: 5 });
    for await (const sample of readSamples(join(incidents, file))) {
      const view = monitor.push(sample);
      const { verdict, exitCode } = assessCluster(view, 'warning');
      for (const { cause, severity } of view.causes) {
        expect(verdictRank[verdict], `${verdict} beside ${severity} ${cause}`).toBeLessThanOrEqual(allowed[severity]);
        if (severity !== 'info') expect(exitCode).toBe(view.members.some(({ access }) => access !== 'down') ? 1 : 3);
      }
    }
  },
);

test('an all-NaN page is not healthy', () => {
  const page = { etcd_server_has_leader: Number.NaN, etcd_server_is_leader: Number.NaN };
  const view = (numbers: Record<string, number>) =>
    simulateView(2, () => ({ a: { status: false, page: numbers }, b: 'gone', c: 'gone' }));
  expect(assessCluster(view(page))).toEqual({ verdict: 'unknown', exitCode: 3 });
  expect(assessCluster(view({ ...page, etcd_server_has_leader: 1 })).exitCode).not.toBe(3);
});

test('members that etcdoc cannot query are not reported as dead', () => {
  const view = simulateView(30, () => ({ c: { status: false, page: false, error: 'local' } }));
  expect(view.causes.filter(({ severity }) => severity !== 'info')).toEqual([]);
  expect(view.findings).toContainEqual(
    expect.objectContaining({
      check: 'member-down',
      severity: 'warning',
      text: expect.stringMatching(/^not queried: /),
    }),
  );
});

test('members that etcdoc cannot query count as neither healthy nor lost', () => {
  const own = { status: false, page: false, error: 'local' } as const;
  const one = simulateView(30, () => ({ c: own }));
  const two = simulateView(30, () => ({ b: own, c: own }));
  for (const { findings } of [one, two]) expect(findings.map(({ check }) => check)).not.toContain('quorum-margin');
  const five = simulateView(30, () => ({ b: 'down', c: 'down', d: own, e: {} }));
  expect(five.findings.find(({ check }) => check === 'quorum-margin')?.text).toBe(
    'one more failure stops all writes: 2 of 5 voters healthy, 1 unknown',
  );
  expect(assessCluster(one)).toEqual({ verdict: 'unknown', exitCode: 3 });
  expect(assessCluster(two)).toEqual({ verdict: 'unknown', exitCode: 3 });
});
