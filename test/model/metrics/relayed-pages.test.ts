import { describe, expect, test } from 'vitest';
import {
  type MemberPlan,
  makePage,
  type Page,
  sampleCluster,
  startTimeMs,
  toMemberId,
} from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';

const relay = { from: 'http://127.0.0.1:2381/metrics', everySeconds: 15 };

/** Member b as a daemon relays it: the page is scraped every 15 s and arrives 3 s later. */
function makeRelayedMember(seconds: number, pageAt: (seconds: number) => Page = makePage): MemberPlan {
  const read = Math.floor((seconds - 3) / 15) * 15;
  return { page: pageAt(read), mono: 1_000_000 + read * 1000, relay };
}

/** Feeds a monitor one sample every 2 s, up to second `seconds`. */
function runMonitor(seconds: number, windowSeconds = 60, pageAt?: (seconds: number) => Page) {
  const monitor = createMonitor({ windowSeconds });
  const views: ClusterView[] = [];
  for (let now = 20; now <= seconds; now += 2)
    views.push(monitor.push(sampleCluster(now, { b: makeRelayedMember(now, pageAt) })));
  const getReading = (id: 'putsPerSecond' | 'walFsyncP99', at = views.length - 1) =>
    views[at]?.members.find(({ label }) => label === 'b')?.readings[id];
  return { monitor, views, reading: getReading };
}

describe('a page repeated across samples', () => {
  test('gives the rate between two distinct pages at every sample, never 0', () => {
    const { views, reading: getReading } = runMonitor(120);
    const rates = views.map((_, at) => getReading('putsPerSecond', at)?.value);
    const first = rates.findIndex((rate) => rate !== undefined);
    expect(first).toBeGreaterThan(0);
    expect(new Set(rates.slice(first))).toEqual(new Set([10]));
    expect(getReading('walFsyncP99')?.value).toBeGreaterThan(0);
  });

  test("is compared with the previous page if the window is shorter than the daemon's interval", () => {
    const { views, reading: getReading } = runMonitor(120, 5);
    const rates = views.map((_, at) => getReading('putsPerSecond', at)?.value);
    expect(new Set(rates.slice(rates.findIndex((rate) => rate !== undefined)))).toEqual(new Set([10]));
  });

  test("leaves no gap in a trend whose columns are shorter than the daemon's interval", () => {
    const { monitor } = runMonitor(120);
    const request = { memberId: toMemberId('b'), columns: 30, secondsPerColumn: 2 };
    const { values } = monitor.trend({ metric: 'putsPerSecond', ...request });
    expect(new Set(values)).toEqual(new Set([10]));
    const fsyncs = monitor.trend({ metric: 'walFsyncP99', ...request }).values;
    expect(fsyncs.every((value) => value !== undefined)).toBe(true);
  });

  test("counts once in the detail view's buckets", () => {
    const { monitor } = runMonitor(120);
    const found = monitor.latest?.members.find(({ id }) => id === toMemberId('b'))?.readings.walFsyncP99;
    expect(found?.windowSeconds).toBe(60);
    expect(found?.buckets?.counts.reduce((sum, count) => sum + count, 0)).toBe(60 * 100);
  });

  test('reports a restart once, dated by when the page was scraped rather than relayed', () => {
    const startedAt = 70;
    // The new process has higher counters than the old one, so only its start time reveals the restart.
    const pageAt = (seconds: number) =>
      seconds < startedAt
        ? makePage(seconds)
        : makePage(seconds + 1000, { process_start_time_seconds: startTimeMs / 1000 + startedAt });
    const { views } = runMonitor(120, 60, pageAt);
    const restarts = views.at(-1)?.events.filter(({ text }) => /restart/i.test(text));
    expect(restarts).toHaveLength(1);
  });
});
