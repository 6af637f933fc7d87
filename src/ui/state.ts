import type { ActionResult, StepOutcome } from '../model/actions/outcome.ts';
import type { ActionPlan, NoPlan } from '../model/actions/plan.ts';
import type { ConsentPrompt } from '../model/core/consent.ts';
import type { DiagnosticEvent } from '../model/core/diagnostic.ts';
import type { ActionId } from '../model/core/option-values.ts';
import type { AnyMetricId } from '../model/metrics/custom-metrics.ts';
import type { AnyChart } from '../model/view/cause.ts';
import type { ServerLogRequest } from '../model/view/server-log.ts';
import type { paneIds } from '../model/view/view-options.ts';

/** Chart panes are slots whose content depends on the current problem. */
export type PaneId = (typeof paneIds)[number];

/** Everything that keys can change. Never holds data from etcd. */
export type UiState = {
  /** The number of the sample shown while paused. Undefined while live. */
  readonly paused?: number | undefined;
  /** The latest time that a replay was asked to find. */
  readonly jumpRequest?: JumpTime | undefined;
  readonly focus: PaneId;
  readonly hidden: readonly PaneId[];
  readonly zoomed: boolean;
  /** The panes that were hidden before a digit first changed that. Esc leaves them hidden. */
  readonly hiddenByConfig?: readonly PaneId[] | undefined;
  /** Set if the previous key was a pane's digit. */
  readonly lastDigit?: string | undefined;
  /** Holds a member ID, so that the selection survives sorting and membership changes. */
  readonly selectedId?: string | undefined;
  readonly sort: { readonly column: SortColumn; readonly inverted: boolean };
  readonly writers: { readonly sort: WriterSort; readonly inverted: boolean };
  /** Columns that the user switched on or off. The others are shown if they fit. */
  readonly columns: Readonly<Record<string, boolean>>;
  readonly windowSeconds: number;
  /** The main chart. If undefined, it follows the current problem. */
  readonly chart?: AnyChart | undefined;
  readonly autoScale: boolean;
  readonly density: 'compact' | 'normal' | 'wide';
  readonly hasFullHeader: boolean;
  readonly filter: string;
  /** The first visible row of each pane. For the writers pane, the selected row. */
  readonly scroll: Readonly<Partial<Record<PaneId, number>>>;
  /** The keys of acknowledged alerts. */
  readonly acknowledged: readonly string[];
  /** Hides resolved events in the events pane, but not in the event log. */
  readonly ongoingOnly: boolean;
  readonly overlay: OverlayState;
  /** The latest cluster action, which keeps running when its overlay is closed. */
  readonly actionRun?: ActionRunState | undefined;
  /** The first visible line of the open overlay. */
  readonly overlayScroll?: number | undefined;
  /** Feedback that replaces the footer until the next key. */
  readonly message?: { readonly text: string; readonly tone: 'ok' | 'warning' | 'critical' } | undefined;
};

/** A moment (epoch ms) or a UTC time of day. `text` names it in messages. */
export type JumpTime = { readonly text: string } & ({ readonly at: number } | { readonly msOfDay: number });

/** `name` keeps the view's own order. */
export type SortColumn = 'name' | 'health' | 'role' | 'id' | 'version' | 'age' | AnyMetricId;

/** `weight` sorts by writes, or by bytes if those are the load. */
export const writerSorts = ['weight', 'writes', 'bytes', 'deletes', 'writer', 'resource'] as const;
export type WriterSort = (typeof writerSorts)[number];

/** The progress of a cluster action, as opposed to a reducer's `UiAction`. */
export type ActionRunState = {
  /** Increases with each run. */
  readonly sequence: number;
  readonly id: ActionId;
  readonly memberId?: string | undefined;
  readonly planned?: ActionPlan | NoPlan | undefined;
  /** The pending confirmation. `typed` is the user's input so far. */
  readonly question?: ConsentPrompt | undefined;
  readonly typed: string;
  readonly progress?: string | undefined;
  readonly outcomes: readonly StepOutcome[];
  readonly result?: ActionResult | undefined;
  readonly running: boolean;
};

export type PromptState = {
  readonly kind: 'prompt';
  readonly purpose: 'mark' | 'filter' | 'family' | 'line' | 'jump' | 'interval';
  readonly text: string;
};

export type LogOverlay = {
  readonly kind: 'log';
  readonly selectedKey?: string | undefined;
  /** The keys of the rows whose children are shown. */
  readonly expanded?: readonly string[] | undefined;
  /** Nested here so that the overlay stays open while the user types a filter. */
  readonly prompt?: PromptState | undefined;
};

export type MetricsOverlay = Omit<LogOverlay, 'kind'> & {
  readonly kind: 'metrics';
  /** Independent of `UiState.filter`. */
  readonly filter?: string | undefined;
};

export type ServerLogOverlay = Omit<MetricsOverlay, 'kind'> & {
  readonly kind: 'serverLog';
  readonly request: ServerLogRequest;
};

/** The lists whose rows expand. */
export type ListOverlay = LogOverlay | MetricsOverlay | ServerLogOverlay;

export type OverlayState =
  | { readonly kind: 'none' }
  | { readonly kind: 'actionRun' | 'detail' | 'advice' | 'view' }
  | { readonly kind: 'help'; readonly isSecondPage?: boolean }
  | ListOverlay
  /** Menus. */
  | { readonly kind: 'actions' | 'columns' | 'diagnostics'; readonly cursor: number }
  /** The keys of one writer. */
  | { readonly kind: 'writer'; readonly resource: string; readonly writer: string | undefined }
  | PromptState
  | {
      readonly kind: 'diagnostic';
      readonly id: string;
      /** The ID of the member whose problem is being diagnosed, or 'cluster'. */
      readonly subject?: string | undefined;
      readonly events: readonly DiagnosticEvent[];
      readonly running: boolean;
      /** The pending confirmation. */
      readonly question?: string | undefined;
    };

export const initialState: UiState = {
  focus: 'members',
  hidden: [],
  zoomed: false,
  sort: { column: 'name', inverted: false },
  writers: { sort: 'weight', inverted: false },
  columns: {},
  windowSeconds: 60,
  autoScale: false,
  density: 'normal',
  hasFullHeader: true,
  filter: '',
  scroll: {},
  acknowledged: [],
  ongoingOnly: false,
  overlay: { kind: 'none' },
};

const canNestPrompt = (overlay: OverlayState): overlay is ListOverlay =>
  overlay.kind === 'log' || overlay.kind === 'metrics' || overlay.kind === 'serverLog';

/** The zoomed writers pane also lists the readers. */
export const showsReaders = ({ zoomed, focus, overlay }: UiState): boolean =>
  zoomed && focus === 'writers' && (overlay.kind === 'none' || overlay.kind === 'prompt');

export function getOpenPrompt({ overlay }: UiState): PromptState | undefined {
  if (overlay.kind === 'prompt') return overlay;
  return canNestPrompt(overlay) ? overlay.prompt : undefined;
}

export const withPrompt = (state: UiState, prompt: PromptState | undefined): UiState => ({
  ...state,
  overlay: canNestPrompt(state.overlay) ? { ...state.overlay, prompt } : (prompt ?? { kind: 'none' }),
});

export function withOverlay(state: UiState, overlay: OverlayState): UiState {
  return { ...state, overlay, overlayScroll: 0 };
}

export function withMessage(state: UiState, text: string, tone: 'ok' | 'warning' = 'ok'): UiState {
  return { ...state, message: { text, tone } };
}
