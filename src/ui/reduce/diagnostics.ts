import {
  diagnosticForHappening,
  diagnosticForView,
  type FittingDiagnostic,
  isCostlyDiagnostic,
} from '../../model/summary/fitting-diagnostic.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { UiState } from '../state.ts';
import { chosenHappening } from '../widgets/happening-list.ts';
import type { Context, Reducers } from './action.ts';

/** `D` opens the list at the diagnostic for the chosen breach, else at that for the trouble; again it closes it. */
export const diagnosticsReducers: Reducers = {
  diagnostics(state, _, { view, diagnostics }) {
    if (state.overlay.kind === 'diagnostics') return { ...state, overlay: { kind: 'none' } };
    const fitting = breachDiagnostic(state, view, diagnostics) ?? (view && diagnosticForView(view));
    return listedAt(state, fitting, diagnostics);
  },
  // The letter of a costly diagnostic first selects it, so that the list shows the cost.
  pickDiagnostic(state, { index }, context) {
    const isSelected = state.overlay.kind === 'diagnostics' && state.overlay.cursor === index;
    if (isSelected || !isCostlyDiagnostic(context.diagnostics[index])) return runListed(state, index, context);
    const message = { text: 'this puts load on etcd; press the letter again to run it', tone: 'warning' } as const;
    return { ...state, overlay: { kind: 'diagnostics', cursor: index }, message };
  },
};

/** Runs the diagnostic at the cursor of the list. */
export function runListed(state: UiState, cursor: number, { view, diagnostics }: Context): UiState {
  const id = diagnostics[cursor];
  const fitting = view && diagnosticForView(view);
  return id === undefined ? state : running(state, id, fitting?.id === id ? fitting.subject : undefined);
}

/** The diagnostic that explains the breach at the cursor, if it can be run from here. */
export function breachDiagnostic(
  state: UiState,
  view: ClusterView | undefined,
  available: readonly string[],
): FittingDiagnostic | undefined {
  const happening = view && chosenHappening(view, state);
  const fitting = happening && diagnosticForHappening(happening, view);
  return fitting && available.includes(fitting.id) ? fitting : undefined;
}

/** Runs a diagnostic. A costly one is only chosen in the list, which says what it costs. */
export function runFitting(state: UiState, fitting: FittingDiagnostic, { diagnostics }: Context): UiState {
  return fitting.isCostly ? listedAt(state, fitting, diagnostics) : running(state, fitting.id, fitting.subject);
}

const running = (state: UiState, id: string, subject: string | undefined): UiState => ({
  ...state,
  overlay: { kind: 'diagnostic', id, subject, events: [], running: true },
  overlayScroll: 0,
});

const listedAt = (state: UiState, fitting: FittingDiagnostic | undefined, available: readonly string[]): UiState => ({
  ...state,
  overlay: { kind: 'diagnostics', cursor: Math.max(0, available.indexOf(fitting?.id ?? '')) },
  overlayScroll: 0,
});
