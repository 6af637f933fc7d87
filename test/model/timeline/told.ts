import { join } from 'node:path';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor, type Monitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import type { TimelineEntry } from '../../../src/model/view/timeline-entry.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { clock } from '../watch-recording.ts';

/** A monitor at the end of a recording of test/fixtures. */
export async function played(name: string, change = (sample: ClusterSample) => sample): Promise<Monitor> {
  const monitor = createMonitor({ windowSeconds: 60 });
  for await (const sample of readSamples(join(import.meta.dirname, `../../fixtures/${name}.ndjson.gz`)))
    monitor.push(change(sample));
  return monitor;
}

/** What happened after the start, oldest first, without marks. */
export const told = (view: ClusterView | undefined): TimelineEntry[] =>
  (view?.timeline ?? []).filter(({ kind, short }) => kind !== 'mark' && short !== 'etcdoc started').reverse();

export const lineOf = ({ at, text }: TimelineEntry): string => `${clock(at)} ${text}`;
