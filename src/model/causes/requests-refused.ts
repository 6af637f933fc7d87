import { formatDuration, formatInteger, joinNames, namesOf } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { type Refused, refusedNow } from '../checks/refusals.ts';
import { refusedText } from '../checks/requests-refused.ts';
import { type ClientErrorId, clientErrors } from '../sample/client-errors.ts';
import { type CauseRow, detail } from './cause-row.ts';
import { findingsOf } from './evidence.ts';

/** Clients whose requests etcd refuses, with the errors that they get. */
export const requestsRefused: CauseRow = {
  id: 'requests-refused',
  title: 'requests refused',
  reads: 'the finding requests-refused, and whether the cluster has users',
  namedBy: ['requests-refused'],
  find: (context) => {
    const support = findingsOf(context, ['requests-refused']);
    const refused = support.length === 0 ? [] : refusedNow(context.view, context.moment);
    const [most, ...others] = refused;
    if (most === undefined) return [];
    const errors = [...new Set(refused.flatMap((one) => one.errors))];
    const [member] = most.members;
    return {
      confidence: most.isUnsure ? 'low' : 'high',
      severity: 'info',
      headline: `${refusedText(most)}.`,
      support,
      evidence: [
        ...errorTexts(most),
        ...others.map((one) => `also ${refusedText(one, quoted)}`),
        countText(most),
        ...others.map((one) => detail(countText(one))),
        ...refused.map((one) => detail(seldomText(one))),
      ],
      against: most.isUnsure
        ? 'etcd does not count why a watch ends: the clients may end them, or send too many pings ("too_many_pings")'
        : undefined,
      steps: [
        member && onHost(member, 'etcdoc diagnose clients', 'who is connected there'),
        ...errors.map((id) => advice[id]),
        detail(errors.includes('tooLarge') && raiseLimit),
      ],
    };
  },
};

const quoted = (id: ClientErrorId): string => `"${clientErrors[id].message}"`;

const errorTexts = ({ errors, isUnsure }: Refused): readonly string[] =>
  errors.map((id, at) => `${at > 0 ? 'or' : `clients ${isUnsure ? 'may get' : 'get'}`} ${quoted(id)}`);

const countText = ({ count, seconds, methods, members }: Refused): string =>
  `${formatInteger(count)} calls of ${joinNames(methods)} in ${formatDuration(Math.round(seconds))}, at ${namesOf(members)}`;

function seldomText({ seldom }: Refused): string | undefined {
  const messages = seldom.map(quoted);
  return messages.length === 0
    ? undefined
    : `etcd counts ${joinNames(messages)} as the same: the client's log says which`;
}

const raiseLimit =
  'a higher limit needs a restart of every member, one after the other; a large request holds up all others while it is written';

/** ★ What helps against each error. */
const advice: Readonly<Record<ClientErrorId, string>> = {
  tooLarge: 'write less at once, or raise --max-request-bytes (1.5 MiB unless set)',
  tooManyOperations: 'split the transaction, or raise --max-txn-ops (128 unless set)',
  duplicateKey: 'have that client write each key once in a transaction',
  noKey: 'have that client name a key in each request',
  noUser: 'give that client a user and a password, or a client certificate of a user',
  wrongPassword: "give that client the right password: etcd's log names the user",
  invalidToken: 'have that client log in again: a token ends (--auth-token-ttl), and with a restart',
  denied: 'give the role of its user these keys, if it is to have them: etcdctl role grant-permission',
  leaseNotFound: 'have that client take a new lease when its own has run out, or restart it',
  longLease: 'have that client ask for a lease of at most 9,000,000,000 seconds',
  compacted: 'have that client read anew and go on from that revision, or restart it',
  futureRevision: 'if etcd has gone back to older data, restart all its clients',
};
