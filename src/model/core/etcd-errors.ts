import { mapValues } from '../../util/collections.ts';
import { inEtcdArg } from './step.ts';

/** An error that etcd returns (api/v3rpc/rpctypes/error.go). The messages are the same from 3.4 to 3.7. */
export type RequestError = {
  /** What the client gets. */
  readonly message: string;
  /** Also matches what etcd logs, if that differs from the message. */
  readonly regex?: RegExp;
  readonly short: string;
  readonly advice: string;
  /** Only this gRPC method returns the error. */
  readonly method?: string;
  /** The error occurs only with authentication enabled. */
  readonly needsAuth?: true;
};

const errors = {
  tooLarge: {
    message: 'etcdserver: request is too large',
    short: 'request too large',
    advice: `Send smaller requests, or allow larger ones with --max-request-bytes ${inEtcdArg}`,
  },
  tooManyOperations: {
    message: 'etcdserver: too many operations in txn request',
    short: 'too many operations',
    advice: `Split the transaction, or allow larger ones with --max-txn-ops ${inEtcdArg}`,
    method: 'Txn',
  },
  duplicateKey: {
    message: 'etcdserver: duplicate key given in txn request',
    short: 'duplicate key',
    advice: 'Change the client to write each key only once per transaction',
    method: 'Txn',
  },
  noKey: {
    message: 'etcdserver: key is not provided',
    short: 'missing key',
    advice: 'Change the client to send a key with each request',
  },
  keyNotFound: {
    message: 'etcdserver: key not found',
    short: 'key not found',
    advice: 'Change the client to use ignore_value and ignore_lease only for keys that exist',
    method: 'Put',
  },
  invalidSort: {
    message: 'etcdserver: invalid sort option',
    short: 'invalid sort option',
    advice: 'Change the client to send a valid sort order and sort target',
    method: 'Range',
  },
  noUser: {
    message: 'etcdserver: user name is empty',
    regex: /user name is empty/,
    short: 'missing user',
    advice: 'Give the client a user and password, or a client certificate for a user',
    needsAuth: true,
  },
  wrongPassword: {
    message: 'etcdserver: authentication failed, invalid user ID or password',
    regex: /(?:auth|etcdserver): authentication failed|invalid authentication was requested/,
    short: 'wrong user or password',
    advice: "Correct the client's password. etcd's log names the user",
  },
  invalidToken: {
    message: 'etcdserver: invalid auth token',
    regex: /invalid auth token/,
    short: 'invalid auth token',
    advice: 'Make the client log in again. Tokens expire after --auth-token-ttl and at a restart',
    needsAuth: true,
  },
  outdatedToken: {
    message: 'etcdserver: revision of auth store is old',
    regex: /revision (?:of auth store|in header) is old/,
    short: 'outdated JWT',
    advice: 'Make the client log in again, or restart it. Any change to a user or role invalidates all JWTs',
    needsAuth: true,
  },
  denied: {
    message: 'etcdserver: permission denied',
    regex: /(?:auth|etcdserver): permission denied/,
    short: 'permission denied',
    advice: "Grant the user's role access to these keys, if it should have it: etcdctl role grant-permission",
    needsAuth: true,
  },
  leaseNotFound: {
    message: 'etcdserver: requested lease not found',
    regex: /lease not found/,
    short: 'lease not found',
    advice: 'Make the client request a new lease after expiry, or restart it',
  },
  longLease: {
    message: 'etcdserver: too large lease TTL',
    regex: /too large lease TTL/,
    short: 'lease TTL too large',
    advice: 'Make the client request a TTL of at most 9,000,000,000 seconds',
  },
  compacted: {
    message: 'etcdserver: mvcc: required revision has been compacted',
    regex: /has been compacted/,
    short: 'compacted revision',
    advice: 'Make the client read again and resume from the new revision, or restart it',
  },
  futureRevision: {
    message: 'etcdserver: mvcc: required revision is a future revision',
    regex: /is a future revision/,
    short: 'future revision',
    advice: 'If etcd was restored to older data, restart all its clients',
  },
  tooManyRequests: {
    message: 'etcdserver: too many requests',
    short: 'too many requests',
    advice: 'Find the slow requests or the slow disk (etcdoc check): the member has 5,000 entries left to apply',
  },
  unhealthyCluster: {
    message: 'etcdserver: unhealthy cluster',
    short: 'another member is unreachable',
    advice:
      'Bring back the unreachable member (etcdoc check names it), and open ports 2379 and 2380 between the servers. Until then, etcd rejects the change',
  },
  tooManyLearners: {
    message: 'etcdserver: too many learner',
    short: 'another learner is still joining',
    advice: 'Wait until the other learner is promoted, or remove it if it is stuck (etcdoc check names it)',
  },
  peerUrlExists: {
    message: 'etcdserver: Peer URLs already exists',
    short: 'peer URL already listed',
    advice:
      'Give the server another address, or remove the old member if this host replaces it (etcdoc rescue member NAME)',
  },
  tooFewStarted: {
    message: 'etcdserver: re-configuration failed',
    short: 'too few started members',
    advice: 'Start or remove the members that were added but never started (etcdoc check names them)',
  },
} as const satisfies Record<string, RequestError>;

export type RequestErrorId = keyof typeof errors;

/** The gRPC codes, etcd's log and the logs of its clients all lead to this table. */
export const requestErrors: Readonly<Record<RequestErrorId, RequestError>> = errors;

/** Recognizes etcd's errors in responses, logs and pasted text. Those without advice have a cause of their own. */
export const etcdErrors = {
  ...mapValues(requestErrors, ({ regex, message }) => regex ?? new RegExp(message)),
  noSpace: /database space exceeded|etcdserver: no space/,
  corrupt: /etcdserver: corrupt cluster/,
  noLeader: /etcdserver: no leader|RAFT NO LEADER/,
  leaderChanged: /etcdserver: (?:leader changed|not leader)/,
  timedOut: /etcdserver: request timed out/,
  stopped: /etcdserver: server stopped/,
  learnerNotReady: /can only promote a learner/,
  learnerRefusal: /not supported for learner/,
} as const;

const requestErrorIds = Object.keys(errors) as readonly RequestErrorId[];

export const findRequestError = (text: string): RequestErrorId | undefined =>
  requestErrorIds.find((id) => etcdErrors[id].test(text));

/** The id of the log pattern for an error: `rejected-no-user`. */
export const toRejectionKind = (id: RequestErrorId): string =>
  `rejected-${id.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

/** The result ignores case. */
export const joinRegexes = (...parts: readonly RegExp[]): RegExp =>
  new RegExp(parts.map(({ source }) => source).join('|'), 'i');

const { unhealthyCluster, tooManyLearners, peerUrlExists, tooFewStarted } = etcdErrors;

export const memberRefusal = joinRegexes(unhealthyCluster, tooManyLearners, peerUrlExists, tooFewStarted);

/** How a rejected write, `endpoint health`, `/health` and `/readyz` report each alarm. */
export const alarmMessages = {
  NOSPACE: joinRegexes(etcdErrors.noSpace, /(?:Active Alarm\(s\):[ A-Z]{0,20}|\bALARM) NOSPACE/),
  CORRUPT: joinRegexes(etcdErrors.corrupt, /(?:Active Alarm\(s\):[ A-Z]{0,20}|\bALARM|alarm activated:) CORRUPT\b/),
} as const;
