import { listChecks } from '../checks/custom-thresholds.ts';
import type { CheckId } from '../core/check-id.ts';
import type { RuleSetId, RulesOption } from '../core/option-values.ts';
import type { Thresholds } from '../metrics/thresholds.ts';
import { legacyRules } from './legacy.ts';
import { mixinRules } from './mixin.ts';
import { platform9Rules } from './platform9.ts';
import type { RuleSet } from './rule.ts';

/** The rule sets that can replace the checks (--rules). */
export const ruleSets: readonly RuleSet[] = [
  { id: 'mixin', title: 'etcd mixin', rules: mixinRules },
  { id: 'platform9', title: 'Platform9', rules: platform9Rules },
  { id: 'legacy', title: 'Go etcdoc', rules: legacyRules },
];

export const getRuleSet = (id: RuleSetId): RuleSet => {
  const ruleSet = ruleSets.find((set) => set.id === id);
  if (!ruleSet) throw new Error(`no rule set ${id}`);
  return ruleSet;
};

/** Maps each check that does not run to the reason. */
export function listDisabledChecks(
  thresholds: Thresholds | undefined,
  rules: RulesOption,
): ReadonlyMap<CheckId, string> {
  const allIds = listChecks(thresholds?.metrics).map(({ id }) => id);
  const selected = rules === 'etcdoc' ? allIds : getRuleSet(rules).rules.map(({ check }) => check);
  const disabled = new Map<CheckId, string>();
  for (const id of allIds) {
    if (!selected.includes(id)) disabled.set(id, `the rule set ${rules} has no such rule`);
    else if (thresholds?.checks?.[id] === false) disabled.set(id, 'disabled in the config file');
  }
  return disabled;
}
