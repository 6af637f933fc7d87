import { maxTimelineEntries } from '../../model/view/timeline-entry.ts';
import { plural } from '../../util/format.ts';
import { formatClock } from '../../util/time.ts';
import type { Line } from '../pane.ts';
import { block, cell, drawText, joinSpans, row, sanitize, span } from '../widgets/row.ts';
import { drawTimelineItem, type LogRow, listLogRows, toTimelineItem } from '../widgets/timeline-list.ts';
import type { OverlayProps } from './page.ts';

/** Draws the filtered timeline with the events of expanded entries, and keeps the selected row visible. */
export function drawEventLog(props: OverlayProps): Line[] {
  const { state, view, columns } = props;
  const { rows, cursor } = listLogRows(view, state);
  const bodyRows = Math.max(1, props.rows - 1);
  // Draw only the rows that can be visible.
  const draw = (from: number, to: number) => rows.slice(Math.max(0, from), to).flatMap((item) => drawRow(item, props));
  const above = draw(cursor - bodyRows, cursor);
  const rest = [...draw(cursor, cursor + 1).map(highlight), ...draw(cursor + 1, cursor + bodyRows + 1)];
  const rowsAbove = Math.max(Math.floor(bodyRows / 2), bodyRows - rest.length);
  const lines = [...above.slice(Math.max(0, above.length - rowsAbove)), ...rest];
  if (lines.length > bodyRows && bodyRows > 2) lines[bodyRows - 1] = row(columns, [span('more below', 'dim')]);
  const empty = state.filter === '' ? 'no events yet' : 'nothing matches the filter';
  if (lines.length === 0) lines.push(row(columns, [span(empty, 'dim')]));
  return block([drawHeading(rows, props), ...lines], props.rows, columns);
}

/** From this width on, times include seconds. */
const minWideColumns = 60;

const highlight = (line: Line): Line => [span(joinSpans(line), 'selected')];

function drawHeading(rows: readonly LogRow[], { view, state, display, columns }: OverlayProps): Line {
  const total = view.timeline?.length ?? 0;
  const found = rows.filter(({ event }) => event === undefined).length;
  const filtered = state.filter === '' ? '' : `   ${found} with ${sanitize(state.filter, display)}`;
  const title = `Event log   ${total >= maxTimelineEntries ? 'last ' : ''}${plural(total, '# event')}${filtered}`;
  const right = columns < minWideColumns ? '' : 'duration';
  return row(columns, [cell(title, columns - right.length, 'bold'), span(right, 'dim')]);
}

/** An expanded entry is shown in full, wrapped if necessary. */
function drawRow({ entry, event }: LogRow, props: OverlayProps): Line[] {
  const { columns, display, state } = props;
  const indent = ' '.repeat(columns < minWideColumns ? 2 : 13);
  if (event) {
    const text = [event.subjectName, event.text].filter(Boolean).join(' ');
    return drawText(sanitize(text, display), columns, 'plain', [span(`${indent}${formatClock(event.at)}  `, 'dim')]);
  }
  const line = drawTimelineItem(toTimelineItem(entry, props), props, columns >= minWideColumns);
  if (state.overlay.kind !== 'log' || !state.overlay.expanded?.includes(entry.id)) return [line];
  const fullText = sanitize(entry.text, display);
  const isComplete = line.some(({ text }) => text.includes(fullText));
  const notes: string[] = isComplete ? [] : [fullText];
  if (isComplete && entry.events.length === 0) notes.push('no details');
  if (entry.omittedEvents)
    notes.push(`${plural(entry.omittedEvents, '# event is', '# events are')} omitted from the middle`);
  return [line, ...notes.flatMap((note) => drawText(note, columns, 'dim', [span(indent)]))];
}
