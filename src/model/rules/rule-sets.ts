import type { CheckId } from '../basics/check-id.ts';
import type { RuleSetId, RulesOption } from '../basics/rules-option.ts';
import { checksWith } from '../checks/own-limits.ts';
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

export const ruleSetOf = (id: RuleSetId): RuleSet => {
  const ruleSet = ruleSets.find((set) => set.id === id);
  if (!ruleSet) throw new Error(`no rule set ${id}`);
  return ruleSet;
};

/** Maps each check that does not run to the reason. */
export function checksOff(thresholds: Thresholds | undefined, rules: RulesOption): ReadonlyMap<CheckId, string> {
  const allIds = checksWith(thresholds?.metrics).map(({ id }) => id);
  const selected = rules === 'etcdoc' ? allIds : ruleSetOf(rules).rules.map(({ check }) => check);
  const disabled = new Map<CheckId, string>();
  for (const id of allIds) {
    if (!selected.includes(id)) disabled.set(id, `the rule set ${rules} has no such rule`);
    else if (thresholds?.checks?.[id] === false) disabled.set(id, 'disabled in the config file');
  }
  return disabled;
}
