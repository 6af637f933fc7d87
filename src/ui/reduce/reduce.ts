import type { UiState } from '../state.ts';
import type { ReducerContext, Reducers, UiAction } from './action.ts';
import { actionRunReducers } from './action-run.ts';
import { familyReducers, logReducers } from './expandable-lists.ts';
import { navigationReducers, timeReducers } from './navigation.ts';
import { diagnosticsReducers, overlayReducers } from './overlay.ts';
import { promptReducers } from './prompt.ts';
import { serverLogReducers } from './server-log.ts';
import { viewReducers } from './view-settings.ts';

const reducers: Reducers = {
  ...navigationReducers,
  ...timeReducers,
  ...viewReducers,
  ...overlayReducers,
  ...diagnosticsReducers,
  ...actionRunReducers,
  ...logReducers,
  ...familyReducers,
  ...serverLogReducers,
  ...promptReducers,
  acknowledge(state, _, { view }) {
    const active = view?.alerts.filter(({ clearedAt }) => clearedAt === undefined) ?? [];
    return { ...state, acknowledged: [...new Set([...state.acknowledged, ...active.map(({ key }) => key)])] };
  },
  ongoingOnly: (state) => ({ ...state, ongoingOnly: !state.ongoingOnly }),
  message: (state, { message }) => ({ ...state, message }),
};

/** An action without a reducer has only side effects. */
export function reduce(state: UiState, action: UiAction, context: ReducerContext): UiState {
  // TypeScript cannot correlate the action's kind with its reducer.
  const reducer = reducers[action.kind] as ((...args: Parameters<typeof reduce>) => UiState) | undefined;
  const next = reducer?.(state, action, context) ?? state;
  if (action.kind === 'focusDigit' || action.kind === 'evidenceRead' || next.lastDigit === undefined) return next;
  return { ...next, lastDigit: undefined };
}
