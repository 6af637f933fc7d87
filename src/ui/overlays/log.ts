import { clockTime } from '../../model/basics/clock.ts';
import { plural } from '../../model/basics/format.ts';
import type { Line } from '../pane.ts';
import { describeHappening, happeningLine } from '../widgets/happening-line.ts';
import { type LogRow, logRows } from '../widgets/happening-list.ts';
import { block, cell, foreign, row, span, textLines, textOf } from '../widgets/row.ts';
import type { OverlayProps } from './overlay.ts';

/** All that happened, filtered, with the single events of what is open. The chosen row is always in sight. */
export function logLines(props: OverlayProps): Line[] {
  const { state, view, columns } = props;
  const { rows, cursor } = logRows(view, state);
  const room = Math.max(1, props.rows - 1);
  // Only rows that can be in sight are drawn.
  const draw = (from: number, to: number) => rows.slice(Math.max(0, from), to).flatMap((one) => linesOf(one, props));
  const above = draw(cursor - room, cursor);
  const rest = [...draw(cursor, cursor + 1).map(chosen), ...draw(cursor + 1, cursor + room + 1)];
  const kept = Math.max(Math.floor(room / 2), room - rest.length);
  const lines = [...above.slice(Math.max(0, above.length - kept)), ...rest];
  if (lines.length > room && room > 2) lines[room - 1] = row(columns, [span('more below', 'dim')]);
  const empty = state.filter === '' ? 'no events yet' : 'nothing matches the filter';
  if (lines.length === 0) lines.push(row(columns, [span(empty, 'dim')]));
  return block([titleLine(rows, props), ...lines], props.rows, columns);
}

/** From this width on the clock has seconds. */
const wide = 60;

const chosen = (line: Line): Line => [span(textOf(line), 'selected')];

function titleLine(rows: readonly LogRow[], { view, state, look, columns }: OverlayProps): Line {
  const all = view.happenings?.length ?? 0;
  const found = rows.filter(({ event }) => event === undefined).length;
  const filtered = state.filter === '' ? '' : `   ${found} with ${foreign(state.filter, look)}`;
  const title = `Event log   ${plural(all, '# event')}${filtered}`;
  const right = columns < wide ? '' : 'duration';
  return row(columns, [cell(title, columns - right.length, 'bold'), span(right, 'dim')]);
}

/** What is open is told in full, in as many lines as that takes. */
function linesOf({ happening, event }: LogRow, props: OverlayProps): Line[] {
  const { columns, look, state } = props;
  const indent = ' '.repeat(columns < wide ? 2 : 13);
  if (event) {
    const text = [event.subjectName, event.text].filter(Boolean).join(' ');
    return textLines(foreign(text, look), columns, 'plain', [span(`${indent}${clockTime(event.at)}  `, 'dim')]);
  }
  const line = happeningLine(describeHappening(happening, props), props, columns >= wide);
  if (state.overlay.kind !== 'log' || !state.overlay.opened?.includes(happening.id)) return [line];
  const whole = foreign(happening.text, look);
  const isWhole = line.some(({ text }) => text.includes(whole));
  if (isWhole && happening.events.length > 0) return [line];
  return [line, ...textLines(isWhole ? 'no details' : whole, columns, 'dim', [span(indent)])];
}
