import { checkById } from '../checks/own-limits.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Alert, Finding } from '../view/finding.ts';

/** A page of metrics that comes late is missing in a sample or two. */
const heldSeconds = 10;

/**
 * What was found a moment ago and cannot be measured now, as the member answers and its metrics do not: it is not over. Of a member that does not answer, that
 * is what is said.
 */
export function heldFindings(facts: Facts, findings: readonly Finding[], alerts: readonly Alert[]): readonly Finding[] {
  return alerts.flatMap(({ check, subject, finding, foundAt = 0, goneAt, clearedAt }) => {
    if (clearedAt !== undefined || goneAt !== undefined || finding.severity === 'info') return [];
    if (facts.at - foundAt > heldSeconds * 1000) return [];
    if (findings.some((one) => one.check === check && one.subject === subject)) return [];
    const member = facts.members.find(({ id }) => id === subject);
    if (member?.access !== 'api-only') return [];
    return checkById(check)?.unknown?.(facts, member) ? { ...finding, isHeld: true } : [];
  });
}
