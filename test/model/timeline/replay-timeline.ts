import { join } from 'node:path';
import { formatUtcTime } from '../../../lab/samples/watch-recording.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor, type Monitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import type { TimelineEntry } from '../../../src/model/view/timeline-entry.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';

/** Replays a recording from test/fixtures into a new monitor. */
export async function replayFixture(name: string, transform = (sample: ClusterSample) => sample): Promise<Monitor> {
  const monitor = createMonitor({ windowSeconds: 60 });
  for await (const sample of readSamples(join(import.meta.dirname, `../../fixtures/recordings/${name}.ndjson.gz`)))
    monitor.push(transform(sample));
  return monitor;
}

/** Returns the timeline entries, oldest first, without marks and without the entry for etcdoc's start. */
export const listTimeline = (view: ClusterView | undefined): TimelineEntry[] =>
  (view?.timeline ?? []).filter(({ kind, short }) => kind !== 'mark' && short !== 'etcdoc started').reverse();

export const formatTimelineLine = ({ at, text }: TimelineEntry): string => `${formatUtcTime(at)} ${text}`;
