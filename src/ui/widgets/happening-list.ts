import { clockTime } from '../../model/basics/clock.ts';
import { worstFirst } from '../../model/basics/severity.ts';
import { lastedText } from '../../model/history/spell.ts';
import type { EventEntry } from '../../model/view/finding.ts';
import type { Happening } from '../../model/view/happening.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { width } from '../../text/width.ts';
import type { Area, Line, PaneContext, Span, Tone } from '../pane.ts';
import type { UiState } from '../state.ts';
import { matcher } from './event-entries.ts';
import { duration } from './figure.ts';
import { cell, foreign, row, signOfSeverity, signSpan, span, textLines, widthOf } from './row.ts';

/** Lists ongoing entries, worst first, then finished ones, newest first. The filter also searches their events. */
export function listedHappenings(view: ClusterView, filter: string, ongoingOnly = false): readonly Happening[] {
  const matches = matcher(filter, view);
  const found = (view.happenings ?? []).filter(
    (entry) =>
      matches(entry.text) ||
      matches(entry.short) ||
      entry.events.some(({ subjectName = '', text, cause = '' }) => matches(subjectName, text, cause)),
  );
  const ongoing = worstFirst(found.filter(({ endedAt }) => endedAt === undefined));
  return ongoingOnly ? ongoing : [...ongoing, ...found.filter(({ endedAt }) => endedAt !== undefined)];
}

/** A row of the event log: a timeline entry, or one event of an expanded entry. */
export type LogRow = { readonly key: string; readonly happening: Happening; readonly event?: EventEntry | undefined };

/** The cursor falls back to the first row if the selected one is gone. */
export function logRows(view: ClusterView, { filter, overlay }: UiState): { rows: readonly LogRow[]; cursor: number } {
  const { chosen, opened = [] } = overlay.kind === 'log' ? overlay : {};
  const rows = listedHappenings(view, filter).flatMap((entry): LogRow[] => {
    const events = opened.includes(entry.id) ? entry.events : [];
    return [
      { key: entry.id, happening: entry },
      ...events.map((event, index) => ({ key: `${entry.id} ${index}`, happening: entry, event })),
    ];
  });
  const cursor = rows.findIndex(({ key }) => key === chosen);
  return { rows, cursor: Math.max(0, cursor) };
}

/** Returns the entry that keys act on: the event log's selection, or the top row of the focused events pane. */
export function chosenHappening(view: ClusterView, state: UiState): Happening | undefined {
  if (state.overlay.kind === 'log') {
    const { rows, cursor } = logRows(view, state);
    return rows[cursor]?.happening;
  }
  if (state.focus !== 'events') return undefined;
  const listed = listedHappenings(view, state.filter, state.ongoingOnly);
  return listed[Math.min(state.scroll.events ?? 0, listed.length - 1)];
}

export type HappeningRow = {
  readonly at: number;
  readonly sign: Span;
  readonly tone: Tone;
  /** The forms of its text, longest first. */
  readonly forms: readonly string[];
  /** Empty for an instantaneous event. */
  readonly duration: string;
  readonly isOngoing: boolean;
};

export function describeHappening(entry: Happening, context: PaneContext): HappeningRow {
  const { at, endedAt, wasFound } = entry;
  const tone = pickTone(entry, context);
  const seconds = Math.max(0, Math.round(((endedAt ?? context.now) - at) / 1000));
  return {
    at,
    sign: pickMarker(entry, tone, context),
    tone,
    forms: listTexts(entry),
    duration: endedAt === at || (wasFound && seconds === 0) ? '' : lastedText(duration(seconds), wasFound),
    isOngoing: endedAt === undefined,
  };
}

/** Draws the time, the marker, the longest form that fits and the duration. `isExact` adds seconds and "ongoing". */
export function happeningLine(event: HappeningRow, { columns, look }: Area, isExact: boolean): Line {
  const { tone } = event;
  const lead = drawPrefix(event, isExact);
  const suffix = event.duration && ` ${event.duration}${isExact && event.isOngoing ? ', ongoing' : ''}`;
  const maxWidth = Math.max(0, columns - widthOf(lead));
  const texts = event.forms.map((text) => foreign(text, look));
  // After a single blank, the duration would read as part of the last clause.
  const fitting = texts.find(
    (text) => width(text) + width(suffix) + Number(suffix !== '' && text !== texts.at(-1)) <= maxWidth,
  );
  // The text matters more than the duration.
  const tail = fitting === undefined ? '' : suffix;
  const textTone = tone === 'accent' ? tone : 'plain';
  return row(columns, [
    ...lead,
    cell(fitting ?? texts.at(-1) ?? '', maxWidth - width(tail), textTone),
    span(tail, tone),
  ]);
}

/** Like `drawTimelineItem`, but wraps onto up to `spare` more lines if even the shortest form does not fit. */
export function wrapHappening(event: HappeningRow, area: Area, isExact: boolean, spare: number): Line[] {
  const lead = drawPrefix(event, isExact);
  const shortest = foreign(event.forms.at(-1), area.look);
  const lines = textLines(shortest, area.columns, 'plain', lead);
  return lines.length > 1 && lines.length <= 1 + spare ? lines : [happeningLine(event, area, isExact)];
}

const drawPrefix = ({ at, sign }: HappeningRow, isExact: boolean): Span[] => [
  span(`${clockTime(at).slice(0, isExact ? 8 : 5)} `, 'dim'),
  sign,
];

function pickTone({ kind, endedAt, severity, alertKeys = [] }: Happening, { state }: PaneContext): Tone {
  if (kind === 'mark') return 'accent';
  if (endedAt !== undefined) return 'dim';
  if (severity === 'info') return 'bold';
  return alertKeys.length > 0 && alertKeys.every((key) => state.acknowledged.includes(key)) ? 'dim' : severity;
}

function pickMarker({ kind, endedAt, severity }: Happening, tone: Tone, { look }: PaneContext): Span {
  if (kind === 'mark') return span('m ', tone);
  const isInfo = severity === 'info';
  if (isInfo && (kind === 'load' || kind === 'note')) return signSpan('none', tone, look);
  // A maintenance that raised an alert must not look like a successful one.
  if (endedAt !== undefined && (isInfo || kind !== 'maintenance')) return signSpan('healthy', 'ok', look);
  return isInfo ? signSpan('planned', 'accent', look) : signSpan(signOfSeverity(severity), tone, look);
}

function listTexts({ kind, text, shorter = [], short }: Happening): readonly string[] {
  return kind === 'mark' ? [`"${text}"`] : [text, ...shorter.filter((form) => form.length > short.length), short];
}
