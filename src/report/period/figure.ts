import type { Period } from '../../model/summary/period/period.ts';
import { clean } from '../../text/clean.ts';
import { fitText, measureWidth } from '../../text/width.ts';
import { clamp } from '../../util/math.ts';
import { formatClock, formatDayTime } from '../../util/time.ts';
import { html, type Markup } from './markup.ts';
import { nodeStepNames } from './sections.ts';

/** All figures share this horizontal layout, so that their time axes line up. */
export const plotArea = { width: 860, left: 96, right: 836 } as const;

/** Maps epoch ms to an x coordinate, clamped to the plot area. */
export const scaleTime = ({ from, to }: Period, at: number): number =>
  plotArea.left + (plotArea.right - plotArea.left) * clamp((at - from) / (to - from), 0, 1);

type Bar = { readonly style: string; readonly at: number; readonly endedAt: number };

/** Has a minimum width, so that a short interval stays visible. */
export function renderTimeBar(period: Period, { style, at, endedAt }: Bar, y: number, height: number): Markup {
  const x = scaleTime(period, at);
  return html`<rect class="${style}" x="${x}" y="${y}" width="${Math.max(1.5, scaleTime(period, endedAt) - x)}" height="${height}"/>`;
}

export const renderLegendItem = (swatch: Markup, label: string): Markup =>
  html`<span><svg aria-hidden="true">${swatch}</svg>${label}</span>`;

type Figure = {
  readonly title: string;
  readonly legend: readonly Markup[];
  /** `top` and `bottom` bound the plot area. */
  readonly top: number;
  readonly bottom: number;
  readonly drawing: readonly Markup[];
};

/** Adds the title, the time axis and the sampling gaps to a drawing. */
export function renderFigure(period: Period, { title, legend, top, bottom, drawing }: Figure): Markup {
  const gaps = period.gaps.longest.map((gap) => renderTimeBar(period, { ...gap, style: 'gap' }, top, bottom - top));
  return html`<figure><figcaption><b>${title}</b>${legend}</figcaption>
<svg viewBox="0 0 ${plotArea.width} ${bottom + 20}" role="img" aria-label="${title}">${renderTimeAxis(period, bottom)}${gaps}${drawing}</svg></figure>\n`;
}

const secondsPerDay = 86_400;
const tickSeconds = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200];
const maxTicks = 8;

function renderTimeAxis(period: Period, y: number): Markup[] {
  const minStep = (period.to - period.from) / 1000 / maxTicks;
  const seconds = tickSeconds.find((step) => step >= minStep) ?? Math.ceil(minStep / secondsPerDay) * secondsPerDay;
  const ticks: Markup[] = [];
  for (let tick = Math.ceil(period.from / 1000 / seconds) * seconds; tick * 1000 <= period.to; tick += seconds) {
    const at = tick * 1000;
    const text =
      tick % secondsPerDay === 0 ? formatDayTime(at).slice(5, 10) : formatClock(at).slice(0, seconds < 60 ? 8 : 5);
    const x = scaleTime(period, at);
    ticks.push(
      html`<path class="grid" d="M${x} ${y}v5"/><text x="${x}" y="${y + 16}" text-anchor="middle">${text}</text>`,
    );
  }
  return ticks;
}

type Mark = { readonly x: number; readonly text: string };

/** Returns the node maintenance steps and the user's marks, from left to right. */
export function listFigureMarks(period: Period): Mark[] {
  const steps = period.nodeSteps.flatMap((node) =>
    nodeStepNames.map((step) => ({ at: node[`${step}At`], text: step })),
  );
  return [...steps, ...period.timeline.filter(({ kind }) => kind === 'mark')]
    .flatMap(({ at, text }) => (at !== undefined && at >= period.from ? [{ x: scaleTime(period, at), text }] : []))
    .sort((a, b) => a.x - b.x);
}

export const renderMarkLine = ({ x, text }: Mark, top: number, bottom: number): Markup =>
  html`<path class="step" d="M${x} ${top}V${bottom}"><title>${text}</title></path>`;

const rowHeight = 14;
const maxLabelRows = 5;
const letterWidth = 6.8;

/** Puts each label in the first row where it fits. A mark whose label fits nowhere gets only its line. */
export function layoutMarkLabels(marks: readonly Mark[]): { height: number; draw: (bottom: number) => Markup[] } {
  const rowEnds: number[] = [];
  const placed = marks.map((mark) => {
    const text = fitText(clean(mark.text), 24, 'left').trimEnd();
    const labelWidth = measureWidth(text) * letterWidth + 6;
    const isLeft = mark.x + labelWidth > plotArea.width;
    const start = isLeft ? mark.x - labelWidth : mark.x;
    const row = [...rowEnds, 0].findIndex((end) => end <= start);
    if (row === maxLabelRows) return { mark, row };
    rowEnds[row] = start + labelWidth;
    const [x, anchor] = isLeft ? [mark.x - 3, 'end'] : [mark.x + 3, 'start'];
    const label = html`<text x="${x}" y="${(row + 1) * rowHeight + 2}" text-anchor="${anchor}">${text}</text>`;
    return { mark, row, label };
  });
  return {
    height: rowEnds.length * rowHeight + 8,
    draw: (bottom) => [
      ...placed.map(({ mark, row }) => renderMarkLine(mark, row * rowHeight + 7, bottom)),
      ...placed.flatMap(({ label }) => label ?? []),
    ],
  };
}
