import { lastShown, timeOfDay } from '../../model/basics/clock.ts';
import type { UiState } from '../state.ts';
import type { Reducers } from './action.ts';

/** Which sample is shown. Stepping holds the display; going past the newest sample does not let it go. */
export const timeReducers: Reducers = {
  pause: (state, _, { newest }) => (state.paused === undefined ? { ...state, paused: newest } : live(state)),
  live,
  step: (state, { samples }, { oldest, newest }) => ({
    ...state,
    paused: Math.max(oldest, Math.min(newest, (state.paused ?? newest) + samples)),
  }),
};

export function live({ paused: _, ...state }: UiState): UiState {
  return state;
}

/** The wall time that `14:01`, `14:01:30` (UTC, on the day of `at` or the day before) or `-5m` means; undefined when it means none. */
export function timeOf(text: string, at: number): number | undefined {
  const back = /^-(\d+(?:\.\d+)?)\s*([smh]?)$/.exec(text.trim());
  if (back) return at - Number(back[1]) * 1000 * ({ s: 1, m: 60, h: 3600 }[back[2] ?? ''] ?? 1);
  const msOfDay = timeOfDay(text.trim());
  return msOfDay === undefined ? undefined : lastShown(msOfDay, at);
}
