import {
  diagnosticForHappening,
  diagnosticForView,
  type FittingDiagnostic,
  isCostlyDiagnostic,
} from '../../model/summary/problems.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { orderedMembers, selectedIndex } from '../members/order.ts';
import { promptOf, type UiState, withPrompt } from '../state.ts';
import { chosenHappening } from '../widgets/happening-list.ts';
import { markedWriter, orderedWriters } from '../writers/order.ts';
import type { Context, Reducers } from './action.ts';
import { act } from './action-run.ts';
import { openLog, withFamilies } from './log.ts';
import { live } from './navigation.ts';

const none = { kind: 'none' } as const;

/** An overlay's key toggles it. Esc undoes one thing at a time and never quits. */
export const overlayReducers: Reducers = {
  open: (state, _, context) => (state.overlay.kind === 'none' ? openFromPane : openFromOverlay)(state, context),
  back: (state, _, context) => goBack(state, context),
  overlay: (state, { overlay }) => ({
    ...state,
    overlay: overlay.kind === state.overlay.kind ? none : overlay,
    overlayScroll: 0,
  }),
  diagnosticEvent: (state, { id, event }) =>
    updateDiagnostic(state, id, ({ events }) => ({ events: [...events, event] })),
  diagnosticQuestion: (state, { id, question }) => updateDiagnostic(state, id, () => ({ question })),
  diagnosticEnd: (state, { id }) => updateDiagnostic(state, id, () => ({ running: false })),
};

type DiagnosticOverlay = Extract<UiState['overlay'], { kind: 'diagnostic' }>;

/** Ignores updates from a diagnostic that is no longer open. */
function updateDiagnostic(
  state: UiState,
  id: string,
  change: (shown: DiagnosticOverlay) => Partial<DiagnosticOverlay>,
): UiState {
  const { overlay } = state;
  if (overlay.kind !== 'diagnostic' || overlay.id !== id) return state;
  return { ...state, overlay: { ...overlay, ...change(overlay) } };
}

function openFromOverlay(state: UiState, context: Context): UiState {
  const { overlay } = state;
  if (overlay.kind === 'diagnostics') return runListed(state, overlay.cursor, context);
  if (overlay.kind === 'actions') {
    const chosen = context.actions[overlay.cursor];
    return chosen === undefined ? state : act(state, { wanted: { id: chosen } }, context);
  }
  if (overlay.kind === 'diagnostic' && overlay.question !== undefined) {
    const { question: _, ...confirmed } = overlay;
    return { ...state, overlay: confirmed };
  }
  // Only Esc cancels the run, because a double press of Enter would otherwise stop it.
  if (overlay.kind === 'diagnostic' && overlay.running) return state;
  return { ...state, overlay: none };
}

/** Enter opens the selected item, or the current problem if no member is selected. */
function openFromPane(state: UiState, context: Context): UiState {
  const { view, diagnostics, trouble } = context;
  if (state.focus === 'writers') {
    const writers = view ? orderedWriters(view, state) : [];
    const { resource, writer } = writers[markedWriter(writers, state)] ?? {};
    if (resource === undefined) return { ...state, zoomed: !state.zoomed };
    return { ...state, overlay: { kind: 'writer', resource, writer }, overlayScroll: 0 };
  }
  if (state.focus === 'events') {
    const suggested = breachDiagnostic(state, view, diagnostics);
    return suggested ? runFitting(state, suggested, context) : openLog(state, view);
  }
  if (state.focus === 'advice' || (state.focus === 'members' && trouble && state.selected === undefined))
    return { ...state, overlay: { kind: 'advice' }, overlayScroll: 0 };
  if (state.focus !== 'members') return { ...state, zoomed: !state.zoomed };
  const members = view ? orderedMembers(view, state) : [];
  const selected = members[selectedIndex(members, state.selected)]?.id;
  return { ...state, selected, overlay: { kind: 'detail' }, overlayScroll: 0 };
}

function goBack(state: UiState, context: Context): UiState {
  const { overlay } = state;
  const { diagnostics } = context;
  // A running action continues, but one that awaits confirmation is canceled.
  if (overlay.kind === 'actionRun' && state.actionRun?.question !== undefined)
    return { ...state, overlay: none, actionRun: undefined };
  if (overlay.kind === 'diagnostic')
    return { ...state, overlay: { kind: 'diagnostics', cursor: Math.max(0, diagnostics.indexOf(overlay.id)) } };
  // A filter applies while it is typed, so canceling the prompt must clear it.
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

/** `D` toggles the menu, and preselects the diagnostic for the selected breach or else for the current problem. */
export const diagnosticsReducers: Reducers = {
  diagnostics(state, _, { view, diagnostics }) {
    if (state.overlay.kind === 'diagnostics') return { ...state, overlay: { kind: 'none' } };
    const suggested = breachDiagnostic(state, view, diagnostics) ?? (view && diagnosticForView(view));
    return openMenu(state, suggested, diagnostics);
  },
  // The letter of a costly diagnostic first selects it, so that the list shows the cost.
  pickDiagnostic(state, { index }, context) {
    const isSelected = state.overlay.kind === 'diagnostics' && state.overlay.cursor === index;
    if (isSelected || !isCostlyDiagnostic(context.diagnostics[index])) return runListed(state, index, context);
    const message = { text: 'this puts load on etcd; press the letter again to run it', tone: 'warning' } as const;
    return { ...state, overlay: { kind: 'diagnostics', cursor: index }, message };
  },
};

export function runListed(state: UiState, cursor: number, { view, diagnostics }: Context): UiState {
  const id = diagnostics[cursor];
  const suggested = view && diagnosticForView(view);
  return id === undefined ? state : startRun(state, id, suggested?.id === id ? suggested.subject : undefined);
}

/** Returns the diagnostic that explains the selected breach, if it is available. */
export function breachDiagnostic(
  state: UiState,
  view: ClusterView | undefined,
  available: readonly string[],
): FittingDiagnostic | undefined {
  const entry = view && chosenHappening(view, state);
  const suggested = entry && diagnosticForHappening(entry, view);
  return suggested && available.includes(suggested.id) ? suggested : undefined;
}

/** A costly diagnostic is only preselected in the menu, which shows its cost. */
export function runFitting(state: UiState, suggested: FittingDiagnostic, { diagnostics }: Context): UiState {
  return suggested.isCostly
    ? openMenu(state, suggested, diagnostics)
    : startRun(state, suggested.id, suggested.subject);
}

const startRun = (state: UiState, id: string, subject: string | undefined): UiState => ({
  ...state,
  overlay: { kind: 'diagnostic', id, subject, events: [], running: true },
  overlayScroll: 0,
});

const openMenu = (state: UiState, suggested: FittingDiagnostic | undefined, available: readonly string[]): UiState => ({
  ...state,
  overlay: { kind: 'diagnostics', cursor: Math.max(0, available.indexOf(suggested?.id ?? '')) },
  overlayScroll: 0,
});
