import type { Level, Severity } from '../../model/basics/severity.ts';
import type { MemberView } from '../../model/view/view.ts';
import { clean, cleanAscii, joined, type PrintableText } from '../../text/clean.ts';
import { fit, width, wrapText } from '../../text/width.ts';
import { digitOf, type Line, type Look, type PaneContext, type Span, type Tone } from '../pane.ts';
import type { PaneId } from '../state.ts';

/** Makes external text printable on this terminal. Call it before measuring, truncating or wrapping the text. */
export function foreign(text = '', look: Look): PrintableText {
  return look.glyphs === 'ascii' ? cleanAscii(text) : clean(text);
}

/** All text reaches the screen through a span, which sanitizes it. Sanitizing twice changes nothing. */
export function span(text: string, tone: Tone = 'plain'): Span {
  return { text: clean(text), tone };
}

/** A span of exactly `columns` cells. */
export function cell(text: string, columns: number, tone: Tone = 'plain', align: 'left' | 'right' = 'left'): Span {
  return span(fit(text, columns, align), tone);
}

/** A span of at most `columns` cells. */
export function cutSpan(text: string, columns: number, tone: Tone = 'plain'): Span {
  return span(width(text) > columns ? fit(text, columns) : text, tone);
}

/** Wraps text with a hanging indent: `lead` precedes the first line, and blanks of the same width precede the rest. */
export function textLines(text: string, columns: number, tone: Tone = 'plain', lead: readonly Span[] = []): Line[] {
  const blank = lead.map((part) => cell('', width(part.text), part.tone));
  return wrapText(text, columns - widthOf(lead)).map((line, index) =>
    row(columns, [...(index === 0 ? lead : blank), span(line, tone)]),
  );
}

/** A line padded or truncated (with `~`) to exactly `columns` cells. Adjacent spans of the same tone are merged. */
export function row(columns: number, spans: readonly Span[]): Line {
  const line: Span[] = [];
  let remaining = columns;
  for (const next of spans) {
    if (remaining <= 0) break;
    const taken = width(next.text);
    append(line, taken <= remaining ? next : cell(next.text, remaining, next.tone));
    remaining -= taken;
  }
  if (remaining > 0) append(line, span(' '.repeat(remaining)));
  return line;
}

export function widthOf(spans: readonly Span[]): number {
  return spans.reduce((sum, { text }) => sum + width(text), 0);
}

export function textOf(spans: readonly Span[]): string {
  return spans.reduce((result, { text }) => result + text, '');
}

/** Pads or truncates to exactly `rows` lines. */
export function block(lines: readonly Line[], rows: number, columns: number): Line[] {
  const exact = lines.slice(0, Math.max(0, rows));
  while (exact.length < rows) exact.push(row(columns, []));
  return exact;
}

/** Draws two blocks side by side, or stacked if there are fewer than `minColumns` columns. */
export function twoBlocks(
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
  if (last?.tone === next.tone) line[line.length - 1] = { text: joined([last.text, next.text]), tone: last.tone };
  else line.push(next);
}

/** A status symbol that is recognizable without color. */
export type Sign = 'healthy' | 'attention' | 'down' | 'planned' | 'unknown' | 'none';

const markerGlyphs: Readonly<Record<Sign, readonly [drawn: string, ascii: string]>> = {
  healthy: ['●', 'o'],
  attention: ['▲', '!'],
  down: ['■', 'X'],
  planned: ['▼', 'v'],
  unknown: ['○', '?'],
  none: [' ', ' '],
};

/** Includes a trailing blank. */
export function signSpan(marker: Sign, tone: Tone, look: Look): Span {
  return span(`${markerGlyphs[marker][look.glyphs === 'ascii' ? 1 : 0]} `, tone);
}

/** Distinguishes a member that is not serving at all from one that needs attention. */
export function signOfMember({ access, health, level }: MemberView, look: Look): Span {
  const tone = levelToTone(level);
  if (health === 'UNKNOWN' || (level === 'unknown' && access !== 'down')) return signSpan('unknown', 'dim', look);
  if (access === 'down' || notServing.has(health)) return signSpan('down', tone, look);
  return signSpan(level === 'ok' ? 'healthy' : 'attention', tone, look);
}

const notServing: ReadonlySet<MemberView['health']> = new Set([
  'DOWN',
  'HUNG',
  'STARTING',
  'CORRUPT',
  'DIVERGED',
  'DEFRAG',
] as const);

const levelToTone = (level: Level): Tone => (level === 'unknown' ? 'dim' : level);

export const signOfSeverity = (severity: Severity): Sign =>
  (({ critical: 'down', warning: 'attention', info: 'none' }) as const)[severity];

/** Returns a pane's title with the digit that focuses it. The brackets keep the digit from reading as a count. */
export function titleSpans({ state }: Pick<PaneContext, 'state'>, pane: PaneId, title: string): Span[] {
  const key = `[${digitOf(pane)}] `;
  return state.focus === pane ? [span(key + title, 'selected')] : [span(key, 'dim'), span(title, 'bold')];
}

/** A part of a title line. Its forms are ordered longest first. */
export type Detail = { readonly forms: readonly string[]; readonly tone: Span['tone'] };

/** Appends the longest form of each detail that fits. A detail is left out rather than cut. */
export function appendDetails(title: readonly Span[], details: readonly Detail[], columns: number): Span[] {
  const spans = [...title];
  for (const { forms, tone } of details) {
    const text = forms.find((form) => widthOf(spans) + separator.length + width(form) <= columns);
    if (text) spans.push(span(separator), span(text, tone));
  }
  return spans;
}

const separator = '   ';
