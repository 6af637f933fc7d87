import type { ActionResult, StepOutcome } from '../model/actions/outcome.ts';
import type { ActionPlan, NoPlan } from '../model/actions/plan.ts';
import type { ConsentPrompt } from '../model/core/consent.ts';
import type { ActionId } from '../model/core/option-values.ts';
import type { AnyMetricId } from '../model/metrics/custom-metrics.ts';
import type { AnyChart } from '../model/view/cause.ts';
import type { PaneId } from '../model/view/view-options.ts';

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
  /** The position in the open overlay, if that is a list. */
  readonly list: ListState;
  /** The line that the user is typing. It takes every key. */
  readonly prompt?: PromptState | undefined;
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
  /** `filter` edits `UiState.filter`, and `listFilter` that of the open list. */
  readonly purpose: 'mark' | 'filter' | 'listFilter' | 'jump' | 'interval';
  readonly label: string;
  readonly text: string;
};

export type ListState = {
  /** The selection is stored by key, so that new rows do not move it. */
  readonly selectedKey?: string | undefined;
  /** The keys of the expanded rows. */
  readonly expanded: readonly string[];
  readonly filter: string;
};

/** The fields that each kind of overlay keeps while it is open. The file of an overlay adds its own entry. */
export interface OverlayStates {
  none: NoFields;
}

export type NoFields = Readonly<Record<never, never>>;

export type OverlayState<Kind extends keyof OverlayStates = keyof OverlayStates> = {
  [Each in Kind]: { readonly kind: Each } & OverlayStates[Each];
}[Kind];

export type OverlayKind = Exclude<keyof OverlayStates, 'none'>;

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
  list: { expanded: [], filter: '' },
};

/** Opens an overlay at its top. */
export function withOverlay(state: UiState, overlay: OverlayState): UiState {
  return { ...state, overlay, overlayScroll: 0, list: initialState.list };
}

export function closeOverlay(state: UiState): UiState {
  return withOverlay(state, { kind: 'none' });
}

export function withList(state: UiState, change: Partial<ListState>): UiState {
  return { ...state, list: { ...state.list, ...change } };
}

export function withMessage(state: UiState, text: string, tone: 'ok' | 'warning' = 'ok'): UiState {
  return { ...state, message: { text, tone } };
}
