import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { parseMetrics } from '../../src/etcd/metrics/parse-metrics.ts';
import { collectedFamilies } from '../../src/model/metrics/registry.ts';
import type { Measurement } from './measurement.ts';

const pages = join(import.meta.dirname, '../../test/fixtures/metrics');
const runs = 200;

/** Measures parsing of real metrics pages, both from scratch and with the cached shape of the previous page. */
export async function* benchParse(): AsyncGenerator<Measurement> {
  for (const file of readdirSync(pages).filter((name) => name.endsWith('.gz'))) {
    const page = gunzipSync(readFileSync(join(pages, file)));
    const { shape } = parseMetrics(page, collectedFamilies);
    const label = `parse ${file.replace('.txt.gz', '')}, ${(page.length / 1000).toFixed(0)} kB`;
    yield { label: `${label}, first`, unit: 'ms', values: timeCalls(() => parseMetrics(page, collectedFamilies)) };
    yield { label, unit: 'ms', values: timeCalls(() => parseMetrics(page, collectedFamilies, shape)) };
  }
}

function timeCalls(body: () => unknown): number[] {
  for (let warm = 0; warm < 50; warm += 1) body();
  return Array.from({ length: runs }, () => {
    const start = performance.now();
    body();
    return performance.now() - start;
  });
}
