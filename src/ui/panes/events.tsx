import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { clamp } from '../../util/math.ts';
import { bindOpenKey } from '../keys/key.ts';
import { findBreachDiagnostic, runSuggestedDiagnostic } from '../overlays/diagnostics-menu.ts';
import { openEventLog } from '../overlays/event-log.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import type { StackedPaneRecord } from '../records.ts';
import { isCalm, type RowRequest, type StackShape } from '../stacks.ts';
import { Lines } from '../widgets/lines.tsx';
import { appendDetails, drawTitle, joinSpans, row, sanitize, span } from '../widgets/row.ts';
import { listPaneEntries, type TimelineItem, toTimelineItem, wrapTimelineItem } from '../widgets/timeline-list.ts';

type EventsProps = {
  readonly area: Area;
  /** A very small pane has no title. */
  readonly title: readonly Span[] | undefined;
  readonly events: readonly TimelineItem[];
  readonly emptyText: string;
  readonly isFocused: boolean;
};

/** One line per event, ongoing ones first. */
export const Events = memo(function Events(props: EventsProps): ReactElement {
  return <Lines area={props.area} lines={drawEvents(props)} />;
}, isDeepStrictEqual);

export const eventsPane: StackedPaneRecord = {
  title: 'events',
  digit: '7',
  // Events come last, because they take the remaining rows.
  position: 100,
  requestRows: requestEventRows,
  render: (context) => <Events {...selectEvents(context)} />,
  keys(context) {
    const suggested = findBreachDiagnostic(context);
    if (suggested === undefined) return [bindOpenKey('details', () => openEventLog(context))];
    return [bindOpenKey(`diagnose ${suggested.id}`, () => runSuggestedDiagnostic(suggested, context))];
  },
};

function requestEventRows({ diagnosis }: PaneContext, { kind, rows }: StackShape): RowRequest[] {
  const rest: RowRequest = { priority: 'rest', min: 1, max: rows };
  if (kind !== 'only')
    return [
      { priority: 'essential', min: 1, max: 3 },
      { priority: 'olderEvents', min: 1, max: isCalm(diagnosis) ? 6 : 8 },
      rest,
    ];
  return [
    // Two rows of events have no title, which leaves room for the main chart or the Cluster line in a low pane.
    { priority: 'essential', min: 1, max: 2 },
    { priority: 'recentEvents', min: 1, max: isCalm(diagnosis) ? 3 : 4 },
    { priority: 'olderEvents', min: 1, max: 6 },
    rest,
  ];
}

export function selectEvents(context: PaneContext): EventsProps {
  const { columns, rows, state, view, display } = context;
  const { filter, ongoingOnly } = state;
  const listed = listPaneEntries(view, state);
  const first = clamp(state.scroll.events ?? 0, 0, listed.length - 1);
  context.onScrolled?.('events', first);
  const filtered = filter === '' ? undefined : `${listed.length} with ${sanitize(filter, display)}`;
  const scope = ongoingOnly ? ['ongoing only; x shows all', 'ongoing only'] : [];
  const variants = filtered ? [filtered] : scope;
  const noEvents = ongoingOnly ? 'no ongoing events' : 'no events yet';
  const hasTitle = rows > 2;
  return {
    area: pickArea(context),
    title: hasTitle
      ? appendDetails(drawTitle(context, 'events', 'Events'), [{ variants, tone: 'dim' }], columns)
      : undefined,
    events: listed.slice(first, first + rows - Number(hasTitle)).map((entry) => toTimelineItem(entry, context)),
    emptyText: filtered ? 'nothing matches the filter' : noEvents,
    isFocused: state.focus === 'events',
  };
}

export function drawEvents({ area, title, events, emptyText, isFocused }: EventsProps): Line[] {
  let spare = area.rows - events.length - Number(title !== undefined);
  const lines = events.flatMap((event) => {
    const wrapped = wrapTimelineItem(event, area, area.columns >= 100, spare);
    spare -= wrapped.length - 1;
    return wrapped;
  });
  // Enter and D act on the first visible event.
  if (isFocused && lines[0]) lines[0] = [span(joinSpans(lines[0]), 'selected')];
  if (lines.length === 0) lines.push(row(area.columns, [span(emptyText, 'dim')]));
  return title ? [row(area.columns, title), ...lines] : lines;
}
