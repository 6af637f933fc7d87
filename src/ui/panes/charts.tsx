import { Chart } from '../charts/chart.tsx';
import { listZoomKeys } from '../keys/key.ts';
import type { PaneRecord } from '../records.ts';

export const mainChartPane: PaneRecord = createChartPane('main chart', '3');
export const secondChartPane: PaneRecord = createChartPane('second chart', '4');
export const thirdChartPane: PaneRecord = createChartPane('third chart', '5');
export const fourthChartPane: PaneRecord = createChartPane('fourth chart', '6');

function createChartPane(title: string, digit: string): PaneRecord {
  return {
    title,
    digit,
    render(context, { id, charts }) {
      const placed = charts.find(({ pane }) => pane === id);
      return placed && <Chart context={context} placed={placed} />;
    },
    keys: listZoomKeys,
  };
}
