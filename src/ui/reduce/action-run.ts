import type { UiState } from '../state.ts';
import type { Action, Context, Reducers } from './action.ts';

const none = { kind: 'none' } as const;
const longestWord = 100;

/** An action on the cluster: chosen, planned, agreed to by typing a word, and then seen in the footer while the screen goes on. */
export const actionRunReducers: Reducers = {
  act,
  actionEvent: (state, { event }) =>
    inRun(state, ({ outcomes }) => {
      if (event.kind === 'planned') return { planned: event.planned };
      if (event.kind === 'progress') return { progress: event.text };
      if (event.kind === 'step') return { outcomes: [...outcomes, event.outcome] };
      return { result: event.result, progress: undefined };
    }),
  actionQuestion: (state, { question }) => inRun(state, () => ({ question, typed: '' })),
  actionEnd: (state) => inRun(state, () => ({ running: false, question: undefined })),
  typeWord: (state, { text }) => inRun(state, ({ typed }) => ({ typed: (typed + text).slice(0, longestWord) })),
  eraseWord: (state, { all }) => inRun(state, ({ typed }) => ({ typed: all ? '' : [...typed].slice(0, -1).join('') })),
  agree(state) {
    const { question, typed } = state.actionRun ?? {};
    if (question === undefined) return state;
    const word = question.confirm?.word;
    if (word === undefined || typed?.trim() === word)
      return { ...inRun(state, () => ({ question: undefined })), overlay: none };
    const message = { text: `type ${word} to confirm, or press Esc to cancel`, tone: 'warning' } as const;
    return { ...inRun(state, () => ({ typed: '' })), message };
  },
};

type ActionRun = NonNullable<UiState['actionRun']>;

function inRun(state: UiState, change: (run: ActionRun) => Partial<ActionRun>): UiState {
  const { actionRun } = state;
  return actionRun === undefined ? state : { ...state, actionRun: { ...actionRun, ...change(actionRun) } };
}

/** One at a time: while one runs its key shows it. Else the action that is advised begins, or a person chooses. */
export function act(
  state: UiState,
  { wanted }: Pick<Extract<Action, { kind: 'act' }>, 'wanted'>,
  { advised, actions }: Context,
): UiState {
  if (state.actionRun?.running) return { ...state, overlay: { kind: 'actionRun' }, overlayScroll: 0 };
  const chosen = wanted ?? (state.overlay.kind === 'actions' ? undefined : advised);
  if (chosen === undefined) {
    const last = state.actionRun;
    const cursor = last === undefined ? 0 : Math.max(0, actions.indexOf(last.id));
    return { ...state, overlay: state.overlay.kind === 'actions' ? none : { kind: 'actions', cursor } };
  }
  const actionRun = {
    number: (state.actionRun?.number ?? 0) + 1,
    id: chosen.id,
    member: chosen.member ?? state.selected,
    typed: '',
    outcomes: [],
    running: true,
  };
  return { ...state, actionRun, overlay: { kind: 'actionRun' }, overlayScroll: 0 };
}
