import { capitalised } from '../../model/basics/capitalised.ts';
import { formatValue, type Unit } from '../../model/basics/format.ts';
import { type MetricId, registry } from '../../model/metrics/registry.ts';
import { chartMetrics, seriesKey } from '../../model/summary/period/member-period.ts';
import type { Period } from '../../model/summary/period/period.ts';
import { barOf, figureOf, legendOf, plot, xOf } from './figure.ts';
import { markLine, marksOf } from './marks.ts';
import { html, type Markup } from './markup.ts';
import { lineLooks } from './style.ts';
import { cordonOf } from './timeline.ts';

/** A chart of each metric that was measured, with a line for each member. */
export const chartsOf = (period: Period): Markup[] =>
  chartMetrics
    .filter((metric) => period.members.some(({ worst }) => worst.has(metric)))
    .map((metric) => chartOf(period, metric));

const [top, bottom] = [10, 80];

function chartOf(period: Period, metric: MetricId): Markup {
  const { title, unit } = registry[metric];
  const most = roundedUp(Math.max(...period.members.map(({ worst }) => worst.get(metric)?.value ?? 0)), unit);
  const yOf = (value: number): number => bottom - ((bottom - top) * value) / most;
  const scale = [0, most / 2, most].map(
    (value) =>
      html`<path class="grid" d="M${plot.left} ${yOf(value)}H${plot.right}"/><text x="${plot.left - 8}" y="${yOf(value) + 4}" text-anchor="end">${formatValue(value, unit)}</text>`,
  );
  const line = (index: number, path: Markup): Markup => html`<path class="line line${index % lineLooks}" d="${path}"/>`;
  return figureOf(period, {
    title: capitalised(title),
    legend: period.members.map(({ label }, index) => legendOf(line(index, html`M1 5H23`), label)),
    top,
    bottom,
    drawing: [
      ...period.nodeSteps.map((one) => barOf(period, { ...cordonOf(period, one), look: 'shade' }, top, bottom - top)),
      ...scale,
      ...marksOf(period).map((mark) => markLine(mark, top, bottom)),
      ...period.members.map(({ id }, index) => line(index, pathOf(period, seriesKey(id, metric), yOf))),
    ],
  });
}

/** The line ends where a value or a sample is missing; a value alone is a dot. */
function pathOf(period: Period, key: string, yOf: (value: number) => number): Markup {
  const points = period.columns.flatMap(({ at, followsGap, values }, index) => {
    const value = values.get(key);
    if (value === undefined) return [];
    const point = html`${xOf(period, at)} ${yOf(value)}`;
    return [!followsGap && period.columns[index - 1]?.values.has(key) ? html`L${point}` : html`M${point}h0`];
  });
  return html`${points}`;
}

/** The next number that is round, and whose half is. */
function roundedUp(value: number, unit: Unit): number {
  if (value <= 0) return 1;
  if (unit === 'bytes') return 2 ** Math.ceil(Math.log2(value));
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 1.2, 1.6, 2, 3, 4, 6, 8].find((factor) => factor * power >= value) ?? 10);
}
