import { ConnectError } from '@connectrpc/connect';
import { raceAbort, startDeadline, waitAtMost } from '../../../system/deadline.ts';
import type { Connection } from '../connection.ts';
import { parseEndpoint } from '../endpoint.ts';
import { createDeadlineErrors, EtcdError } from '../etcd-error.ts';
import type { TlsStore } from '../tls-store.ts';
import type { Authenticate, PasswordRule, TokenCache } from './credentials.ts';
import type { StatusResponse } from './gen/etcd_pb.ts';
import type { CallOptions, GrpcCall, GrpcCallOptions } from './grpc-call.ts';
import { createHttp2Link, type Http2Connection, type Http2Link } from './http2-link.ts';
import { type Responder, toResponder } from './responder.ts';
import { explainRpcFailure, isDenied, isNoLeader, LeaderlessError, needsNewToken } from './rpc-errors.ts';
import { rpcs } from './rpcs.ts';

/** Shared by all clients of one cluster. */
export type ClientContext = {
  readonly dialTimeoutMs: Connection['dialTimeoutMs'];
  readonly tls: TlsStore;
  readonly tokens: TokenCache;
  /** Aborts every call that has no signal of its own. */
  readonly signal?: AbortSignal | undefined;
  readonly onDisconnect?: (() => void) | undefined;
};

/** `seconds` excludes the time to connect. */
type Timed<T> = { readonly message: T; readonly seconds: number };

export type SendCall = <T>(
  call: GrpcCall<T>,
  deadlineMs: number,
  signal?: AbortSignal,
  options?: SendOptions,
) => Promise<Timed<T>>;

type SendOptions = {
  readonly check?: ServerCheck | undefined;
  /** The call can block on a member that responds, so its timeout must not fail the connection's other calls. */
  readonly keepsConnection?: boolean | undefined;
};

/** Restricts a call to one server. Each new connection is identified before it is used. */
type ServerCheck = {
  readonly timeoutMs: number;
  /** Names the server if it is the wrong one, and otherwise returns undefined. */
  readonly findMismatch: (from: Responder) => string | undefined;
};

/** The pause in renewals after a member has rejected a fresh token. Each one costs etcd a password hash. */
const renewalBackoffMs = 30_000;

/** Makes a member without a leader refuse the call at once. */
const requireLeader = { hasleader: 'true' };
const slowStatusMs = 200;

export class WrongServerError extends EtcdError {}

/** Each call has its own deadline and rejects with an EtcdError. */
type Caller = { readonly link: Http2Link; readonly send: SendCall };

/** Connects on the first call, and authenticates if a user is configured. */
export function createCaller(endpoint: string, context: ClientContext): Caller {
  const url = parseEndpoint(endpoint);
  const link = createHttp2Link(url, context.tls, context);
  /** Cached per connection, because a different process can be listening when the next one opens. */
  let withholding: { readonly mono: number | undefined; readonly reason: ReturnType<PasswordRule> } | undefined;
  const servers = new WeakMap<Http2Connection, Responder>();

  const startTimer = (timeoutMs: number, signal: AbortSignal | undefined) =>
    startDeadline(timeoutMs, signal, createDeadlineErrors(`${url.host} did not respond within ${timeoutMs} ms`));

  const toEtcdError = (error: unknown) => {
    if (error instanceof EtcdError) return error;
    return explainRpcFailure(ConnectError.from(error), {
      url,
      tls: context.tls.current(),
      hasReceivedData: link.hasReceivedData(),
    });
  };

  /** Credentials wait until the server has spoken HTTP/2, because the port can expect TLS or not be etcd's at all. */
  const connect = async (): Promise<Http2Connection> => {
    const connection = await link.connect();
    if (context.tokens.hasUser) await connection.serverSettings;
    return connection;
  };

  /** Returns the reason to withhold credentials on this connection, or undefined if they are safe to send. */
  const getWithholdReason = async (): Promise<string | undefined> => {
    const mono = link.connectedMono();
    if (withholding === undefined || withholding.mono !== mono)
      withholding = { mono, reason: context.tokens.getWithholdReason(url, link.localAddress()) };
    return withholding.reason;
  };

  /** Throws if the connection leads to the wrong server. */
  const expectServer = async (check: ServerCheck, connection: Http2Connection, options: GrpcCallOptions) => {
    const from = servers.get(connection) ?? (await identify(connection, check.timeoutMs, options));
    servers.set(connection, from);
    const other = check.findMismatch(from);
    if (other !== undefined) throw new WrongServerError('other', `${url.origin} is served by ${other}`);
  };

  const identify = async (connection: Http2Connection, timeoutMs: number, { headers, signal }: GrpcCallOptions) => {
    const { deadline, done } = startTimer(timeoutMs, signal);
    try {
      const options = { headers, signal: deadline };
      const request = callStatus(connection, options).catch((error: unknown) => {
        // Some releases allow Status only for the root role, but MemberList for every user.
        const etcdError = toEtcdError(error);
        if (isDenied(etcdError) && !needsNewToken(etcdError)) return rpcs.memberList(connection, options);
        throw error;
      });
      return toResponder((await raceAbort(deadline, request)).header);
    } catch (error) {
      if (deadline.aborted && !signal.aborted) link.drop(deadline.reason);
      throw error;
    } finally {
      done();
    }
  };

  /** Closes the connection when the deadline passes, because it can be half open. */
  const attempt = async <T>(
    call: GrpcCall<T>,
    { deadline, suspend }: Pick<ReturnType<typeof startDeadline>, 'deadline' | 'suspend'>,
    getToken: (connection: Http2Connection) => Promise<string | undefined>,
    { check, keepsConnection }: SendOptions = {},
  ): Promise<Timed<T>> => {
    deadline.throwIfAborted();
    try {
      const connection = await raceAbort(deadline, connect());
      const token = await raceAbort(deadline, getToken(connection));
      const headers: Record<string, string> = token === undefined ? {} : { token };
      const options: CallOptions = { headers, signal: deadline, suspend, link };
      if (check !== undefined) await expectServer(check, connection, options);
      const started = performance.now();
      const message = await raceAbort(deadline, call(connection, options));
      return { message, seconds: (performance.now() - started) / 1000 };
    } catch (error) {
      if (!deadline.aborted) throw toEtcdError(error);
      if (!(deadline.reason instanceof EtcdError) || deadline.reason.kind !== 'timeout') {
        link.drop();
        throw deadline.reason;
      }
      if (keepsConnection && !link.isDialing()) throw deadline.reason;
      const timeout = link.isDialing()
        ? new EtcdError('timeout', deadline.reason.message, { code: 'connect-timeout' })
        : deadline.reason;
      // The other calls on this connection wait for the same member, so they get the same error.
      link.drop(timeout);
      throw timeout;
    }
  };

  /** When a fresh token was last rejected. A successful call resets this. */
  let rejectedAt: number | undefined;

  /** Like `attempt`, and records whether the member accepts the connection and the token. */
  const trackAttempt = async <T>(
    { isFreshToken }: { readonly isFreshToken: boolean },
    ...args: Parameters<typeof attempt<T>>
  ): Promise<Timed<T>> => {
    try {
      const response = await attempt(...args);
      rejectedAt = undefined;
      link.recordResult();
      return response;
    } catch (error) {
      if (error instanceof EtcdError) link.recordResult(error);
      if (isFreshToken && needsNewToken(error) && error.errorCode !== 'password-withheld')
        rejectedAt = performance.now();
      throw error;
    }
  };

  /** Has its own deadline, because it can outlast the call that started it. */
  const authenticate =
    (connection: Http2Connection, timeoutMs: number): Authenticate =>
    async (user, superseded) => {
      const { deadline, suspend, done } = startTimer(timeoutMs, superseded);
      try {
        const options = { headers: requireLeader, signal: deadline, suspend, link };
        return (await raceAbort(deadline, rpcs.authenticate(user)(connection, options))).token;
      } catch (caught) {
        const error = toEtcdError(caught);
        if (/authentication is not enabled/.test(error.message)) return undefined;
        throw isNoLeader(error) ? new LeaderlessError() : error;
      } finally {
        done();
      }
    };

  const send: SendCall = async (call, deadlineMs, signal, options) => {
    const timer = startTimer(deadlineMs, signal ?? context.signal);
    let token: string | undefined;
    let loginError: EtcdError | undefined;
    const getToken = async (connection: Http2Connection) => {
      if ((await getWithholdReason()) !== undefined) return undefined;
      try {
        token = await context.tokens.get(connection, authenticate(connection, deadlineMs));
      } catch (error) {
        // The member responds but cannot log anyone in. Older releases serve Status and MemberList without a token.
        if (!(error instanceof EtcdError) || error.kind !== 'rpc') throw error;
        loginError = error;
      }
      return token;
    };
    try {
      return await trackAttempt({ isFreshToken: false }, call, timer, getToken, options);
    } catch (error) {
      if (loginError !== undefined && isDenied(error)) throw loginError;
      if (!needsNewToken(error)) throw error;
      if (rejectedAt !== undefined && performance.now() - rejectedAt < renewalBackoffMs) throw error;
      const { message, grpcCode } = error;
      const getNewToken = async (connection: Http2Connection) => {
        const reason = await getWithholdReason();
        if (reason !== undefined)
          throw new EtcdError('auth', `${message}: ${reason}`, { cause: error, code: 'password-withheld', grpcCode });
        const renewed = await context.tokens.get(connection, authenticate(connection, deadlineMs), { token });
        if (renewed === token) throw error;
        return renewed;
      };
      return await trackAttempt({ isFreshToken: true }, call, timer, getNewToken, options);
    } finally {
      timer.done();
    }
  };

  return { link, send };
}

/**
 * A member blocks a call until it has applied the login that issued the token, which it cannot do without a leader. A
 * slow call is therefore repeated with `requireLeader`, to distinguish a member that is cut off from one that is hung.
 */
export async function callStatus(connection: Http2Connection, options: GrpcCallOptions): Promise<StatusResponse> {
  if (options.headers.token === undefined) return rpcs.status(connection, options);
  const ended = new AbortController();
  const signal = AbortSignal.any([options.signal, ended.signal]);
  const status = rpcs.status(connection, { ...options, signal });
  if (await waitAtMost(status, slowStatusMs)) return status;
  try {
    const headers = { ...options.headers, ...requireLeader };
    return await Promise.race([status, rpcs.status(connection, { headers, signal })]);
  } catch (error) {
    throw isNoLeader(error) ? new LeaderlessError() : error;
  } finally {
    ended.abort();
  }
}
