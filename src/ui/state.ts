import type { ActionResult, StepOutcome } from '../model/actions/outcome.ts';
import type { ActionPlan, NoPlan } from '../model/actions/plan.ts';
import type { ActionId } from '../model/basics/action-id.ts';
import type { Question } from '../model/basics/consent.ts';
import type { DiagnosticEvent } from '../model/basics/diagnostic.ts';
import type { AnyMetricId } from '../model/metrics/own-metrics.ts';
import type { AnyChart } from '../model/view/cause.ts';
import type { paneIds } from '../model/view/view-options.ts';

/** The panes by name; `panes.ts` holds what each of them is. The charts are places: what stands there follows the trouble. */
export type PaneId = (typeof paneIds)[number];

/** All that keys can change on the screen. Data from etcd is never in here. */
export type UiState = {
  /** undefined: live; a number: paused, looking at that sample of the monitor. */
  readonly paused?: number | undefined;
  readonly focus: PaneId;
  readonly hidden: readonly PaneId[];
  readonly zoomed: boolean;
  /** Member ids, so that a selection survives sorting and membership changes. */
  readonly selected?: string | undefined;
  readonly sort: { readonly column: SortColumn; readonly inverted: boolean };
  /** The order of those who write. */
  readonly writers: { readonly sort: WriterSort; readonly inverted: boolean };
  /** Columns the person switched off or on; layout decides the rest by width. */
  readonly columns: Readonly<Record<string, boolean>>;
  readonly windowSeconds: number;
  /** What the big chart shows; undefined: what shows the trouble best. */
  readonly chart?: AnyChart | undefined;
  readonly autoScale: boolean;
  readonly density: 'compact' | 'normal' | 'wide';
  readonly header: boolean;
  readonly filter: string;
  /** First row shown per scrolling pane; of those who write, the one that is marked. */
  readonly scroll: Readonly<Partial<Record<PaneId, number>>>;
  /** Alert keys a person has acknowledged. */
  readonly acknowledged: readonly string[];
  /** Whether the list of events leaves out what is over; the log never does. */
  readonly ongoingOnly: boolean;
  readonly overlay: Overlay;
  /** The last action on the cluster, which goes on while the screen shows other things. */
  readonly actionRun?: ActionRunState | undefined;
  /** First line shown of what an overlay holds; forgotten when it closes. */
  readonly overlayScroll?: number | undefined;
  /** One line of feedback over the footer, until the next key. */
  readonly message?: { readonly text: string; readonly tone: 'ok' | 'warning' | 'critical' } | undefined;
};

/** The screen as it starts. */
export const initialState: UiState = {
  focus: 'members',
  hidden: [],
  zoomed: false,
  sort: { column: 'given', inverted: false },
  writers: { sort: 'weight', inverted: false },
  columns: {},
  windowSeconds: 60,
  autoScale: false,
  density: 'normal',
  header: true,
  filter: '',
  scroll: {},
  acknowledged: [],
  ongoingOnly: false,
  overlay: { kind: 'none' },
};

/** What the table is sorted by; 'given' is the order of the view: by name. */
export type SortColumn = 'given' | 'health' | 'role' | 'id' | 'version' | 'age' | AnyMetricId;

/** ★ What those who write can be sorted by; 'weight' counts writes and bytes. */
export const writerSorts = ['weight', 'writes', 'bytes', 'deletes', 'writer', 'resource'] as const;
export type WriterSort = (typeof writerSorts)[number];

/** An action on the cluster; the word `Action` is that of the keys. */
type ActionRunState = {
  /** Tells it from the one before. */
  readonly number: number;
  readonly id: ActionId;
  /** The id of the member that it is about. */
  readonly member?: string | undefined;
  readonly planned?: ActionPlan | NoPlan | undefined;
  /** What a person has to agree to, and what was typed so far. */
  readonly question?: Question | undefined;
  readonly typed: string;
  readonly progress?: string | undefined;
  readonly outcomes: readonly StepOutcome[];
  readonly result?: ActionResult | undefined;
  readonly running: boolean;
};

export type Prompt = {
  readonly kind: 'prompt';
  readonly ask: 'mark' | 'filter' | 'family' | 'jump' | 'interval';
  readonly text: string;
};

/** The page of all that happened. */
export type LogOverlay = {
  readonly kind: 'log';
  /** The key of a row, and the ids of the happenings whose events are shown. */
  readonly chosen?: string | undefined;
  readonly opened?: readonly string[] | undefined;
  /** The page stays while its filter is typed. */
  readonly prompt?: Prompt | undefined;
};

/** The page of all metrics. */
export type MetricsOverlay = Omit<LogOverlay, 'kind'> & {
  readonly kind: 'metrics';
  /** Its own: it filters nothing else. */
  readonly filter?: string | undefined;
};

const keepsPrompt = (overlay: Overlay): overlay is LogOverlay | MetricsOverlay =>
  overlay.kind === 'log' || overlay.kind === 'metrics';

/** The line that is being typed, if any. */
export const promptOf = ({ overlay }: UiState): Prompt | undefined =>
  overlay.kind === 'prompt' ? overlay : keepsPrompt(overlay) ? overlay.prompt : undefined;

/** The state with another such line, or with none. */
export const withPrompt = (state: UiState, prompt: Prompt | undefined): UiState => ({
  ...state,
  overlay: keepsPrompt(state.overlay) ? { ...state.overlay, prompt } : (prompt ?? { kind: 'none' }),
});

export type Overlay =
  | { readonly kind: 'none' }
  | { readonly kind: 'actionRun' | 'help' | 'detail' | 'advice' | 'view' }
  | LogOverlay
  | MetricsOverlay
  /** Lists in which one row is chosen. */
  | { readonly kind: 'actions' | 'columns' | 'diagnostics'; readonly cursor: number }
  /** The keys of one writer. */
  | { readonly kind: 'writer'; readonly resource: string; readonly writer: string | undefined }
  | Prompt
  | {
      readonly kind: 'diagnostic';
      readonly id: string;
      /** Whose trouble it was opened for: the id of a member, or 'cluster'. */
      readonly subject?: string | undefined;
      readonly events: readonly DiagnosticEvent[];
      readonly running: boolean;
      /** What a person has to agree to before it goes on. */
      readonly question?: string | undefined;
    };
