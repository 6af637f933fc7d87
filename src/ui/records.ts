import type { ReactElement } from 'react';
import type { PaneId } from '../model/view/view-options.ts';
import type { PlacedChart } from './charts/charts.ts';
import type { Host } from './host.ts';
import type { KeyContext, LocalKey, Opener } from './keys/key.ts';
import type { Line, PaneContext } from './pane.ts';
import type { CursorStep } from './reduce/action.ts';
import type { RowRequest, StackShape } from './stacks.ts';
import type { OverlayKind, OverlayState, UiState } from './state.ts';

/** Everything about one pane. `panes/records.ts` lists them. */
export type PaneRecord = {
  /** Its name in messages and in the help. */
  readonly title: string;
  /** The digit that focuses it. All ten are in use. */
  readonly digit: string | undefined;
  /** A key that zooms it from anywhere. Esc ends the zoom. */
  readonly opener?: Opener;
  /** Returns its memoized component. */
  readonly render: (context: PaneContext, inputs: PaneInputs) => ReactElement | undefined;
  /** Its keys while it has the focus, most important first. A pane that has `undefined` never gets the focus. */
  readonly keys: ((context: KeyContext) => readonly LocalKey[]) | undefined;
  /** Handles the arrow and page keys. By default, they change `state.scroll`. */
  readonly move?: (step: CursorStep, context: KeyContext) => UiState;
  /** Runs while the pane is zoomed and no overlay covers it. */
  readonly watchZoomed?: (tools: WatchTools) => ScreenWatcher;
};

/** A pane below the alerts, other than a chart. */
export type StackedPaneRecord = PaneRecord & {
  /** A pane with a lower number is drawn further up. */
  readonly position: number;
  /** A pane that asks for no rows is shown only when it is zoomed. */
  readonly requestRows: (context: PaneContext, stack: StackShape) => readonly RowRequest[];
};

type PaneInputs = {
  readonly id: PaneId;
  readonly host: Host;
  readonly charts: readonly PlacedChart[];
  /** Whether any chart has room. */
  readonly showsCharts: boolean;
};

/** Overlays also get the host, for data that the view lacks. */
export type OverlayProps = PaneContext & { readonly host: Host };

/** Everything about one overlay. `overlays/records.ts` lists them. */
export type OverlayRecord<Kind extends OverlayKind> = {
  /** The key that opens and closes it from anywhere, unless only a pane or another overlay leads to it. */
  readonly opener: (Opener & { readonly open: (context: KeyContext) => UiState }) | undefined;
  readonly draw: (props: OverlayProps, overlay: OverlayState<Kind>) => readonly Line[];
  /** Its keys, most important first. Enter closes an overlay that does not bind it. */
  readonly keys: (context: KeyContext, overlay: OverlayState<Kind>) => readonly LocalKey[];
  /** Returns where Esc goes. */
  readonly back: (context: KeyContext, overlay: OverlayState<Kind>) => UiState;
  /** Handles the arrow and page keys. By default, they change `state.overlayScroll`. */
  readonly move?: (step: CursorStep, context: KeyContext, overlay: OverlayState<Kind>) => UiState;
  /** Returns what `y` copies in place of the screen. */
  readonly copy?: (context: KeyContext) => readonly string[] | undefined;
  /** Runs while the overlay is open. */
  readonly watch?: (tools: WatchTools, overlay: OverlayState<Kind>) => ScreenWatcher;
  /** Whether the member table stays above it. */
  readonly showsMembers?: (overlay: OverlayState<Kind>) => boolean;
  /** Set if it has red text even while no client is affected. */
  readonly alwaysShowsRed?: true;
};

/** The background work of an overlay or a zoomed pane. */
export type ScreenWatcher = {
  readonly stop: () => void;
  readonly onChange?: (before: UiState, after: UiState) => void;
};

export type WatchTools = {
  readonly host: Host;
  /** Draws a new frame, because the host has new data. */
  readonly redraw: () => void;
  readonly update: (change: (state: UiState) => UiState) => void;
  readonly notify: (text: string, tone: 'ok' | 'warning') => void;
};
