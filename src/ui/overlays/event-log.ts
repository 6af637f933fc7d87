import { maxTimelineEntries } from '../../model/view/timeline-entry.ts';
import { blankView } from '../../model/view/view.ts';
import { plural } from '../../util/format.ts';
import { formatClock } from '../../util/time.ts';
import { type KeyContext, type LocalKey, requireFilter } from '../keys/key.ts';
import type { Line } from '../pane.ts';
import type { OverlayProps, OverlayRecord } from '../records.ts';
import { jumpTo } from '../reduce/jump.ts';
import { type NoFields, type UiState, withList, withOverlay } from '../state.ts';
import { drawListRows, type ListCursor } from '../widgets/list.ts';
import { block, cell, drawText, row, sanitize, span } from '../widgets/row.ts';
import {
  drawTimelineItem,
  findSelectedEntry,
  type LogRow,
  listLogRows,
  toTimelineItem,
} from '../widgets/timeline-list.ts';
import { createListOverlay } from './list.ts';

declare module '../state.ts' {
  interface OverlayStates {
    log: NoFields;
  }
}

/** The filtered timeline, with the events of expanded entries. */
export const eventLogOverlay: OverlayRecord<'log'> = createListOverlay({
  opener: {
    keys: ['l'],
    group: 'events',
    before: 'E',
    summary: 'event log',
    help: 'open the event log; Enter shows details, b jumps to that time',
    open: openEventLog,
  },
  listRows: ({ view = blankView, state }) => listLogRows(view, state),
  draw: drawEventLog,
  filter: { scope: 'screen' },
  expand: { hint: 'open, close' },
  keys: listEventLogKeys,
});

/** Opens the event log at the entry that is selected in the events pane. */
export function openEventLog({ state, view }: KeyContext): UiState {
  return withList(withOverlay(state, { kind: 'log' }), { selectedKey: view && findSelectedEntry(view, state)?.id });
}

function listEventLogKeys({ state, host }: KeyContext, getCursor: () => ListCursor<LogRow>): LocalKey[] {
  const jump = () => {
    const { selected } = getCursor();
    if (selected === undefined) return state;
    const { at } = selected.event ?? selected.entry;
    return jumpTo(state, { text: formatClock(at), at }, host);
  };
  // Every listed row matches the filter.
  const selectMatch = (key: string) => {
    const { rows, index, selected } = getCursor();
    const next = rows[key === 'n' ? index + 1 : index - 1] ?? selected;
    return withList(state, { selectedKey: next?.key });
  };
  return [
    { keys: ['b'], hint: ['b', 'jump'], press: jump },
    { keys: ['n', 'N'], hint: undefined, press: selectMatch, guard: requireFilter },
  ];
}

function drawEventLog(props: OverlayProps, cursor: ListCursor<LogRow>): Line[] {
  const { state, columns, rows } = props;
  const lines = drawListRows(cursor, {
    columns,
    height: rows - 1,
    drawRow: (item) => drawRow(item, props),
    emptyText: state.filter === '' ? 'no events yet' : 'nothing matches the filter',
    overflowText: 'more below',
  });
  return block([drawHeading(cursor.rows, props), ...lines], rows, columns);
}

/** From this width on, times include seconds. */
const minWideColumns = 60;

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
  if (!state.list.expanded.includes(entry.id)) return [line];
  const fullText = sanitize(entry.text, display);
  const isComplete = line.some(({ text }) => text.includes(fullText));
  const notes: string[] = isComplete ? [] : [fullText];
  if (isComplete && entry.events.length === 0) notes.push('no details');
  if (entry.omittedEvents)
    notes.push(`${plural(entry.omittedEvents, '# event is', '# events are')} omitted from the middle`);
  return [line, ...notes.flatMap((note) => drawText(note, columns, 'dim', [span(indent)]))];
}
