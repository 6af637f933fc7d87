import type { ActionEvent } from '../../model/actions/outcome.ts';
import type { ConsentPrompt } from '../../model/core/consent.ts';
import type { DiagnosticEvent } from '../../model/core/diagnostic.ts';
import type { ActionId } from '../../model/core/option-values.ts';
import type { SuggestedAction } from '../../model/core/step.ts';
import type { MetricPages } from '../../model/metrics/families.ts';
import type { ServerLogPage } from '../../model/view/server-log.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { PaneId, SortColumn, UiState } from '../state.ts';

export type Motion = 'up' | 'down' | 'pageUp' | 'pageDown' | 'top' | 'bottom';

/** An action goes to the reducer and then to the effects. Most kinds concern only one of the two. */
export type UiAction =
  | { readonly kind: 'quit' | 'suspend' | 'repaint' | 'sampleNow' | 'write' | 'copy' | 'record' | 'report' }
  | { readonly kind: 'move'; readonly by: Motion }
  | { readonly kind: 'focusNext' | 'focusPrevious' | 'zoom' }
  | { readonly kind: 'open' | 'back' | 'diagnostics' | 'log' }
  | { readonly kind: 'end' }
  | { readonly kind: 'pickDiagnostic'; readonly index: number }
  /** Toggles the zoom on a specific pane. */
  | { readonly kind: 'zoomPane'; readonly pane: PaneId }
  | { readonly kind: 'focusDigit'; readonly digit: string }
  | { readonly kind: 'pause' | 'live' }
  | { readonly kind: 'step'; readonly samples: number }
  | { readonly kind: 'interval'; readonly by: 1 | -1 }
  | { readonly kind: 'window' | 'chart' | 'autoScale' | 'header' | 'density' }
  | { readonly kind: 'sort'; readonly by: 1 | -1 }
  | { readonly kind: 'invert' | 'toggleColumn' }
  | { readonly kind: 'overlay'; readonly overlay: UiState['overlay'] }
  | { readonly kind: 'type'; readonly text: string }
  | { readonly kind: 'erase' | 'eraseAll' | 'submit' }
  | { readonly kind: 'acknowledge' | 'ongoingOnly' }
  | { readonly kind: 'toggleEntry' | 'jumpToEntry' | 'filterLog' }
  | { readonly kind: 'toggleFamily' | 'filterFamilies' | 'pagesRead' }
  | { readonly kind: 'serverLog' | 'toggleMessage' | 'filterMessages' | 'evidenceRead' }
  | { readonly kind: 'match'; readonly by: 1 | -1 }
  | { readonly kind: 'message'; readonly message: NonNullable<UiState['message']> }
  | { readonly kind: 'diagnosticEvent'; readonly id: string; readonly event: DiagnosticEvent }
  | { readonly kind: 'diagnosticQuestion'; readonly id: string; readonly question: string }
  | { readonly kind: 'diagnosticEnd'; readonly id: string }
  /** Starts the requested or advised cluster action, or opens the menu. */
  | { readonly kind: 'act'; readonly requested?: SuggestedAction | undefined }
  | { readonly kind: 'actionEvent'; readonly event: ActionEvent }
  | { readonly kind: 'actionQuestion'; readonly question: ConsentPrompt }
  | { readonly kind: 'actionEnd' | 'confirm' }
  | { readonly kind: 'typeWord'; readonly text: string }
  | { readonly kind: 'eraseWord'; readonly all: boolean };

/** The reducer's read-only input besides the state. */
export type ReducerContext = {
  readonly view: ClusterView | undefined;
  /** Whether the header reports a problem. */
  readonly hasProblem: boolean;
  readonly oldest: number;
  readonly newest: number;
  readonly isReplay: boolean;
  /** The samples that a step can reach. In a replay, they extend beyond the history. */
  readonly reach: { readonly first: number; readonly last: number };
  /** Returns the time of each sample in the history (epoch ms). */
  readonly listTimes: () => readonly number[];
  /** In Tab order. */
  readonly visiblePanes: readonly PaneId[];
  /** The visible columns from left to right, which `s` cycles through. */
  readonly sortColumns: readonly SortColumn[];
  readonly pageRows: number;
  /** Set while the metrics browser is open. */
  readonly metricPages?: MetricPages | undefined;
  /** Set while the server log is open. */
  readonly serverLog?: ServerLogPage | undefined;
  /** Diagnostic ids in menu order. */
  readonly diagnostics: readonly string[];
  /** Cluster action ids in menu order. */
  readonly actions: readonly ActionId[];
  /** The action that carries out the current advice, if there is one. */
  readonly advisedAction: SuggestedAction | undefined;
};

/** Reducers are pure. Side effects belong in effects.ts. */
export type Reducers = {
  readonly [Kind in UiAction['kind']]?: (
    state: UiState,
    action: UiAction & { kind: Kind },
    context: ReducerContext,
  ) => UiState;
};
