import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { makePage, toMemberId } from '../../../lab/samples/samples.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import { shortenViewNames } from '../../../src/model/view/short-names.ts';
import { buildCheckReport } from '../../../src/report/check-json.ts';
import { formatCheckReport } from '../../../src/report/check-text.ts';
import { causeCases } from '../causes/cases/cases.ts';
import { withDefaultNames } from '../causes/cases/same-name.ts';
import { makeSlowPage, makeView, planAll, simulateSamples, simulateView } from '../causes/views.ts';

/** The badge label after each sample, without consecutive duplicates. */
function listBadgeChanges(samples: readonly ClusterSample[]): string[] {
  const monitor = createMonitor({ windowSeconds: 60 });
  const words = samples.map((sample) => getDiagnosis(monitor.push(sample)).badge.label);
  return words.filter((word, at) => word !== words[at - 1]);
}

describe('findings clear when the problem ends', () => {
  test('a runaway writer', async () => {
    const file = join(import.meta.dirname, '../../fixtures/recordings/faults/runaway-flaps.ndjson.gz');
    const samples: ClusterSample[] = [];
    for await (const sample of readSamples(file)) samples.push(sample);
    expect(listBadgeChanges(samples)).toEqual(['HEALTHY', 'DEGRADED', 'HEALTHY']);
  });
  const slowDisk = (isMissing: (at: number) => boolean) =>
    simulateSamples(60, (at) => ({ b: { page: !isMissing(at) && makeSlowPage(at, 0.016, 0.004) } }));
  test('a slow disk whose metrics are missing for a moment', () => {
    expect(listBadgeChanges(slowDisk((at) => at === 30 || at === 32))).toEqual(['HEALTHY', 'DEGRADED']);
  });
  test('a finding that stays unmeasurable is no longer asserted', () => {
    expect(makeView(slowDisk((at) => at >= 30)).findings.map(({ check }) => check)).toEqual(['metrics-unavailable']);
  });
});

test('four manual restarts 30 seconds apart are not a crash loop', async () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const reported = new Set<string>();
  for await (const sample of readSamples(
    join(import.meta.dirname, '../../fixtures/recordings/maintenance/maintenance-hour.ndjson.gz'),
  )) {
    const second = (sample.at - (monitor.sampleAt(0)?.at ?? sample.at)) / 1000;
    if (second > 2650) break;
    if (second === 0 || second > 2200) reported.add(getDiagnosis(monitor.push(sample)).headline);
  }
  expect([...reported]).toContain('cp-1 is unreachable.');
  expect([...reported].join()).not.toContain('keeps restarting');
});

describe('the start time', () => {
  const full = { errors: [`memberID:${BigInt(`0x${toMemberId('b')}`)} alarm:NOSPACE `] };
  const simulateFullDatabase = (from: number) =>
    simulateView(
      30,
      planAll((at) => ({ page: makePage(at), status: at >= from ? full : {} })),
    );
  const endOfAbsence = (from: number, to: number) =>
    simulateView(30, (at) => (at >= from && at < to ? { c: 'down' } : {})).events.find(
      ({ kind, subjectName }) => kind === 'OK' && subjectName === 'c',
    )?.text;
  test('is unknown for a preexisting problem', () => {
    expect(getDiagnosis(simulateFullDatabase(0)).effect).toMatch(/^No writes for at least 30s\. /);
    expect(simulateFullDatabase(0).timeline?.find(({ kind }) => kind === 'incident')?.preexisting).toBe(true);
    expect(endOfAbsence(0, 20)).toBe('reachable again after at least 20s');
  });
  test('is known for a problem that began later', () => {
    expect(getDiagnosis(simulateFullDatabase(10)).effect).toMatch(/^No writes since \d\d:\d\d:10 \(20s\)\. /);
    expect(simulateFullDatabase(10).timeline?.find(({ kind }) => kind === 'incident')?.preexisting).toBeUndefined();
    expect(endOfAbsence(2, 20)).toBe('reachable again after 18s');
  });
});

test('hides minor findings while a member is down', () => {
  const slow = (at: number) => ({ page: makePage(at, { etcd_server_heartbeat_send_failures_total: at * 0.15 }) });
  const view = simulateView(40, (at) => ({ a: slow(at), ...(at >= 10 && { c: 'down' }) }));
  expect(view.findings).toContainEqual(expect.objectContaining({ check: 'heartbeat-failures', severity: 'warning' }));
  expect(getDiagnosis(view)).toMatchObject({ headline: 'c is down.', others: [] });
});

test('check has the same headline as top for every cause, after one verdict', () => {
  for (const samples of Object.values(causeCases).flat()) {
    const view = makeView(samples);
    const [, verdict, rest = ''] = /^([A-Z ]+)[^:]*: (.*)/s.exec(formatCheckReport(view, { failOn: 'critical' })) ?? [];
    const { headline, badge } = getDiagnosis(shortenViewNames(view));
    expect([badge.label, assessCluster(view).verdict.toUpperCase()]).toContain(verdict?.trim());
    const expected = verdict?.trim() === badge.label ? headline : `${badge.label}. ${headline}`;
    expect(rest.replace(/\s+/g, ' ').slice(0, expected.length)).toBe(expected);
  }
});

test('check says up front what its window was too short to measure', () => {
  const lines = formatCheckReport(
    simulateView(4, () => ({})),
    { failOn: 'critical' },
  ).split('\n');
  expect(lines).toContainEqual(expect.stringMatching(/^Not checked: .*unusual writes/));
});

test('duplicate member names are disambiguated in text and unchanged in machine output', () => {
  const view = makeView(withDefaultNames(simulateSamples(30, (at) => (at < 10 ? {} : { c: 'down' }))));
  expect(getDiagnosis(view).headline).toBe(`default:${toMemberId('c')} is down.`);
  expect(view.findings.map(({ text }) => text)).toContain('3 members are named default');
  expect(buildCheckReport(view, { failOn: 'critical' }).members.map(({ name }) => name)).toEqual([
    'default',
    'default',
    'default',
  ]);
});
