import type { Period } from '../../model/timeline/period/period.ts';
import { clamp } from '../../util/math.ts';
import { formatClock, formatDayTime } from '../../util/time.ts';
import { html, type Markup } from '../html/markup.ts';

/** Maps epoch ms to a percentage of the plot's width. Figures stretch, so that their text keeps its size. */
export const scaleTime = ({ from, to }: Period, at: number): number => 100 * clamp((at - from) / (to - from), 0, 1);

type Bar = { readonly style: string; readonly at: number; readonly endedAt: number };

/** Has a minimum width, so that a short interval stays visible. */
export function renderTimeBar(period: Period, { style, at, endedAt }: Bar, y: number, height: number): Markup {
  const x = scaleTime(period, at);
  return html`<rect class="${style}" x="${x}%" y="${y}" width="${Math.max(0.4, scaleTime(period, endedAt) - x)}%" height="${height}"/>`;
}

export const renderLegendItem = (swatch: Markup, label: string): Markup =>
  html`<span><svg aria-hidden="true">${swatch}</svg>${label}</span>`;

type Figure = {
  readonly title: string;
  readonly legend: readonly Markup[];
  /** The height of the plot, in pixels. */
  readonly height: number;
  readonly drawing: readonly Markup[];
};

/** Adds the title, the time axis, the sampling gaps and the user's marks to a drawing. */
export function renderFigure(period: Period, { title, legend, height, drawing }: Figure): Markup {
  const gaps = period.gaps.longest.map((gap) => renderTimeBar(period, { ...gap, style: 'gap' }, 0, height));
  const marks = period.timeline
    .filter(({ kind }) => kind === 'mark')
    .map(({ at, text }) => {
      const x = scaleTime(period, at);
      return html`<line class="mark" x1="${x}%" x2="${x}%" y2="${height}"><title>${text}</title></line>`;
    });
  return html`<figure><figcaption><b>${title}</b>${legend}</figcaption>
<svg height="${height + 20}" role="img" aria-label="${title}"><g class="axis">${renderTimeAxis(period, height)}</g>${gaps}${drawing}${marks}</svg></figure>\n`;
}

/** Draws a label in the margin to the left of the plot. */
export const renderAxisLabel = (text: string, y: number): Markup =>
  html`<text x="-6" y="${y}" text-anchor="end">${text}</text>`;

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
      html`<line x1="${x}%" x2="${x}%" y1="${y}" y2="${y + 5}"/><text x="${x}%" y="${y + 16}" text-anchor="middle">${text}</text>`,
    );
  }
  return ticks;
}
