import type { FoldedMessage, ServerLogPage, ServerLogRequest } from '../../model/view/server-log.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { formatCount, formatTimes, plural } from '../../util/format.ts';
import { formatClock } from '../../util/time.ts';
import type { KeyContext } from '../keys/key.ts';
import type { Line, Span, Tone } from '../pane.ts';
import type { OverlayProps, OverlayRecord } from '../records.ts';
import { withOverlay } from '../state.ts';
import { drawListRows, type ListCursor, type ListRow } from '../widgets/list.ts';
import { appendDetails, block, cell, drawText, row, sanitize, span } from '../widgets/row.ts';
import { drawSteps } from '../widgets/steps.ts';
import { findSelectedEntry } from '../widgets/timeline-list.ts';
import { createListOverlay, type ListSource } from './list.ts';
import { drawPage } from './page.ts';

declare module '../state.ts' {
  interface OverlayStates {
    serverLog: { readonly request: ServerLogRequest };
  }
}

type MessageRow = ListRow & FoldedMessage;

/** The folded messages of the local member's log. */
export const serverLogOverlay: OverlayRecord<'serverLog'> = createListOverlay({
  opener: {
    keys: ['E'],
    group: 'events',
    before: '/',
    summary: "etcd's log",
    help: "open etcd's server log, at the selected event if there is one; / filters, Enter shows the whole line",
    open(context) {
      const request = { memberId: context.state.selectedId, period: pickPeriod(context) };
      return withOverlay(context.state, { kind: 'serverLog', request });
    },
  },
  listRows: listMessageRows,
  draw: drawServerLog,
  filter: { scope: 'list' },
  expand: { hint: 'whole line', drawPage: drawWholeLine },
  watch: ({ host, redraw }, { request }) => ({ stop: host.watchServerLog(request, redraw) }),
});

/** The cause of an event is logged before it, and a request that it delays is logged when that ends. */
const marginMs = { before: 60_000, after: 30_000 };

/** Returns the time around the selected event or the paused sample, or else undefined. */
function pickPeriod({ state, view }: KeyContext): ServerLogRequest['period'] {
  const paused = state.paused === undefined ? undefined : view && { at: view.at, endedAt: view.at };
  const { at, endedAt } = (view && findSelectedEntry(view, state)) ?? paused ?? {};
  if (at === undefined) return undefined;
  return { from: at - marginMs.before, to: endedAt === undefined ? undefined : endedAt + marginMs.after };
}

function listMessageRows({ host, state, view }: ListSource): readonly MessageRow[] {
  const filter = state.list.filter.toLowerCase();
  const matches = ({ summary, record }: FoldedMessage) =>
    filter === '' || `${nameMembers(summary, view)} ${record}`.toLowerCase().includes(filter);
  const { messages } = host.serverLog();
  return messages.filter(matches).map((message) => ({ ...message, key: message.id }));
}

const levelLabels: Readonly<Record<FoldedMessage['level'], readonly [string, Tone]>> = {
  error: ['error', 'critical'],
  warning: ['warn', 'warning'],
  info: ['info', 'dim'],
};

/** A wider screen also shows when each message was first logged. */
const minColumnsForFirst = 110;
const maxNoteRows = 3;

function drawServerLog(props: OverlayProps, cursor: ListCursor<MessageRow>): Line[] {
  const { host, state, columns, rows } = props;
  const page = host.serverLog();
  const notes = page.notes.flatMap((note) => drawSteps([note], '', props));
  if (page.status === 'unavailable') return drawPage("etcd's log", notes, 0, props);
  const { filter } = state.list;
  const head = [
    drawHeading(page, filter === '' ? undefined : `${cursor.rows.length} with ${filter}`, props),
    ...notes.slice(0, maxNoteRows),
    row(columns, [span(`${columns >= minColumnsForFirst ? 'FIRST     ' : ''}LAST      COUNT  LEVEL  MESSAGE`, 'dim')]),
  ];
  const lines = drawListRows(cursor, {
    columns,
    height: rows - head.length,
    drawRow: (message) => [drawMessage(message, props)],
    emptyText: describeEmpty(page),
  });
  return block([...head, ...lines], rows, columns);
}

function drawMessage(message: FoldedMessage, { columns, view, display }: OverlayProps): Span[] {
  const [level, tone] = levelLabels[message.level];
  const times = columns >= minColumnsForFirst ? [message.firstAt, message.lastAt] : [message.lastAt];
  return [
    span(times.map((at) => `${formatClock(at)}  `).join(''), 'dim'),
    cell(formatCount(message.count), 5, 'plain', 'right'),
    cell(`  ${level}`, 9, tone),
    span(sanitize(nameMembers(message.summary, view), display)),
  ];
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

/** etcd logs member IDs. */
const nameMembers = (text: string, view: ClusterView | undefined): string =>
  (view?.members ?? []).reduce(
    (named, { id, label }) => (id.length < minIdLength ? named : named.replaceAll(id, () => label)),
    text,
  );

/** A shorter ID could be a part of a number. */
const minIdLength = 12;
