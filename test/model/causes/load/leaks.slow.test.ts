import { expect, test } from 'vitest';
import { makePage, type Page, sampleCluster } from '../../../../lab/samples/samples.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import { makeLeasesPage } from '../cases/lease-leak.ts';
import { listSeriousCauses, makeView, planAll, simulateSamples } from '../views.ts';

type PageAt = (seconds: number) => Page;

const toPlans = (pageAt: PageAt) => planAll((at) => ({ page: makePage(at, pageAt(at)) }));

/** The first and last second, within four minutes, at which the leak is reported. There must be no gap between them. */
function findReportedRange(pageAt: PageAt): readonly number[] {
  const monitor = createMonitor({ windowSeconds: 60 });
  const seconds = simulateSamples(240, toPlans(pageAt)).flatMap((sample, at) =>
    listSeriousCauses(monitor.push(sample)).some(({ cause }) => cause === 'lease-leak') ? [2 * at] : [],
  );
  expect(seconds.filter((second, at) => second !== (seconds[0] ?? 0) + 2 * at)).toEqual([]);
  return seconds.filter((_, at) => at === 0 || at === seconds.length - 1);
}

const listCheckCauses = (pageAt: PageAt) =>
  listSeriousCauses(makeView([0, 5].map((at) => sampleCluster(at, toPlans(pageAt)(at), { interval: 5 }))));

const getElapsedSeconds = (at: number, from: number, to: number) => Math.max(0, Math.min(at, to) - from);

test('accumulating ten-hour leases are reported after 20 seconds, until 10 seconds after the last', () => {
  expect(findReportedRange((at) => makeLeasesPage(380 * getElapsedSeconds(at, 30, 100), 0, 36_000))).toEqual([50, 108]);
});

test('short kept-alive leases are reported once long past their TTL', () => {
  expect(findReportedRange((at) => makeLeasesPage(50 * getElapsedSeconds(at, 30, 240), 0, 10))).toEqual([100, 240]);
});

test('a five-second check covers all leases since the member started', () => {
  expect(listCheckCauses((at) => makeLeasesPage(21_925 + 380 * at, 0, 36_000))).toMatchObject([
    {
      severity: 'warning',
      headline: 'A client is leaking leases: 23,825 leases granted and none revoked.',
      why: ['leases grow by 380/s with a TTL of 10h00m, typical of one lease per request', 'counted since a started'],
    },
  ]);
});

test("a leak is reported despite weeks of other clients' lease churn", () => {
  const old = (at: number) => ({
    ...makeLeasesPage(500_000 + 20_000 + 380 * at, 500_000, 0),
    etcd_debugging_lease_ttl_total_sum: 380 * at * 36_000,
  });
  expect(listCheckCauses(old)[0]?.headline).toBe('A client is leaking leases: 21,900 leases granted and not revoked.');
});

test.each<[string, PageAt]>([
  ['leases that run out as fast as they come', (at) => makeLeasesPage(400_000 + 100 * at, 40_000 + 100 * at, 3600)],
  ['the first minute of such a client', (at) => makeLeasesPage(100 * at, 100 * getElapsedSeconds(at, 60, 240), 60)],
  ['3,000 clients that start in half a minute', (at) => makeLeasesPage(100 * getElapsedSeconds(at, 0, 30), 0, 30)],
  [
    '3,000 clients with long leases that start in ten seconds',
    (at) => makeLeasesPage(300 * getElapsedSeconds(at, 0, 10), 0, 3600),
  ],
  ['many leases that are held', () => makeLeasesPage(50_000, 0, 3600)],
  ['the events of Kubernetes', (at) => makeLeasesPage(600 + Math.floor(at / 5), 0, 3660)],
  ['a recording without the leases that ended', (at) => ({ etcd_debugging_lease_granted_total: 9000 + 380 * at })],
])('%s: no leak', (_, pageAt) => {
  expect(findReportedRange(pageAt)).toEqual([]);
  expect(listCheckCauses(pageAt)).toEqual([]);
});

test('leases left by a past leak are info, even from one observation', () => {
  const { findings } = makeView([sampleCluster(0, toPlans(() => makeLeasesPage(23_825, 0, 36_000))(0))]);
  expect(findings.find(({ check }) => check === 'lease-leak')).toMatchObject({
    severity: 'info',
    text: '23,825 leases granted and none revoked since a started, with a mean TTL of 10h00m',
  });
});
