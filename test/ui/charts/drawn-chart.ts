import { createElement } from 'react';
import type { AnyChart } from '../../../src/model/view/cause.ts';
import { Chart } from '../../../src/ui/charts/chart.tsx';
import { makePaneContext } from '../panes/fixtures.ts';
import { colorDisplay, renderPaneLines } from '../render.ts';

/** Returns the lines of a chart in the main chart pane. */
export function drawChart(chart: AnyChart, overrides: Parameters<typeof makePaneContext>[0]): string[] {
  const context = makePaneContext({ rows: 7, display: colorDisplay, ...overrides });
  return renderPaneLines(createElement(Chart, { context, placed: { pane: 'chart', chart } }), context.columns);
}
