import {
  isCostlyDiagnostic,
  type SuggestedDiagnostic,
  suggestDiagnostic,
  suggestEntryDiagnostic,
} from '../../model/summary/problems.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { findSelectedIndex, orderMembers } from '../members/order.ts';
import { getOpenPrompt, type UiState, withOverlay, withPrompt } from '../state.ts';
import { findSelectedEntry } from '../widgets/timeline-list.ts';
import { getWriterCursor, orderWriters } from '../widgets/writer-list.ts';
import type { ReducerContext, Reducers } from './action.ts';
import { openAction } from './action-run.ts';
import { openEventLog, updateBrowser } from './expandable-lists.ts';
import { listPanesHiddenByDigit, resumeLive } from './navigation.ts';
import { updateServerLog } from './server-log.ts';

const noOverlay = { kind: 'none' } as const;

/** An overlay's key toggles it. Esc undoes one thing at a time and never quits. */
export const overlayReducers: Reducers = {
  open: (state, _, context) => (state.overlay.kind === 'none' ? openFromPane : openFromOverlay)(state, context),
  back: (state, _, context) => goBack(state, context),
  overlay: (state, { overlay }) => withOverlay(state, overlay.kind === state.overlay.kind ? noOverlay : overlay),
  diagnosticEvent: (state, { id, event }) =>
    updateDiagnostic(state, id, ({ events }) => ({ events: [...events, event] })),
  diagnosticQuestion: (state, { id, question }) => updateDiagnostic(state, id, () => ({ question })),
  diagnosticEnd: (state, { id }) => updateDiagnostic(state, id, () => ({ running: false })),
};

/** `D` toggles the menu, and preselects the diagnostic for the selected breach or else for the current problem. */
export const diagnosticsReducers: Reducers = {
  diagnostics(state, _, { view, diagnostics }) {
    if (state.overlay.kind === 'diagnostics') return { ...state, overlay: noOverlay };
    const suggested = findBreachDiagnostic(state, view, diagnostics) ?? (view && suggestDiagnostic(view));
    return openMenu(state, suggested, diagnostics);
  },
  // The letter of a costly diagnostic first selects it, so that the list shows the cost.
  pickDiagnostic(state, { index }, context) {
    const isSelected = state.overlay.kind === 'diagnostics' && state.overlay.cursor === index;
    if (isSelected || !isCostlyDiagnostic(context.diagnostics[index])) return runDiagnosticAt(state, index, context);
    const message = { text: 'this puts load on etcd; press the letter again to run it', tone: 'warning' } as const;
    return { ...state, overlay: { kind: 'diagnostics', cursor: index }, message };
  },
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

function openFromOverlay(state: UiState, context: ReducerContext): UiState {
  const { overlay } = state;
  if (overlay.kind === 'diagnostics') return runDiagnosticAt(state, overlay.cursor, context);
  if (overlay.kind === 'actions') {
    const chosen = context.actions[overlay.cursor];
    return chosen === undefined ? state : openAction(state, { requested: { id: chosen } }, context);
  }
  if (overlay.kind === 'diagnostic' && overlay.question !== undefined) {
    const { question: _, ...confirmed } = overlay;
    return { ...state, overlay: confirmed };
  }
  // Only Esc cancels the run, because a double press of Enter would otherwise stop it.
  if (overlay.kind === 'diagnostic' && overlay.running) return state;
  return { ...state, overlay: noOverlay };
}

/** Enter opens the selected item, or the current problem if no member is selected. */
function openFromPane(state: UiState, context: ReducerContext): UiState {
  const { view, diagnostics, hasProblem } = context;
  if (state.focus === 'writers') {
    const writers = view ? orderWriters(view, state) : [];
    const { resource, writer } = writers[getWriterCursor(writers, state)] ?? {};
    if (resource === undefined) return { ...state, zoomed: !state.zoomed };
    return withOverlay(state, { kind: 'writer', resource, writer });
  }
  if (state.focus === 'events') {
    const suggested = findBreachDiagnostic(state, view, diagnostics);
    return suggested ? runSuggested(state, suggested, context) : openEventLog(state, view);
  }
  if (state.focus === 'advice' || (state.focus === 'members' && hasProblem && state.selectedId === undefined))
    return withOverlay(state, { kind: 'advice' });
  if (state.focus !== 'members') return { ...state, zoomed: !state.zoomed };
  const members = view ? orderMembers(view, state) : [];
  const selectedId = members[findSelectedIndex(members, state.selectedId)]?.id;
  return withOverlay({ ...state, selectedId }, { kind: 'detail' });
}

function goBack(state: UiState, context: ReducerContext): UiState {
  const { overlay } = state;
  const { diagnostics } = context;
  // A running action continues, but one that awaits confirmation is canceled.
  if (overlay.kind === 'actionRun' && state.actionRun?.question !== undefined)
    return { ...state, overlay: noOverlay, actionRun: undefined };
  if (overlay.kind === 'diagnostic')
    return { ...state, overlay: { kind: 'diagnostics', cursor: Math.max(0, diagnostics.indexOf(overlay.id)) } };
  // A filter applies while it is typed, so canceling the prompt must clear it.
  if (getOpenPrompt(state)?.purpose === 'filter') return withPrompt({ ...state, filter: '' }, undefined);
  if (overlay.kind === 'metrics' && (overlay.prompt || overlay.filter))
    return updateBrowser(state, { prompt: undefined, filter: undefined });
  if (overlay.kind === 'serverLog' && (overlay.expanded || overlay.prompt || overlay.filter))
    return updateServerLog(
      state,
      overlay.expanded ? { expanded: undefined } : { prompt: undefined, filter: undefined },
    );
  if (overlay.kind !== 'none') return { ...state, overlay: noOverlay };
  if (state.zoomed) return { ...state, zoomed: false };
  if (state.filter !== '') return { ...state, filter: '' };
  if (state.paused !== undefined) return resumeLive(state);
  const restored = listPanesHiddenByDigit(state);
  if (restored.length > 0)
    return { ...state, hidden: state.hidden.filter((id) => !restored.includes(id)), focus: 'members' };
  const { selectedId: _, ...others } = state;
  return { ...others, focus: 'members' };
}

function runDiagnosticAt(state: UiState, cursor: number, { view, diagnostics }: ReducerContext): UiState {
  const id = diagnostics[cursor];
  const suggested = view && suggestDiagnostic(view);
  return id === undefined ? state : startRun(state, id, suggested?.id === id ? suggested.subject : undefined);
}

/** Returns the diagnostic that explains the selected breach, if it is available. */
export function findBreachDiagnostic(
  state: UiState,
  view: ClusterView | undefined,
  available: readonly string[],
): SuggestedDiagnostic | undefined {
  const entry = view && findSelectedEntry(view, state);
  const suggested = entry && suggestEntryDiagnostic(entry, view);
  return suggested && available.includes(suggested.id) ? suggested : undefined;
}

/** A costly diagnostic is only preselected in the menu, which shows its cost. */
function runSuggested(state: UiState, suggested: SuggestedDiagnostic, { diagnostics }: ReducerContext): UiState {
  return suggested.isCostly
    ? openMenu(state, suggested, diagnostics)
    : startRun(state, suggested.id, suggested.subject);
}

const startRun = (state: UiState, id: string, subject: string | undefined): UiState =>
  withOverlay(state, { kind: 'diagnostic', id, subject, events: [], running: true });

const openMenu = (state: UiState, suggested: SuggestedDiagnostic | undefined, available: readonly string[]): UiState =>
  withOverlay(state, { kind: 'diagnostics', cursor: Math.max(0, available.indexOf(suggested?.id ?? '')) });
