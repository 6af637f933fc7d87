import type { NodeMaintenance } from '../../model/history/node-maintenance.ts';
import { type MetricId, metricRegistry } from '../../model/metrics/registry.ts';
import {
  chartMetrics,
  heatmapMetrics,
  periodStateValues,
  toMemberSeriesKey,
} from '../../model/timeline/period/member-period.ts';
import { colorKey, colorOrder, type Period, type PeriodColumn } from '../../model/timeline/period/period.ts';
import { formatValue, type Unit } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { baseStylesheet, renderBadge, renderDocument, renderHtmlTable } from '../html/document.ts';
import { html, type Markup } from '../html/markup.ts';
import { renderAxisLabel, renderFigure, renderLegendItem, renderTimeBar, scaleTime } from './figure.ts';
import { renderHeatmaps } from './heatmap.ts';
import type { PeriodContent, PeriodSection, SectionRow } from './sections.ts';

export function renderPeriodHtml(content: PeriodContent, period: Period): string {
  const { title, summary, color, facts, timeline, sections } = content;
  const hasDuration = period.to > period.from;
  const charts = hasDuration ? renderMetricCharts(period) : [];
  const body = html`<h1>${title}</h1>
<p class="answer ${color}">${summary}</p>
${facts.map(renderParagraph)}${renderSection(timeline, hasDuration ? [renderMemberLanes(period)] : [])}
${charts.length > 0 ? renderSection({ title: 'Charts', sentences: [] }, charts) : []}
${sections.map((section) => renderSection(section))}`;
  return renderDocument(title, pageStylesheet, body);
}

const renderParagraph = (text: string): Markup => html`<p>${text}</p>\n`;

function renderSection({ title, table, sentences }: PeriodSection, figures: readonly Markup[] = []): Markup {
  const rendered = table && renderHtmlTable(table.columns, table.rows.map(renderCells));
  return html`<section><h2>${title}</h2>\n${figures}${rendered}${sentences.map(renderParagraph)}</section>\n`;
}

const renderCells = ({ cells, badge, quote }: SectionRow): (string | Markup)[] =>
  cells.map((cell, index) => {
    if (quote && index === cells.length - 1) return html`${cell}<small>${quote}</small>`;
    return cell === badge?.label ? renderBadge(cell, badge.color) : cell;
  });

/** Legend labels by CSS class, in drawing order, so that short outages end up on top. */
const barLabels = {
  green: 'healthy',
  blue: 'planned or notice',
  gray: 'unknown',
  orange: 'needs attention',
  red: 'clients affected',
  up: 'member up',
  leader: 'leader',
  cordon: 'cordoned',
  planned: 'planned downtime',
  down: 'unavailable',
  gap: 'not recorded',
} as const;

type BarStyle = keyof typeof barLabels;
type Segment = { readonly style: BarStyle; readonly at: number; endedAt: number };

const laneHeight = 24;

const hatching = html`<defs><pattern id="gap" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><path d="M1 0v5" stroke="#aab3bd"/></pattern></defs>`;

/** Renders one lane for the cluster's state, and one per member. A member's unknown periods stay empty. */
function renderMemberLanes(period: Period): Markup {
  const lanes = [
    { label: 'cluster', segments: toSegments(period, ({ values }) => colorOrder[values.get(colorKey) ?? -1]) },
    ...period.members.map(({ id, label }) => ({ label, segments: toMemberSegments(period, id) })),
  ];
  const usedStyles = (Object.keys(barLabels) as BarStyle[]).filter((style) =>
    style === 'gap'
      ? period.gaps.count > 0
      : lanes.some(({ segments }) => segments.some((segment) => segment.style === style)),
  );
  const drawn = lanes.map(({ label, segments }, lane) => {
    const y = lane * laneHeight;
    const bars = segments
      .toSorted((a, b) => usedStyles.indexOf(a.style) - usedStyles.indexOf(b.style))
      .map((segment) =>
        segment.style === 'cordon'
          ? renderTimeBar(period, segment, y + 16, 4)
          : renderTimeBar(period, segment, y + 2, 14),
      );
    return html`${renderAxisLabel(label, y + 13)}${bars}`;
  });
  const legend = usedStyles.map((style) =>
    renderLegendItem(
      html`<rect class="${style}" x="7" y="1" width="16" height="${style === 'cordon' ? 4 : 8}"/>`,
      barLabels[style],
    ),
  );
  const drawing = [hatching, ...drawn];
  return renderFigure(period, { title: 'States', legend, height: lanes.length * laneHeight, drawing });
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
    if (state !== periodStateValues.down) return state === periodStateValues.leader ? 'leader' : 'up';
    const isPlanned = steps.some(
      ({ isUnplanned, downAt, backAt = at }) =>
        !isUnplanned && downAt !== undefined && downAt <= lastAt && at <= backAt,
    );
    return isPlanned ? 'planned' : 'down';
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

/** Renders one chart per measured metric, with one line or heatmap per member. */
const renderMetricCharts = (period: Period): Markup[] =>
  chartMetrics
    .filter((metric) => period.members.some(({ worst }) => worst.has(metric)))
    .flatMap((metric) =>
      heatmapMetrics.includes(metric) ? renderHeatmaps(period, metric) : renderChart(period, metric),
    );

const chartHeight = 70;

function renderChart(period: Period, metric: MetricId): Markup {
  const { title, unit } = metricRegistry[metric];
  const max = roundAxisMax(Math.max(...period.members.map(({ worst }) => worst.get(metric)?.value ?? 0)), unit);
  const scaleY = (value: number): number => chartHeight * (1 - value / max);
  const scale = [0, max / 2, max].map(
    (value) =>
      html`<line x2="100%" y1="${scaleY(value)}" y2="${scaleY(value)}"/>${renderAxisLabel(formatValue(value, unit), scaleY(value) + 4)}`,
  );
  const renderLine = (index: number, path: Markup): Markup =>
    html`<path class="line line${index % lineStyleCount}" d="${path}"/>`;
  const lines = period.members.map(({ id }, index) =>
    renderLine(index, buildLinePath(period, toMemberSeriesKey(id, metric), scaleY)),
  );
  return renderFigure(period, {
    title: capitalize(title),
    legend: period.members.map(({ label }, index) => renderLegendItem(renderLine(index, html`M1 5H23`), label)),
    height: chartHeight,
    drawing: [
      ...period.nodeSteps.map((steps) =>
        renderTimeBar(period, { ...toCordonSegment(period, steps), style: 'shade' }, 0, chartHeight),
      ),
      ...scale,
      html`<svg height="${chartHeight}" viewBox="0 0 100 ${chartHeight}" preserveAspectRatio="none">${lines}</svg>`,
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
const pageStylesheet: Markup = html`${baseStylesheet}
figure { margin: 0 0 .9em; break-inside: avoid }
figcaption { display: flex; flex-wrap: wrap; gap: 0 .8em; margin-bottom: .7em; font-size: .85em }
figcaption b { margin-right: auto }
figcaption svg { width: 24px; height: 10px; margin-right: .35em }
svg { overflow: visible }
figure > svg { display: block; width: calc(100% - 88px); margin-left: 72px }
text { font-size: 12px; fill: var(--dim) }
line { stroke: var(--rule) }
rect { fill: var(--state) }
.mark { stroke: var(--text); stroke-dasharray: 2 3 }
.up { fill: var(--rule) }
.leader { fill: var(--dim) }
.down { fill: var(--page); stroke: #ff8700; stroke-width: 2 }
.planned { fill: var(--page); stroke: #5fafff; stroke-width: 2; stroke-dasharray: 3 2 }
.cordon { fill: #5fafff }
.shade { fill: #5fafff; opacity: .15 }
.gap { fill: url(#gap) }
.heat { fill: #2f86d6 }
.heat0 { opacity: .2 }
.heat1 { opacity: .35 }
.heat2 { opacity: .55 }
.heat3 { opacity: .78 }
.line { fill: none; stroke-width: 1.5; stroke-linejoin: round; stroke-linecap: round; vector-effect: non-scaling-stroke }
.line0 { stroke: #2f86d6 }
.line1 { stroke: #b865c9; stroke-dasharray: 6 3 }
.line2 { stroke: #12a08f; stroke-dasharray: 1 3 }
.line3 { stroke: #a58500; stroke-dasharray: 8 3 1 3 }
.line4 { stroke: var(--text); stroke-dasharray: 3 4 }
.line5 { stroke: #7f7ff0; stroke-dasharray: 12 4 }
.line6 { stroke: #3aa6d0; stroke-dasharray: 1 3 1 7 }
@media screen and (max-width: 640px) {
  .axis text:nth-of-type(even), :is([data-name=state], [data-name=event], [data-name=alert])::before { display: none }
  [data-name=event], [data-name=alert] { flex-basis: 100% }
}
`;
