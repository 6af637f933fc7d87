/** An error as a client gets it. */
type ClientError = {
  readonly message: string;
  /** The same in a few words. */
  readonly short: string;
  /** Only this method can get it. */
  readonly method?: string;
  /** Only a cluster with users gives it. */
  readonly needsUsers?: true;
};

const errors = {
  tooLarge: {
    message: 'etcdserver: request is too large',
    short: 'request too large',
  },
  tooManyOperations: {
    message: 'etcdserver: too many operations in txn request',
    short: 'too many operations',
    method: 'Txn',
  },
  duplicateKey: { message: 'etcdserver: duplicate key given in txn request', short: 'duplicate key', method: 'Txn' },
  noKey: { message: 'etcdserver: key is not provided', short: 'missing key' },
  keyNotFound: { message: 'etcdserver: key not found', short: 'key not found', method: 'Put' },
  invalidSort: { message: 'etcdserver: invalid sort option', short: 'invalid sort option', method: 'Range' },
  noUser: { message: 'etcdserver: user name is empty', short: 'missing user', needsUsers: true },
  wrongPassword: {
    message: 'etcdserver: authentication failed, invalid user ID or password',
    short: 'wrong user or password',
  },
  invalidToken: {
    message: 'etcdserver: invalid auth token',
    short: 'invalid auth token',
    needsUsers: true,
  },
  outdatedToken: { message: 'etcdserver: revision of auth store is old', short: 'outdated JWT', needsUsers: true },
  denied: { message: 'etcdserver: permission denied', short: 'permission denied', needsUsers: true },
  leaseNotFound: { message: 'etcdserver: requested lease not found', short: 'lease not found' },
  longLease: { message: 'etcdserver: too large lease TTL', short: 'lease TTL too large' },
  compacted: {
    message: 'etcdserver: mvcc: required revision has been compacted',
    short: 'compacted revision',
  },
  futureRevision: { message: 'etcdserver: mvcc: required revision is a future revision', short: 'future revision' },
} as const satisfies Record<string, ClientError>;

export type ClientErrorId = keyof typeof errors;

/** ★ The errors with which etcd refuses a request for a fault of the client, in the same words from 3.4 to 3.7. */
export const clientErrors: Readonly<Record<ClientErrorId, ClientError>> = errors;

/** Calls that etcd counts together. It counts by method and gRPC code, so that most can have got one of several errors. */
export type RefusalKind = {
  /** What the calls are called. */
  readonly calls: string;
  readonly where: { readonly grpc_code: string; readonly grpc_method: readonly string[] };
  /** The most likely first. */
  readonly errors: readonly ClientErrorId[];
  /** Errors that it can also be, and seldom is. */
  readonly seldom?: readonly ClientErrorId[];
  /** Whether clients that are well get it too: `sometimes` as etcdoc does without the right user, `in bursts` as after a compaction or a restart. */
  readonly usual: 'never' | 'sometimes' | 'in bursts';
};

const writes = ['Put', 'Txn'];
/** Status, MemberList and the like are not among them: monitors such as etcdoc ask for these at each poll, also where they are refused. */
const others = ['Range', 'DeleteRange', 'LeaseGrant', 'LeaseRevoke', 'LeaseKeepAlive', 'LeaseTimeToLive'];
const ended = (code: string, methods: readonly string[]) => ({ grpc_code: code, grpc_method: methods });

const kinds = {
  invalidWrites: {
    calls: 'writes',
    where: ended('InvalidArgument', writes),
    errors: ['noUser', 'outdatedToken', 'tooLarge', 'tooManyOperations'],
    seldom: ['duplicateKey', 'noKey', 'keyNotFound'],
    usual: 'never',
  },
  invalidRequests: {
    calls: 'requests',
    where: ended('InvalidArgument', others),
    errors: ['noUser', 'outdatedToken'],
    seldom: ['noKey', 'invalidSort'],
    usual: 'sometimes',
  },
  logins: {
    calls: 'logins',
    where: ended('InvalidArgument', ['Authenticate']),
    errors: ['wrongPassword'],
    usual: 'sometimes',
  },
  denied: {
    calls: 'requests',
    where: ended('PermissionDenied', [...writes, ...others]),
    errors: ['denied'],
    usual: 'sometimes',
  },
  tokens: {
    calls: 'requests',
    where: ended('Unauthenticated', [...writes, ...others]),
    errors: ['invalidToken'],
    usual: 'in bursts',
  },
  lostLeases: {
    calls: 'requests',
    where: ended('NotFound', [...writes, 'LeaseRevoke']),
    errors: ['leaseNotFound'],
    usual: 'in bursts',
  },
  longLeases: { calls: 'leases', where: ended('OutOfRange', ['LeaseGrant']), errors: ['longLease'], usual: 'never' },
  revisions: {
    calls: 'reads',
    where: ended('OutOfRange', ['Range', 'Txn']),
    errors: ['compacted', 'futureRevision'],
    usual: 'in bursts',
  },
} as const satisfies Record<string, RefusalKind>;

/** ★ What etcd counts of the calls that it refuses. */
export const refusalKinds: Readonly<Record<keyof typeof kinds, RefusalKind>> = kinds;

export const handledCalls = 'grpc_server_handled_total';

/** The series of all kinds together. */
export const refusedCalls = {
  grpc_code: [...new Set(Object.values(kinds).map(({ where }) => where.grpc_code))],
  grpc_method: [...new Set(Object.values(kinds).flatMap(({ where }) => where.grpc_method))],
};

/** The errors that calls of these methods can have got. `users` is undefined where nobody knows whether the cluster has any. */
export function errorsOf(
  kind: Pick<RefusalKind, 'errors' | 'seldom'>,
  methods: readonly string[],
  users: boolean | undefined,
): Required<Pick<RefusalKind, 'errors' | 'seldom'>> {
  const isPossible = (id: ClientErrorId) => {
    const { method, needsUsers } = clientErrors[id];
    return (method === undefined || methods.includes(method)) && !(needsUsers && users === false);
  };
  const [likely, seldom] = [kind.errors.filter(isPossible), (kind.seldom ?? []).filter(isPossible)];
  if (likely.length > 0) return { errors: likely, seldom };
  return { errors: seldom.length > 0 ? seldom : kind.errors, seldom: [] };
}
