import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { sampleCluster, startTimeMs } from '../../lab/samples/samples.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { openRecorder } from '../../src/collector/recording/recorder.ts';
import { measureRecording } from '../../src/loop/measure-recording.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import type { ClusterView } from '../../src/model/view/view.ts';

const options = { windowSeconds: 5 };

const pickReportedFields = (view: ClusterView | undefined) =>
  view && { findings: view.findings, causes: view.causes, unmeasured: view.unmeasured, diagnosis: getDiagnosis(view) };

test('the report equals that of a monitor that checked every sample', async () => {
  const path = 'test/fixtures/recordings/maintenance/maintenance-hour.ndjson.gz';
  const monitor = createMonitor(options);
  let compared = 0;
  for await (const sample of readSamples(path)) {
    const view = monitor.push(sample);
    if (monitor.newest % 680 !== 679) continue;
    const measured = await measureRecording(path, { ...options, until: sample.at });
    expect(pickReportedFields(measured.view)).toEqual(pickReportedFields(view));
    expect(measured.samples).toBe(monitor.newest + 1);
    compared += 1;
    if (compared === 2) break;
  }
  expect(compared).toBe(2);
});

test.each([
  ['before the tail', 200, true],
  ['within the tail', 1200, false],
])('a problem that began %s is dated correctly', async (_, start, checksAll) => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-tail-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'down.ndjson');
  const recorder = await openRecorder(path);
  for (let second = 0; second < 1600; second += 10)
    recorder.write(sampleCluster(second, second < start ? {} : { c: 'down' }, { interval: 10 }));
  await recorder.close();
  const { view } = await measureRecording(path, options);
  expect(view?.causes[0]?.since).toBe(startTimeMs + start * 1000);
  expect(view?.events.some(({ at }) => at === startTimeMs)).toBe(checksAll);
});
