import { describe, expect, test } from 'vitest';
import { parseMetrics } from '../../../src/etcd/metrics/parse-metrics.ts';
import { collectedFamilies, singleSeries } from '../../../src/model/metrics/registry.ts';
import { listSeries } from '../../../src/model/sample/metric-set.ts';
import { sumSeries } from '../../../src/model/sample/series-index.ts';
import { readRawHistogram } from '../../model/raw-histogram.ts';
import { fixturePages } from './fixture-pages.ts';

/** A slow reference parser, which reads every line and skips nothing. */
function parseLineByLine(page: string): Map<string, number> {
  const found = new Map<string, number>();
  for (const line of page.split('\n')) {
    const match = /^([a-zA-Z_:][\w:]*)(\{.*\})? (\S+)$/.exec(line);
    if (match === null) continue;
    const [, name = '', labels = '', value] = match;
    const names = [name, name.replace(/_(bucket|sum|count)$/, ''), `${name}${labels}`];
    if (!names.some((family) => collectedFamilies.has(family))) continue;
    found.set(`${name}${labels}`, Number(value));
  }
  return found;
}

test('fixtures include a leader and a follower for 3.4, 3.5, 3.6 and 3.7', () => {
  expect([...fixturePages.keys()].map((name) => name.replace(/\.\d+-/, '-'))).toEqual(
    ['3.4', '3.5', '3.6', '3.7'].flatMap((version) => [`${version}-follower`, `${version}-leader`]),
  );
});

describe.each([...fixturePages])('the page of %s', (name, page) => {
  const set = parseMetrics(Buffer.from(page), collectedFamilies);
  const release = Number(name.slice(2, 3));

  test('gives the same series as a simple parser, except the gRPC counters that are 0', () => {
    const expected = parseLineByLine(page);
    for (const [index, key] of set.shape.keys.entries())
      expect([key, set.values[index]]).toEqual([key, expected.get(key)]);
    const left = [...expected].filter(([key]) => !set.shape.keys.includes(key));
    expect(left.filter(([key, value]) => value !== 0 || !key.startsWith('grpc_server_handled_total'))).toEqual([]);
  });

  test('has exactly one series in each single-series family', () => {
    for (const [family, key] of singleSeries)
      expect(set.shape.keys.filter((one) => one.startsWith(family))).toEqual([key]);
  });

  test('reuses its shape when parsed again', () => {
    expect(parseMetrics(Buffer.from(page), collectedFamilies, set.shape).shape).toBe(set.shape);
  });

  test('has the families of its release', () => {
    expect(readRawHistogram(set, 'etcd_disk_wal_fsync_duration_seconds')?.count).toBeGreaterThan(0);
    expect(readRawHistogram(set, 'etcd_disk_backend_commit_duration_seconds')?.bounds).toHaveLength(15);
    expect(sumSeries(set, 'etcd_server_is_leader')).toBe(name.endsWith('leader') ? 1 : 0);
    expect(listSeries(set, 'etcd_server_id')[0]?.labels.server_id).toMatch(/^[0-9a-f]+$/);
    expect(sumSeries(set, 'process_start_time_seconds')).toBeGreaterThan(1e9);
    expect(set.shape.families.has('etcd_debugging_mvcc_db_compaction_last')).toBe(release >= 5);
  });

  test.each([0.2, 0.5, 0.9])('truncated at %f of its length is read up to there or rejected', (part) => {
    const cut = page.slice(0, Math.floor(page.length * part));
    const read = parseMetrics(Buffer.from(cut), collectedFamilies);
    const whole = parseLineByLine(page);
    expect(read.shape.keys.length).toBeLessThan(set.shape.keys.length);
    for (const [index, key] of read.shape.keys.entries()) expect(read.values[index]).toBe(whole.get(key));
  });
});
