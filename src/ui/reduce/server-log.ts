import type { ServerLogRequest } from '../../model/view/server-log.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { type ServerLogOverlay, type UiState, withOverlay } from '../state.ts';
import { listMessageRows } from '../widgets/message-list.ts';
import { findSelectedEntry } from '../widgets/timeline-list.ts';
import type { ReducerContext, Reducers } from './action.ts';

export const serverLogReducers: Reducers = {
  serverLog(state, _, { view }) {
    if (state.overlay.kind === 'serverLog') return withOverlay(state, { kind: 'none' });
    return withOverlay(state, {
      kind: 'serverLog',
      request: { memberId: state.selectedId, period: pickPeriod(state, view) },
    });
  },
  toggleMessage(state, _, { serverLog, view }) {
    if (state.overlay.kind !== 'serverLog') return state;
    const { rows, cursor } = listMessageRows(serverLog, state.overlay, view);
    const id = rows[cursor]?.id;
    if (id === undefined) return state;
    return {
      ...updateServerLog(state, { selectedKey: id, expanded: state.overlay.expanded ? undefined : [id] }),
      overlayScroll: 0,
    };
  },
  filterMessages: (state) =>
    updateServerLog(state, { prompt: { kind: 'prompt', purpose: 'line', text: '' }, expanded: undefined }),
};

/** The cause of an event is logged before it, and a request that it delays is logged when that ends. */
const marginMs = { before: 60_000, after: 30_000 };

/** Returns the time around the selected event or the paused sample, or else undefined. */
function pickPeriod(state: UiState, view: ClusterView | undefined): ServerLogRequest['period'] {
  const paused = state.paused === undefined ? undefined : view && { at: view.at, endedAt: view.at };
  const { at, endedAt } = (view && findSelectedEntry(view, state)) ?? paused ?? {};
  if (at === undefined) return undefined;
  return { from: at - marginMs.before, to: endedAt === undefined ? undefined : endedAt + marginMs.after };
}

/** The selection is stored by id, so that new lines do not move it. */
export function moveMessageCursor(
  state: UiState,
  { serverLog, view }: ReducerContext,
  step: (index: number, count: number) => number,
): UiState {
  if (state.overlay.kind !== 'serverLog') return state;
  const { rows, cursor } = listMessageRows(serverLog, state.overlay, view);
  return updateServerLog(state, { selectedKey: rows[step(cursor, rows.length)]?.id });
}

export const updateServerLog = (state: UiState, change: Partial<ServerLogOverlay>): UiState =>
  state.overlay.kind === 'serverLog' ? { ...state, overlay: { ...state.overlay, ...change } } : state;
