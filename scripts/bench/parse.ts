import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { parseMetrics } from '../../src/collector/metrics/parse-metrics.ts';
import { wantedFamilies } from '../../src/model/metrics/registry.ts';
import type { Figure } from './figure.ts';

const pages = join(import.meta.dirname, '../../test/fixtures/metrics');
const runs = 200;

/** Measures parsing of real metrics pages, both from scratch and with the cached shape of the previous page. */
export async function* parse(): AsyncGenerator<Figure> {
  for (const file of readdirSync(pages).filter((name) => name.endsWith('.gz'))) {
    const page = gunzipSync(readFileSync(join(pages, file)));
    const { shape } = parseMetrics(page, wantedFamilies);
    const label = `parse ${file.replace('.txt.gz', '')}, ${(page.length / 1000).toFixed(0)} kB`;
    yield { what: `${label}, first`, unit: 'ms', values: timeCalls(() => parseMetrics(page, wantedFamilies)) };
    yield { what: label, unit: 'ms', values: timeCalls(() => parseMetrics(page, wantedFamilies, shape)), budget: 1 };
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
