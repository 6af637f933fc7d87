import { type PromptState, type UiState, withList, withMessage } from '../state.ts';
import type { ReducerContext, Reducers } from './action.ts';
import { jumpTo, listSampleTimes, parseJumpTime } from './jump.ts';

const promptLabels: Readonly<Record<PromptState['purpose'], string>> = {
  mark: 'mark name (optional): ',
  filter: 'filter: ',
  listFilter: 'filter: ',
  jump: 'jump to (14:01, -5m): ',
  interval: 'interval in seconds: ',
};

const maxPromptLength = 200;
const minIntervalSeconds = 0.5;
const maxIntervalSeconds = 3600;

export const promptReducers: Reducers = {
  type: (state, { text }) => editPrompt(state, (before) => [...before, ...text].slice(0, maxPromptLength).join('')),
  erase: (state) => editPrompt(state, (before) => [...before].slice(0, -1).join('')),
  eraseAll: (state) => editPrompt(state, () => ''),
  submit(state, _, context) {
    const { prompt } = state;
    return prompt ? submit({ ...state, prompt: undefined }, prompt.purpose, prompt.text.trim(), context) : state;
  },
};

export function createPrompt(purpose: PromptState['purpose'], label = promptLabels[purpose]): PromptState {
  return { purpose, label, text: '' };
}

/** A filter applies while it is typed, so canceling its prompt clears it. */
export function cancelPrompt(state: UiState): UiState {
  return { ...editPrompt(state, () => ''), prompt: undefined };
}

function editPrompt(state: UiState, change: (before: string) => string): UiState {
  const { prompt } = state;
  if (!prompt) return state;
  const text = change(prompt.text);
  const edited = { ...state, prompt: { ...prompt, text } };
  if (prompt.purpose === 'filter') return { ...edited, filter: text.trim() };
  return prompt.purpose === 'listFilter' ? withList(edited, { filter: text.trim() }) : edited;
}

function submit(
  state: UiState,
  purpose: PromptState['purpose'],
  text: string,
  { host, view }: ReducerContext,
): UiState {
  switch (purpose) {
    case 'filter':
      return { ...state, filter: text, scroll: { ...state.scroll, events: 0 } };
    case 'jump': {
      // On a live screen, -5m means five minutes ago.
      const shownAt = host.playback || text.startsWith('+') ? view?.at : undefined;
      const time = parseJumpTime(text, shownAt ?? listSampleTimes(host).at(-1) ?? 0);
      if (text === '') return withMessage(state, 'no time given', 'warning');
      if (time === undefined) return withMessage(state, `invalid time "${text}"; use 14:01 or -5m`, 'warning');
      return jumpTo(state, time, host);
    }
    case 'interval':
      if (parseTypedInterval(text) === undefined)
        return withMessage(
          state,
          `the interval must be ${minIntervalSeconds} to ${maxIntervalSeconds} seconds`,
          'warning',
        );
      return state;
    case 'listFilter':
    case 'mark':
      return state;
  }
}

/** Returns seconds, or undefined if the text is invalid or out of range. */
export function parseTypedInterval(text: string): number | undefined {
  const seconds = Number(text.trim().replace(/s$/, ''));
  return text.trim() !== '' && seconds >= minIntervalSeconds && seconds <= maxIntervalSeconds ? seconds : undefined;
}
