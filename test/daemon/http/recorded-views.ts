import { join } from 'node:path';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';

const directory = join(import.meta.dirname, '../../fixtures/recordings/basics');

/** Replays a recording, and returns every `stride`th view and the last one, oldest first. */
export async function readRecordedViews(name: string, stride = Number.POSITIVE_INFINITY): Promise<ClusterView[]> {
  const monitor = createMonitor({ windowSeconds: 60 });
  const views: ClusterView[] = [];
  let count = 0;
  for await (const sample of readSamples(join(directory, `${name}.ndjson.gz`))) {
    const view = monitor.push(sample);
    count += 1;
    if (count % stride === 0) views.push(view);
  }
  if (monitor.latest && views.at(-1) !== monitor.latest) views.push(monitor.latest);
  return views;
}
