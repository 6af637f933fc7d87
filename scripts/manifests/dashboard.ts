import { buildDashboardRows, type DashboardRow } from './dashboard-rows.ts';
import type { Panel } from './panels.ts';

type GridPos = { readonly x: number; readonly y: number; readonly w: number; readonly h: number };

export type PlacedPanel = Panel & { readonly id: number; readonly gridPos: GridPos };
export type PlacedRow = {
  readonly type: 'row';
  readonly id: number;
  readonly title: string;
  readonly collapsed: boolean;
  readonly gridPos: GridPos;
  /** Only a collapsed row contains its panels. An expanded row is followed by them. */
  readonly panels: readonly PlacedPanel[];
};

/** Builds the Grafana dashboard, which shows every registry metric with its thresholds. */
export function buildDashboard() {
  return {
    uid: 'etcdoc',
    title: 'etcd as etcdoc sees it',
    description: "Generated from etcdoc's metric registry.",
    tags: ['etcd', 'etcdoc'],
    editable: true,
    graphTooltip: 1,
    refresh: '30s',
    schemaVersion: 39,
    version: 1,
    timezone: '',
    time: { from: 'now-1h', to: 'now' },
    templating: { list: [datasourceVariable, ...['cluster', 'member'].map(buildVariable)] },
    annotations: { list: [] },
    panels: layOutRows(buildDashboardRows()),
  };
}

const datasourceVariable = {
  name: 'datasource',
  label: 'Prometheus',
  type: 'datasource',
  query: 'prometheus',
  hide: 0,
  includeAll: false,
  multi: false,
};

/** "All" is `.*`, which also matches series without the label. Few Prometheus servers set a `cluster` label. */
function buildVariable(name: string) {
  const query = `label_values(etcdoc_${name === 'cluster' ? 'build_info' : `up{cluster=~"$cluster"}`}, ${name})`;
  return {
    name,
    label: name,
    type: 'query',
    datasource: { type: 'prometheus', uid: '$datasource' },
    query: { query, refId: name },
    definition: query,
    includeAll: true,
    allValue: '.*',
    multi: true,
    current: { selected: true, text: ['All'], value: ['$__all'] },
    refresh: 2,
    sort: 1,
    hide: 0,
  };
}

function layOutRows(dashboardRows: readonly DashboardRow[]): readonly (PlacedRow | PlacedPanel)[] {
  let id = 0;
  let y = 0;
  return dashboardRows.flatMap(({ title, collapsed = false, panels, size }): readonly (PlacedRow | PlacedPanel)[] => {
    id += 1;
    const row = { type: 'row' as const, id, title, collapsed, gridPos: { x: 0, y, w: 24, h: 1 } };
    let x = 0;
    let top = y + 1;
    let maxHeight = 0;
    const placedPanels = panels.map((panel): PlacedPanel => {
      const { w, h } = size(panel);
      if (x + w > 24) {
        x = 0;
        top += maxHeight;
        maxHeight = 0;
      }
      id += 1;
      const gridPos = { x, y: top, w, h };
      x += w;
      maxHeight = Math.max(maxHeight, h);
      return { ...panel, id, gridPos };
    });
    // A collapsed row is one unit high. Grafana repositions its panels when it is expanded.
    y = collapsed ? y + 1 : top + maxHeight;
    return collapsed ? [{ ...row, panels: placedPanels }] : [{ ...row, panels: [] }, ...placedPanels];
  });
}
