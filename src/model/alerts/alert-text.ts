import { findCauseDefinition, isRestatedBy } from '../causes/causes.ts';
import { customThresholdRemedy, findCheck } from '../checks/custom-thresholds.ts';
import { type CheckId, isThresholdId } from '../core/check-id.ts';
import { formatStep } from '../core/step.ts';
import { getDefaultRuleRemedy } from '../rules/rule.ts';
import type { Cause, Confidence } from '../view/cause.ts';
import type { AlertNotification } from './notification.ts';

// These texts appear on pages that need no token. They consist of fixed wording and the names of members, because a
// headline or a step can quote keys, writers, files and log lines.

export function describeCheckAlert(id: CheckId): { readonly problem: string; readonly step: string } {
  if (isThresholdId(id)) return { problem: 'a metric crossed your threshold', step: customThresholdRemedy };
  const { alertText, alertRemedy, title = id } = findCheck(id) ?? {};
  return {
    problem: alertText ?? `${title} has crossed its threshold`,
    step: alertRemedy ?? getDefaultRuleRemedy(id) ?? 'Run etcdoc check.',
  };
}

/** Returns the symptom with its cause, and the first step. */
export function describePublicAlert(notification: AlertNotification): { summary: string; step: string } {
  const { alert, cause, isFindingGone } = notification;
  const { problem, step } = describeCheckAlert(alert.check);
  const symptom = `${alert.subjectName}: ${isFindingGone ? 'was: ' : ''}${problem}.`;
  if (cause === undefined) return { summary: symptom, step };
  const definition = findCauseDefinition(cause);
  const ownStep = cause.publicText?.step ?? definition?.alertRemedy;
  const isRestated = ownStep === undefined && !definition?.isInferred && isRestatedBy(cause, alert.check);
  return {
    summary: isRestated ? symptom : `${symptom} ${formatCauseSentence(cause)}`,
    step: formatStep(ownStep ?? describeCheckAlert(cause.because[0] ?? alert.check).step),
  };
}

const causeLabels: Readonly<Record<Confidence, string>> = {
  high: 'Cause',
  medium: 'Likely cause',
  low: 'Possible cause',
};

function formatCauseSentence(cause: Cause): string {
  const title = cause.publicText?.title ?? cause.title ?? findCauseDefinition(cause)?.title ?? cause.cause;
  return `${causeLabels[cause.confidence]}: ${title}${cause.subject === 'cluster' ? '' : ` (${cause.subjectName})`}.`;
}
