import { type ActionRunState, type UiState, withOverlay } from '../state.ts';
import type { ReducerContext, Reducers, UiAction } from './action.ts';

const noOverlay = { kind: 'none' } as const;
const maxConfirmLength = 100;

/** A cluster action is chosen, planned and confirmed by typing a word. The footer then shows its progress. */
export const actionRunReducers: Reducers = {
  act: openAction,
  actionEvent: (state, { event }) =>
    updateRun(state, ({ outcomes }) => {
      if (event.kind === 'planned') return { planned: event.planned };
      if (event.kind === 'progress') return { progress: event.text };
      if (event.kind === 'step') return { outcomes: [...outcomes, event.outcome] };
      return { result: event.result, progress: undefined };
    }),
  actionQuestion: (state, { question }) => updateRun(state, () => ({ question, typed: '' })),
  actionEnd: (state) => updateRun(state, () => ({ running: false, question: undefined })),
  typeWord: (state, { text }) =>
    updateRun(state, ({ typed }) => ({ typed: (typed + text).slice(0, maxConfirmLength) })),
  eraseWord: (state, { all }) =>
    updateRun(state, ({ typed }) => ({ typed: all ? '' : [...typed].slice(0, -1).join('') })),
  confirm(state) {
    const { question, typed } = state.actionRun ?? {};
    if (question === undefined) return state;
    const word = question.confirm?.word;
    if (word === undefined || typed?.trim() === word)
      return { ...updateRun(state, () => ({ question: undefined })), overlay: noOverlay };
    const message = { text: `type ${word} to confirm, or press Esc to cancel`, tone: 'warning' } as const;
    return { ...updateRun(state, () => ({ typed: '' })), message };
  },
};

function updateRun(state: UiState, change: (run: ActionRunState) => Partial<ActionRunState>): UiState {
  const { actionRun } = state;
  return actionRun === undefined ? state : { ...state, actionRun: { ...actionRun, ...change(actionRun) } };
}

/** Shows the running action, as only one can run. Otherwise starts the requested or advised one, or opens the menu. */
export function openAction(
  state: UiState,
  { requested }: Pick<Extract<UiAction, { kind: 'act' }>, 'requested'>,
  { advisedAction, actions }: ReducerContext,
): UiState {
  if (state.actionRun?.running) return withOverlay(state, { kind: 'actionRun' });
  const chosen = requested ?? (state.overlay.kind === 'actions' ? undefined : advisedAction);
  if (chosen === undefined) {
    const last = state.actionRun;
    const cursor = last === undefined ? 0 : Math.max(0, actions.indexOf(last.id));
    return { ...state, overlay: state.overlay.kind === 'actions' ? noOverlay : { kind: 'actions', cursor } };
  }
  const actionRun = {
    sequence: (state.actionRun?.sequence ?? 0) + 1,
    id: chosen.id,
    memberId: chosen.member ?? state.selectedId,
    typed: '',
    outcomes: [],
    running: true,
  };
  return withOverlay({ ...state, actionRun }, { kind: 'actionRun' });
}
