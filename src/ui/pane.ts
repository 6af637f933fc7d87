import type { Trend, TrendRequest } from '../model/metrics/trends.ts';
import type { Diagnosis } from '../model/summary/diagnosis.ts';
import type { ClusterView } from '../model/view/view.ts';
import type { PrintableText } from '../text/clean.ts';
import type { PaneId, UiState } from './state.ts';

/** The cells that a pane fills, and what the terminal can draw in them. */
export type Area = { readonly columns: number; readonly rows: number; readonly look: Look };

/** What a pane selects its props from. Overlays read it directly. */
export type PaneContext = Area & {
  readonly view: ClusterView;
  readonly diagnosis: Diagnosis;
  readonly trend: (request: TrendRequest) => Trend;
  readonly state: UiState;
  /** Wall ms now (of the recording in a replay), for ages and durations. */
  readonly now: number;
  /** Whether actions are allowed. Steps that etcdoc can run then show their key. */
  readonly acts?: boolean | undefined;
  /** Reports the first row that is really shown, because the state can ask for more rows than there are. */
  readonly scrolledTo?: ((where: PaneId | 'overlay', first: number) => void) | undefined;
};

export const pickArea = ({ columns, rows, look }: Area): Area => ({ columns, rows, look });

/** What a piece of text means. The theme decides how it looks. */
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
  | 'calm'
  /** Chart bars over their threshold that raised no alert. */
  | 'spike'
  /** Charts of values that have no threshold. */
  | 'series';

/** A run of cells of one tone. */
export type Span = { readonly text: PrintableText; readonly tone: Tone };

/** One row of the screen, exactly as wide as its pane. */
export type Line = readonly Span[];

/** What the terminal can draw. */
export type Look = {
  readonly glyphs: 'ascii' | 'block';
  /** `none` keeps bold and inverse, `16` uses the terminal's own palette, and `256` uses fixed colors. */
  readonly colors: 'none' | '16' | '256';
  /** The default is dark. */
  readonly background?: Background | undefined;
};

export type Background = 'dark' | 'light' | 'unknown';
