import { sortBySeverity } from '../../model/core/severity.ts';
import { qualifyDuration } from '../../model/history/streak.ts';
import type { EventEntry } from '../../model/view/finding.ts';
import type { TimelineEntry } from '../../model/view/timeline-entry.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { measureWidth } from '../../text/width.ts';
import { formatClock } from '../../util/time.ts';
import type { Area, Line, PaneContext, Span, Tone } from '../pane.ts';
import type { UiState } from '../state.ts';
import { formatElapsed } from './format.ts';
import { createEventFilter } from './member-events.ts';
import { cell, drawMarker, drawText, measureSpans, row, sanitize, severityToMarker, span } from './row.ts';

/** Lists ongoing entries, worst first, then finished ones, newest first. The filter also searches their events. */
export function filterTimeline(view: ClusterView, filter: string, ongoingOnly = false): readonly TimelineEntry[] {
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

/** A row of the event log: a timeline entry, or one event of an expanded entry. */
export type LogRow = { readonly key: string; readonly entry: TimelineEntry; readonly event?: EventEntry | undefined };

/** The cursor falls back to the first row if the selected one is gone. */
export function listLogRows(
  view: ClusterView,
  { filter, overlay }: UiState,
): { rows: readonly LogRow[]; cursor: number } {
  const { chosen, expanded = [] } = overlay.kind === 'log' ? overlay : {};
  const rows = filterTimeline(view, filter).flatMap((entry): LogRow[] => {
    const events = expanded.includes(entry.id) ? entry.events : [];
    return [{ key: entry.id, entry }, ...events.map((event, index) => ({ key: `${entry.id} ${index}`, entry, event }))];
  });
  const cursor = rows.findIndex(({ key }) => key === chosen);
  return { rows, cursor: Math.max(0, cursor) };
}

/** Returns the entry that keys act on: the event log's selection, or the top row of the focused events pane. */
export function findSelectedEntry(view: ClusterView, state: UiState): TimelineEntry | undefined {
  if (state.overlay.kind === 'log') {
    const { rows, cursor } = listLogRows(view, state);
    return rows[cursor]?.entry;
  }
  if (state.focus !== 'events') return undefined;
  const listed = filterTimeline(view, state.filter, state.ongoingOnly);
  return listed[Math.min(state.scroll.events ?? 0, listed.length - 1)];
}

export type TimelineItem = {
  readonly at: number;
  readonly marker: Span;
  readonly tone: Tone;
  /** The forms of its text, longest first. */
  readonly forms: readonly string[];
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
    forms: listTexts(entry),
    duration:
      endedAt === at || (preexisting && seconds === 0) ? '' : qualifyDuration(formatElapsed(seconds), preexisting),
    isOngoing: endedAt === undefined,
  };
}

/** Draws the time, the marker, the longest form that fits and the duration. `isExact` adds seconds and "ongoing". */
export function drawTimelineItem(event: TimelineItem, { columns, look }: Area, isExact: boolean): Line {
  const { tone } = event;
  const lead = drawPrefix(event, isExact);
  const suffix = event.duration && ` ${event.duration}${isExact && event.isOngoing ? ', ongoing' : ''}`;
  const maxWidth = Math.max(0, columns - measureSpans(lead));
  const texts = event.forms.map((text) => sanitize(text, look));
  // After a single blank, the duration would read as part of the last clause.
  const fitting = texts.find(
    (text) => measureWidth(text) + measureWidth(suffix) + Number(suffix !== '' && text !== texts.at(-1)) <= maxWidth,
  );
  // The text matters more than the duration.
  const tail = fitting === undefined ? '' : suffix;
  const textTone = tone === 'accent' ? tone : 'plain';
  return row(columns, [
    ...lead,
    cell(fitting ?? texts.at(-1) ?? '', maxWidth - measureWidth(tail), textTone),
    span(tail, tone),
  ]);
}

/** Like `drawTimelineItem`, but wraps onto up to `spare` more lines if even the shortest form does not fit. */
export function wrapTimelineItem(event: TimelineItem, area: Area, isExact: boolean, spare: number): Line[] {
  const lead = drawPrefix(event, isExact);
  const shortest = sanitize(event.forms.at(-1), area.look);
  const lines = drawText(shortest, area.columns, 'plain', lead);
  return lines.length > 1 && lines.length <= 1 + spare ? lines : [drawTimelineItem(event, area, isExact)];
}

const drawPrefix = ({ at, marker }: TimelineItem, isExact: boolean): Span[] => [
  span(`${formatClock(at).slice(0, isExact ? 8 : 5)} `, 'dim'),
  marker,
];

function pickTone({ kind, endedAt, severity, alertKeys = [] }: TimelineEntry, { state }: PaneContext): Tone {
  if (kind === 'mark') return 'accent';
  if (endedAt !== undefined) return 'dim';
  if (severity === 'info') return 'bold';
  return alertKeys.length > 0 && alertKeys.every((key) => state.acknowledged.includes(key)) ? 'dim' : severity;
}

function pickMarker({ kind, endedAt, severity }: TimelineEntry, tone: Tone, { look }: PaneContext): Span {
  if (kind === 'mark') return span('m ', tone);
  const isInfo = severity === 'info';
  if (isInfo && (kind === 'load' || kind === 'note')) return drawMarker('none', tone, look);
  // A maintenance that raised an alert must not look like a successful one.
  if (endedAt !== undefined && (isInfo || kind !== 'maintenance')) return drawMarker('healthy', 'ok', look);
  return isInfo ? drawMarker('planned', 'accent', look) : drawMarker(severityToMarker(severity), tone, look);
}

function listTexts({ kind, text, shorter = [], short }: TimelineEntry): readonly string[] {
  return kind === 'mark' ? [`"${text}"`] : [text, ...shorter.filter((form) => form.length > short.length), short];
}
