import { fitHeatmapRows, formatRowBound, pickShade, shadeShares } from '../../model/metrics/heatmap.ts';
import type { MetricId } from '../../model/metrics/registry.ts';
import { toMemberSeriesKey } from '../../model/timeline/period/member-period.ts';
import { mergePeriodColumns, type Period, type PeriodColumn } from '../../model/timeline/period/period.ts';
import { listGroups } from '../../util/collections.ts';
import { formatRatio } from '../../util/format.ts';
import { html, type Markup } from '../html/markup.ts';
import { renderAxisLabel, renderFigure, renderLegendItem, scaleTime } from './figure.ts';

const maxColumns = 120;
/** With fewer samples, most columns would have no operations. */
const minSamplesPerColumn = 3;
const minRows = 5;
const rowHeight = 12;

const titles: Readonly<Partial<Record<MetricId, string>>> = {
  walFsyncP99: 'WAL fsync',
  backendCommitP99: 'Backend commit',
};

/** Renders one heatmap of a disk's histogram per member. They share their rows. */
export function renderHeatmaps(period: Period, metric: MetricId): Markup[] {
  const widthMs = Math.max((period.to - period.from) / maxColumns, minSamplesPerColumn * period.intervalSeconds * 1000);
  const getIndex = ({ at }: PeriodColumn) => Math.floor((at - period.from) / widthMs);
  const columns = listGroups(period.columns, getIndex).map((group) => group.reduce(mergePeriodColumns));
  const members = period.members
    .filter(({ worst }) => worst.has(metric))
    .map(({ id, label }) => ({
      label,
      histograms: columns.map(({ histograms }) => histograms.get(toMemberSeriesKey(id, metric))),
    }));
  const all = members.map(({ histograms }) => histograms);
  const rows = fitHeatmapRows(all, Number.POSITIVE_INFINITY, minRows).toReversed();
  const height = rows.length * rowHeight;
  const edges = columns.map((column) => {
    const at = period.from + getIndex(column) * widthMs;
    return { left: scaleTime(period, at), right: scaleTime(period, at + widthMs) };
  });
  const labels = rows.map((row, index) => renderAxisLabel(formatRowBound(row), (index + 1) * rowHeight - 2));
  const legend = shadeShares.map((share, shade) =>
    renderLegendItem(html`<path class="heat heat${shade}" d="M7 1h16v8H7z"/>`, `over ${formatRatio(share)}`),
  );
  return members.map(({ label, histograms }) => {
    const cells = rows.flatMap((row, index) =>
      edges.map(({ left, right }, column) => ({
        shade: pickShade(histograms[column], row),
        path: html`M${left} ${index * rowHeight}H${right}v${rowHeight}H${left}z`,
      })),
    );
    const paths = listGroups(
      cells.filter(({ shade }) => shade >= 0),
      ({ shade }) => shade,
    ).map((group) => html`<path class="heat heat${group[0]?.shade}" d="${group.map(({ path }) => path)}"/>`);
    return renderFigure(period, {
      title: `${titles[metric]} of ${label}, in ms`,
      legend,
      height,
      drawing: [
        ...labels,
        html`<svg height="${height}" viewBox="0 0 100 ${height}" preserveAspectRatio="none">${paths}</svg>`,
      ],
    });
  });
}
