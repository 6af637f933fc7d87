import { sortBySeverity } from '../../model/core/severity.ts';
import { qualifyDuration } from '../../model/history/streak.ts';
import type { EventEntry } from '../../model/view/finding.ts';
import type { TimelineEntry } from '../../model/view/timeline-entry.ts';
import { isAboutMonitor } from '../../model/view/timeline-entry.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { measureWidth } from '../../text/width.ts';
import { formatClock } from '../../util/time.ts';
import type { Area, Line, PaneContext, Span, Tone } from '../pane.ts';
import type { UiState } from '../state.ts';
import { formatElapsed } from './format.ts';
import { type ListRow, locateCursor } from './list.ts';
import { drawMarker, severityToMarker } from './markers.ts';
import { createEventFilter } from './member-events.ts';
import { cell, drawText, measureSpans, row, sanitize, span } from './row.ts';

/** Lists ongoing entries, worst first, then finished ones, newest first. The filter also searches their events. */
function filterTimeline(view: ClusterView, filter: string, { ongoingOnly = false } = {}): readonly TimelineEntry[] {
  const matches = createEventFilter(filter, view);
  const found = (view.timeline ?? []).filter(
    (entry) =>
      matches(entry.text) ||
      matches(entry.short) ||
      entry.events.some(({ subjectName = '', text, cause = '' }) => matches(subjectName, text, cause)),
  );
  const ongoing = sortBySeverity(found.filter(({ endedAt }) => endedAt === undefined));
  return ongoingOnly ? ongoing : [...ongoing, ...found.filter(({ endedAt }) => endedAt !== undefined)];
}

/** The entries of the events pane. Only the event log has etcdoc's notes about itself. */
export const listPaneEntries = (view: ClusterView, { filter, ongoingOnly }: UiState): readonly TimelineEntry[] =>
  filterTimeline(view, filter, { ongoingOnly }).filter((entry) => !isAboutMonitor(entry));

/** A row of the event log: a timeline entry, or one event of an expanded entry. */
export type LogRow = ListRow & { readonly entry: TimelineEntry; readonly event?: EventEntry | undefined };

export function listLogRows(view: ClusterView, { filter, list }: UiState): readonly LogRow[] {
  return filterTimeline(view, filter).flatMap((entry): LogRow[] => {
    const events = list.expanded.includes(entry.id) ? entry.events : [];
    const children = events.map((event, index) => ({ key: `${entry.id} ${index}`, parentKey: entry.id, entry, event }));
    return [{ key: entry.id, entry }, ...children];
  });
}

/** Returns the entry that keys act on: the event log's selection, or the top row of the focused events pane. */
export function findSelectedEntry(view: ClusterView, state: UiState): TimelineEntry | undefined {
  if (state.overlay.kind === 'log') return locateCursor(listLogRows(view, state), state.list).selected?.entry;
  if (state.focus !== 'events') return undefined;
  const listed = listPaneEntries(view, state);
  return listed[Math.min(state.scroll.events ?? 0, listed.length - 1)];
}

export type TimelineItem = {
  readonly at: number;
  readonly marker: Span;
  readonly tone: Tone;
  /** Longest first. */
  readonly variants: readonly string[];
  /** Empty for an instantaneous event. */
  readonly duration: string;
  readonly isOngoing: boolean;
};

export function toTimelineItem(entry: TimelineEntry, context: PaneContext): TimelineItem {
  const { at, endedAt, preexisting } = entry;
  const tone = pickTone(entry, context);
  const seconds = Math.max(0, Math.round(((endedAt ?? context.now) - at) / 1000));
  return {
    at,
    marker: pickMarker(entry, tone, context),
    tone,
    variants: listTexts(entry),
    duration:
      endedAt === at || (preexisting && seconds === 0) ? '' : qualifyDuration(formatElapsed(seconds), preexisting),
    isOngoing: endedAt === undefined,
  };
}

/** Draws the time, the marker, the longest text that fits and the duration. `isWide` adds seconds and "ongoing". */
export function drawTimelineItem(item: TimelineItem, { columns, display }: Area, isWide: boolean): Line {
  const { tone } = item;
  const prefix = drawPrefix(item, isWide);
  const suffix = item.duration && ` ${item.duration}${isWide && item.isOngoing ? ', ongoing' : ''}`;
  const maxWidth = Math.max(0, columns - measureSpans(prefix));
  const texts = item.variants.map((text) => sanitize(text, display));
  // After a single blank, the duration would read as part of the last clause.
  const fitting = texts.find(
    (text) => measureWidth(text) + measureWidth(suffix) + Number(suffix !== '' && text !== texts.at(-1)) <= maxWidth,
  );
  // The text matters more than the duration.
  const tail = fitting === undefined ? '' : suffix;
  const textTone = tone === 'accent' ? tone : 'plain';
  const body = cell(fitting ?? texts.at(-1) ?? '', maxWidth - measureWidth(tail), textTone);
  return row(columns, [...prefix, body, span(tail, tone)]);
}

/** Like `drawTimelineItem`, but wraps onto up to `spare` more lines if even the shortest text does not fit. */
export function wrapTimelineItem(item: TimelineItem, area: Area, isWide: boolean, spare: number): Line[] {
  const prefix = drawPrefix(item, isWide);
  const shortest = sanitize(item.variants.at(-1), area.display);
  const lines = drawText(shortest, area.columns, 'plain', prefix);
  return lines.length > 1 && lines.length <= 1 + spare ? lines : [drawTimelineItem(item, area, isWide)];
}

const drawPrefix = ({ at, marker }: TimelineItem, isWide: boolean): Span[] => [
  span(`${formatClock(at).slice(0, isWide ? 8 : 5)} `, 'dim'),
  marker,
];

function pickTone({ kind, endedAt, severity, alertKeys = [] }: TimelineEntry, { state }: PaneContext): Tone {
  if (kind === 'mark') return 'accent';
  if (endedAt !== undefined) return 'dim';
  if (severity === 'info') return 'bold';
  return alertKeys.length > 0 && alertKeys.every((key) => state.acknowledged.includes(key)) ? 'dim' : severity;
}

function pickMarker({ kind, endedAt, severity }: TimelineEntry, tone: Tone, { display }: PaneContext): Span {
  if (kind === 'mark') return span('m ', tone);
  const isInfo = severity === 'info';
  if (isInfo && (kind === 'load' || kind === 'note')) return drawMarker('none', tone, display);
  // A maintenance that raised an alert must not look like a successful one.
  if (endedAt !== undefined && (isInfo || kind !== 'maintenance')) return drawMarker('healthy', 'ok', display);
  return isInfo ? drawMarker('planned', 'accent', display) : drawMarker(severityToMarker(severity), tone, display);
}

function listTexts({ kind, text, shorter = [], short }: TimelineEntry): readonly string[] {
  return kind === 'mark' ? [`"${text}"`] : [text, ...shorter.filter((other) => other.length > short.length), short];
}
