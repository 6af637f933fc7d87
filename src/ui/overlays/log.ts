import { clockTime } from '../../model/basics/clock.ts';
import { plural } from '../../model/basics/format.ts';
import type { Line } from '../pane.ts';
import { describeHappening, happeningLine } from '../widgets/happening-line.ts';
import { type LogRow, logRows } from '../widgets/happening-list.ts';
import { block, cell, foreign, row, span, textLines, textOf } from '../widgets/row.ts';
import type { OverlayProps } from './overlay.ts';

/** Draws the filtered timeline with the events of expanded entries, and keeps the selected row visible. */
export function logLines(props: OverlayProps): Line[] {
  const { state, view, columns } = props;
  const { rows, cursor } = logRows(view, state);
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

const highlight = (line: Line): Line => [span(textOf(line), 'selected')];

function drawHeading(rows: readonly LogRow[], { view, state, look, columns }: OverlayProps): Line {
  const total = view.happenings?.length ?? 0;
  const found = rows.filter(({ event }) => event === undefined).length;
  const filtered = state.filter === '' ? '' : `   ${found} with ${foreign(state.filter, look)}`;
  const title = `Event log   ${plural(total, '# event')}${filtered}`;
  const right = columns < minWideColumns ? '' : 'duration';
  return row(columns, [cell(title, columns - right.length, 'bold'), span(right, 'dim')]);
}

/** An expanded entry is shown in full, wrapped if necessary. */
function drawRow({ happening, event }: LogRow, props: OverlayProps): Line[] {
  const { columns, look, state } = props;
  const indent = ' '.repeat(columns < minWideColumns ? 2 : 13);
  if (event) {
    const text = [event.subjectName, event.text].filter(Boolean).join(' ');
    return textLines(foreign(text, look), columns, 'plain', [span(`${indent}${clockTime(event.at)}  `, 'dim')]);
  }
  const line = happeningLine(describeHappening(happening, props), props, columns >= minWideColumns);
  if (state.overlay.kind !== 'log' || !state.overlay.opened?.includes(happening.id)) return [line];
  const fullText = foreign(happening.text, look);
  const isComplete = line.some(({ text }) => text.includes(fullText));
  if (isComplete && happening.events.length > 0) return [line];
  return [line, ...textLines(isComplete ? 'no details' : fullText, columns, 'dim', [span(indent)])];
}
