import { formatDuration, formatInteger, joinLabels, joinNames } from '../../../util/format.ts';
import { describeRejectedCalls, findRejectedCalls, type RejectedCalls } from '../../checks/load/requests-refused.ts';
import { type RequestErrorId, requestErrors, toRejectionKind } from '../../core/etcd-errors.ts';
import { disruptive } from '../../core/step.ts';
import type { Cause } from '../../view/cause.ts';
import { type CauseDefinition, detail } from '../cause-definition.ts';
import { getFindings, suggestClientCheck } from '../evidence.ts';
import { findShortRetention } from './retention.ts';

export const requestsRefused: CauseDefinition = {
  id: 'requests-refused',
  title: 'requests rejected',
  diagnostic: 'clients',
  states: ['notice'],
  find: (context) => {
    const support = getFindings(context, ['requests-refused']);
    const found = support.length === 0 ? [] : findRejectedCalls(context.view, context.moment);
    const retention = found[0]?.errors.includes('compacted') ? findShortRetention(context) : undefined;
    const warnings = getFindings(context, ['log-warning']);
    const findWarnings = (id: RequestErrorId) => warnings.filter(({ logged }) => logged?.kind === toRejectionKind(id));
    // The local log, or a short retention, settles which of the errors with one code the clients get.
    const rejected = found.map((group) => {
      const logged = [...group.errors, ...group.rareErrors].filter((id) => findWarnings(id).length > 0);
      if (logged.length > 0 && !group.isUncertain) return { ...group, errors: logged, rareErrors: [] };
      return retention?.isRecurring
        ? { ...group, errors: group.errors.filter((id) => id !== 'futureRevision') }
        : group;
    });
    const [main, ...others] = rejected;
    if (main === undefined) return [];
    const errors = [...new Set(rejected.flatMap((group) => group.errors))];
    const findClient = main.members[0] && suggestClientCheck(main.members[0]);
    const fixes = errors.map((id) => requestErrors[id].advice);
    return {
      confidence: rateConfidence(main),
      severity: errors.flatMap(findWarnings)[0]?.severity ?? 'info',
      headline:
        retention?.isRecurring && !main.isUncertain
          ? `etcd keeps only about ${formatDuration(retention.seconds)} of history, which is too short for its clients.`
          : `${describeRejectedCalls(main)}.`,
      support,
      consequences: errors.flatMap(findWarnings),
      evidence: [
        retention?.isRecurring === true && !main.isUncertain && describeRejectedCalls(main),
        retention?.evidence,
        ...describeErrors(main),
        ...others.map((group) => `also ${describeRejectedCalls(group, quoteError)}`),
        describeCount(main),
        ...others.map((group) => detail(describeCount(group))),
        ...rejected.map((group) => detail(describeRareErrors(group))),
      ],
      against: main.isUncertain
        ? 'etcd does not record why a watch ends: clients can also cancel them, or send too many pings ("too_many_pings")'
        : undefined,
      steps: [
        retention?.step,
        // With several possible errors, the client's log has to decide first.
        ...(errors.length === 1 && !main.isUncertain ? [...fixes, findClient] : [findClient, ...fixes]),
        detail(errors.includes('tooLarge') && disruptive(raiseLimit)),
      ],
    };
  },
};

/** etcd counts only the gRPC code, so several possible errors make the cause a guess. */
function rateConfidence({ isUncertain, errors }: RejectedCalls): Cause['confidence'] {
  if (isUncertain) return 'low';
  return errors.length > 1 ? 'medium' : 'high';
}

const quoteError = (id: RequestErrorId): string => `"${requestErrors[id].message}"`;

const describeErrors = ({ errors, isUncertain }: RejectedCalls): readonly string[] =>
  errors.map(
    (id, index) => `${index > 0 ? 'or' : `clients ${isUncertain ? 'probably get' : 'get'}`} ${quoteError(id)}`,
  );

const describeCount = ({ count, seconds, methods, members }: RejectedCalls): string =>
  `${formatInteger(count)} ${joinNames(methods)} calls in ${formatDuration(Math.round(seconds))} on ${joinLabels(members)}`;

function describeRareErrors({ rareErrors }: RejectedCalls): string | undefined {
  const messages = rareErrors.map(quoteError);
  return messages.length === 0
    ? undefined
    : `etcd counts ${joinNames(messages)} under the same code; the client's log shows which error it is`;
}

const raiseLimit =
  'Restart the members one at a time to apply a higher limit. A large request delays all others while it is written';
