import { formatBytes, formatPerSecond } from '../../model/basics/format.ts';
import { usualWindow } from '../../model/basics/screen-options.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import type { AnyChart } from '../../model/view/cause.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { WriterView } from '../../model/view/writes-view.ts';
import { whatIsWritten } from '../../model/view/writes-view.ts';
import type { Needs } from '../layout/stacks.ts';
import type { Line, PaneProps, Span } from '../pane.ts';
import { duration } from '../widgets/figure.ts';
import { cell, foreign, row, span, textLines } from '../widgets/row.ts';
import { markedWriter, orderedWriters } from '../writers/order.ts';

/** From here on the columns have heads. */
const tall = 9;

/** Who writes what, the heaviest first; the marked one opens with ENTER. */
export function writersLines(props: PaneProps): Line[] {
  const { view, state, columns, rows, look } = props;
  const heads = rows >= tall ? [writerHeads(props)] : [];
  const writers = orderedWriters(view, state);
  const notes = noteLines(props);
  const room = Math.max(1, rows - 1 - heads.length - notes.length);
  const marked = markedWriter(writers, state);
  props.scrolledTo?.('writers', marked);
  const first = Math.max(0, Math.min(marked - room + 1, writers.length - room));
  const lines = writers
    .slice(first, first + room)
    .map((writer, index) => writerLine(writer, state.focus === 'writers' && first + index === marked, props));
  const said =
    lines.length > 0 ? [...heads, ...lines, ...notes, ...othersLine(props, writers.length)] : nothingLines(props);
  return [row(columns, [span(foreign(title(props, writers.length), look), 'dim')]), ...said].slice(0, rows);
}

/** Why the figures are not all, or no longer true. */
function noteLines({ view: { writes }, columns, look }: PaneProps): Line[] {
  return textLines(foreign(writes?.problem, look), columns, 'warning');
}

/** What is left over when more write than can be told apart. */
function othersLine({ view: { writes }, columns, state }: PaneProps, count: number): Line[] {
  const rate = writes?.others.writesPerSecond ?? 0;
  if (rate < 0.05 || count === 0 || state.filter !== '') return [];
  return [row(columns, [span(`and others, ${formatPerSecond(rate)}`, 'dim')])];
}

/** How many lines it would take, and whether it tells the trouble: then it comes before the charts. */
export function writersNeed({ writes }: ClusterView, { badge, chart }: Diagnosis): Needs['writers'] {
  // Always as many lines, so that nothing else moves when somebody begins to write.
  return { rows: writes?.writers.length ? 7 : 0, first: badge.level !== 'ok' && aboutWrites.has(chart) };
}

/** The charts of troubles that somebody's writes bring about. */
const aboutWrites: ReadonlySet<AnyChart> = new Set(['load', 'database', 'slow-requests', 'backlog'] as const);

function title({ view: { writes }, state }: PaneProps, count: number): string {
  if (state.filter !== '') return `writers   ${count} with ${state.filter}`;
  if (writes === undefined || writes.seconds === 0) return 'writers';
  const { writesPerSecond, bytesPerSecond } = writes.total;
  const longer = state.windowSeconds > usualWindow ? `, over ${duration(state.windowSeconds)}` : '';
  const who = haveAllStopped(writes.writers) ? 'recent writers' : 'writers';
  return `${who}${longer}   ${formatPerSecond(writesPerSecond)} total, ${formatBytes(bytesPerSecond * 60)}/min`;
}

/** Why there is nobody to name. */
function nothingLines({ view: { writes }, state, columns, look }: PaneProps): Line[] {
  const text =
    writes === undefined
      ? "Writers are read from etcd's WAL, which is not available here. Run etcdoc as root on a control-plane node, or pass --data-dir."
      : (writes.problem ??
        (writes.seconds === 0
          ? 'waiting for the next sample'
          : state.filter === ''
            ? 'no writes'
            : 'no writer matches the filter'));
  return textLines(foreign(text, look), columns, 'dim');
}

/** From here on the share of all writes is drawn as a bar, and the bytes have a column. */
const wide = 64;
/** With less there is only room for the resource. */
const narrow = 50;
const bar = 8;
const rate = 7;
const bytes = 7;
const gap = 2;

/** Whether its figures are of a moment ago, and not of now. Who writes less often than once a second is silent in between. */
const hasStopped = ({ nowPerSecond, writesPerSecond }: WriterView): boolean =>
  nowPerSecond === 0 && writesPerSecond >= 1;

/** Whether all who wrote often have stopped: so it is when the database is full. */
const haveAllStopped = (writers: readonly WriterView[]): boolean =>
  writers.some(hasStopped) && writers.every((one) => hasStopped(one) || one.writesPerSecond < 1);

/** A writer in one line: who, what, how often; with more room also its share and its bytes. */
function writerLine(writer: WriterView, marked: boolean, { columns, look }: PaneProps): Line {
  const numbers = [
    ...(columns >= wide ? [...shareBar(writer, look.glyphs === 'ascii')] : []),
    ...figures(writer, columns),
  ];
  const { who, what } = textColumns(columns);
  const stopped = hasStopped(writer);
  const tone = marked ? 'selected' : stopped ? 'dim' : 'plain';
  return row(columns, [
    cell(foreign(writer.writer ?? '-', look), who, tone),
    span(' '.repeat(gap)),
    cell(foreign(columns >= narrow ? whatIsWritten(writer) : writer.resource, look), what, stopped ? 'dim' : 'plain'),
    ...numbers,
  ]);
}

/** The heads of the same columns. */
function writerHeads({ columns, state }: PaneProps): Line {
  const { who, what } = textColumns(columns);
  const tone = (sorts: readonly string[]) => (sorts.includes(state.writers.sort) ? 'accent' : 'dim');
  return row(columns, [
    cell('WRITER', who + gap, tone(['writer'])),
    cell('writes', what, tone(['resource'])),
    ...(columns >= wide ? [cell('share', gap + bar, 'dim', 'right')] : []),
    cell('writes/s', gap + rate, tone(['writes', 'weight', 'deletes']), 'right'),
    ...(columns >= wide ? [cell('B/min', gap + bytes, tone(['bytes']), 'right')] : []),
  ]);
}

function textColumns(columns: number): { readonly who: number; readonly what: number } {
  const room = columns - gap - (columns >= wide ? 3 * gap + bar + rate + bytes : gap + rate);
  const who = Math.min(30, Math.floor(room * (columns >= narrow ? 0.45 : 0.52)));
  return { who, what: room - who };
}

function shareBar({ share }: WriterView, ascii: boolean): Span[] {
  const filled = Math.min(bar, Math.round(share * bar));
  const [full, rest] = ascii ? ['=', '-'] : ['━', '━'];
  return [span(' '.repeat(gap)), span(full.repeat(filled), 'writes-3'), span(rest.repeat(bar - filled), 'faint')];
}

function figures({ writesPerSecond, bytesPerSecond }: WriterView, columns: number): Span[] {
  const second = cell(formatPerSecond(writesPerSecond), gap + rate, 'plain', 'right');
  return columns >= wide ? [second, cell(formatBytes(bytesPerSecond * 60), gap + bytes, 'plain', 'right')] : [second];
}
