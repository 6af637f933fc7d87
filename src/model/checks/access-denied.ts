import { namesOf } from '../basics/format.ts';
import { hidesAlarms, refusesAll, refusesStatus } from '../sample/access.ts';
import { refusalOf, refusedErrors, refusedText } from '../sample/refusal.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Check, CheckFinding } from './check.ts';

export const accessDeniedCheck: Check = {
  id: 'access-denied',
  title: 'access denied',
  states: ['denied'],
  reads: 'authentication errors from etcd',
  // Any change to users or roles invalidates our token until we authenticate again.
  forSeconds: 10,
  evaluate: (facts) => {
    const [error] = refusedErrors(facts);
    if (error === undefined) return [];
    const { why, remedy } = refusalOf(error);
    const { severity, text } = describeUnmeasured(facts);
    return { severity, text: `${refusedText(why)}: ${text}`, shorter: [refusedText(why)], remedy, source: error.text };
  },
  unmeasured: () => [],
  cleared: () => 'etcd allows Status again',
};

function describeUnmeasured({ members }: Facts): Pick<CheckFinding, 'severity' | 'text'> {
  const refusing = members.filter(({ sample }) => refusesStatus(sample));
  const hidden = members.filter(({ sample }) => refusesAll(sample));
  if (hidden.length === members.length) return { severity: 'warning', text: 'not measured' };
  if (hidden.length > 0) return { severity: 'warning', text: `${namesOf(hidden)} not measured` };
  if (hidesAlarms(members.map(({ sample }) => sample)))
    return { severity: 'warning', text: 'alarms, term and revision not measured' };
  return { severity: 'info', text: `Status of ${namesOf(refusing)} not measured` };
}
