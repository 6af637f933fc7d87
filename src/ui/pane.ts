import type { Trend, TrendRequest } from '../model/metrics/trends.ts';
import type { Diagnosis } from '../model/summary/diagnosis.ts';
import type { ClusterView } from '../model/view/view.ts';
import type { PaneId } from '../model/view/view-options.ts';
import type { PrintableText } from '../text/clean.ts';
import type { UiState } from './state.ts';

export type Area = { readonly columns: number; readonly rows: number; readonly display: Display };

/** The input of a pane's `select` function. Overlays read it directly. */
export type PaneContext = Area & {
  readonly view: ClusterView;
  readonly diagnosis: Diagnosis;
  readonly trend: (request: TrendRequest) => Trend;
  readonly state: UiState;
  /** Wall-clock time in ms. In a replay, this is the recording's time. */
  readonly now: number;
  /** Whether actions are allowed. Steps that etcdoc can run then show their key. */
  readonly canAct?: boolean | undefined;
  /** Reports the first row actually shown, because the state can scroll past the end. */
  readonly onScrolled?: ((target: PaneId | 'overlay', first: number) => void) | undefined;
};

export const pickArea = ({ columns, rows, display }: Area): Area => ({ columns, rows, display });

/** The semantic role of a piece of text. The theme maps it to colors. */
export type Tone =
  | 'plain'
  | 'bold'
  /** Labels, scales and past events. */
  | 'dim'
  | 'ok'
  | 'warning'
  | 'critical'
  | 'accent'
  /** A key that can be pressed now. */
  | 'key'
  | 'selected'
  /** The first line while the screen shows an earlier moment. */
  | 'past'
  | 'badge-ok'
  | 'badge-caution'
  | 'badge-warning'
  | 'badge-critical'
  | 'badge-unknown'
  | 'badge-planned'
  /** Chart bars within their threshold. */
  | 'normal'
  /** Chart bars over their threshold that raised no alert. */
  | 'spike'
  /** Charts of values that have no threshold. */
  | 'series';

/** A run of cells of one tone. */
export type Span = { readonly text: PrintableText; readonly tone: Tone };

/** One row of the screen, exactly as wide as its pane. */
export type Line = readonly Span[];

/** The glyphs and colors that the terminal can show. */
export type Display = {
  readonly glyphs: 'ascii' | 'block';
  /** `none` keeps bold and inverse, `16` uses the terminal's own palette, and `256` uses fixed colors. */
  readonly colors: 'none' | '16' | '256';
  /** The default is dark. */
  readonly background?: Background | undefined;
  /** Red means that clients are affected now. Without it, critical tones are orange. */
  readonly showsRed?: boolean | undefined;
};

export type Background = 'dark' | 'light' | 'unknown';
