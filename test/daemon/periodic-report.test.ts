import { expect, test } from 'vitest';
import { type MemberPlan, sampleCluster } from '../../lab/samples/samples.ts';
import { readServeSettings } from '../../src/cli/options/daemon-configuration.ts';
import { createPeriodicReport } from '../../src/daemon/assembly.ts';
import type { DaemonConfig } from '../../src/daemon/configuration.ts';
import { createMonitor } from '../../src/model/monitor.ts';

/** Returns the reports of a daemon that samples at these seconds, each with its time. */
function collectReports(reportEvery: string | undefined, seconds: readonly number[], c: MemberPlan | 'down' = {}) {
  const settings = readServeSettings({ reportEvery }, {}, undefined);
  const configuration = { settings, plan: {}, thresholds: undefined, outputs: {} } as unknown as DaemonConfig;
  const monitor = createMonitor({ windowSeconds: 60 });
  const report = createPeriodicReport();
  return seconds.flatMap((at) => {
    const sample = sampleCluster(at, { c }, { interval: 15 });
    const entry = report.takeDue(monitor.push(sample), sample.mono, configuration);
    return entry ? [{ at, entry }] : [];
  });
}
const listReportTimes = (...args: Parameters<typeof collectReports>): number[] =>
  collectReports(...args).map(({ at }) => at);

test('reports on the second sample, once rates exist, and then at the configured interval', () => {
  expect(listReportTimes('30', [0, 15, 30, 45, 60, 75])).toEqual([15, 45, 75]);
});

test('a slightly early sample still triggers the due report', () => {
  expect(listReportTimes('30', [0, 15, 30, 44.9, 60, 74])).toEqual([15, 44.9, 74]);
});

test('there is no report unless it is configured', () => {
  expect(listReportTimes(undefined, [0, 15, 30, 45])).toEqual([]);
});

test('the report contains the output and verdict of check', () => {
  const [{ entry } = { entry: undefined }] = collectReports('30', [0, 15], 'down');
  expect(entry).toMatchObject({ msg: 'ETCD_REPORT', level: 'info', fields: { verdict: 'unhealthy' } });
  expect(entry?.lines?.join('\n')).toMatch(/^UNHEALTHY: AT RISK\. c is down.*\bmember-down\b/s);
});
