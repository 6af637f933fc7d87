import type { Level, Severity } from '../../model/basics/severity.ts';
import type { MemberView } from '../../model/view/view.ts';
import { clean, cleanAscii, joined, type PrintableText } from '../../text/clean.ts';
import { fit, width, wrapText } from '../../text/width.ts';
import type { Line, Look, Span, Tone } from '../pane.ts';

/** Text from outside, made fit for this terminal before it is measured, cut or wrapped. */
export function foreign(text = '', look: Look): PrintableText {
  return look.glyphs === 'ascii' ? cleanAscii(text) : clean(text);
}

/** A run of cells: the only way to text on the screen. What was cleaned before stays as it is. */
export function span(text: string, tone: Tone = 'plain'): Span {
  return { text: clean(text), tone };
}

/** A run of exactly `columns` cells. */
export function cell(text: string, columns: number, tone: Tone = 'plain', align: 'left' | 'right' = 'left'): Span {
  return span(fit(text, columns, align), tone);
}

/** A run of `columns` cells at most. */
export function cutSpan(text: string, columns: number, tone: Tone = 'plain'): Span {
  return span(width(text) > columns ? fit(text, columns) : text, tone);
}

/** A text in as many lines as it takes; `lead` stands before the first, and as many blanks before the others. */
export function textLines(text: string, columns: number, tone: Tone = 'plain', lead: readonly Span[] = []): Line[] {
  const blank = lead.map((one) => cell('', width(one.text), one.tone));
  return wrapText(text, columns - widthOf(lead)).map((line, at) =>
    row(columns, [...(at === 0 ? lead : blank), span(line, tone)]),
  );
}

/** A line of exactly `columns` cells: what is too long ends in `~`, what is short is padded, neighbours of one tone are one span. */
export function row(columns: number, spans: readonly Span[]): Line {
  const line: Span[] = [];
  let left = columns;
  for (const next of spans) {
    if (left <= 0) break;
    const taken = width(next.text);
    append(line, taken <= left ? next : cell(next.text, left, next.tone));
    left -= taken;
  }
  if (left > 0) append(line, span(' '.repeat(left)));
  return line;
}

/** The cells that spans take. */
export function widthOf(spans: readonly Span[]): number {
  return spans.reduce((sum, { text }) => sum + width(text), 0);
}

/** What spans say. */
export function textOf(spans: readonly Span[]): string {
  return spans.reduce((all, { text }) => all + text, '');
}

/** Exactly `rows` lines: the surplus is dropped, the rest is blank. */
export function block(lines: readonly Line[], rows: number, columns: number): Line[] {
  const exact = lines.slice(0, Math.max(0, rows));
  while (exact.length < rows) exact.push(row(columns, []));
  return exact;
}

/** Two blocks: from `least` columns on next to each other, three blanks between them, else one below the other. `draw` is told their width. */
export function twoBlocks(
  columns: number,
  least: number,
  draw: (wide: number) => readonly [left: readonly Line[], right: readonly Line[]],
): Line[] {
  if (columns < least) return draw(columns).flat();
  const wide = Math.floor((columns - 3) / 2);
  const [left, right] = draw(wide);
  const high = Math.max(left.length, right.length);
  const filled = block(right, high, wide);
  return block(left, high, wide).map((line, index) => row(columns, [...line, span('   '), ...(filled[index] ?? [])]));
}

function append(line: Span[], next: Span): void {
  const last = line.at(-1);
  if (next.text === '') return;
  if (last?.tone === next.tone) line[line.length - 1] = { text: joined([last.text, next.text]), tone: last.tone };
  else line.push(next);
}

/** States as signs that can be told apart without colour. */
export type Sign = 'well' | 'attention' | 'down' | 'planned' | 'unknown' | 'none';

const signs: Readonly<Record<Sign, readonly [drawn: string, ascii: string]>> = {
  well: ['●', 'o'],
  attention: ['▲', '!'],
  down: ['■', 'X'],
  planned: ['▼', 'v'],
  unknown: ['○', '?'],
  none: [' ', ' '],
};

/** The sign and a blank, in the tone of its state. */
export function signSpan(sign: Sign, tone: Tone, look: Look): Span {
  return span(`${signs[sign][look.glyphs === 'ascii' ? 1 : 0]} `, tone);
}

/** How a member is: what does not serve at all stands out from what needs attention. */
export function signOfMember({ access, health, level }: MemberView, look: Look): Span {
  const tone = toneOfLevel(level);
  if (health === 'UNKNOWN' || (level === 'unknown' && access !== 'down')) return signSpan('unknown', 'dim', look);
  if (access === 'down' || stopped.has(health)) return signSpan('down', tone, look);
  return signSpan(level === 'ok' ? 'well' : 'attention', tone, look);
}

const stopped: ReadonlySet<MemberView['health']> = new Set([
  'DOWN',
  'HUNG',
  'STARTING',
  'CORRUPT',
  'DIVERGED',
  'DEFRAG',
] as const);

const toneOfLevel = (level: Level): Tone => (level === 'unknown' ? 'dim' : level);

/** The sign of an event or an alert of this severity. */
export const signOfSeverity = (severity: Severity): Sign =>
  (({ critical: 'down', warning: 'attention', info: 'none' }) as const)[severity];
