import type { Trend, TrendRequest } from '../model/metrics/trends.ts';
import type { Diagnosis } from '../model/summary/diagnosis.ts';
import type { AnyChart } from '../model/view/cause.ts';
import type { ClusterView } from '../model/view/view.ts';
import type { PrintableText } from '../text/clean.ts';
import type { PaneId, UiState } from './state.ts';

/** What every pane is given: the view, what it amounts to, a way to ask for trends, the state of the screen, and its exact room in cells. */
export type PaneProps = {
  readonly view: ClusterView;
  readonly diagnosis: Diagnosis;
  readonly trend: (request: TrendRequest) => Trend;
  readonly state: UiState;
  readonly columns: number;
  readonly rows: number;
  readonly look: Look;
  /** Wall ms now (of the recording in a replay), for ages and durations. */
  readonly now: number;
  /** What the places for charts show, the first place first. */
  readonly charts: readonly AnyChart[];
  /** Whether a chart has the names of its marks: the big one has, the others only their ticks. */
  readonly namesMarks?: boolean | undefined;
  /** Whether actions on the cluster are allowed: then steps that etcdoc can do itself say by which key. */
  readonly acts?: boolean | undefined;
  /** Told by what scrolls which row it really begins with: the state may ask for more than there is. */
  readonly scrolledTo?: ((where: PaneId | 'overlay', first: number) => void) | undefined;
};

/** ★ A pane is a name, a digit that focuses it, and a function that fills exactly `rows` x `columns`. */
export type Pane = {
  readonly id: PaneId;
  readonly digit: string;
  readonly title: string;
  readonly lines: (props: PaneProps) => readonly Line[];
};

/** Shades of a chart, the darkest first. */
export type Shade = 0 | 1 | 2 | 3 | 4;

/** What a piece of text means; the theme alone says how that looks. */
export type Tone =
  | 'plain'
  | 'bold'
  /** Labels and what is over. */
  | 'dim'
  /** Scales, clock times and threshold lines. */
  | 'faint'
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
  | 'badge-warning'
  | 'badge-critical'
  | 'badge-unknown'
  | 'badge-planned'
  /** In charts: what is well, and members that are only there to compare with. */
  | 'calm'
  | 'others'
  /** A database that is more than half full. */
  | 'filling'
  | `reads-${Shade}`
  | `writes-${Shade}`
  | `member-${Place}`;

/** Members have so many colours; after the last one the first comes again. */
export const places = [0, 1, 2, 3, 4, 5, 6] as const;
type Place = (typeof places)[number];

/** The colour of a member in charts and among the leaders, by its place in the view. */
export const memberTone = (place: number): Tone => `member-${places[place % places.length] ?? 0}`;

/** A run of cells of one tone. */
export type Span = { readonly text: PrintableText; readonly tone: Tone };

/** One row of the screen, exactly as wide as its pane. */
export type Line = readonly Span[];

/** How the terminal at hand can be drawn on; decided once at start from locale, TERM, NO_COLOR and flags. */
export type Look = {
  readonly glyphs: 'ascii' | 'block' | 'braille';
  /** none: no SGR colour at all (bold and inverse stay); 16: the palette the user chose for the terminal; 256: colours by number. */
  readonly colors: 'none' | '16' | '256';
};
