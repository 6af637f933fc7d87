import { expect, test } from 'vitest';
import type { PlacedPanel, PlacedRow } from '../../scripts/manifests/dashboard.ts';
import { metricIds, metricRegistry } from '../../src/model/metrics/registry.ts';
import { toExportedName } from '../../src/report/metrics/view-families.ts';
import { collectExposedMetrics } from './exposed-metrics.ts';
import { getOnlyObject, parseObjects, readText } from './objects.ts';
import { checkRules } from './promtool.ts';
import { findUnexposedNames, listMetricNames } from './queries.ts';

type Dashboard = {
  readonly panels: readonly (PlacedRow | PlacedPanel)[];
  readonly templating: { readonly list: readonly { name: string }[] };
};
const text = readText('manifests/monitoring/dashboard.json');
const board = JSON.parse(text) as Dashboard;
const panels = board.panels.flatMap((one) => ('targets' in one ? [one] : one.panels));
const queries = panels.flatMap(({ title, targets }) => targets.map(({ expr }) => ({ title, expr })));

test('the ConfigMap holds the dashboard', () => {
  const { data } = getOnlyObject<{ data: Record<string, string> }>(
    parseObjects(readText('manifests/monitoring/dashboard.yaml')),
    'ConfigMap',
  );
  expect(JSON.parse(data['etcdoc.json'] ?? '')).toEqual(board);
});

test('every registry metric has a panel with its title, thresholds and description', () => {
  for (const id of metricIds) {
    const name = toExportedName(id);
    const found = panels.filter(({ targets }) => targets.some(({ expr }) => listMetricNames(expr).includes(name)));
    expect([id, found.map(({ title }) => title)]).toEqual([id, [metricRegistry[id].title]]);
    expect(found[0]?.description).toContain(metricRegistry[id].help);
    const { warning, critical } = metricRegistry[id].levels ?? {};
    const bounds = found[0]?.fieldConfig.defaults.thresholds.steps.flatMap(({ value }) => value ?? []);
    expect([id, bounds]).toEqual([id, [warning, critical].filter((bound) => bound !== undefined)]);
  }
});

test('promtool parses every query', async () => {
  const rules = queries.map(({ expr }, number) => ({ record: `q:${number}`, expr: expandVariables(expr) }));
  expect(await checkRules({ groups: [{ name: 'queries', rules }] })).toBe('');
  expect(queries.length).toBeGreaterThan(metricIds.length);
});

test('every query uses only metrics and labels that the daemon exposes', async () => {
  const exposed = await collectExposedMetrics('slow-disk.ndjson.gz', 'member-killed.ndjson.gz', 'learner.ndjson.gz');
  for (const { title, expr } of queries) expect([title, ...findUnexposedNames(expr, exposed)]).toEqual([title]);
});

test('every query variable is defined in the dashboard', () => {
  const names = new Set(board.templating.list.map(({ name }) => name));
  const used = [...text.matchAll(/\$(\w+)/g)].map(([, name = '']) => name).filter((name) => !name.startsWith('__'));
  expect([...new Set(used)].sort()).toEqual([...names].sort());
});

test('panels have unique ids, do not overlap and fit in 24 columns', () => {
  const all = board.panels.flatMap((one) => ('targets' in one ? [one] : [one, ...one.panels]));
  expect(new Set(all.map(({ id }) => id)).size).toBe(all.length);
  const taken = new Set<string>();
  for (const { gridPos } of board.panels) {
    expect(gridPos.x + gridPos.w).toBeLessThanOrEqual(24);
    for (let x = gridPos.x; x < gridPos.x + gridPos.w; x++)
      for (let y = gridPos.y; y < gridPos.y + gridPos.h; y++) {
        expect(taken.has(`${x} ${y}`)).toBe(false);
        taken.add(`${x} ${y}`);
      }
  }
});

/** Expands the variables as Grafana does when All is selected. */
function expandVariables(query: string): string {
  return query.replaceAll('$cluster', '.*').replaceAll('$member', '.*');
}
