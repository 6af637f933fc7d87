import type { PaneId } from '../../model/view/view-options.ts';
import type { KeyContext } from '../keys/key.ts';
import type { UiState } from '../state.ts';

export type Motion = 'up' | 'down' | 'pageUp' | 'pageDown' | 'top' | 'bottom';

/** Applies a motion to a position among `count` rows, and returns the new position. */
export type CursorStep = (index: number, count: number) => number;

/** An action goes to the reducer and then to the effects. Most kinds concern only one of the two. */
export type UiAction =
  | { readonly kind: 'quit' | 'suspend' | 'repaint' | 'sampleNow' | 'write' | 'copy' | 'record' | 'report' }
  | { readonly kind: 'move'; readonly by: Motion }
  | { readonly kind: 'focusNext' | 'focusPrevious' | 'zoom' }
  | { readonly kind: 'back' | 'end' }
  /** A change that a pane or an overlay makes to the state. */
  | { readonly kind: 'update'; readonly update: (context: KeyContext) => UiState }
  /** Toggles the zoom on a specific pane. */
  | { readonly kind: 'zoomPane'; readonly pane: PaneId }
  | { readonly kind: 'focusDigit'; readonly digit: string }
  | { readonly kind: 'pause' | 'live' }
  | { readonly kind: 'step'; readonly samples: number }
  | { readonly kind: 'interval'; readonly by: 1 | -1 }
  | { readonly kind: 'window' | 'chart' | 'autoScale' | 'header' | 'density' }
  | { readonly kind: 'sort'; readonly by: 1 | -1 }
  | { readonly kind: 'invert' }
  | { readonly kind: 'type'; readonly text: string }
  | { readonly kind: 'erase' | 'eraseAll' | 'submit' }
  | { readonly kind: 'acknowledge' | 'ongoingOnly' }
  | { readonly kind: 'match'; readonly by: 1 | -1 }
  | { readonly kind: 'message'; readonly message: NonNullable<UiState['message']> };

/** The reducer's read-only input. */
export type ReducerContext = KeyContext & {
  /** In Tab order. */
  readonly visiblePanes: readonly PaneId[];
};

/** Reducers are pure. Side effects belong in effects.ts. */
export type Reducers = {
  readonly [Kind in UiAction['kind']]?: (
    state: UiState,
    action: UiAction & { kind: Kind },
    context: ReducerContext,
  ) => UiState;
};
