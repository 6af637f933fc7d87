import { join } from 'node:path';
import { makeDaemonState, zeroTotals } from '../../lab/samples/daemon-states.ts';
import { makeWrites } from '../../lab/samples/samples.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { collectDaemonMetrics, watchProcess } from '../../src/daemon/http/metrics-page.ts';
import type { DaemonTotals } from '../../src/daemon/state/daemon-state.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import { buildViewFamilies } from '../../src/report/metrics/view-families.ts';

/** The label names of each metric that the daemon exposes. A metric without any series has an empty set. */
export type ExposedMetrics = ReadonlyMap<string, ReadonlySet<string>>;

/** Replays recordings of real clusters and collects the metrics and labels that the daemon would expose. */
export async function collectExposedMetrics(...recordings: readonly string[]): Promise<ExposedMetrics> {
  const exposed = new Map<string, Set<string>>();
  for (const recording of recordings) {
    const monitor = createMonitor({ windowSeconds: 60 });
    for await (const sample of readSamples(join(import.meta.dirname, '../fixtures/recordings/basics', recording))) {
      monitor.push({ ...sample, writes });
      const view = monitor.latest;
      if (view === undefined) continue;
      for (const { name, series } of [
        ...buildViewFamilies(view),
        ...collectDaemonMetrics(makeDaemonState(view, { totals }), selfMetrics),
      ]) {
        const labels = exposed.get(name) ?? new Set();
        exposed.set(name, labels);
        for (const entry of series) for (const label of Object.keys(entry.labels)) labels.add(label);
      }
    }
  }
  return exposed;
}

/** The recordings have no WAL data, so these writes are added to each sample. */
const writes = makeWrites([{ resource: 'configmaps', writer: 'label-sync', puts: 9 }]);

/** One entry for each counter, so that every counter has a series. */
const totals: DaemonTotals = {
  ...zeroTotals,
  samples: 1,
  scrapeErrors: new Map([['timeout', 1]]),
  alerts: new Map([['member-down critical', 1]]),
  outputs: new Map([['webhook', { sent: 1, failed: 0, dropped: 0 }]]),
};

const thisProcess = watchProcess();
const selfMetrics: Parameters<typeof collectDaemonMetrics>[1] = {
  version: '0.0.0',
  traffic: { responses: new Map(), rejections: new Map(), openConnections: 0 },
  process: thisProcess.families(),
};
thisProcess.close();
