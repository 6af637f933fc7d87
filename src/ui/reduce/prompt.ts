import { getOpenPrompt, type PromptState, type UiState, withMessage, withPrompt } from '../state.ts';
import type { ReducerContext, Reducers } from './action.ts';
import { updateBrowser } from './expandable-lists.ts';
import { jumpTo, parseJumpTime } from './jump.ts';
import { updateServerLog } from './server-log.ts';

const maxPromptLength = 200;
const minIntervalSeconds = 0.5;
const maxIntervalSeconds = 3600;

export const promptReducers: Reducers = {
  type: (state, { text }) => editPrompt(state, (before) => [...before, ...text].slice(0, maxPromptLength).join('')),
  erase: (state) => editPrompt(state, (before) => [...before].slice(0, -1).join('')),
  eraseAll: (state) => editPrompt(state, () => ''),
  submit(state, _, context) {
    const prompt = getOpenPrompt(state);
    return prompt ? submit(withPrompt(state, undefined), prompt.purpose, prompt.text.trim(), context) : state;
  },
};

function editPrompt(state: UiState, change: (before: string) => string): UiState {
  const prompt = getOpenPrompt(state);
  if (!prompt) return state;
  const text = change(prompt.text);
  // A filter applies while it is typed.
  const filter = prompt.purpose === 'filter' ? text.trim() : state.filter;
  return withPrompt({ ...state, filter }, { ...prompt, text });
}

function submit(state: UiState, purpose: PromptState['purpose'], text: string, context: ReducerContext): UiState {
  switch (purpose) {
    case 'filter':
      return { ...state, filter: text, scroll: { ...state.scroll, events: 0 } };
    case 'family':
      return updateBrowser(state, { filter: text });
    case 'line':
      return updateServerLog(state, { filter: text });
    case 'jump': {
      // On a live screen, -5m means five minutes ago.
      const shownAt = context.isReplay || text.startsWith('+') ? context.view?.at : undefined;
      const time = parseJumpTime(text, shownAt ?? context.listTimes().at(-1) ?? 0);
      if (text === '') return withMessage(state, 'no time given', 'warning');
      if (time === undefined) return withMessage(state, `invalid time "${text}"; use 14:01 or -5m`, 'warning');
      return jumpTo(state, time, context);
    }
    case 'interval':
      if (parseTypedInterval(text) === undefined)
        return withMessage(
          state,
          `the interval must be ${minIntervalSeconds} to ${maxIntervalSeconds} seconds`,
          'warning',
        );
      return state;
    case 'mark':
      return state;
  }
}

/** Returns seconds, or undefined if the text is invalid or out of range. */
export function parseTypedInterval(text: string): number | undefined {
  const seconds = Number(text.trim().replace(/s$/, ''));
  return text.trim() !== '' && seconds >= minIntervalSeconds && seconds <= maxIntervalSeconds ? seconds : undefined;
}
