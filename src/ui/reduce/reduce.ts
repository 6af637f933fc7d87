import type { UiState } from '../state.ts';
import type { ReducerContext, Reducers, UiAction } from './action.ts';
import { navigationReducers, timeReducers } from './navigation.ts';
import { promptReducers } from './prompt.ts';
import { viewReducers } from './view-settings.ts';

const reducers: Reducers = {
  ...navigationReducers,
  ...timeReducers,
  ...viewReducers,
  ...promptReducers,
  update: (_, { update }, context) => update(context),
  acknowledge(state, _, { view }) {
    const active = view?.alerts.filter(({ clearedAt }) => clearedAt === undefined) ?? [];
    return { ...state, acknowledged: [...new Set([...state.acknowledged, ...active.map(({ key }) => key)])] };
  },
  ongoingOnly: (state) => ({ ...state, ongoingOnly: !state.ongoingOnly }),
  message: (state, { message }) => ({ ...state, message }),
};

type Reducer = (state: UiState, action: UiAction, context: ReducerContext) => UiState;

/** An action without a reducer has only side effects. */
export function reduce(action: UiAction, context: ReducerContext): UiState {
  const { state } = context;
  // TypeScript cannot correlate the action's kind with its reducer.
  const reducer = reducers[action.kind] as Reducer | undefined;
  const next = reducer?.(state, action, context) ?? state;
  if (action.kind === 'focusDigit' || next.lastDigit === undefined) return next;
  return { ...next, lastDigit: undefined };
}
