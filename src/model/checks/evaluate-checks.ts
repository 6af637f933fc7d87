import { rememberRecent } from '../basics/get-or-create.ts';
import { worstFirst } from '../basics/severity.ts';
import { toList } from '../basics/to-list.ts';
import type { Thresholds } from '../metrics/thresholds.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Finding, UnmeasuredCheck } from '../view/finding.ts';
import { type CheckContext, type ChecksContext, ofCluster, ofMember, usualUnmeasured } from './check.ts';
import { checksWith, isToldBetter } from './own-limits.ts';

/** The enabled checks with their thresholds. All entries have the same shape, which keeps the loop monomorphic. */
const listEnabledChecks = rememberRecent((thresholds: Thresholds | undefined) =>
  checksWith(thresholds?.metrics).flatMap((check) => {
    const { id, levels, ofMember: evaluateMember, evaluate, unmeasured = usualUnmeasured(check) } = check;
    const override = thresholds?.checks?.[id];
    return override === false ? [] : { id, evaluateMember, evaluate, unmeasured, bounds: { ...levels, ...override } };
  }),
);

/** Runs all enabled checks. The findings are sorted worst first. */
export function evaluateChecks(facts: Facts, shared: ChecksContext, thresholds: Thresholds | undefined) {
  const findings: Finding[] = [];
  const unmeasured: UnmeasuredCheck[] = [];
  const { moment, levelsOf, alerts, etcdctl, localId } = shared;
  for (const check of listEnabledChecks(thresholds)) {
    const { id, bounds } = check;
    const context: CheckContext = { moment, levelsOf, alerts, etcdctl, localId, bounds };
    if (check.evaluateMember)
      for (const member of facts.members) {
        const finding = check.evaluateMember(member, context, facts);
        if (finding) findings.push({ check: id, ...ofMember(member), ...finding });
      }
    if (check.evaluate)
      for (const finding of toList(check.evaluate(facts, context)))
        findings.push({ check: id, ...ofCluster, ...finding });
    for (const subject of toList(check.unmeasured(facts, context))) unmeasured.push({ check: id, ...subject });
  }
  return { findings: worstFirst(findings.filter((finding) => !isToldBetter(finding, findings))), unmeasured };
}
