import { type RequestErrorId, requestErrors } from '../core/etcd-errors.ts';

/** etcd counts rejected calls only by method and gRPC code, so most groups have several possible errors. */
export type RejectionKind = {
  /** A plural noun for the calls. */
  readonly calls: string;
  readonly where: { readonly grpc_code: string; readonly grpc_method: readonly string[] };
  /** The most likely first. */
  readonly errors: readonly RequestErrorId[];
  readonly rareErrors?: readonly RequestErrorId[];
  /** Whether healthy clients get it too: `sometimes` (a wrong user) or `in bursts` (after a compaction or restart). */
  readonly expected: 'never' | 'sometimes' | 'in bursts';
};

const writeMethods = ['Put', 'Txn'];
/** Excludes Status, MemberList and similar calls, which monitors send on every poll even if they are rejected. */
const otherMethods = ['Range', 'DeleteRange', 'LeaseGrant', 'LeaseRevoke', 'LeaseKeepAlive', 'LeaseTimeToLive'];
const toFilter = (code: string, methods: readonly string[]) => ({ grpc_code: code, grpc_method: methods });

const kinds = {
  invalidWrites: {
    calls: 'writes',
    where: toFilter('InvalidArgument', writeMethods),
    errors: ['noUser', 'outdatedToken', 'tooLarge', 'tooManyOperations'],
    rareErrors: ['duplicateKey', 'noKey', 'keyNotFound'],
    expected: 'never',
  },
  invalidRequests: {
    calls: 'requests',
    where: toFilter('InvalidArgument', otherMethods),
    errors: ['noUser', 'outdatedToken'],
    rareErrors: ['noKey', 'invalidSort'],
    expected: 'sometimes',
  },
  logins: {
    calls: 'logins',
    where: toFilter('InvalidArgument', ['Authenticate']),
    errors: ['wrongPassword'],
    expected: 'sometimes',
  },
  denied: {
    calls: 'requests',
    where: toFilter('PermissionDenied', [...writeMethods, ...otherMethods]),
    errors: ['denied'],
    expected: 'sometimes',
  },
  tokens: {
    calls: 'requests',
    where: toFilter('Unauthenticated', [...writeMethods, ...otherMethods]),
    errors: ['invalidToken'],
    expected: 'in bursts',
  },
  lostLeases: {
    calls: 'requests',
    where: toFilter('NotFound', [...writeMethods, 'LeaseRevoke']),
    errors: ['leaseNotFound'],
    expected: 'in bursts',
  },
  longLeases: {
    calls: 'leases',
    where: toFilter('OutOfRange', ['LeaseGrant']),
    errors: ['longLease'],
    expected: 'never',
  },
  revisions: {
    calls: 'reads',
    where: toFilter('OutOfRange', ['Range', 'Txn']),
    errors: ['compacted', 'futureRevision'],
    expected: 'in bursts',
  },
} as const satisfies Record<string, RejectionKind>;

export const rejectionKinds: Readonly<Record<keyof typeof kinds, RejectionKind>> = kinds;

export const handledCallsFamily = 'grpc_server_handled_total';

/** Matches the series of all kinds. */
export const rejectedCallsFilter = {
  grpc_code: [...new Set(Object.values(kinds).map(({ where }) => where.grpc_code))],
  grpc_method: [...new Set(Object.values(kinds).flatMap(({ where }) => where.grpc_method))],
};

export const rejectedWritesFilter = { ...rejectedCallsFilter, grpc_method: [...writeMethods, 'DeleteRange'] };

/** Narrows the errors to those that these methods can return. `hasAuth` is undefined if that is unknown. */
export function listPossibleErrors(
  kind: Pick<RejectionKind, 'errors' | 'rareErrors'>,
  methods: readonly string[],
  hasAuth: boolean | undefined,
): Required<Pick<RejectionKind, 'errors' | 'rareErrors'>> {
  const isPossible = (id: RequestErrorId) => {
    const { method, needsAuth } = requestErrors[id];
    return (method === undefined || methods.includes(method)) && !(needsAuth && hasAuth === false);
  };
  const [likely, rare] = [kind.errors.filter(isPossible), (kind.rareErrors ?? []).filter(isPossible)];
  if (likely.length > 0) return { errors: likely, rareErrors: rare };
  return { errors: rare.length > 0 ? rare : kind.errors, rareErrors: [] };
}
