import { memoizeRecent, toList } from '../../util/collections.ts';
import { sortBySeverity } from '../core/severity.ts';
import type { Thresholds } from '../metrics/thresholds.ts';
import type { Facts } from '../view/facts.ts';
import type { Finding, UnmeasuredCheck } from '../view/finding.ts';
import { clusterSubject } from '../view/finding.ts';
import { type CheckContext, getDefaultUnmeasured, type SharedCheckContext, toMemberSubject } from './check.ts';
import { isSuperseded, listChecks } from './custom-thresholds.ts';

/** The enabled checks with their thresholds. All entries have the same shape, which keeps the loop monomorphic. */
const listEnabledChecks = memoizeRecent((thresholds: Thresholds | undefined) =>
  listChecks(thresholds?.metrics).flatMap((check) => {
    const { id, levels, evaluateMember, evaluate, unmeasured = getDefaultUnmeasured(check) } = check;
    const override = thresholds?.checks?.[id];
    return override === false ? [] : { id, evaluateMember, evaluate, unmeasured, levels: { ...levels, ...override } };
  }),
);

/** Runs all enabled checks. The findings are sorted worst first. */
export function evaluateChecks(facts: Facts, shared: SharedCheckContext, thresholds: Thresholds | undefined) {
  const findings: Finding[] = [];
  const unmeasured: UnmeasuredCheck[] = [];
  const { moment, getLevels, alerts, commands, localId } = shared;
  for (const check of listEnabledChecks(thresholds)) {
    const { id } = check;
    const context: CheckContext = {
      moment,
      getLevels,
      alerts,
      commands,
      localId,
      config: thresholds,
      thresholds: check.levels,
    };
    if (check.evaluateMember)
      for (const member of facts.members) {
        const finding = check.evaluateMember(member, context, facts);
        if (finding) findings.push({ check: id, ...toMemberSubject(member), ...finding });
      }
    if (check.evaluate)
      for (const finding of toList(check.evaluate(facts, context)))
        findings.push({ check: id, ...clusterSubject, ...finding });
    for (const subject of toList(check.unmeasured(facts, context))) unmeasured.push({ check: id, ...subject });
  }
  return { findings: sortBySeverity(findings.filter((finding) => !isSuperseded(finding, findings))), unmeasured };
}
