import { rememberRecent } from '../basics/get-or-create.ts';
import { worstFirst } from '../basics/severity.ts';
import { toList } from '../basics/to-list.ts';
import type { Thresholds } from '../metrics/thresholds.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Finding, UnmeasuredCheck } from '../view/finding.ts';
import { type CheckContext, type ChecksContext, ofCluster, ofMember, usualUnmeasured } from './check.ts';
import { checksWith, isToldBetter } from './own-limits.ts';

/** The checks that are switched on, with their bounds. The rows have one shape, which makes the loop over them faster. */
const planFor = rememberRecent((thresholds: Thresholds | undefined) =>
  checksWith(thresholds?.metrics).flatMap((check) => {
    const { id, levels, ofMember, evaluate, unmeasured = usualUnmeasured(check) } = check;
    const changed = thresholds?.checks?.[id];
    return changed === false ? [] : { id, ofMember, evaluate, unmeasured, bounds: { ...levels, ...changed } };
  }),
);

/** Runs all checks that are switched on. Returns the findings, worst first, and what cannot be measured now. */
export function evaluateChecks(facts: Facts, context: ChecksContext, thresholds: Thresholds | undefined) {
  const findings: Finding[] = [];
  const unmeasured: UnmeasuredCheck[] = [];
  const { moment, levelsOf, alerts, etcdctl, localId } = context;
  for (const check of planFor(thresholds)) {
    const { id, bounds } = check;
    const own: CheckContext = { moment, levelsOf, alerts, etcdctl, localId, bounds };
    if (check.ofMember)
      for (const member of facts.members) {
        const one = check.ofMember(member, own, facts);
        if (one) findings.push({ check: id, ...ofMember(member), ...one });
      }
    if (check.evaluate)
      for (const one of toList(check.evaluate(facts, own))) findings.push({ check: id, ...ofCluster, ...one });
    for (const one of toList(check.unmeasured(facts, own))) unmeasured.push({ check: id, ...one });
  }
  return { findings: worstFirst(findings.filter((one) => !isToldBetter(one, findings))), unmeasured };
}
