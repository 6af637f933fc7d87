import type { Period } from '../../model/summary/period/period.ts';
import { clean } from '../../text/clean.ts';
import { fit, width } from '../../text/width.ts';
import { plot, xOf } from './figure.ts';
import { html, type Markup } from './markup.ts';
import { stepNames } from './sections.ts';

type Mark = { readonly x: number; readonly text: string };

/** What is marked in every figure, from left to right: the steps of each node, and the marks that a person set. */
export function marksOf(period: Period): Mark[] {
  const steps = period.nodeSteps.flatMap((one) => stepNames.map((step) => ({ at: one[`${step}At`], text: step })));
  return [...steps, ...period.happenings.filter(({ kind }) => kind === 'mark')]
    .flatMap(({ at, text }) => (at !== undefined && at >= period.from ? [{ x: xOf(period, at), text }] : []))
    .sort((a, b) => a.x - b.x);
}

export const markLine = ({ x, text }: Mark, top: number, bottom: number): Markup =>
  html`<path class="step" d="M${x} ${top}V${bottom}"><title>${text}</title></path>`;

const rowHeight = 14;
const mostRows = 5;
const letterWidth = 6.8;

/** The words of the marks, each in the first row that has room for it; one for which none has room stays a line. */
export function labelsOf(marks: readonly Mark[]): { height: number; draw: (bottom: number) => Markup[] } {
  const rowEnds: number[] = [];
  const placed = marks.map((mark) => {
    const text = fit(clean(mark.text), 24, 'left').trimEnd();
    const room = width(text) * letterWidth + 6;
    const isLeft = mark.x + room > plot.width;
    const start = isLeft ? mark.x - room : mark.x;
    const row = [...rowEnds, 0].findIndex((end) => end <= start);
    if (row === mostRows) return { mark, row };
    rowEnds[row] = start + room;
    const [x, anchor] = isLeft ? [mark.x - 3, 'end'] : [mark.x + 3, 'start'];
    return {
      mark,
      row,
      label: html`<text x="${x}" y="${(row + 1) * rowHeight + 2}" text-anchor="${anchor}">${text}</text>`,
    };
  });
  return {
    height: rowEnds.length * rowHeight + 8,
    draw: (bottom) => [
      ...placed.map(({ mark, row }) => markLine(mark, row * rowHeight + 7, bottom)),
      ...placed.flatMap(({ label }) => label ?? []),
    ],
  };
}
