import type { CheckId } from '../core/check-id.ts';
import { trimPeriod } from '../core/message.ts';
import { compareSeverity, type Severity } from '../core/severity.ts';
import type { Step } from '../core/step.ts';
import type { ChartId } from '../core/traits.ts';
import type { AnyMetricId } from '../metrics/custom-metrics.ts';
import type { Finding } from './finding.ts';

/** External tools depend on these ids, so they never change. */
export const causeIds = [
  'slow-disk',
  'slow-network',
  'partition',
  'member-down',
  'member-hung',
  'member-flapping',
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
  'node-without-member',
  'peer-name-unresolved',
] as const;

export type CauseId = (typeof causeIds)[number];

/** Ids from earlier releases, which users' rules, dashboards and scripts can still refer to. */
export const legacyCauseIds: Readonly<Partial<Record<CauseId, string>>> = { restart: 'planned-restart' };

/** Every cause id that appears in output, current or former. */
export const allCauseIds: readonly string[] = [...causeIds, ...Object.values(legacyCauseIds)];

export type Confidence = 'high' | 'medium' | 'low';

/** A predefined chart, or a line chart of any metric. */
export type AnyChart = ChartId | AnyMetricId;

/** A conclusion from several findings and readings. */
export type Cause = {
  readonly cause: CauseId;
  readonly severity: Severity;
  /** The severity for ranking. It exceeds `severity` while the main finding is worse, as in a suspected restart. */
  readonly effectiveSeverity?: Severity | undefined;
  /** The daemon waits before it sends the alerts that this cause explains. */
  readonly isInGracePeriod?: boolean | undefined;
  /** Member id, or 'cluster'. */
  readonly subject: string;
  readonly subjectName: string;
  readonly confidence: Confidence;
  /** One sentence that names the member: "cp-3 has a slow disk." */
  readonly headline: string;
  /** The headline without its details, for narrow screens. */
  readonly brief?: string | undefined;
  /** Says what still works and what is at risk. Undefined if the cluster state makes that clear. */
  readonly effect?: string | undefined;
  /** Whether the evidence shows that clients are affected now, beyond what its findings show. */
  readonly affectsClients?: boolean | undefined;
  /** The reasons in short sentences, the strongest first. */
  readonly why: readonly string[];
  /** The immediate steps, in order. */
  readonly do: readonly Step[];
  /** The command that exports the variables that short commands need. Undefined if unnecessary. */
  readonly exports?: string | undefined;
  /** A tempting mistake to warn against: "drain or restart cp-1". */
  readonly dont?: string | undefined;
  readonly chart: ChartId;
  /** The checks whose findings support this cause. Empty if it rests on readings alone. */
  readonly because: readonly CheckId[];
  /** The supporting findings and their consequences. */
  readonly explains: readonly Finding[];
  /** The full reasons, with values and times. Never empty. */
  readonly evidence: readonly string[];
  /** Which other cause was ruled out, and why. */
  readonly against?: string | undefined;
  /** All possible steps, the safe ones first. */
  readonly next: readonly Step[];
  /** When the cause first became visible, in epoch ms. */
  readonly since?: number | undefined;
};

export const formatCause = ({ headline, effect }: Cause): string =>
  trimPeriod([headline, effect].filter(Boolean).join(' '));

/** Whether a cause of at least equal severity explains the finding, which then need not be listed separately. */
export function isExplained(finding: Finding, causes: readonly Cause[]): boolean {
  return causes.some(
    ({ explains, severity }) => explains.includes(finding) && compareSeverity(severity, finding.severity) <= 0,
  );
}
