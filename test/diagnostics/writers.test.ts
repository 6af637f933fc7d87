import { expect, test } from 'vitest';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import type { DiagnosticContext } from '../../src/diagnostics/diagnostic.ts';
import { writersDiagnostic } from '../../src/diagnostics/writers.ts';
import { createMonitor, screenOptions } from '../../src/model/monitor.ts';

test('answers at once with the writers that the screen already shows', async () => {
  const monitor = createMonitor(screenOptions);
  for await (const sample of readSamples('test/fixtures/gallery/runaway.ndjson.gz')) monitor.push(sample);
  const context = { view: monitor.latest, confirmed: false } as DiagnosticContext;
  expect(await (writersDiagnostic.run(context) as AsyncGenerator).next()).toMatchObject({
    done: true,
    value: { verdict: 'ok', data: { writers: monitor.latest?.writes?.writers } },
  });
});
