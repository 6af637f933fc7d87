import type { PaneId } from '../../model/view/view-options.ts';
import { clean, cleanAscii, joinPrintable, type PrintableText } from '../../text/clean.ts';
import { fitText, measureWidth, wrapText } from '../../text/width.ts';
import { sumBy } from '../../util/math.ts';
import type { Display, Line, PaneContext, Span, Tone } from '../pane.ts';

/** Makes external text printable on this terminal. Call it before measuring, truncating or wrapping the text. */
export function sanitize(text = '', display: Display): PrintableText {
  return display.glyphs === 'ascii' ? cleanAscii(text) : clean(text);
}

/** All text reaches the screen through a span, which sanitizes it. Sanitizing twice changes nothing. */
export function span(text: string, tone: Tone = 'plain'): Span {
  return { text: clean(text), tone };
}

/** A span of exactly `columns` cells. */
export function cell(text: string, columns: number, tone: Tone = 'plain', align: 'left' | 'right' = 'left'): Span {
  return span(fitText(text, columns, align), tone);
}

/** A span of at most `columns` cells. */
export function clippedSpan(text: string, columns: number, tone: Tone = 'plain'): Span {
  return span(measureWidth(text) > columns ? fitText(text, columns) : text, tone);
}

/** Wraps text with a hanging indent: `prefix` starts the first line, and blanks of the same width start the rest. */
export function drawText(text: string, columns: number, tone: Tone = 'plain', prefix: readonly Span[] = []): Line[] {
  const blank = prefix.map((part) => cell('', measureWidth(part.text), part.tone));
  return wrapText(text, columns - measureSpans(prefix)).map((line, index) =>
    row(columns, [...(index === 0 ? prefix : blank), span(line, tone)]),
  );
}

/** A line padded or truncated (with `~`) to exactly `columns` cells. Adjacent spans of the same tone are merged. */
export function row(columns: number, spans: readonly Span[]): Line {
  const line: Span[] = [];
  let remaining = columns;
  for (const next of spans) {
    if (remaining <= 0) break;
    const width = measureWidth(next.text);
    append(line, width <= remaining ? next : cell(next.text, remaining, next.tone));
    remaining -= width;
  }
  if (remaining > 0) append(line, span(' '.repeat(remaining)));
  return line;
}

export const measureSpans = (spans: readonly Span[]): number => sumBy(spans, ({ text }) => measureWidth(text));

export function joinSpans(spans: readonly Span[]): string {
  return spans.reduce((result, { text }) => result + text, '');
}

/** Pads or truncates to exactly `rows` lines. */
export function block(lines: readonly Line[], rows: number, columns: number): Line[] {
  const exact = lines.slice(0, Math.max(0, rows));
  while (exact.length < rows) exact.push(row(columns, []));
  return exact;
}

/** Draws two blocks side by side, or stacked if there are fewer than `minColumns` columns. */
export function drawTwoBlocks(
  columns: number,
  minColumns: number,
  draw: (blockWidth: number) => readonly [left: readonly Line[], right: readonly Line[]],
): Line[] {
  if (columns < minColumns) return draw(columns).flat();
  const half = Math.floor((columns - 3) / 2);
  const [left, right] = draw(half);
  const height = Math.max(left.length, right.length);
  const filled = block(right, height, half);
  return block(left, height, half).map((line, index) => row(columns, [...line, span('   '), ...(filled[index] ?? [])]));
}

function append(line: Span[], next: Span): void {
  const last = line.at(-1);
  if (next.text === '') return;
  if (last?.tone === next.tone)
    line[line.length - 1] = { text: joinPrintable([last.text, next.text]), tone: last.tone };
  else line.push(next);
}

/** Returns a pane's title, which is highlighted while the pane has the focus. */
export const drawTitle = ({ state }: Pick<PaneContext, 'state'>, pane: PaneId, title: string): Span[] => [
  span(title, state.focus === pane ? 'selected' : 'bold'),
];

/** A part of a title line. Its variants are ordered longest first. */
export type TitleDetail = {
  readonly variants: readonly string[];
  readonly tone: Span['tone'];
  /** The details before this one leave room for its shortest variant. */
  readonly isRequired?: boolean;
};

/** Appends the longest variant of each detail that fits. A detail is omitted rather than truncated. */
export function appendDetails(title: readonly Span[], details: readonly TitleDetail[], columns: number): Span[] {
  const spans = [...title];
  const measureReserve = ({ variants, isRequired }: TitleDetail) =>
    isRequired ? separator.length + measureWidth(variants.at(-1) ?? '') : 0;
  let remaining = columns - measureSpans(title) - sumBy(details, measureReserve);
  for (const detail of details) {
    remaining += measureReserve(detail);
    const text = detail.variants.find((variant) => separator.length + measureWidth(variant) <= remaining);
    if (!text) continue;
    spans.push(span(separator), span(text, detail.tone));
    remaining -= separator.length + measureWidth(text);
  }
  return spans;
}

const separator = '   ';
