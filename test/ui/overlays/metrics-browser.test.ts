import { describe, expect, test } from 'vitest';
import { sampleCluster } from '../../../lab/samples/samples.ts';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import { readThresholds } from '../../../src/cli/options/thresholds.ts';
import { parseMetrics } from '../../../src/etcd/metrics/parse-metrics.ts';
import { parseDeclarations } from '../../../src/etcd/metrics/scrape.ts';
import { buildMetricPages, getFamilyQuery } from '../../../src/model/metrics/families.ts';
import { collectedFamilies } from '../../../src/model/metrics/registry.ts';
import { formatFamilyConfig } from '../../../src/ui/overlays/metric-families.ts';
import { fixturePages } from '../../etcd/metrics/fixture-pages.ts';

function buildPages(text: string, wanted?: ReadonlySet<string>) {
  const declared = parseDeclarations(Buffer.from(text));
  const set = parseMetrics(Buffer.from(text), wanted ?? new Set(declared.keys()));
  const sample = sampleCluster(0);
  const members = sample.members.map((one) => ({ ...one, metrics: one.metrics && { ...one.metrics, set } }));
  return { declared, pages: buildMetricPages([{ ...sample, members }], wanted ? new Map() : declared, []) };
}

describe.each([...fixturePages])('the metrics page of etcd %s', (_, text) => {
  const { declared, pages } = buildPages(text);

  test('has each of its families listed, with its type', () => {
    const types = [...declared].map(([name, { type }]) => `${name} ${type}`).sort();
    expect(pages.families.map(({ name, type }) => `${name} ${type}`).sort()).toEqual(types);
  });

  test('has the same types in a recording, which has no type declarations', () => {
    const { families } = buildPages(text, collectedFamilies).pages;
    expect(families.filter(({ name, type }) => declared.get(name)?.type !== type).map(({ name }) => name)).toEqual([]);
  });

  test('gives a valid config line with the same query for each family and series', () => {
    const flat = (recipe: unknown) => JSON.stringify(recipe).replace(/[[\]]/g, '');
    for (const ofSeries of [false, true]) {
      const rows = pages.families.map((family) => ({
        key: '',
        family,
        labels: ofSeries ? family.series[0] : undefined,
      }));
      const config = parseConfig(['metrics:', ...rows.map((row) => formatFamilyConfig(row)[1])].join('\n'), 'c.yaml');
      const entries = Object.values(readThresholds({}, config)?.customMetrics ?? {});
      expect(entries.map(({ query }) => flat(query))).toEqual(
        rows.map(({ family, labels }) => flat(getFamilyQuery(family, labels).query)),
      );
    }
  });
});
