import type { CheckId } from '../../basics/check-id.ts';
import type { DiagnosticId } from '../../basics/diagnostic.ts';
import type { Unit } from '../../basics/format.ts';
import type { CheckTag, ProblemTraits } from '../../basics/traits.ts';
import type { Recipe } from '../recipe.ts';

/** A metric, with all that the parser, the screen, the checks, /metrics and the documentation need to know of it. */
export type MetricEntry = {
  readonly title: string;
  /** A shorter title, for lines with little room. */
  readonly brief?: string | undefined;
  readonly unit: Unit;
  readonly recipe: Recipe;
  readonly column?: Column | undefined;
  readonly levels?: Levels | undefined;
  /** Small values are bad, so bounds from the configuration are lower bounds. For entries without `levels`, which have a `below` of their own. */
  readonly below?: true | undefined;
  /** The check that turns a breached level into a finding. */
  readonly check?: LevelCheck | undefined;
  /** A check of another kind that uses these levels. */
  readonly judgedBy?: CheckId | undefined;
  /** The first etcd release that exposes it, if not 3.4.0. */
  readonly sinceVersion?: string | undefined;
  /** The option that etcd needs to expose it, if it does not by default. */
  readonly needs?: string | undefined;
  /** The value depends on a member's role or age, so a difference between members means nothing. */
  readonly isIncomparable?: true | undefined;
  readonly leak?: LeakRule | undefined;
  readonly help: string;
};

/** A column of the member table. When the terminal is too narrow, columns with a lower `weight` are left out first. */
type Column = {
  readonly header: string;
  readonly width: number;
  readonly weight: number;
  /** How the column shows the number, if not in the usual way of its unit. */
  readonly show?: 'perHour' | 'duration' | 'withUnit' | undefined;
};

/** The bounds of a metric, in its unit: a value above them, or below them with `below`, has that level. */
export type Levels = {
  readonly warning?: number | undefined;
  readonly critical?: number | undefined;
  readonly below?: boolean | undefined;
  /** For rates and ratios: with fewer events in the window the level is ok. For quantiles: how many observations must be beyond the bound. */
  readonly least?: number | undefined;
};

/** The finding when a value is beyond a bound. */
export type LevelCheck = CheckTraits & {
  readonly id: CheckId;
  /** What to do, one sentence. */
  readonly remedy: string;
  /** Where the bounds are from. */
  readonly source: string;
};

/** How the findings of a check are ranked, inhibited and turned into alerts. */
export type CheckTraits = ProblemTraits & {
  readonly tags?: readonly CheckTag[] | undefined;
  /** What clients notice. */
  readonly effect?: string | undefined;
  /** How long the finding must last before it is an alert; 0 unless given. */
  readonly forSeconds?: number | undefined;
  /** Whether the daemon reports a warning only after it has lasted longer than the window, which a few slow observations can keep bad. */
  readonly outlastsWindow?: boolean | undefined;
  /** How long the finding must be gone before the alert ends; 0 unless given, ten seconds for the level of a metric. */
  readonly clearSeconds?: number | undefined;
};

/** When steady growth of a gauge is reported. */
export type LeakRule = {
  /** Less growth is harmless. */
  readonly minGrowth: number;
  /** Normal load can make the gauge grow for this long. */
  readonly minSeconds?: number;
  /** The usual reason. */
  readonly suspect: string;
  readonly remedy: string;
  readonly diagnostic: DiagnosticId;
};
