import type { CheckId } from '../basics/check-id.ts';
import type { RuleSetId, RulesOption } from '../basics/rules-option.ts';
import { checksWith } from '../checks/own-limits.ts';
import type { Thresholds } from '../metrics/thresholds.ts';
import { legacyRules } from './legacy.ts';
import { mixinRules } from './mixin.ts';
import { platform9Rules } from './platform9.ts';
import type { RuleSet } from './rule.ts';

/** ★ The rule sets that can replace the checks (--rules). */
export const ruleSets: readonly RuleSet[] = [
  { id: 'mixin', title: 'etcd mixin', rules: mixinRules },
  { id: 'platform9', title: 'Platform9', rules: platform9Rules },
  { id: 'legacy', title: 'Go etcdoc', rules: legacyRules },
];

export const ruleSetOf = (id: RuleSetId): RuleSet => {
  const found = ruleSets.find((set) => set.id === id);
  if (!found) throw new Error(`no rule set ${id}`);
  return found;
};

/** The checks that do not run, and why: switched off, or not part of the chosen rule set. */
export function checksOff(thresholds: Thresholds | undefined, rules: RulesOption): ReadonlyMap<CheckId, string> {
  const all = checksWith(thresholds?.metrics).map(({ id }) => id);
  const asked = rules === 'etcdoc' ? all : ruleSetOf(rules).rules.map(({ check }) => check);
  const off = new Map<CheckId, string>();
  for (const id of all) {
    if (!asked.includes(id)) off.set(id, `the rule set ${rules} has no such rule`);
    else if (thresholds?.checks?.[id] === false) off.set(id, 'disabled in the config file');
  }
  return off;
}
