import type { NodeMaintenance } from '../../model/history/node-maintenance.ts';
import { type MetricId, metricRegistry } from '../../model/metrics/registry.ts';
import { chartMetrics, periodStateValues, toMemberSeriesKey } from '../../model/summary/period/member-period.ts';
import { type Period, type PeriodColumn, writesKey } from '../../model/summary/period/period.ts';
import { shortenNames } from '../../model/view/short-names.ts';
import { formatValue, type Unit } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import {
  layoutMarkLabels,
  listFigureMarks,
  plotArea,
  renderFigure,
  renderLegendItem,
  renderMarkLine,
  renderTimeBar,
  scaleTime,
} from './figure.ts';
import { html, type Markup } from './markup.ts';
import type { PeriodContent, PeriodSection, SectionRow, SectionTable } from './sections.ts';

/** Renders a self-contained page without scripts. */
export const renderPeriodHtml = ({ title, summary, severity, sections }: PeriodContent, period: Period): string =>
  html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>${pageStylesheet}</style>
</head>
<body>
<h1>${title}</h1>
<p class="answer ${severity}">${summary}</p>
${period.to > period.from ? [renderMemberLanes(period), ...renderMetricCharts(period)] : []}
${sections.map(renderSection)}</body>
</html>
`.markup;

const renderSection = ({ title, table, sentences }: PeriodSection): Markup =>
  html`<section><h2>${title}</h2>\n${table && renderTable(table)}${sentences.map((sentence) => html`<p>${sentence}</p>\n`)}</section>\n`;

const renderTable = ({ columns, rows }: SectionTable): Markup =>
  html`<table><thead><tr>${columns.map((name) => html`<th>${name}</th>`)}</tr></thead>\n${rows.map(renderRow)}</table>\n`;

const renderRow = ({ cells, severity }: SectionRow): Markup =>
  html`<tr>${cells.map((cell) => (cell === severity ? html`<td><b class="${severity}">${cell}</b></td>` : html`<td>${cell}</td>`))}</tr>\n`;

/** Legend labels by CSS class, in drawing order, so that short outages end up on top. */
const barLabels = {
  answers: 'answers',
  leads: 'leads',
  cordon: 'cordoned',
  planned: 'planned downtime',
  away: 'away',
  work: 'writes work',
  fail: 'writes fail',
  gap: 'not recorded',
} as const;

type BarStyle = keyof typeof barLabels;
type Segment = { readonly style: BarStyle; readonly at: number; endedAt: number };

const laneHeight = 24;

const hatching = html`<defs><pattern id="gap" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><path d="M1 0v5" stroke="#aab3bd"/></pattern></defs>`;

/** Renders one lane per member and one for writes. Unknown periods stay empty. */
function renderMemberLanes(period: Period): Markup {
  const shortNames = shortenNames(period.members.map(({ label }) => label));
  const writeSegments = toSegments(period, ({ values }) => (['work', 'fail'] as const)[values.get(writesKey) ?? -1]);
  const lanes = [
    ...period.members.map(({ id, label }) => ({
      label: shortNames.get(label),
      segments: toMemberSegments(period, id),
    })),
    { label: 'writes', segments: writeSegments },
  ];
  const labels = layoutMarkLabels(listFigureMarks(period));
  const [top, bottom] = [labels.height, labels.height + lanes.length * laneHeight];
  const usedStyles = (Object.keys(barLabels) as BarStyle[]).filter((style) =>
    style === 'gap'
      ? period.gaps.count > 0
      : lanes.some(({ segments }) => segments.some((segment) => segment.style === style)),
  );
  const drawn = lanes.map(({ label, segments }, lane) => {
    const y = top + lane * laneHeight;
    const bars = segments
      .toSorted((a, b) => usedStyles.indexOf(a.style) - usedStyles.indexOf(b.style))
      .map((segment) =>
        segment.style === 'cordon'
          ? renderTimeBar(period, segment, y + 16, 4)
          : renderTimeBar(period, segment, y + 2, 14),
      );
    return html`<text class="name" x="${plotArea.left - 8}" y="${y + 13}" text-anchor="end">${label}</text>${bars}`;
  });
  const legend = usedStyles.map((style) =>
    renderLegendItem(
      html`<rect class="${style}" x="7" y="1" width="16" height="${style === 'cordon' ? 4 : 8}"/>`,
      barLabels[style],
    ),
  );
  const drawing = [hatching, ...labels.draw(bottom), ...drawn];
  return renderFigure(period, { title: 'Members', legend, top, bottom, drawing });
}

const toCordonSegment = ({ to }: Period, { seenAt, uncordonedAt }: NodeMaintenance): Segment => ({
  style: 'cordon',
  at: seenAt,
  endedAt: uncordonedAt ?? to,
});

function toMemberSegments(period: Period, id: string): Segment[] {
  const steps = period.nodeSteps.filter(({ memberId }) => memberId === id);
  const segments = toSegments(period, ({ at, lastAt, values }) => {
    const state = values.get(toMemberSeriesKey(id, 'state'));
    if (state === undefined) return undefined;
    if (state !== periodStateValues.down) return state === periodStateValues.leader ? 'leads' : 'answers';
    const isPlanned = steps.some(
      ({ isUnplanned, downAt, backAt = at }) =>
        !isUnplanned && downAt !== undefined && downAt <= lastAt && at <= backAt,
    );
    return isPlanned ? 'planned' : 'away';
  });
  return [...segments, ...steps.map((node) => toCordonSegment(period, node))];
}

/** Merges consecutive columns of the same style into one segment. */
function toSegments({ columns }: Period, pickStyle: (column: PeriodColumn) => BarStyle | undefined): Segment[] {
  const segments: Segment[] = [];
  for (const [index, column] of columns.entries()) {
    const [style, next, last] = [pickStyle(column), columns[index + 1], segments.at(-1)];
    const endedAt = next && !next.followsGap ? next.at : column.lastAt;
    if (last && last.style === style && last.endedAt === column.at) last.endedAt = endedAt;
    else if (style) segments.push({ style, at: column.at, endedAt });
  }
  return segments;
}

/** Renders one chart per measured metric, with one line per member. */
const renderMetricCharts = (period: Period): Markup[] =>
  chartMetrics
    .filter((metric) => period.members.some(({ worst }) => worst.has(metric)))
    .map((metric) => renderChart(period, metric));

const [chartTop, chartBottom] = [10, 80];

function renderChart(period: Period, metric: MetricId): Markup {
  const { title, unit } = metricRegistry[metric];
  const max = roundAxisMax(Math.max(...period.members.map(({ worst }) => worst.get(metric)?.value ?? 0)), unit);
  const scaleY = (value: number): number => chartBottom - ((chartBottom - chartTop) * value) / max;
  const scale = [0, max / 2, max].map(
    (value) =>
      html`<path class="grid" d="M${plotArea.left} ${scaleY(value)}H${plotArea.right}"/><text x="${plotArea.left - 8}" y="${scaleY(value) + 4}" text-anchor="end">${formatValue(value, unit)}</text>`,
  );
  const renderLine = (index: number, path: Markup): Markup =>
    html`<path class="line line${index % lineStyleCount}" d="${path}"/>`;
  return renderFigure(period, {
    title: capitalize(title),
    legend: period.members.map(({ label }, index) => renderLegendItem(renderLine(index, html`M1 5H23`), label)),
    top: chartTop,
    bottom: chartBottom,
    drawing: [
      ...period.nodeSteps.map((steps) =>
        renderTimeBar(period, { ...toCordonSegment(period, steps), style: 'shade' }, chartTop, chartBottom - chartTop),
      ),
      ...scale,
      ...listFigureMarks(period).map((mark) => renderMarkLine(mark, chartTop, chartBottom)),
      ...period.members.map(({ id }, index) =>
        renderLine(index, buildLinePath(period, toMemberSeriesKey(id, metric), scaleY)),
      ),
    ],
  });
}

/** The line breaks at a missing value or sample. An isolated value becomes a dot. */
function buildLinePath(period: Period, key: string, scaleY: (value: number) => number): Markup {
  const points = period.columns.flatMap(({ at, followsGap, values }, index) => {
    const value = values.get(key);
    if (value === undefined) return [];
    const point = html`${scaleTime(period, at)} ${scaleY(value)}`;
    return [!followsGap && period.columns[index - 1]?.values.has(key) ? html`L${point}` : html`M${point}h0`];
  });
  return html`${points}`;
}

/** Rounds up to an axis maximum whose half is also a round number. */
function roundAxisMax(value: number, unit: Unit): number {
  if (value <= 0) return 1;
  if (unit === 'bytes') return 2 ** Math.ceil(Math.log2(value));
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 1.2, 1.6, 2, 3, 4, 6, 8].find((factor) => factor * power >= value) ?? 10);
}

/** The number of `.lineN` classes below. */
const lineStyleCount = 7;

/** Colors also differ in lightness or dash pattern, so that the page works in grayscale print. */
const pageStylesheet: Markup = html`
body { max-width: 860px; margin: 40px auto; padding: 0 20px; background: #fff; color: #1c2530; font: 15px/1.45 system-ui, sans-serif;
  font-variant-numeric: tabular-nums; overflow-wrap: anywhere; print-color-adjust: exact }
h1 { margin: 0; font-size: 1em; font-weight: 500; color: #566270 }
h2 { margin: 1.6em 0 .4em; font-size: 1.1em; break-after: avoid }
p { margin: .35em 0 }
.info { border-color: #1b7a4b; background: #edf7f1 }
.warning { border-color: #946000; background: #fdf5e3 }
.critical { border-color: #b3261e; background: #fcefee }
.answer { margin: .6em 0 1.1em; padding: .7em .9em; border-width: 0 0 0 5px; border-style: solid; font-size: 1.3em }
b.warning, b.critical { color: #946000 }
body:has(.answer.critical) b.critical { color: #b3261e }
section { overflow-x: auto }
table { width: 100%; border-collapse: collapse }
th, td { padding: .3em 1.6em .3em 0; border-bottom: 1px solid #e1e5ea; text-align: left; vertical-align: top; white-space: nowrap }
th { font-size: .85em; font-weight: 500; color: #566270 }
td:last-child { width: 100%; min-width: 9em; padding-right: 0; white-space: normal }
tr, figure { break-inside: avoid }
figure { margin: 0 0 .7em }
figcaption { display: flex; flex-wrap: wrap; justify-content: end; gap: 0 1em; font-size: .8em }
figcaption b { margin-right: auto }
figcaption svg { width: 24px; height: 10px; margin-right: .35em }
figure > svg { display: block; width: 100% }
text { font-size: 11.5px; fill: #566270; stroke: #fff; stroke-width: 3; paint-order: stroke }
.name { fill: #1c2530 }
.grid { stroke: #e1e5ea }
.step { stroke: #7b8794; stroke-dasharray: 2 3 }
.answers { fill: #c9dcee }
.work { fill: #b5dcc5 }
.leads { fill: #5b96cc }
.away { fill: #946000 }
.fail { fill: #8f1d17 }
.planned { fill: #fff; stroke: #39434e }
.cordon { fill: #f0b93a }
.shade { fill: #f0b93a; opacity: .13 }
.gap { fill: url(#gap) }
.line { fill: none; stroke-width: 1.5; stroke-linejoin: round; stroke-linecap: round }
.line0 { stroke: #1667ad }
.line1 { stroke: #d1600a; stroke-dasharray: 6 3 }
.line2 { stroke: #0b8a63; stroke-dasharray: 1 3 }
.line3 { stroke: #a0479a; stroke-dasharray: 8 3 1 3 }
.line4 { stroke: #39434e; stroke-dasharray: 3 4 }
.line5 { stroke: #a58500; stroke-dasharray: 12 4 }
.line6 { stroke: #3aa6d0; stroke-dasharray: 1 3 1 7 }
@page { margin: 14mm }
@media print { body { max-width: none; margin: 0; padding: 0; font-size: 8.8pt } section { overflow: visible } }
`;
