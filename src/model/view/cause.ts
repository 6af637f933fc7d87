import type { CheckId } from '../basics/check-id.ts';
import { trimPeriod } from '../basics/message.ts';
import { compareSeverity, type Severity } from '../basics/severity.ts';
import type { Step } from '../basics/step.ts';
import type { ChartId } from '../basics/traits.ts';
import type { AnyMetricId } from '../metrics/own-metrics.ts';
import type { Finding } from './finding.ts';

/** ★ The ids of the causes. Other tools depend on them, so they never change. */
export const causeIds = [
  'slow-disk',
  'slow-network',
  'partition',
  'member-down',
  'member-hung',
  'no-answer',
  'quorum-lost',
  'leader-flapping',
  'quota-exhausted',
  'quota-soon',
  'fragmentation',
  'no-compaction',
  'runaway-writer',
  'overload',
  'entries-not-stored',
  'learner-stalled',
  'clock-drift',
  'certificate',
  'upgrade-in-progress',
  'downgrade-in-progress',
  'cluster-mismatch',
  'restart',
  'write-burst',
  'read-burst',
  'clients-gone',
  'data-differs',
  'planned-reboot',
  'nodes-cordoned',
  'busy-host',
  'address-unknown',
  'member-starting',
  'peer-certificate',
  'restart-risk',
  'requests-refused',
  'lease-leak',
  'timeouts-differ',
  'learner-not-promoted',
  'never-started',
  'endpoints-unlisted',
  'proxy-set',
  'defragmentation',
  'snapshot-failing',
  'not-catching-up',
  'quota-differs',
  'expensive-calls',
  'resource-leak',
  'recent-stall',
  'earlier-stall',
  'went-back',
  'same-name',
] as const;

export type CauseId = (typeof causeIds)[number];

/** ★ Names that causes had in earlier releases. Rules, panels and scripts may still look for them. */
export const formerCauseNames: Readonly<Partial<Record<CauseId, string>>> = { restart: 'planned-restart' };

/** Every name that a cause has in what others read. */
export const causeNames: readonly string[] = [...causeIds, ...Object.values(formerCauseNames)];

export type Confidence = 'high' | 'medium' | 'low';

/** One of these charts, or the lines of any metric. */
export type AnyChart = ChartId | AnyMetricId;

/** A conclusion from several findings and readings. */
export type Cause = {
  readonly cause: CauseId;
  readonly severity: Severity;
  /** The severity by which it ranks. It exceeds `severity` while the main finding is worse, as during a possible restart. */
  readonly effectiveSeverity?: Severity | undefined;
  /** The daemon waits before it sends the alerts that this cause explains. */
  readonly isInGracePeriod?: boolean | undefined;
  /** Member id, or 'cluster'. */
  readonly subject: string;
  readonly subjectName: string;
  readonly confidence: Confidence;
  /** What a person has to know first, in one sentence that names the member: "cp-3 has a slow disk." */
  readonly headline: string;
  /** The headline without its details, for narrow screens. */
  readonly brief?: string | undefined;
  /** What still works and what is at risk; undefined where the state of the cluster says it all. */
  readonly effect?: string | undefined;
  /** The reasons in short sentences, the strongest first. */
  readonly why: readonly string[];
  /** What to do now, in order. */
  readonly do: readonly Step[];
  /** The command that gives a shell the exports for the short commands; undefined when no step has one, or the shell has them. */
  readonly exports?: string | undefined;
  /** The mistake that suggests itself: "drain or restart cp-1". */
  readonly dont?: string | undefined;
  /** The chart that shows it best. */
  readonly chart: ChartId;
  /** The checks whose findings support it; empty when readings alone do. */
  readonly because: readonly CheckId[];
  /** The findings that it explains: those that support it, and their consequences. */
  readonly explains: readonly Finding[];
  /** All reasons, with the numbers and times that support it; never empty. */
  readonly evidence: readonly string[];
  /** Which other cause was ruled out, and why. */
  readonly against?: string | undefined;
  /** All that can be done, in order, the safe things first. */
  readonly next: readonly Step[];
  /** Since when it can be seen, wall ms. */
  readonly since?: number | undefined;
};

/** A cause in a few sentences, without the last full stop: what it is, and what still works. */
export const causeText = ({ headline, effect }: Cause): string =>
  trimPeriod([headline, effect].filter(Boolean).join(' '));

/** Whether a cause explains the finding and is at least as severe, so that the finding need not be listed on its own. */
export function isExplained(finding: Finding, causes: readonly Cause[]): boolean {
  return causes.some(
    ({ explains, severity }) => explains.includes(finding) && compareSeverity(severity, finding.severity) <= 0,
  );
}
