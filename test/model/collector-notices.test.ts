import { expect, test } from 'vitest';
import { sampleCluster } from '../../lab/samples/samples.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import { formatViewTable } from '../../src/report/table.ts';

const notice = 'TLS files changed but are not usable yet';

test('a collector notice logs one event when it starts and one when it clears', () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (let second = 0; second < 10; second += 2)
    monitor.push({ ...sampleCluster(second), notices: second >= 2 && second < 8 ? [notice] : undefined });
  const lines = monitor.latest?.events.map(({ kind, text }) => `${kind} ${text}`).reverse();
  expect(lines?.slice(1)).toEqual([`WARN ${notice}`, `OK resolved: ${notice}`]);
});

test('reports include an active notice', () => {
  const view = createMonitor({ windowSeconds: 60 }).push({ ...sampleCluster(0), notices: [notice] });
  expect(formatViewTable(view, { failOn: 'warning' })).toContain(`?    ${notice}`);
});
