import { formatDuration, formatInteger, joinLabels, joinNames } from '../../../util/format.ts';
import { describeRejectedCalls, findRejectedCalls, type RejectedCalls } from '../../checks/load/requests-refused.ts';
import { disruptive, inEtcdArg } from '../../core/step.ts';
import { type ClientErrorId, clientErrors } from '../../sample/client-errors.ts';
import type { Cause } from '../../view/cause.ts';
import { type CauseDefinition, detail } from '../cause-definition.ts';
import { getFindings, suggestClientCheck } from '../evidence.ts';
import { findShortRetention } from './retention.ts';

export const requestsRefused: CauseDefinition = {
  id: 'requests-refused',
  title: 'requests rejected',
  diagnostic: 'clients',
  states: ['notice'],
  inputs: 'the requests-refused finding, whether authentication is enabled, and the compacted revision',
  find: (context) => {
    const support = getFindings(context, ['requests-refused']);
    const found = support.length === 0 ? [] : findRejectedCalls(context.view, context.moment);
    const retention = found[0]?.errors.includes('compacted') ? findShortRetention(context) : undefined;
    // A short retention settles which of the two errors with that code the clients get.
    const rejected = found.map((group) =>
      retention?.isRecurring ? { ...group, errors: group.errors.filter((id) => id !== 'futureRevision') } : group,
    );
    const [main, ...others] = rejected;
    if (main === undefined) return [];
    const errors = [...new Set(rejected.flatMap((group) => group.errors))];
    const [member] = main.members;
    return {
      confidence: rateConfidence(main),
      severity: 'info',
      headline: retention?.isRecurring
        ? `etcd keeps only about ${formatDuration(retention.seconds)} of history, which is ${main.isUncertain ? 'possibly ' : ''}too short for its clients.`
        : `${describeRejectedCalls(main)}.`,
      support,
      evidence: [
        retention?.isRecurring === true && describeRejectedCalls(main),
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
        member && suggestClientCheck(member),
        ...errors.map((id) => adviceByError[id]),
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

const quoteError = (id: ClientErrorId): string => `"${clientErrors[id].message}"`;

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

const adviceByError: Readonly<Record<ClientErrorId, string>> = {
  tooLarge: `Send smaller requests, or raise --max-request-bytes from its default of 1.5 MiB ${inEtcdArg}`,
  tooManyOperations: `Split the transaction, or raise --max-txn-ops from its default of 128 ${inEtcdArg}`,
  duplicateKey: 'Change the client to write each key only once per transaction',
  noKey: 'Change the client to send a key with each request',
  keyNotFound: 'Change the client to use ignore_value and ignore_lease only for keys that exist',
  invalidSort: 'Change the client to send a valid sort order and sort target',
  noUser: 'Give the client a user and password, or a client certificate for a user',
  wrongPassword: "Correct the client's password. etcd's log names the user",
  invalidToken: 'Make the client log in again. Tokens expire after --auth-token-ttl and at a restart',
  outdatedToken: 'Make the client log in again, or restart it. Any change to a user or role invalidates all JWTs',
  denied: "Grant the user's role access to these keys, if it should have it: etcdctl role grant-permission",
  leaseNotFound: 'Make the client request a new lease after expiry, or restart it',
  longLease: 'Make the client request a TTL of at most 9,000,000,000 seconds',
  compacted: 'Make the client read again and resume from the new revision, or restart it',
  futureRevision: 'If etcd was restored to older data, restart all its clients',
};
