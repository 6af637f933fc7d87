import { worstFirst } from '../../model/basics/severity.ts';
import type { EventEntry } from '../../model/view/finding.ts';
import type { Happening } from '../../model/view/happening.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { UiState } from '../state.ts';
import { matcher } from './event-entries.ts';

/** What goes on, worst first, then what is over, newest first. A filter looks at the single events too. */
export function listedHappenings(view: ClusterView, filter: string, ongoingOnly = false): readonly Happening[] {
  const matches = matcher(filter, view);
  const found = (view.happenings ?? []).filter(
    (one) =>
      matches(one.text) ||
      matches(one.short) ||
      one.events.some(({ subjectName = '', text, cause = '' }) => matches(subjectName, text, cause)),
  );
  const ongoing = worstFirst(found.filter(({ endedAt }) => endedAt === undefined));
  return ongoingOnly ? ongoing : [...ongoing, ...found.filter(({ endedAt }) => endedAt !== undefined)];
}

/** What can be chosen on the page of all that happened: a happening, or an event of an open one. */
export type LogRow = { readonly key: string; readonly happening: Happening; readonly event?: EventEntry | undefined };

/** The rows of that page, and which of them is chosen: the first one, unless a person chose one that is still there. */
export function logRows(view: ClusterView, { filter, overlay }: UiState): { rows: readonly LogRow[]; cursor: number } {
  const { chosen, opened = [] } = overlay.kind === 'log' ? overlay : {};
  const rows = listedHappenings(view, filter).flatMap((happening): LogRow[] => {
    const events = opened.includes(happening.id) ? happening.events : [];
    return [
      { key: happening.id, happening },
      ...events.map((event, at) => ({ key: `${happening.id} ${at}`, happening, event })),
    ];
  });
  const cursor = rows.findIndex(({ key }) => key === chosen);
  return { rows, cursor: Math.max(0, cursor) };
}

/** The happening that keys act on: that of the chosen row of the page, or the first in sight of the pane while it has the focus. */
export function chosenHappening(view: ClusterView, state: UiState): Happening | undefined {
  if (state.overlay.kind === 'log') {
    const { rows, cursor } = logRows(view, state);
    return rows[cursor]?.happening;
  }
  if (state.focus !== 'events') return undefined;
  const listed = listedHappenings(view, state.filter, state.ongoingOnly);
  return listed[Math.min(state.scroll.events ?? 0, listed.length - 1)];
}
