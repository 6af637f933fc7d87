import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { defaultWindowSeconds } from '../../model/core/option-values.ts';
import type { AnyChart } from '../../model/view/cause.ts';
import { minWriterShare } from '../../model/view/writes.ts';
import { describeWriteTarget, type WriterView } from '../../model/view/writes-view.ts';
import { fitText, measureWidth } from '../../text/width.ts';
import { formatBytes, formatPerSecond, formatRatio } from '../../util/format.ts';
import { clamp } from '../../util/math.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span, type Tone } from '../pane.ts';
import type { WriterSort } from '../state.ts';
import { formatElapsed } from '../widgets/format.ts';
import { Lines } from '../widgets/lines.tsx';
import { cell, drawText, drawTitle, measureSpans, row, sanitize, span } from '../widgets/row.ts';
import { getWriterCursor, isHeavy, type ListedWriter, orderWriters, pickWriteMeasure } from '../widgets/writer-list.ts';

type WritersProps = {
  readonly area: Area;
  readonly title: readonly Span[];
  /** Only the zoomed pane is a table. Its headers show the sort order. */
  readonly sort: WriterSort | undefined;
  readonly writers: readonly WriterRow[];
  /** A line below the writers, or instead of them. */
  readonly note: { readonly text: string; readonly tone: Tone } | undefined;
};

type WriterRow = {
  /** Undefined if the WAL names no writer. */
  readonly name: string | undefined;
  /** Descriptions of the written resources, longest first. */
  readonly resources: readonly string[];
  readonly share: string;
  readonly rate: string;
  readonly bytes: string;
  /** The rate or the bytes, whichever ranks the writers, and its fraction of the highest one. */
  readonly measure: { readonly text: string; readonly fraction: number };
  readonly tone: Tone;
};

/** The heaviest writers: one row per writer, or one per writer and resource when zoomed. */
export const Writers = memo(function Writers(props: WritersProps): ReactElement {
  return <Lines area={props.area} lines={drawWriters(props)} />;
}, isDeepStrictEqual);

/** The charts of problems that writes can cause. */
const writeCharts: ReadonlySet<AnyChart> = new Set(['load', 'database', 'slow-requests', 'backlog'] as const);

/** Whether the writers can be the cause of the current problem. */
export function canExplainProblem({ view, diagnosis: { badge, chart } }: PaneContext): boolean {
  return badge.level !== 'ok' && writeCharts.has(chart) && view.members.every(({ access }) => access !== 'down');
}

/** The rows of the zoomed pane. They grow in steps, so that the readers below rarely move. */
export const countWriterRows = ({ view, state }: PaneContext): number =>
  4 * Math.ceil((3 + orderWriters(view, state).length) / 4);

export function selectWriters(context: PaneContext): WritersProps {
  const { view, state, columns, rows, display } = context;
  const ordered = orderWriters(view, state);
  const note = selectNote(context, ordered.length);
  const noteRows = note?.tone === 'warning' ? drawText(sanitize(note.text, display), columns).length : 0;
  const listRows = Math.max(0, rows - 1 - Number(state.zoomed) - noteRows);
  const cursor = getWriterCursor(ordered, state);
  context.onScrolled?.('writers', cursor);
  const first = clamp(cursor - listRows + 1, 0, ordered.length - listRows);
  const shownSort = state.writers.sort === 'weight' ? pickWriteMeasure(view.writes) : state.writers.sort;
  const measure = (writer: WriterView) => (shownSort === 'bytes' ? writer.bytesPerSecond : writer.writesPerSecond);
  const highest = Math.max(0, ...ordered.map(measure));
  const writers = ordered.slice(first, first + listRows).map((writer, index): WriterRow => {
    const isSelected = state.focus === 'writers' && first + index === cursor;
    const about = writer.isEstimate ? '~' : '';
    const rate = about + formatPerSecond(writer.writesPerSecond);
    const bytes = about + formatBytes(writer.bytesPerSecond * 60);
    return {
      name: writer.writer,
      resources: listResources(writer, context),
      share: about + formatRatio(writer.share),
      rate,
      bytes,
      measure: { text: shownSort === 'bytes' ? `${bytes}/min` : rate, fraction: measure(writer) / (highest || 1) },
      tone: pickWriterTone(isSelected, hasStopped(writer)),
    };
  });
  const sort = state.zoomed && writers.length > 0 ? shownSort : undefined;
  return { area: pickArea(context), title: selectTitle(context, ordered.length), sort, writers, note };
}

/** From this width on, a row has room for the name, the resource and the bar. */
const minColumnsForResources = 60;

/** A narrow pane has the resource only of an unnamed writer, or of the main one during a burst or problem. */
function listResources(writer: ListedWriter, context: PaneContext): readonly string[] {
  const { state, columns, diagnosis } = context;
  const isNotable = canExplainProblem(context) || diagnosis.notes.length > 0;
  const isCulprit = isNotable && isHeavy(writer) && writer.share >= minWriterShare;
  if (!state.zoomed && columns < minColumnsForResources && writer.writer !== undefined && !isCulprit) return [];
  return writer.isMerged ? [`mostly ${writer.resource}`] : [describeWriteTarget(writer), writer.resource];
}

function selectTitle(context: PaneContext, count: number): Span[] {
  const { view, state, columns, display, diagnosis } = context;
  const { writes } = view;
  const label = writes && haveAllStopped(writes.writers) ? 'Recent writers' : 'Top writers';
  const title = drawTitle(context, 'writers', label);
  const withDetail = (...variants: readonly string[]) => {
    const available = columns - measureSpans(title);
    const text = variants.find((variant) => measureWidth(variant) + 2 <= available) ?? '';
    return [...title, cell(text, available, 'dim', 'right')];
  };
  if (state.filter !== '') return withDetail(`${count} with ${sanitize(state.filter, display)}`);
  if (writes === undefined || writes.seconds === 0) return title;
  const window = state.windowSeconds > defaultWindowSeconds ? ` over ${formatElapsed(state.windowSeconds)}` : '';
  const rate = formatPerSecond(writes.total.writesPerSecond);
  // Without quorum, the WAL also has proposals that are never committed.
  if (writes.isRejected || diagnosis.badge.label === 'NO WRITES')
    return withDetail(`${rate} attempted${window}`, `${rate} attempted`);
  return withDetail(`${rate}, ${formatBytes(writes.total.bytesPerSecond * 60)}/min${window}`, rate + window);
}

function selectNote({ view: { writes }, state }: PaneContext, count: number): WritersProps['note'] {
  const dim = (text: string) => ({ text, tone: 'dim' as const });
  if (writes === undefined)
    return dim(
      "Writers are read from etcd's WAL, which is not available here. Run etcdoc as root on a control-plane node, or pass --data-dir.",
    );
  if (writes.problem !== undefined) return { text: writes.problem, tone: count > 0 ? 'warning' : 'dim' };
  if (writes.seconds === 0) return dim('waiting for the next sample');
  if (state.filter !== '') return count > 0 ? undefined : dim('no writer matches the filter');
  if (count === 0) return dim('no writes');
  const others = writes.others.writesPerSecond;
  return others < 0.05 ? undefined : dim(`and others, ${formatPerSecond(others)}`);
}

/** A light writer is silent in many samples, so it never counts as stopped. */
const hasStopped = (writer: WriterView): boolean =>
  writer.nowPerSecond === 0 && writer.writesPerSecond >= minSteadyRate;

const minSteadyRate = 5;

const haveAllStopped = (writers: readonly WriterView[]): boolean =>
  writers.some(hasStopped) && writers.every((writer) => hasStopped(writer) || writer.writesPerSecond < minSteadyRate);

function drawWriters(props: WritersProps): Line[] {
  const { area, title, sort, note } = props;
  const { columns, display } = area;
  const notes = note ? drawText(sanitize(note.text, display), columns, note.tone) : [];
  return [row(columns, title), ...(sort ? drawTable(props) : drawBarList(props)), ...notes];
}

const barColumns = 10;

/** A wide pane truncates a resource before the bar. A narrow one names only the culprit's, in place of its bar. */
function drawBarList({ area: { columns, display }, writers }: WritersProps): Line[] {
  const hasNames = writers.some(({ name }) => name !== undefined);
  const valueColumns = 1 + Math.max(5, ...writers.map(({ measure }) => measure.text.length));
  const textColumns = columns - valueColumns;
  const glyph = display.glyphs === 'ascii' ? '#' : '▇';
  const labels = writers.map(({ name, resources }) => {
    const texts = (hasNames ? [name ?? 'unknown'] : resources).map((text) => sanitize(text, display));
    return texts.find((text) => measureWidth(text) < textColumns - barColumns) ?? texts.at(-1) ?? '';
  });
  // A narrow pane has no room to align the resources.
  const alignedColumns = columns < minColumnsForResources ? 0 : Math.max(...labels.map(measureWidth));
  return writers.map(({ name, resources, measure, tone }, index) => {
    const texts = resources.map((text) => sanitize(text, display));
    const label = labels[index] ?? '';
    const labelColumns = Math.min(Math.max(measureWidth(label), Math.min(alignedColumns, columns >> 1)), textColumns);
    const findResource = (width: number) => texts.find((text) => labelColumns + 2 + measureWidth(text) <= width);
    const beforeBar = textColumns - barColumns - 1;
    const fallback =
      alignedColumns > 0 ? fitText(texts.at(-1) ?? '', beforeBar - labelColumns - 2) : findResource(textColumns);
    const resource = hasNames ? (findResource(beforeBar) ?? fallback) : undefined;
    const isUnnamed = hasNames && name === undefined;
    const text = [
      cell(label, labelColumns, isUnnamed && tone === 'plain' ? 'dim' : tone),
      span(resource === undefined ? '' : `  ${resource}`, isUnnamed ? 'plain' : 'dim'),
    ];
    const padding = textColumns - measureSpans(text) - barColumns;
    const bar = padding > 0 ? glyph.repeat(Math.max(1, Math.round(measure.fraction * barColumns))) : '';
    return row(columns, [
      ...text,
      cell(' '.repeat(Math.max(0, padding)) + bar, padding + barColumns, 'series'),
      cell(measure.text, valueColumns, 'plain', 'right'),
    ]);
  });
}

/** Names get space first. Without Kubernetes or etcd users there are none, and their column is left out. */
function drawTable({ area: { columns, display }, sort, writers }: WritersProps): Line[] {
  const isWide = columns >= 76;
  const textColumns = columns - (isWide ? 24 : 9);
  const names = writers.map(({ name }) => sanitize(name ?? 'unknown', display));
  const hasNames = writers.some(({ name }) => name !== undefined);
  const nameColumns = hasNames ? Math.min(Math.max(6, ...names.map(measureWidth)) + 2, textColumns) : 0;
  const drawCells = (name: Span, resource: Span, share: Span, rate: Span, bytes: Span): Line =>
    row(columns, [
      cell(name.text, nameColumns, name.tone),
      cell(resource.text, textColumns - nameColumns, resource.tone),
      ...(isWide ? [cell(share.text, 7, share.tone, 'right')] : []),
      cell(rate.text, 9, rate.tone, 'right'),
      ...(isWide ? [cell(bytes.text, 8, bytes.tone, 'right')] : []),
    ]);
  const head = (text: string, ...sorts: readonly WriterSort[]) =>
    span(text, sort && sorts.includes(sort) ? 'accent' : 'dim');
  const heads = drawCells(
    head('WRITER', 'writer'),
    head('RESOURCE', 'resource'),
    head('SHARE'),
    head('WRITES/s', 'writes', 'deletes'),
    head('B/min', 'bytes'),
  );
  const lines = writers.map(({ resources, share, rate, bytes, tone }, index) => {
    const texts = resources.map((text) => sanitize(text, display));
    const resource = texts.find((text) => nameColumns + measureWidth(text) <= textColumns) ?? texts.at(-1) ?? '';
    const name = span(names[index] ?? '', tone);
    return drawCells(name, span(resource, hasNames ? 'plain' : tone), span(share), span(rate), span(bytes));
  });
  return [heads, ...lines];
}

function pickWriterTone(isSelected: boolean, isStopped: boolean): 'selected' | 'dim' | 'plain' {
  if (isSelected) return 'selected';
  return isStopped ? 'dim' : 'plain';
}
