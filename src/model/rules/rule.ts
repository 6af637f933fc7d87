import type { CheckId } from '../basics/check-id.ts';
import type { Unit } from '../basics/format.ts';
import type { RuleSetId } from '../basics/rules-option.ts';
import { remedies } from '../checks/check.ts';
import { type MetricEntry, metricIds, registry } from '../metrics/registry.ts';
import type { Expression } from './expression.ts';

/** One alerting rule of a rule set. */
export type Rule = {
  readonly alert: string;
  /** The check that reports the same fault. */
  readonly check: CheckId;
  /** The severity as the rule set calls it. */
  readonly severity: 'warning' | 'critical' | 'high';
  readonly forSeconds: number;
  readonly when: Expression;
  /** What the value of the expression is, where it is not the check's metric, and its unit, where that is not a count. */
  readonly valueText?: string | undefined;
  readonly unit?: Unit | undefined;
  /** Where that of the check does not fit. */
  readonly remedy?: string | undefined;
};

/** A rule set; `id` is its name on the command line. */
export type RuleSet = {
  readonly id: RuleSetId;
  readonly title: string;
  readonly rules: readonly Rule[];
};

/** Remedies for rules. The last three replace those of the check, which names members or durations that a rule does not know. */
const ruleRemedies: Readonly<Partial<Record<CheckId, string>>> = {
  ...remedies,
  'no-leader': 'If it lasts longer than an election, check the peer network and the voters that are down.',
  'peer-disconnected': 'Check the peer port between the members in both directions.',
  // For the rule of Platform9 on failed backup jobs.
  'metrics-unavailable': 'Check the log of the job.',
};

/** What to do about a rule that reports the same fault as `check`. */
export const remedyFor = (check: CheckId): string =>
  ruleRemedies[check] ?? metricOf(check)?.check?.remedy ?? 'Check the members that it names.';

export const remedyOf = ({ remedy, check }: Rule): string => remedy ?? remedyFor(check);

/** What the value of a rule is, and its unit. */
export function titleAndUnitOf({ check, valueText, unit }: Rule): { readonly title: string; readonly unit: Unit } {
  const metric = valueText === undefined ? metricOf(check) : undefined;
  return { title: valueText ?? metric?.title ?? check, unit: unit ?? metric?.unit ?? 'count' };
}

function metricOf(check: CheckId): MetricEntry | undefined {
  const metric = metricIds.find((id) => registry[id].check?.id === check);
  return metric && registry[metric];
}
