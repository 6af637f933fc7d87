import { worseSeverity, worstFirst } from '../basics/severity.ts';
import { timings } from '../basics/timings.ts';
import type { CheckTag } from '../basics/traits.ts';
import { checkById, namingOwnLimit } from '../checks/own-limits.ts';
import type { Thresholds } from '../metrics/thresholds.ts';
import type { Cause } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import { describeEndedOutage, waitedForElection } from '../view/outage.ts';
import { downSeconds, isRebooting, readDuringElection, rebootOf } from '../view/reboots.ts';
import type { ClusterView } from '../view/view.ts';
import type { CauseContext } from './cause-row.ts';
import { followsFromDefrag } from './defragmentation.ts';
import { evaluateCauses } from './evaluate-causes.ts';
import { describeUnexplained } from './general-evidence.ts';

type JudgeOptions = { readonly thresholds: Thresholds | undefined; readonly hasRuleSet: boolean };

/**
 * Applies the inhibit rules, finds the causes and sets every severity. All outputs read this result, and none changes it.
 * The findings of a rule set (--rules) are final, so they are not inhibited and they bound the severity of each cause.
 */
export function judgeFindings(
  context: CauseContext,
  { thresholds, hasRuleSet }: JudgeOptions,
): Pick<ClusterView, 'findings' | 'causes'> {
  const judge = (finding: Finding) => namingOwnLimit(inhibit(finding, context), thresholds);
  const findings = hasRuleSet
    ? context.findings
    : worstFirst([...context.findings.map(judge), ...holdFindings(context)]);
  const { healthy, needed } = context.view.quorum;
  const causes = evaluateCauses({ ...context, findings }).map((cause): Cause => {
    const severities = cause.explains.map(({ severity }) => severity);
    const severity = hasRuleSet ? severities.reduce(worseSeverity, 'info') : cause.severity;
    const effectiveSeverity = worseSeverity(severity, severities[0] ?? 'info');
    return { ...cause, severity, effectiveSeverity, isInGracePeriod: severity === 'info' && healthy >= needed };
  });
  const isOpen = (one: Finding) => one.severity !== 'info' && !causes.some(({ explains }) => explains.includes(one));
  return {
    findings: findings.map((one) => (isOpen(one) ? describeUnexplained(context, one) : one)),
    causes: worstFirst(causes),
  };
}

/** Returns whether the rule applies, or a reason to append to the finding. */
type InhibitRule = (finding: Finding, tags: readonly CheckTag[], context: CauseContext) => boolean | string | undefined;

/** ★ The first rule that applies lowers a finding to info. */
const inhibitRules: readonly (readonly [Finding['inhibitedBy'], InhibitRule])[] = [
  ['planned-reboot', (_, tags, { moment }) => waitedForElection(moment, tags)],
  ['planned-reboot', followsFromReboot],
  ['defragmentation', followsFromDefrag],
  ['outage-over', (one, tags, { moment }) => one.severity !== 'info' && describeEndedOutage(moment, tags, one.subject)],
];

function inhibit(finding: Finding, context: CauseContext): Finding {
  const tags = checkById(finding.check)?.tags ?? [];
  for (const [inhibitedBy, rule] of inhibitRules) {
    const reason = rule(finding, tags, context);
    if (reason)
      return {
        ...finding,
        severity: 'info',
        inhibitedBy,
        text: reason === true ? finding.text : `${finding.text}; ${reason}`,
      };
  }
  return finding;
}

function followsFromReboot(
  { check, subject, severity }: Finding,
  tags: readonly CheckTag[],
  context: CauseContext,
): boolean {
  const { view } = context;
  return view.members.some((member) => {
    if (check === 'linearizable-read' && subject === member.id && readDuringElection(view, member)) return true;
    const steps = isRebooting(context, member) ? rebootOf(view, member) : undefined;
    if (steps === undefined || check === 'planned-reboot') return false;
    if (subject === member.id || (check === 'quorum-margin' && severity !== 'critical')) return true;
    return steps.led && tags.includes('election') && downSeconds(view, steps) <= timings.failoverSeconds;
  });
}

/** A late metrics page is missing from a sample or two. */
const holdSeconds = 10;

/** Keeps the recent findings of a member that responds but has no metrics in this sample. */
function holdFindings({ view, findings, alerts }: CauseContext): readonly Finding[] {
  return alerts.flatMap(({ check, subject, finding, foundAt = 0, goneAt, clearedAt }) => {
    if (clearedAt !== undefined || goneAt !== undefined || finding.severity === 'info') return [];
    if (findings.some((one) => one.check === check && one.subject === subject)) return [];
    const member = view.members.find(({ id }) => id === subject);
    if (member?.access !== 'api-only' || view.at - foundAt > holdSeconds * 1000) return [];
    return checkById(check)?.unknown?.(view, member) ? { ...finding, isHeld: true } : [];
  });
}
