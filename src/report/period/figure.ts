import { clockTime, dayTime } from '../../model/basics/clock.ts';
import type { Period } from '../../model/summary/period/period.ts';
import { html, type Markup } from './markup.ts';

/** The width of every figure, and where its time begins and ends: the same time stands at the same place in all. */
export const plot = { width: 860, left: 96, right: 836 } as const;

/** Where a wall time stands; one outside the period stands at its edge. */
export const xOf = ({ from, to }: Period, at: number): number =>
  plot.left + (plot.right - plot.left) * Math.min(1, Math.max(0, (at - from) / (to - from)));

type Bar = { readonly look: string; readonly at: number; readonly endedAt: number };

/** A time as a rectangle, wide enough to be seen however short it was. */
export function barOf(period: Period, { look, at, endedAt }: Bar, y: number, height: number): Markup {
  const x = xOf(period, at);
  return html`<rect class="${look}" x="${x}" y="${y}" width="${Math.max(1.5, xOf(period, endedAt) - x)}" height="${height}"/>`;
}

/** An entry of a legend. */
export const legendOf = (sample: Markup, label: string): Markup =>
  html`<span><svg aria-hidden="true">${sample}</svg>${label}</span>`;

type Figure = {
  readonly title: string;
  readonly legend: readonly Markup[];
  /** Between these the values are drawn. */
  readonly top: number;
  readonly bottom: number;
  readonly drawing: readonly Markup[];
};

/** A drawing with its title, its time axis and the gaps of the samples. */
export function figureOf(period: Period, { title, legend, top, bottom, drawing }: Figure): Markup {
  const gaps = period.gaps.longest.map((gap) => barOf(period, { ...gap, look: 'gap' }, top, bottom - top));
  return html`<figure><figcaption><b>${title}</b>${legend}</figcaption>
<svg viewBox="0 0 ${plot.width} ${bottom + 20}" role="img" aria-label="${title}">${axisOf(period, bottom)}${gaps}${drawing}</svg></figure>\n`;
}

const day = 86_400;
const tickSeconds: readonly number[] = [
  1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200,
];
const mostTicks = 8;

function axisOf(period: Period, y: number): Markup[] {
  const least = (period.to - period.from) / 1000 / mostTicks;
  const seconds = tickSeconds.find((one) => one >= least) ?? Math.ceil(least / day) * day;
  const ticks: Markup[] = [];
  for (let tick = Math.ceil(period.from / 1000 / seconds) * seconds; tick * 1000 <= period.to; tick += seconds) {
    const at = tick * 1000;
    const text = tick % day === 0 ? dayTime(at).slice(5, 10) : clockTime(at).slice(0, seconds < 60 ? 8 : 5);
    const x = xOf(period, at);
    ticks.push(
      html`<path class="grid" d="M${x} ${y}v5"/><text x="${x}" y="${y + 16}" text-anchor="middle">${text}</text>`,
    );
  }
  return ticks;
}
