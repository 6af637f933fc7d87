import { formatDuration } from '../basics/format.ts';
import { worstFirst } from '../basics/severity.ts';
import type { Moment } from '../history/moment.ts';
import type { Thresholds } from '../metrics/thresholds.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Finding, UnmeasuredCheck } from '../view/finding.ts';
import { endedOutage } from '../view/outage.ts';
import { type CheckContext, type ChecksContext, ofCluster, ofMember, usualUnmeasured } from './check.ts';
import { checksWith, isToldBetter, namingOwnLimit } from './own-limits.ts';
import { followsFromReboot } from './planned-reboot.ts';

/** What all checks say that are not switched off: the findings, worst first, and what cannot be measured now. */
export function evaluateChecks(facts: Facts, context: ChecksContext, thresholds: Thresholds | undefined) {
  const findings: Finding[] = [];
  const unmeasured: UnmeasuredCheck[] = [];
  for (const check of checksWith(thresholds?.metrics)) {
    const { id, levels } = check;
    const changed = thresholds?.checks?.[id];
    if (changed === false) continue;
    const own: CheckContext = { ...context, bounds: { ...levels, ...changed } };
    for (const member of check.ofMember ? facts.members : []) {
      const one = check.ofMember?.(member, own, facts);
      if (one) findings.push({ check: id, ...ofMember(member), ...one });
    }
    for (const one of [check.evaluate?.(facts, own) ?? []].flat()) findings.push({ check: id, ...ofCluster, ...one });
    for (const one of [(check.unmeasured ?? usualUnmeasured(check))(facts, own)].flat())
      unmeasured.push({ check: id, ...one });
  }
  const told = findings.filter((one) => !isToldBetter(one, findings));
  const lowered = worstFirst(told).map(
    (finding): Finding =>
      followsFromReboot(finding, findings, facts)
        ? { ...finding, severity: 'info' }
        : loweredAfterOutage(context.moment, finding),
  );
  return { findings: worstFirst(lowered).map((finding) => namingOwnLimit(finding, thresholds)), unmeasured };
}

/** A finding that is only left over from an outage that has ended becomes information and says so. */
function loweredAfterOutage(moment: Moment, finding: Finding): Finding {
  if (finding.severity === 'info') return finding;
  const outage = endedOutage(moment, finding.check, finding.subject);
  if (outage === undefined) return finding;
  const text = `${finding.text}; ${outage.was} until ${formatDuration(outage.seconds)} ago`;
  return { ...finding, severity: 'info', text };
}
