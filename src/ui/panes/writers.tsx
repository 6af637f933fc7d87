import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { defaultWindowSeconds } from '../../model/core/option-values.ts';
import type { AnyChart } from '../../model/view/cause.ts';
import { describeWriteTarget, type WriterView } from '../../model/view/writes-view.ts';
import { measureWidth } from '../../text/width.ts';
import { formatBytes, formatPerSecond, formatRatio } from '../../util/format.ts';
import { clamp } from '../../util/math.ts';
import type { LayoutNeeds } from '../layout.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span, type Tone } from '../pane.ts';
import type { WriterSort } from '../state.ts';
import { formatElapsed } from '../widgets/format.ts';
import { Lines } from '../widgets/lines.tsx';
import { appendDetails, cell, drawText, drawTitle, row, sanitize, span } from '../widgets/row.ts';
import { getWriterCursor, isHeavy, type ListedWriter, orderWriters } from '../widgets/writer-list.ts';

type WritersProps = {
  readonly area: Area;
  readonly title: readonly Span[];
  /** Only the zoomed pane has column headers, which show the sort order. */
  readonly sort: WriterSort | undefined;
  readonly writers: readonly WriterRow[];
  /** A line below the writers, or instead of them. */
  readonly note: { readonly text: string; readonly tone: Tone } | undefined;
};

type WriterRow = {
  readonly name: string;
  /** Descriptions of the written resources, longest first. */
  readonly resources: readonly string[];
  readonly share: string;
  readonly rate: string;
  readonly bytes: string;
  readonly tone: Tone;
};

/** The heaviest writers: one row per writer, or one per writer and resource when zoomed. */
export const Writers = memo(function Writers(props: WritersProps): ReactElement {
  return <Lines area={props.area} lines={drawWriters(props)} />;
}, isDeepStrictEqual);

/** The charts of problems that writes can cause. */
const writeCharts: ReadonlySet<AnyChart> = new Set(['load', 'database', 'slow-requests', 'backlog'] as const);

export function getWritersPriority({ view, diagnosis: { badge, chart } }: PaneContext): LayoutNeeds['writers'] {
  const { writes, members } = view;
  if (!writes?.writers.length) return 'none';
  const isAllUp = members.every(({ access }) => access !== 'down');
  return badge.level !== 'ok' && writeCharts.has(chart) && isAllUp ? 'urgent' : 'normal';
}

export function selectWriters(context: PaneContext): WritersProps {
  const { view, state, columns, rows, display } = context;
  const ordered = orderWriters(view, state);
  const note = selectNote(context, ordered.length);
  const noteRows = note?.tone === 'warning' ? drawText(sanitize(note.text, display), columns).length : 0;
  const listRows = Math.max(0, rows - 1 - Number(state.zoomed) - noteRows);
  const cursor = getWriterCursor(ordered, state);
  context.onScrolled?.('writers', cursor);
  const first = clamp(cursor - listRows + 1, 0, ordered.length - listRows);
  const writers = ordered.slice(first, first + listRows).map((writer, index): WriterRow => {
    const isSelected = state.focus === 'writers' && first + index === cursor;
    return {
      name: writer.writer ?? 'unknown',
      resources: listResources(writer, state.zoomed),
      share: formatRatio(writer.share),
      rate: formatPerSecond(writer.writesPerSecond),
      bytes: formatBytes(writer.bytesPerSecond * 60),
      tone: isSelected ? 'selected' : hasStopped(writer) ? 'dim' : 'plain',
    };
  });
  const sort = state.zoomed && writers.length > 0 ? state.writers.sort : undefined;
  return { area: pickArea(context), title: selectTitle(context, ordered.length), sort, writers, note };
}

/** Unless zoomed, the resource is shown only for a heavy or unnamed writer. */
function listResources(writer: ListedWriter, isZoomed: boolean): readonly string[] {
  if (!isZoomed && writer.writer !== undefined && !isHeavy(writer)) return [];
  return writer.isMerged ? [`mostly ${writer.resource}`] : [describeWriteTarget(writer), writer.resource];
}

function selectTitle(context: PaneContext, count: number): Span[] {
  const { view, state, columns, display } = context;
  const { writes } = view;
  const label = writes && haveAllStopped(writes.writers) ? 'Recent writers' : 'Top writers';
  const title = drawTitle(context, 'writers', label);
  const withDetail = (...variants: readonly string[]) => appendDetails(title, [{ variants, tone: 'dim' }], columns);
  if (state.filter !== '') return withDetail(`${count} with ${sanitize(state.filter, display)}`);
  if (writes === undefined || writes.seconds === 0) return title;
  const window = state.windowSeconds > defaultWindowSeconds ? ` over ${formatElapsed(state.windowSeconds)}` : '';
  const total = `${formatPerSecond(writes.total.writesPerSecond)} total`;
  const bytes = state.zoomed || isHeavy(writes.total) ? `, ${formatBytes(writes.total.bytesPerSecond * 60)}/min` : '';
  return withDetail(total + bytes + window, total + window);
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

/** A writer with less than one write per second is silent in most samples, so it never counts as stopped. */
const hasStopped = ({ nowPerSecond, writesPerSecond }: WriterView): boolean =>
  nowPerSecond === 0 && writesPerSecond >= 1;

const haveAllStopped = (writers: readonly WriterView[]): boolean =>
  writers.some(hasStopped) && writers.every((writer) => hasStopped(writer) || writer.writesPerSecond < 1);

/** Names get space first. A resource is omitted rather than truncated. */
function drawWriters({ area: { columns, display }, title, sort, writers, note }: WritersProps): Line[] {
  const isWide = columns >= 76;
  const textColumns = columns - (isWide ? 24 : sort ? 9 : 7);
  const maxNameWidth = Math.max(6, ...writers.map(({ name }) => measureWidth(sanitize(name, display))));
  const nameColumns = Math.min(maxNameWidth + 2, textColumns);
  const drawValues = (share: Span, rate: Span, bytes: Span): Span[] => [
    ...(isWide ? [cell(share.text, 7, share.tone, 'right')] : []),
    cell(rate.text, isWide ? 9 : columns - textColumns, rate.tone, 'right'),
    ...(isWide ? [cell(bytes.text, 8, bytes.tone, 'right')] : []),
  ];
  const head = (text: string, ...sorts: readonly WriterSort[]) =>
    span(text, sort && sorts.includes(sort) ? 'accent' : 'dim');
  const heads = [
    head('WRITER'.padEnd(nameColumns), 'writer'),
    head('RESOURCE'.padEnd(textColumns - nameColumns).slice(0, textColumns - nameColumns), 'resource'),
    ...drawValues(head('SHARE'), head('WRITES/s', 'writes', 'weight', 'deletes'), head('B/min', 'bytes')),
  ];
  const lines = writers.map(({ name, resources, share, rate, bytes, tone }) => {
    const cleaned = sanitize(name, display);
    // Without column headers, a short name leaves more room for its resource.
    const used = sort ? nameColumns : Math.min(measureWidth(cleaned) + 2, textColumns);
    const texts = resources.map((text) => sanitize(text, display));
    const resource =
      texts.find((text) => used + measureWidth(text) <= textColumns) ?? (sort ? (texts.at(-1) ?? '') : '');
    return row(columns, [
      cell(cleaned, used, tone),
      cell(resource, textColumns - used, sort ? 'plain' : 'dim'),
      ...drawValues(span(share), span(rate), span(bytes)),
    ]);
  });
  const notes = note ? drawText(sanitize(note.text, display), columns, note.tone) : [];
  return [row(columns, title), ...(sort ? [row(columns, heads)] : []), ...lines, ...notes];
}
