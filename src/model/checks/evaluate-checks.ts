import { worstFirst } from '../basics/severity.ts';
import { toList } from '../basics/to-list.ts';
import type { Thresholds } from '../metrics/thresholds.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Finding, UnmeasuredCheck } from '../view/finding.ts';
import { type CheckContext, type ChecksContext, ofCluster, ofMember, usualUnmeasured } from './check.ts';
import { checksWith, isToldBetter } from './own-limits.ts';

/** What all checks say that are not switched off: the findings, worst first, and what cannot be measured now. */
export function evaluateChecks(facts: Facts, context: ChecksContext, thresholds: Thresholds | undefined) {
  const findings: Finding[] = [];
  const unmeasured: UnmeasuredCheck[] = [];
  const withoutBounds = { ...context, bounds: {} };
  for (const check of checksWith(thresholds?.metrics)) {
    const { id, levels } = check;
    const changed = thresholds?.checks?.[id];
    if (changed === false) continue;
    const own: CheckContext = levels || changed ? { ...context, bounds: { ...levels, ...changed } } : withoutBounds;
    for (const member of check.ofMember ? facts.members : []) {
      const one = check.ofMember?.(member, own, facts);
      if (one) findings.push({ check: id, ...ofMember(member), ...one });
    }
    for (const one of toList(check.evaluate?.(facts, own) ?? [])) findings.push({ check: id, ...ofCluster, ...one });
    for (const one of toList((check.unmeasured ?? usualUnmeasured(check))(facts, own)))
      unmeasured.push({ check: id, ...one });
  }
  return { findings: worstFirst(findings.filter((one) => !isToldBetter(one, findings))), unmeasured };
}
