import type { PaneId } from '../state.ts';

/** ★ The digit that focuses each pane, and its name in messages. */
export const panes: readonly { readonly id: PaneId; readonly digit: string; readonly title: string }[] = [
  { id: 'advice', digit: '1', title: 'alerts' },
  { id: 'members', digit: '2', title: 'members' },
  { id: 'chart', digit: '3', title: 'main chart' },
  { id: 'chart-2', digit: '4', title: 'second chart' },
  { id: 'chart-3', digit: '5', title: 'third chart' },
  { id: 'chart-4', digit: '6', title: 'fourth chart' },
  { id: 'events', digit: '7', title: 'events' },
  { id: 'may', digit: '8', title: 'maintenance' },
  { id: 'leaders', digit: '9', title: 'leaders' },
  { id: 'writers', digit: '0', title: 'writers' },
];

export const digitOf = (pane: PaneId): string => panes.find(({ id }) => id === pane)?.digit ?? '';
