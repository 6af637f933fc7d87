import { fileURLToPath } from 'node:url';
import { makeDaemonState, zeroTotals } from '../../lab/samples/daemon-states.ts';
import { makeWrites } from '../../lab/samples/samples.ts';
import { parseConfig } from '../../src/cli/options/parse-config.ts';
import { readThresholds } from '../../src/cli/options/thresholds.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { collectDaemonMetrics, watchProcess } from '../../src/daemon/http/metrics-page.ts';
import { createTrafficCounter } from '../../src/daemon/http/traffic.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import type { ExportedFamily } from '../../src/report/metrics/metric-family.ts';
import { buildViewFamilies } from '../../src/report/metrics/view-families.ts';

/** `cluster` describes etcd, and `daemon` describes etcdoc itself. */
type ExportedFamilies = Readonly<Record<'cluster' | 'daemon', readonly ExportedFamily[]>>;

let collected: Promise<ExportedFamilies> | undefined;

/**
 * Runs the code behind /metrics on an example state. Label names exist only on series, so that state must give each
 * family a series. The values are not used.
 */
export function collectExportedFamilies(): Promise<ExportedFamilies> {
  collected ??= collectFamilies();
  return collected;
}

async function collectFamilies(): Promise<ExportedFamilies> {
  const views = await replayExample();
  const traffic = createTrafficCounter();
  traffic.countResponse('/metrics', 200);
  const processMetrics = watchProcess();
  processMetrics.close();
  const runtime = { version: '0.0.0', traffic, process: processMetrics.families() };
  const totals = { ...zeroTotals, outputs: new Map([['webhook', { sent: 1, failed: 0, dropped: 0 }]]) };
  const runbookPage = { url: 'http://10.0.0.11:8080/runbooks', source: 'daemon' } as const;
  return {
    cluster: mergeSeries(views.flatMap((view) => buildViewFamilies(view))),
    daemon: mergeSeries(
      views.flatMap((view) => collectDaemonMetrics(makeDaemonState(view, { totals, runbookPage }), runtime)),
    ),
  };
}

const recording = new URL('../../test/fixtures/recordings/basics/member-killed.ndjson.gz', import.meta.url);
const customMetric = 'metrics: { example: { gauge: etcd_server_has_leader } }';

/** Replays the failure of a member, and adds what that recording lacks. */
async function replayExample(): Promise<readonly ClusterView[]> {
  const thresholds = readThresholds({}, parseConfig(customMetric, 'config.yaml', {}));
  const monitor = createMonitor({ windowSeconds: 60, thresholds });
  const writes = makeWrites([{ resource: 'configmaps', puts: 1 }]);
  const views: ClusterView[] = [];
  for await (const sample of readSamples(fileURLToPath(recording))) {
    const members = sample.members.map((member) => ({ ...member, servingCertNotAfter: sample.at }));
    const view = monitor.push({ ...sample, members, writes });
    const memberId = members[0]?.id ?? '';
    views.push({
      ...view,
      storageVersion: '3.6.0',
      compactRevision: 1,
      alarms: [{ memberId, memberName: 'cp-1', type: 'NOSPACE' }],
      endpoints: [{ endpoint: 'https://10.0.0.14:2379', error: { kind: 'timeout', text: 'timed out' } }],
      backups: { directory: '/srv/etcd-backups', intactAt: view.at },
      rtt: { [memberId]: { [memberId]: { value: 0.001, level: 'ok' } } },
    });
  }
  return views;
}

function mergeSeries(families: readonly ExportedFamily[]): readonly ExportedFamily[] {
  const merged = new Map<string, ExportedFamily>();
  for (const family of families)
    merged.set(family.name, { ...family, series: [...(merged.get(family.name)?.series ?? []), ...family.series] });
  return [...merged.values()];
}
