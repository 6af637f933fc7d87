import { expect, test } from 'vitest';
import { toMemberId } from '../../../lab/samples/samples.ts';
import { makeLatestView } from '../../../lab/samples/views.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor, screenOptions } from '../../../src/model/monitor.ts';
import { sumWrites } from '../../../src/model/view/writes.ts';
import type { DiagnosticContext } from '../../../src/tools/diagnostics/diagnostic.ts';
import { writersDiagnostic } from '../../../src/tools/diagnostics/writers.ts';

test('answers at once with the writers that the screen already shows', async () => {
  const monitor = createMonitor(screenOptions);
  for await (const sample of readSamples('test/fixtures/recordings/faults/runaway.ndjson.gz')) monitor.push(sample);
  const context = { view: monitor.latest, confirmed: false } as DiagnosticContext;
  expect(await (writersDiagnostic.run(context) as AsyncGenerator).next()).toMatchObject({
    done: true,
    value: { level: 'ok', data: { writers: monitor.latest?.writes?.writers } },
  });
});

test('accounts for the writers and namespaces that the table leaves out', async () => {
  const count = { puts: 10, deletes: 0, bytes: 0 };
  const writer = { ...count, namespace: '(others)', objects: 1, keys: [] };
  const writers = Array.from({ length: 25 }, (_, index) => ({ ...writer, resource: `kind-${index}` }));
  const writes = sumWrites([{ seconds: 10, writers, others: count }]);
  const context = { view: { writes, members: [] }, confirmed: false } as unknown as DiagnosticContext;
  const { value } = await (writersDiagnostic.run(context) as AsyncGenerator).next();
  expect(value.table.rows).toHaveLength(20);
  expect(value.steps).toContain('Others write 6/s.');
  expect(value.table.rows[0]).toContain('kind-0 in 1 or more namespaces');
});

test('does not take the WAL of a member that is down for an idle cluster', async () => {
  const view = makeLatestView(() => ({ a: { status: false, page: false }, b: {}, c: {} }));
  const writes = sumWrites([{ seconds: 10, writers: [], others: { puts: 0, deletes: 0, bytes: 0 } }]);
  const context = { view: { ...view, writes: { ...writes, memberId: toMemberId('a') } }, confirmed: false };
  const { value } = await (writersDiagnostic.run(context as unknown as DiagnosticContext) as AsyncGenerator).next();
  expect(value).toMatchObject({ isIncomplete: true, headline: expect.stringContaining('no leader has confirmed') });
});
