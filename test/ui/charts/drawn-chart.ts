import { createElement } from 'react';
import type { AnyChart } from '../../../src/model/view/cause.ts';
import { Chart } from '../../../src/ui/charts/chart.tsx';
import { colorLook, linesOfPane } from '../drawn.ts';
import { stage } from '../panes/stage.ts';

/** Returns the lines of a chart in the main chart pane. */
export function drawChart(chart: AnyChart, overrides: Parameters<typeof stage>[0]): string[] {
  const context = stage({ rows: 7, display: colorLook, ...overrides });
  return linesOfPane(createElement(Chart, { context, placed: { pane: 'chart', chart } }), context.columns);
}
