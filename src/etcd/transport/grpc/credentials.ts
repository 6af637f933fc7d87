import { setTimeout as sleep } from 'node:timers/promises';
import { waitAtMost } from '../../../system/deadline.ts';
import { runDeferredReads } from '../../../system/guarded-fs/deferred-fs.ts';
import { isLoopback } from '../../../util/address.ts';
import type { TcpAddress } from '../../discovery/tcp-table.ts';
import type { Connection } from '../connection.ts';
import { parseEndpoint } from '../endpoint.ts';
import { EtcdError } from '../etcd-error.ts';

/** Returns a token, or undefined if authentication is disabled. Must settle when `superseded` aborts. */
export type Authenticate = (
  user: { name: string; password: string },
  superseded: AbortSignal,
) => Promise<string | undefined>;

/**
 * One user's token, shared by the clients of all members. Authenticate costs a raft proposal and a password hash, so it
 * is repeated only when a server rejects the token, and at most every 30 seconds after a wrong password. Connections
 * take turns to log in until one succeeds, and a failed login is reported only on its own connection.
 */
export type TokenCache = {
  readonly hasUser: boolean;
  /** Returns undefined if credentials are safe to send to the endpoint, or if there is no user. */
  readonly getWithholdReason: PasswordRule;
  /** Pass `rejected` if this connection's server has rejected a token. */
  readonly get: (
    connection: object,
    authenticate: Authenticate,
    rejected?: { readonly token: string | undefined },
  ) => Promise<string | undefined>;
};

const loginBackoffMs = 30_000;
/** How long a login runs before the next one starts. At etcd's default bcrypt cost, a login takes about 100 ms. */
const loginTurnMs = 400;
const expirySpreadMs = 100;

export function createTokenCache(
  user: Connection['user'],
  rule: PasswordRule = () => undefined,
  now: () => number = () => performance.now(),
): TokenCache {
  /** A stale token has been rejected by some member. */
  let last: { readonly token: string | undefined; isStale: boolean } | undefined;
  let rejection: { readonly error: EtcdError; readonly at: number } | undefined;
  /** Aborts when a login succeeds, which cancels the others. */
  let renewal = new AbortController();
  let nextTurn: Promise<unknown> = Promise.resolve();
  /** The queued or running login of each connection. */
  const logins = new Map<object, Promise<void>>();

  const throwIfBackingOff = () => {
    if (rejection !== undefined && now() - rejection.at < loginBackoffMs) throw rejection.error;
  };

  const logIn = async (authenticate: Authenticate, superseded: AbortSignal): Promise<void> => {
    if (user === undefined || superseded.aborted) return;
    throwIfBackingOff();
    try {
      last = { token: await authenticate(user, superseded), isStale: false };
      renewal.abort();
      renewal = new AbortController();
    } catch (caught) {
      const error = addHint(caught, user.pitfall);
      if (error instanceof EtcdError && error.kind === 'auth') rejection = { error, at: now() };
      throw error;
    }
  };

  const queueLogin = (connection: object, authenticate: Authenticate): Promise<void> => {
    const { signal } = renewal;
    const login = nextTurn.then(() => logIn(authenticate, signal)).finally(() => logins.delete(connection));
    const settled = Promise.allSettled([login]);
    nextTurn = nextTurn.then(() => waitAtMost(settled, loginTurnMs));
    return login;
  };

  return {
    hasUser: user !== undefined,
    getWithholdReason: user === undefined ? () => undefined : rule,
    get: async (connection: object, authenticate: Authenticate, rejected?: { readonly token: string | undefined }) => {
      if (user === undefined) return undefined;
      throwIfBackingOff();
      const known = last;
      if (known !== undefined && rejected !== undefined && rejected.token === known.token) known.isStale = true;
      if (known?.isStale === false) return known.token;
      const login = logins.getOrInsertComputed(connection, () => queueLogin(connection, authenticate));
      // The token still works here. The login runs in the background for members that cannot log in, such as learners.
      if (known !== undefined && rejected === undefined) return known.token;
      await login.catch(async (error: unknown) => {
        // A token expires on all members at once, so the others are about to log in too.
        if (rejected !== undefined) await sleep(expirySpreadMs);
        if (last === known) await nextTurn;
        if (last === known) throw error;
      });
      return last?.token;
    },
  };
}

function addHint(error: unknown, hint: string | undefined): unknown {
  if (hint === undefined || !(error instanceof EtcdError) || error.errorCode !== 'wrong-password') return error;
  const { kind, grpcCode } = error;
  return new EtcdError(kind, `authentication failed: ${hint}`, { cause: error, code: 'wrong-password', grpcCode });
}

/** Why the password and token are withheld from an endpoint, or undefined if they are safe to send. */
type WithholdReason = string | undefined;

/** `local` is the server's address if it is on this machine. Only the lookup of its listener is asynchronous. */
export type PasswordRule = (endpoint: URL, local?: TcpAddress) => WithholdReason | Promise<WithholdReason>;

/**
 * Members advertise their own addresses, so those are trusted less than configured endpoints. Without TLS, a password
 * always goes to the configured endpoints. It goes to other addresses only if no configured endpoint uses TLS, and
 * leaves this machine only if a configured endpoint is remote too.
 */
export function createPasswordRule(connection: Pick<Connection, 'endpoints'> & Partial<Connection>): PasswordRule {
  const { trustedEndpoints: endpoints = connection.endpoints, untrustedUser, hostRoot, tls } = connection;
  const trustHint = 'if you trust it, pass it with --endpoints';
  if (untrustedUser !== undefined)
    return () => `the password is not sent to an address taken from a process of ${untrustedUser}: ${trustHint}`;
  const configured = endpoints.map(parseEndpoint);
  const origins = new Set(configured.map(({ origin }) => origin));
  const isAllPlain = configured.every(({ protocol }) => protocol === 'http:');
  const hasRemote = configured.some(({ hostname }) => !isLoopback(hostname));
  const checkAddress = ({ protocol, hostname, origin }: URL): WithholdReason => {
    if (protocol === 'https:' || origins.has(origin)) return undefined;
    if (isAllPlain && (hasRemote || isLoopback(hostname))) return undefined;
    return `the password is not sent to ${origin} without TLS: make the member advertise https, or pass that URL with --endpoints`;
  };
  if (connection.origin === undefined) return checkAddress;
  // Loaded lazily. Like discovery, it reads the settings of a running etcd.
  const portOwner = import('../../discovery/port-owner.ts');
  const checkListener = async (endpoint: URL, local: TcpAddress): Promise<WithholdReason> => {
    const { findUntrustedListener } = await portOwner;
    const listener = await runDeferredReads(() => findUntrustedListener(local, hostRoot));
    if (listener === undefined) return checkAddress(endpoint);
    return `the password is not sent to ${endpoint.origin}, where a process of ${listener} is listening: ${trustHint}`;
  };
  return (endpoint, local) => {
    // While etcd is down, any user can listen on its port. Only a certificate proves that the server is etcd.
    const isVerified = endpoint.protocol === 'https:' && tls?.insecureSkipVerify !== true;
    return isVerified || local === undefined ? checkAddress(endpoint) : checkListener(endpoint, local);
  };
}
