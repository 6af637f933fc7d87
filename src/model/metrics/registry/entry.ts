import type { Unit } from '../../../util/format.ts';
import type { CheckId } from '../../core/check-id.ts';
import type { DiagnosticId } from '../../core/diagnostic.ts';
import type { RunbookSection } from '../../core/runbook.ts';
import type { Severity } from '../../core/severity.ts';
import type { AcuteGroup, CheckTag, ClientImpact, ProblemTraits } from '../../core/traits.ts';
import type { MetricQuery } from '../query.ts';

/** The definition of a metric, shared by the parser, the screen, the checks, /metrics and the docs. */
export type MetricEntry = {
  readonly title: string;
  readonly shortTitle?: string | undefined;
  readonly unit: Unit;
  readonly query: MetricQuery;
  readonly column?: Column | undefined;
  readonly levels?: Levels | undefined;
  /** Low values are bad, so configured thresholds are minimums. Entries with `levels` set `levels.below` instead. */
  readonly below?: true | undefined;
  /** The check that turns a breached level into a finding. Its id must be listed in src/model/core/check-id.ts. */
  readonly check?: LevelCheck | undefined;
  /** A separately implemented check that uses these levels. */
  readonly checkedBy?: CheckId | undefined;
  /** The first etcd release that exposes it, if not 3.4.0. */
  readonly sinceVersion?: string | undefined;
  /** The option that etcd needs to expose it, if it does not by default. */
  readonly requiredOption?: string | undefined;
  /** The value depends on a member's role or age, so a difference between members means nothing. */
  readonly isIncomparable?: true | undefined;
  /**
   * The default thresholds apply only to what is unusual for the member. For a `disk`, that judgment decides the level.
   * For a `symptom` of slow disks, it can only rule out a warning.
   */
  readonly latency?: 'disk' | 'symptom' | undefined;
  readonly leak?: LeakRule | undefined;
  readonly help: string;
};

/** A column of the member table. A narrow terminal drops the columns with the lowest `weight` first. */
type Column = {
  readonly header: string;
  readonly width: number;
  readonly weight: number;
  /** Overrides the default format of the unit. */
  readonly format?: 'perHour' | 'duration' | 'withUnit' | undefined;
};

/** The thresholds of a metric, in its unit. They are maximums, or minimums with `below`. */
export type Levels = {
  readonly warning?: number | undefined;
  readonly critical?: number | undefined;
  readonly below?: boolean | undefined;
  /** The events in the window (for quantiles, the slow observations) that a breach needs. */
  readonly minEvents?: number | undefined;
};

export type LevelCheck = CheckTraits & {
  readonly id: CheckId;
  /** One sentence of advice. */
  readonly remedy: string;
  /** Where the thresholds come from. */
  readonly source: string;
};

/** How the findings of a check are ranked, inhibited and turned into alerts. */
export type CheckTraits = ProblemTraits & {
  /** The summary of its Prometheus alert, which knows only the check and its subject. */
  readonly alertText?: string | undefined;
  /** The advice in that alert, if the check has no general remedy. */
  readonly alertRemedy?: string | undefined;
  /** The section of docs/runbooks.md that its alerts link to. */
  readonly runbook: RunbookSection;
  /** Overrides the alert group that the runbook section implies. */
  readonly alertGroup?: AcuteGroup | undefined;
  /** The finding counts past events, or rests on rare probes, so it can appear or last when its fault is over. */
  readonly outlastsFault?: true | undefined;
  readonly tags?: readonly CheckTag[] | undefined;
  /** The impact on clients. */
  readonly effect?: string | undefined;
  /** Set if a finding is evidence that clients are affected. It decides the color of the cluster's state. */
  readonly clientImpact?:
    | ClientImpact
    | ((finding: { readonly value?: number | undefined; readonly subject: string }) => ClientImpact | undefined)
    | undefined;
  /**
   * Up to this severity, the finding is a condition that lasts for days. It never displaces a maintenance, or an
   * equally severe problem that is happening now.
   */
  readonly standingUpTo?: Severity | undefined;
  /** How long the finding must last before it becomes an alert. Defaults to 0. */
  readonly forSeconds?: number | undefined;
  /** How long the finding must be gone before the alert resolves. Defaults to 0, or to 10 for a metric threshold. */
  readonly clearSeconds?: number | undefined;
};

/** When steady growth of a gauge is reported. */
export type LeakRule = {
  /** Less growth is harmless. */
  readonly minGrowth: number;
  /** Normal load can make the gauge grow for this long. */
  readonly minSeconds?: number;
  readonly likelyCause: string;
  readonly remedy: string;
  readonly diagnostic: DiagnosticId;
};
