import type { Unit } from '../../util/format.ts';
import { sharedRemedies } from '../checks/check.ts';
import type { CheckId } from '../core/check-id.ts';
import type { RuleSetId } from '../core/option-values.ts';
import type { RunbookSection } from '../core/runbook.ts';
import type { MetricEntry } from '../metrics/registry/entry.ts';
import { metricIds, metricRegistry } from '../metrics/registry.ts';
import type { Expression } from './expression.ts';

export type Rule = {
  readonly alert: string;
  /** The check that reports the same problem. */
  readonly check: CheckId;
  /** The severity label in the original rule. */
  readonly severity: 'warning' | 'critical' | 'high';
  readonly forSeconds: number;
  readonly expr: Expression;
  /** Names the expression's value if it differs from the check's metric. `unit` then defaults to a count. */
  readonly valueText?: string | undefined;
  readonly unit?: Unit | undefined;
  /** Overrides the remedy of the check. */
  readonly remedy?: string | undefined;
  /** Overrides the runbook section of the check in the Prometheus rule. */
  readonly runbook?: RunbookSection | undefined;
};

export type RuleSet = { readonly id: RuleSetId; readonly title: string; readonly rules: readonly Rule[] };

/** The overrides replace remedies that name members or durations, which a rule does not know. */
const ruleRemedies: Readonly<Partial<Record<CheckId, string>>> = {
  ...sharedRemedies,
  'no-leader': 'If it lasts longer than an election, check the peer network and the voters that are down.',
  'peer-disconnected': 'Check the peer port between the members in both directions.',
  // For Platform9's rule on failed backup jobs.
  'metrics-unavailable': 'Check the log of the job.',
};

export const getDefaultRuleRemedy = (check: CheckId): string | undefined =>
  ruleRemedies[check] ?? findMetric(check)?.check?.remedy;

export const getRuleRemedy = ({ remedy, check }: Rule): string =>
  remedy ?? getDefaultRuleRemedy(check) ?? 'Run etcdoc check.';

export function describeRuleValue({ check, valueText, unit }: Rule): { readonly title: string; readonly unit: Unit } {
  const metric = valueText === undefined ? findMetric(check) : undefined;
  return { title: valueText ?? metric?.title ?? check, unit: unit ?? metric?.unit ?? 'count' };
}

function findMetric(check: CheckId): MetricEntry | undefined {
  const metric = metricIds.find((id) => metricRegistry[id].check?.id === check);
  return metric && metricRegistry[metric];
}
