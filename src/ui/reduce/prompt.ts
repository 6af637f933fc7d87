import { type Prompt, promptOf, type UiState, withPrompt } from '../state.ts';
import type { Context, Reducers } from './action.ts';
import { withFamilies } from './families.ts';
import { timeOf } from './time.ts';

/** A line that is being typed, and what it means when it is done. */
export const promptReducers: Reducers = {
  type: (state, { text }) => typed(state, (before) => [...before, ...text].slice(0, longest).join('')),
  erase: (state) => typed(state, (before) => [...before].slice(0, -1).join('')),
  eraseAll: (state) => typed(state, () => ''),
  submit(state, _, context) {
    const prompt = promptOf(state);
    return prompt ? submit(withPrompt(state, undefined), prompt.ask, prompt.text.trim(), context) : state;
  },
};

function typed(state: UiState, change: (before: string) => string): UiState {
  const prompt = promptOf(state);
  if (!prompt) return state;
  const text = change(prompt.text);
  // A filter works while it is typed.
  const filter = prompt.ask === 'filter' ? text.trim() : state.filter;
  return withPrompt({ ...state, filter }, { ...prompt, text });
}

const longest = 200;
const shortestInterval = 0.5;
const longestInterval = 3600;

function submit(state: UiState, ask: Prompt['ask'], text: string, context: Context): UiState {
  switch (ask) {
    case 'filter':
      return { ...state, filter: text, scroll: { ...state.scroll, events: 0 } };
    case 'family':
      return withFamilies(state, { filter: text });
    case 'jump': {
      const at = timeOf(text, context.newestAt);
      if (at === undefined)
        return refused(state, text === '' ? 'no time given' : `invalid time "${text}"; use 14:01 or -5m`);
      // The clock on the screen has whole seconds: the sample that shows the one typed is meant.
      const withinSecond = text.startsWith('-') ? 0 : 999;
      return { ...state, paused: Math.max(context.oldest, context.numberAt(at + withinSecond)) };
    }
    case 'interval':
      if (intervalOf(text) === undefined)
        return refused(state, `the interval must be at least ${shortestInterval} seconds`);
      return state;
    case 'mark':
      return state;
  }
}

/** Seconds that a person may ask for; undefined for anything else. */
export function intervalOf(text: string): number | undefined {
  const seconds = Number(text.trim().replace(/s$/, ''));
  return text.trim() !== '' && seconds >= shortestInterval && seconds <= longestInterval ? seconds : undefined;
}

function refused(state: UiState, text: string): UiState {
  return { ...state, message: { text, tone: 'warning' } };
}
