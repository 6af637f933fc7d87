import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';

const file = join(import.meta.dirname, '../../fixtures/incidents/partition-healed.ndjson.gz');

test('the cluster is healthy within seconds after a partition heals', async () => {
  const monitor = createMonitor({ windowSeconds: 5 });
  let cutAt = Number.POSITIVE_INFINITY;
  const trouble = new Set<string>();
  for await (const sample of readSamples(file)) {
    const view = monitor.push(sample);
    if (view.members.some(({ health }) => health === 'NOLEADER')) cutAt = view.at;
    if (view.at < cutAt + 6000) continue;
    const loud = view.findings.filter(({ severity }) => severity !== 'info');
    for (const { check, subjectName } of loud) trouble.add(`${check} ${subjectName}`);
    expect(assessCluster(view).verdict).toBe('healthy');
  }
  expect([...trouble]).toEqual([]);
});
