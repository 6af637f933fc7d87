import { describe, expect, test } from 'vitest';
import { makePage, type Page, startTimeMs } from '../../../lab/samples/samples.ts';
import { watchSamples } from '../../../lab/samples/watch-recording.ts';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import { readThresholds } from '../../../src/cli/options/thresholds.ts';
import { lowerThresholdChecks, thresholdChecks } from '../../../src/model/checks/checks.ts';
import { listChecks, listMetricChecks } from '../../../src/model/checks/custom-thresholds.ts';
import { metricIds } from '../../../src/model/metrics/registry.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import { buildCheckReport } from '../../../src/report/check-json.ts';
import { formatCheckReport } from '../../../src/report/check-text.ts';
import { formatCsv } from '../../../src/report/csv.ts';
import { planAll, simulateSamples } from '../causes/views.ts';
import { evaluateSamples, sampleEvery } from './check-findings.ts';

const parseThresholds = (yaml: string) => readThresholds({}, parseConfig(yaml, 'c.yaml'));
const parseMetricThresholds = (metrics: string) => parseThresholds(`thresholds: { metrics: { ${metrics} } }`);
const sampleWithPageOnB = (seconds: number, page: (at: number) => Page) =>
  sampleEvery(2, seconds, (at) => ({ b: { page: makePage(at, page(at)) } }));
const makeWatcherPage = (count: number): Page => ({ etcd_debugging_mvcc_watcher_total: count });

/** When each alert was first reported, in seconds. */
async function findRaiseTimes(...given: Parameters<typeof watchSamples>): Promise<Record<string, number>> {
  const { lines } = await watchSamples(...given);
  return Object.fromEntries(lines.toReversed().map(({ check, at }) => [check, (at - startTimeMs) / 1000]));
}

describe('a metric threshold', () => {
  test.each(metricIds)('%s has a check that evaluates it', (id) => {
    const ids = listChecks({ [id]: { warning: 1 } }).map((check) => check.id);
    expect(ids).toContain(listMetricChecks(id)[0]);
  });

  test('gives a finding that names its origin and determines the exit code', () => {
    const view = evaluateSamples(
      sampleWithPageOnB(4, () => makeWatcherPage(120)),
      parseMetricThresholds('watchers: { warning: 50, critical: 100 }'),
    );
    expect(view.findings).toMatchObject([
      { check: 'limit-watchers', subjectName: 'b', severity: 'critical', text: 'watchers 120 > 100 (your threshold)' },
    ]);
    expect(assessCluster(view).exitCode).toBe(1);
  });

  test('two on one member raise two alerts that resolve independently', () => {
    const samples = sampleWithPageOnB(40, (at) => makeWatcherPage(at < 10 ? 120 : 0));
    const { alerts, events } = evaluateSamples(
      samples,
      parseMetricThresholds('watchers: { warning: 50 }, cpuCores: { warning: 0.01 }'),
    );
    const ofB = alerts.filter(({ subjectName }) => subjectName === 'b');
    expect(ofB.map(({ check, clearedAt }) => [check, clearedAt === undefined])).toEqual([
      ['limit-cpuCores', true],
      ['limit-watchers', false],
    ]);
    expect(events.map(({ text }) => text)).toContain('watchers is back to normal after at least 10s (max 120)');
  });

  test('does not pass if it cannot be measured', () => {
    const { unmeasured = [] } = evaluateSamples(
      sampleWithPageOnB(4, () => makeWatcherPage(1)),
      parseMetricThresholds('watchers: { warning: 50 }'),
    );
    const blind = unmeasured.filter(({ check }) => check === 'limit-watchers');
    expect(blind.map(({ subjectName }) => subjectName)).toEqual(['a', 'c']);
  });

  test('is reported once if a dedicated check covers it', () => {
    const makeElectionPlan = (at: number) => ({
      status: { term: at < 10 ? 2n : 5n },
      page: makePage(at, { etcd_server_leader_changes_seen_total: at < 10 ? 1 : 4 }),
    });
    const { findings } = evaluateSamples(
      simulateSamples(20, planAll(makeElectionPlan)),
      parseMetricThresholds('leaderChanges: { warning: 2 }'),
    );
    expect(findings.map(({ check }) => check)).toEqual(['leader-changes']);
  });
});

describe('a configured threshold', () => {
  test('is labeled as configured in the finding and cause, unlike a default one', () => {
    const slow = sampleWithPageOnB(60, (at) => ({
      etcd_disk_wal_fsync_duration_seconds: { 0.002: 0, 0.004: 50 * at, Infinity: 0 },
    }));
    const { findings, causes } = evaluateSamples(slow, parseMetricThresholds('walFsyncP99: { warning: 0.002 }'));
    expect(findings).toMatchObject([
      { text: expect.stringContaining('(your threshold)'), source: expect.stringContaining('your threshold') },
    ]);
    expect(causes[0]?.why[0]).toContain('(your threshold)');
    expect(causes[0]?.headline).toBe('The disk of b is slower than your threshold.');
    const slower = sampleWithPageOnB(60, (at) => ({
      etcd_disk_wal_fsync_duration_seconds: { 1: 0, 2: 50 * at, Infinity: 0 },
    }));
    const worse = evaluateSamples(slower, parseMetricThresholds('walFsyncP99: { warning: 0.002 }'));
    const [usual] = worse.findings;
    expect(worse.causes[0]?.headline).toBe('b has a slow disk.');
    expect([usual?.severity, usual?.isCustomThreshold]).toEqual(['critical', undefined]);
  });

  test("on writes does not claim that the load exceeds etcd's design limits", () => {
    const samples = sampleEvery(2, 20, (at) => {
      const page = makePage(at, { etcd_server_proposals_committed_total: 1000 + 15 * at });
      return { a: { page }, b: { page }, c: { page } };
    });
    const { causes } = evaluateSamples(
      samples,
      parseThresholds('thresholds: { checks: { write-load: { warning: 10 } } }'),
    );
    expect(causes.map(({ headline }) => headline)).toEqual(['The write rate is above your threshold.']);
  });

  test.each(thresholdChecks.filter((id) => !lowerThresholdChecks.includes(id)))(
    'of 0 on %s is not exceeded by 0',
    (id) => {
      const thresholds = parseThresholds(`thresholds: { checks: { ${id}: { warning: 0, critical: 0 } } }`);
      const { findings } = evaluateSamples(
        sampleEvery(2, 20, () => ({})),
        thresholds,
      );
      expect(findings.filter(({ value }) => value === 0)).toEqual([]);
    },
  );
});

describe('for:', () => {
  const many = (from: number, to: number) =>
    sampleWithPageOnB(200, (at) => makeWatcherPage(at >= from && at < to ? 120 : 0));

  test('delays a threshold alert and ignores shorter breaches', async () => {
    const thresholds = parseMetricThresholds('watchers: { warning: 50, for: 1m }');
    expect(await findRaiseTimes(many(20, 200), 'screen', thresholds)).toEqual({ 'limit-watchers': 80 });
    expect(await findRaiseTimes(many(20, 70), 'screen', thresholds)).toEqual({});
  });

  test('is mentioned in the report, which shows the current state', () => {
    const view = evaluateSamples(many(190, 300), parseMetricThresholds('watchers: { warning: 50, for: 10m }'));
    expect(formatCheckReport(view, { failOn: 'critical' })).toContain('alerts after 10m00s');
  });

  const waiting = parseThresholds('thresholds: { checks: { member-down: { for: 2m } } }');

  test('on member-down also delays its consequences', async () => {
    const samples = sampleEvery(2, 200, (at) => (at < 20 ? {} : { c: 'down' }));
    const usual = await findRaiseTimes(samples, 'screen');
    expect(Object.keys(usual)).toEqual(expect.arrayContaining(['member-down', 'quorum-margin']));
    const later = Object.fromEntries(Object.entries(usual).map(([check]) => [check, 20 + 120]));
    expect(await findRaiseTimes(samples, 'screen', waiting)).toEqual(later);
  });

  test('keeps a cause out of the timeline until its alert fires', async () => {
    const slow = sampleWithPageOnB(100, (at) => ({
      etcd_disk_wal_fsync_duration_seconds: { 0.032: 0, 0.064: 50 * at, Infinity: 0 },
    }));
    const { views, lines } = await watchSamples(slow, 'screen', parseMetricThresholds('walFsyncP99: { for: 1m }'));
    const caused = views.find(({ causes }) => causes.length > 0);
    const incidentView = views.find(({ timeline }) => timeline?.some(({ kind }) => kind === 'incident'));
    expect(incidentView?.at).toBe(lines[0]?.at);
    expect((incidentView?.at ?? 0) - (caused?.at ?? 0)).toBe(60_000);
  });

  test('on member-down does not delay a quorum loss alert', async () => {
    const samples = sampleEvery(2, 60, (at) =>
      at < 20 ? {} : { a: 'down', c: 'down', b: { status: { leaderId: undefined }, page: false } },
    );
    expect(Object.keys(await findRaiseTimes(samples, 'screen', waiting))).toContain('quorum-lost');
  });
});

describe('a custom metric', () => {
  const samples = sampleWithPageOnB(20, (at) => ({
    etcd_streams: 7,
    'etcd_calls_total{code="OK"}': 9 * at,
    'etcd_calls_total{code="404"}': at,
    etcd_pause_seconds: { 0.1: 0, 0.2: 10 * at, Infinity: 0 },
  }));
  const thresholds = parseThresholds(`
metrics:
  streams: { gauge: etcd_streams, below: true }
  calls: { rate: etcd_calls_total }
  missing:
    ratio: [{ rate: etcd_calls_total, where: { code: 404 } }, { rate: etcd_calls_total }]
  failed: { rate: etcd_calls_total, where: { code: { not: OK } } }
  pause: { percentile: 50, of: etcd_pause_seconds }
thresholds:
  metrics:
    streams: { warning: 10 }
    missing: { critical: 0.05 }
    pause: { warning: 0.1 }
`);
  const view = evaluateSamples(samples, thresholds);

  test('supports each query type, in the unit implied by its name', () => {
    const [a, b] = buildCheckReport(view, { failOn: 'critical' }).members;
    expect(b?.readings).toMatchObject({
      streams: { value: 7, unit: 'count' },
      calls: { value: 10, unit: 'perSecond' },
      missing: { value: 0.1, unit: 'ratio' },
      failed: { value: 1 },
      pause: { value: expect.closeTo(0.15), unit: 'seconds' },
    });
    expect(a?.readings.streams).toMatchObject({ value: null, level: 'unknown', unknown: 'not-read' });
  });

  test('has upper and lower thresholds', () => {
    expect(view.findings.map(({ text }) => text)).toEqual([
      'missing 10% > 5% (your threshold)',
      'streams 7 < 10 (your threshold)',
      'pause 150 ms > 100 ms (your threshold)',
    ]);
    expect(view.members.map(({ health, level }) => `${health} ${level}`)).toEqual(['ok ok', 'WARN critical', 'ok ok']);
  });

  test('appears in the last CSV columns', () => {
    expect(formatCsv(view, { failOn: 'critical' }).split('\n')[0]).toMatch(/,streams,calls,missing,failed,pause$/);
  });
});
