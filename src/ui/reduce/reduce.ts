import type { UiState } from '../state.ts';
import type { Action, Context, Reducers } from './action.ts';
import { actionRunReducers } from './action-run.ts';
import { diagnosticsReducers } from './diagnostics.ts';
import { familyReducers } from './families.ts';
import { logReducers } from './log.ts';
import { navigationReducers } from './navigation.ts';
import { overlayReducers } from './overlay.ts';
import { promptReducers } from './prompt.ts';
import { tableReducers } from './table.ts';
import { timeReducers } from './time.ts';

const reducers: Reducers = {
  ...navigationReducers,
  ...timeReducers,
  ...tableReducers,
  ...overlayReducers,
  ...diagnosticsReducers,
  ...actionRunReducers,
  ...logReducers,
  ...familyReducers,
  ...promptReducers,
  acknowledge(state, _, { view }) {
    const active = view?.alerts.filter(({ clearedAt }) => clearedAt === undefined) ?? [];
    return { ...state, acknowledged: [...new Set([...state.acknowledged, ...active.map(({ key }) => key)])] };
  },
  ongoingOnly: (state) => ({ ...state, ongoingOnly: !state.ongoingOnly }),
  message: (state, { message }) => ({ ...state, message }),
};

/** The state after an action; some concern only the world outside. */
export function reduce(state: UiState, action: Action, context: Context): UiState {
  // The compiler does not see that the kind of the action is that of its reducer.
  const reducer = reducers[action.kind] as ((...given: Parameters<typeof reduce>) => UiState) | undefined;
  return reducer?.(state, action, context) ?? state;
}
