import { width } from '../../text/width.ts';
import type { PaneContext, Span } from '../pane.ts';
import { digitOf } from '../panes/panes.ts';
import type { PaneId } from '../state.ts';
import { span, widthOf } from './row.ts';

/** Returns a pane's title with the digit that focuses it. The brackets keep the digit from reading as a count. */
export function titleSpans({ state }: Pick<PaneContext, 'state'>, pane: PaneId, title: string): Span[] {
  const key = `[${digitOf(pane)}] `;
  return state.focus === pane ? [span(key + title, 'selected')] : [span(key, 'dim'), span(title, 'bold')];
}

/** A part of a title line, in its longest form first. */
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
