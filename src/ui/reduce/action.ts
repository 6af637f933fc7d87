import type { ActionEvent } from '../../model/actions/outcome.ts';
import type { ActionId } from '../../model/basics/action-id.ts';
import type { Question } from '../../model/basics/consent.ts';
import type { DiagnosticEvent } from '../../model/basics/diagnostic.ts';
import type { OwnAction } from '../../model/basics/step.ts';
import type { MetricPages } from '../../model/metrics/families.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { PaneId, SortColumn, UiState } from '../state.ts';

export type Motion = 'up' | 'down' | 'pageUp' | 'pageDown' | 'top' | 'bottom';

/** All that a key can set off. The reducer answers with a new state, effects with a request to the host; most need only one of the two. */
export type Action =
  | { readonly kind: 'quit' | 'suspend' | 'repaint' | 'sampleNow' | 'write' | 'copy' | 'record' | 'report' }
  | { readonly kind: 'move'; readonly by: Motion }
  | { readonly kind: 'focusNext' | 'focusPrevious' | 'zoom' }
  | { readonly kind: 'open' | 'back' | 'diagnostics' | 'log' }
  | { readonly kind: 'end' }
  | { readonly kind: 'pickDiagnostic'; readonly index: number }
  /** A pane alone on the screen, and back. */
  | { readonly kind: 'alone'; readonly pane: PaneId }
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
  | { readonly kind: 'toggleHappening' | 'jumpToHappening' | 'filterHappenings' }
  | { readonly kind: 'toggleFamily' | 'filterFamilies' | 'pagesRead' }
  | { readonly kind: 'match'; readonly by: 1 | -1 }
  | { readonly kind: 'message'; readonly message: NonNullable<UiState['message']> }
  | { readonly kind: 'diagnosticEvent'; readonly id: string; readonly event: DiagnosticEvent }
  | { readonly kind: 'diagnosticQuestion'; readonly id: string; readonly question: string }
  | { readonly kind: 'diagnosticEnd'; readonly id: string }
  /** Begins an action on the cluster: the wanted one, the one that the advice names, or one to be chosen. */
  | { readonly kind: 'act'; readonly wanted?: OwnAction | undefined }
  | { readonly kind: 'actionEvent'; readonly event: ActionEvent }
  | { readonly kind: 'actionQuestion'; readonly question: Question }
  | { readonly kind: 'actionEnd' | 'agree' }
  | { readonly kind: 'typeWord'; readonly text: string }
  | { readonly kind: 'eraseWord'; readonly all: boolean };

/** What the reducer may know besides the state: the view on screen, what is held, and what there is room for. */
export type Context = {
  readonly view: ClusterView | undefined;
  /** Whether the first lines say what is wrong. */
  readonly trouble: boolean;
  readonly oldest: number;
  readonly newest: number;
  /** Wall ms of the oldest sample. */
  readonly oldestAt: number;
  /** Wall ms of the newest sample; what a time that is typed counts from. */
  readonly newestAt: number;
  /** The number of the last sample at or before a wall time. */
  readonly numberAt: (at: number) => number;
  /** Panes on screen in the order of Tab, the member table first. */
  readonly visible: readonly PaneId[];
  /** What `s` goes through: the columns on screen from left to right. */
  readonly sortable: readonly SortColumn[];
  /** Lines that PgUp and PgDn move by. */
  readonly page: number;
  /** While the page of all metrics is open: what it lists. */
  readonly metricPages?: MetricPages | undefined;
  /** Ids in the order of the diagnostics list. */
  readonly diagnostics: readonly string[];
  /** Ids in the order of the list of actions on the cluster. */
  readonly actions: readonly ActionId[];
  /** What does the steps of the advice that etcdoc can do; undefined when it may not, or there are none. */
  readonly advised: OwnAction | undefined;
};

/** The state after each kind of action. Pure: what an action asks of the world is the business of effects. */
export type Reducers = {
  readonly [Kind in Action['kind']]?: (state: UiState, action: Action & { kind: Kind }, context: Context) => UiState;
};
