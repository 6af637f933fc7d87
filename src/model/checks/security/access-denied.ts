import { joinLabels } from '../../../util/format.ts';
import { areAlarmsHidden, isFullyDenied, isStatusDenied } from '../../sample/access.ts';
import { explainDenial, formatDenial, listAuthErrors } from '../../sample/connection-errors.ts';
import type { Facts } from '../../view/facts.ts';
import type { Check, CheckFinding } from '../check.ts';

export const accessDeniedCheck: Check = {
  id: 'access-denied',
  title: 'access denied',
  alertText: 'etcd rejects the credentials of etcdoc',
  alertRemedy: "Check the daemon's user, password and client certificate.",
  runbook: 'etcdoc-cannot-see-the-cluster',
  states: ['denied'],
  inputs: 'authentication errors from etcd',
  // Any change to users or roles invalidates our token until we authenticate again.
  forSeconds: 10,
  evaluate: (facts) => {
    const [error] = listAuthErrors(facts);
    if (error === undefined) return [];
    const { reason, remedy } = explainDenial(error);
    const { severity, text } = describeUnmeasured(facts);
    const denial = formatDenial(reason);
    return {
      severity,
      text: `${denial}: ${text}`,
      shorter: [denial],
      evidence: [error.text],
      remedy,
      source: error.text,
    };
  },
  unmeasured: () => [],
  formatCleared: () => 'etcd allows Status again',
};

function describeUnmeasured({ members }: Facts): Pick<CheckFinding, 'severity' | 'text'> {
  const statusDenied = members.filter(({ sample }) => isStatusDenied(sample));
  const fullyDenied = members.filter(({ sample }) => isFullyDenied(sample));
  if (fullyDenied.length === members.length) return { severity: 'warning', text: 'nothing was measured' };
  if (fullyDenied.length > 0) return { severity: 'warning', text: `${joinLabels(fullyDenied)} not measured` };
  if (areAlarmsHidden(members.map(({ sample }) => sample)))
    return { severity: 'warning', text: 'alarms, term and revision not measured' };
  return { severity: 'info', text: `Status of ${joinLabels(statusDenied)} not measured` };
}
