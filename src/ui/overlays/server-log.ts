import type { FoldedMessage, ServerLogPage } from '../../model/view/server-log.ts';
import { formatCount, formatTimes, plural } from '../../util/format.ts';
import { clamp } from '../../util/math.ts';
import { formatClock } from '../../util/time.ts';
import type { Line, Tone } from '../pane.ts';
import { getMessageFilter, listMessageRows, nameMembers } from '../widgets/message-list.ts';
import { appendDetails, block, cell, drawText, row, sanitize, span } from '../widgets/row.ts';
import { drawSteps } from '../widgets/steps.ts';
import { drawPage, type OverlayProps } from './page.ts';

const levelLabels: Readonly<Record<FoldedMessage['level'], readonly [string, Tone]>> = {
  error: ['error', 'critical'],
  warning: ['warn', 'warning'],
  info: ['info', 'dim'],
};

/** A wider screen also shows when each message was first logged. */
const minColumnsForFirst = 110;
const maxNoteRows = 3;

/** Lists the folded messages of the local member's log, or shows the selected one in full. */
export function drawServerLog(props: OverlayProps): Line[] {
  const { host, state, view, columns } = props;
  const { overlay } = state;
  if (overlay.kind !== 'serverLog') return [];
  const page = host.serverLog();
  const notes = page.notes.flatMap((note) => drawSteps([note], '', props));
  if (page.status === 'unavailable') return drawPage("etcd's log", notes, 0, props);
  const opened = page.messages.find(({ id }) => overlay.expanded?.includes(id));
  if (opened) return drawWholeLine(opened, props);
  const { rows, cursor } = listMessageRows(page, overlay, view);
  const filter = getMessageFilter(overlay);
  const hasFirst = columns >= minColumnsForFirst;
  const head = [
    drawHeading(page, filter === '' ? undefined : `${rows.length} with ${filter}`, props),
    ...notes.slice(0, maxNoteRows),
    row(columns, [span(`${hasFirst ? 'FIRST     ' : ''}LAST      COUNT  LEVEL  MESSAGE`, 'dim')]),
  ];
  const listRows = Math.max(1, props.rows - head.length);
  const first = clamp(cursor - Math.floor(listRows / 2), 0, rows.length - listRows);
  const lines = rows.slice(first, first + listRows).map((message, index) => {
    const [level, tone] = levelLabels[message.level];
    const times = [...(hasFirst ? [message.firstAt] : []), message.lastAt].map((at) => `${formatClock(at)}  `);
    const spans = [
      span(times.join(''), 'dim'),
      cell(formatCount(message.count), 5, 'plain', 'right'),
      cell(`  ${level}`, 9, tone),
      span(sanitize(nameMembers(message.summary, view), props.display)),
    ];
    return row(columns, first + index === cursor ? spans.map(({ text }) => span(text, 'selected')) : spans);
  });
  if (lines.length === 0) lines.push(row(columns, [span(describeEmpty(page), 'dim')]));
  return block([...head, ...lines], props.rows, columns);
}

function describeEmpty({ status, lines }: ServerLogPage): string {
  if (status === 'reading') return 'reading the log ...';
  return lines === 0 ? 'no lines in this period' : 'nothing matches the filter';
}

function drawHeading(page: ServerLogPage, matches: string | undefined, { view, display, columns }: OverlayProps): Line {
  const { memberId, from, to, lines, source } = page;
  const owner = view.members.find(({ id }) => id === memberId)?.label;
  const title = span(sanitize(`etcd's log${owner === undefined ? '' : ` on ${owner}`}`, display), 'bold');
  if (from === undefined) return row(columns, [title]);
  const period = to === undefined ? `since ${formatClock(from)}, live` : `${formatClock(from)} to ${formatClock(to)}`;
  const details = [period, matches ?? plural(lines, '# line'), source];
  const parts = details.map((text) => ({ variants: [sanitize(text, display)], tone: 'dim' }) as const);
  return row(columns, appendDetails([title], parts, columns));
}

function drawWholeLine({ count, firstAt, lastAt, summary, record }: FoldedMessage, props: OverlayProps): Line[] {
  const { columns, display, view, state } = props;
  const period = count === 1 ? `at ${formatClock(lastAt)}` : `from ${formatClock(firstAt)} to ${formatClock(lastAt)}`;
  const example = count === 1 ? 'The line' : 'The slowest or newest line';
  const lines = [
    ...drawText(sanitize(nameMembers(summary, view), display), columns),
    row(columns, []),
    row(columns, [span(`${example}, with values and credentials replaced by "..."`, 'dim')]),
    ...drawText(sanitize(record, display), columns),
  ];
  return drawPage(`Logged ${formatTimes(count)}, ${period}`, lines, state.overlayScroll ?? 0, props);
}
