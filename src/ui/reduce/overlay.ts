import { orderedMembers, selectedIndex } from '../members/order.ts';
import { promptOf, type UiState, withPrompt } from '../state.ts';
import { markedWriter, orderedWriters } from '../writers/order.ts';
import type { Context, Reducers } from './action.ts';
import { act } from './action-run.ts';
import { breachDiagnostic, runFitting, runListed } from './diagnostics.ts';
import { withFamilies } from './families.ts';
import { openLog } from './log.ts';
import { live } from './time.ts';

const none = { kind: 'none' } as const;

/** What lies over the screen: opened by its key, closed by it again or by Esc. Esc undoes one thing at a time and never quits. */
export const overlayReducers: Reducers = {
  open: (state, _, context) => open(state, context),
  back: (state, _, context) => back(state, context),
  overlay: (state, { overlay }) => ({
    ...state,
    overlay: overlay.kind === state.overlay.kind ? none : overlay,
    overlayScroll: 0,
  }),
  diagnosticEvent: (state, { id, event }) => inDiagnostic(state, id, ({ events }) => ({ events: [...events, event] })),
  diagnosticQuestion: (state, { id, question }) => inDiagnostic(state, id, () => ({ question })),
  diagnosticEnd: (state, { id }) => inDiagnostic(state, id, () => ({ running: false })),
};

type DiagnosticOverlay = Extract<UiState['overlay'], { kind: 'diagnostic' }>;

/** A change of the diagnostic on the screen; one that was left changes nothing. */
function inDiagnostic(
  state: UiState,
  id: string,
  change: (shown: DiagnosticOverlay) => Partial<DiagnosticOverlay>,
): UiState {
  const { overlay } = state;
  if (overlay.kind !== 'diagnostic' || overlay.id !== id) return state;
  return { ...state, overlay: { ...overlay, ...change(overlay) } };
}

/** Enter opens the selected item, or the current problem if no member is selected. */
function open(state: UiState, context: Context): UiState {
  const { view, diagnostics, trouble, actions } = context;
  const { overlay } = state;
  if (overlay.kind === 'diagnostics') return runListed(state, overlay.cursor, context);
  if (overlay.kind === 'actions') {
    const chosen = actions[overlay.cursor];
    return chosen === undefined ? state : act(state, { wanted: { id: chosen } }, context);
  }
  if (overlay.kind === 'diagnostic' && overlay.question !== undefined) {
    const { question: _, ...agreed } = overlay;
    return { ...state, overlay: agreed };
  }
  // Only Esc cancels the run, because a double press of Enter would otherwise stop it.
  if (overlay.kind === 'diagnostic' && overlay.running) return state;
  if (overlay.kind !== 'none') return { ...state, overlay: none };
  if (state.focus === 'writers') {
    const writers = view ? orderedWriters(view, state) : [];
    const { resource, writer } = writers[markedWriter(writers, state)] ?? {};
    if (resource === undefined) return { ...state, zoomed: !state.zoomed };
    return { ...state, overlay: { kind: 'writer', resource, writer }, overlayScroll: 0 };
  }
  if (state.focus === 'events') {
    const fitting = breachDiagnostic(state, view, diagnostics);
    return fitting ? runFitting(state, fitting, context) : openLog(state, view);
  }
  if (state.focus === 'advice' || (state.focus === 'members' && trouble && state.selected === undefined))
    return { ...state, overlay: { kind: 'advice' }, overlayScroll: 0 };
  if (state.focus !== 'members') return { ...state, zoomed: !state.zoomed };
  const members = view ? orderedMembers(view, state) : [];
  const selected = members[selectedIndex(members, state.selected)]?.id;
  return { ...state, selected, overlay: { kind: 'detail' }, overlayScroll: 0 };
}

function back(state: UiState, context: Context): UiState {
  const { overlay } = state;
  const { diagnostics } = context;
  // What runs goes on; what waits for an answer is given up.
  if (overlay.kind === 'actionRun' && state.actionRun?.question !== undefined)
    return { ...state, overlay: none, actionRun: undefined };
  if (overlay.kind === 'diagnostic')
    return { ...state, overlay: { kind: 'diagnostics', cursor: Math.max(0, diagnostics.indexOf(overlay.id)) } };
  // A filter works while it is typed: to leave its prompt is to take it back.
  if (promptOf(state)?.ask === 'filter') return withPrompt({ ...state, filter: '' }, undefined);
  if (overlay.kind === 'metrics' && (overlay.prompt || overlay.filter))
    return withFamilies(state, { prompt: undefined, filter: undefined });
  if (overlay.kind !== 'none') return { ...state, overlay: none };
  if (state.zoomed) return { ...state, zoomed: false };
  if (state.filter !== '') return { ...state, filter: '' };
  if (state.paused !== undefined) return live(state);
  const { selected: _, ...others } = state;
  return { ...others, focus: 'members' };
}
