import type { Line, PaneProps } from '../pane.ts';
import { happeningLine } from '../widgets/happening-line.ts';
import { listedHappenings } from '../widgets/happening-list.ts';
import { foreign, row, span, textOf } from '../widgets/row.ts';

/** One line for each thing that happened, what goes on first; filtered and scrolled as the person asked. */
export function eventsLines(props: PaneProps): Line[] {
  const { columns, rows, state, view } = props;
  const entries = listedHappenings(view, state.filter, state.ongoingOnly);
  // On a small screen the lines speak for themselves.
  const titled = rows > 3;
  const room = Math.max(0, titled ? rows - 1 : rows);
  const first = Math.max(0, Math.min(state.scroll.events ?? 0, entries.length - 1));
  props.scrolledTo?.('events', first);
  const lines = entries.slice(first, first + room).map((one) => happeningLine(one, props, columns >= 100));
  // ENTER and D act on the first one in sight.
  if (state.focus === 'events' && lines[0]) lines[0] = [span(textOf(lines[0]), 'selected')];
  if (entries.length === 0) lines.push(row(columns, [span(nothing(props), 'dim')]));
  return titled ? [row(columns, [span(title(props, entries.length), 'dim')]), ...lines] : lines;
}

function title({ state, look }: PaneProps, count: number): string {
  if (state.filter !== '') return `events   ${count} with ${foreign(state.filter, look)}`;
  return state.ongoingOnly ? 'ongoing events   x shows resolved ones' : 'events';
}

function nothing({ state }: PaneProps): string {
  if (state.filter !== '') return 'nothing matches the filter';
  return state.ongoingOnly ? 'no ongoing events' : 'no events yet';
}
