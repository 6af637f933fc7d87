import { startDeadline, untilAborted } from '../../../system/deadline.ts';
import type { Connection } from '../connection.ts';
import { parseEndpoint } from '../endpoint.ts';
import { deadlineErrors, EtcdError } from '../etcd-error.ts';
import type { TlsStore } from '../tls-store.ts';
import { type Call, type CallOptions, codes, type GrpcCallOptions, RpcFailure } from './grpc-call.ts';
import { createHttp2Link, type Http2Connection, type Http2Link } from './http2-link.ts';
import { explainRpc, isDenied, wantsToken } from './rpc-error-text.ts';
import { rpcs } from './rpcs.ts';
import { type Answerer, senderOf } from './sender.ts';
import type { Authenticate, Tokens } from './tokens.ts';

/** What the clients of one cluster share. */
export type ClientContext = {
  readonly dialTimeoutMs: Connection['dialTimeoutMs'];
  readonly tls: TlsStore;
  readonly tokens: Tokens;
  /** Ends every call when it fires, besides a signal of the call's own. */
  readonly signal?: AbortSignal | undefined;
  /** Called when a connection ends that the client did not close. */
  readonly onLost?: (() => void) | undefined;
};

/** An answer, and how many seconds it took without connecting. */
type Answer<T> = { readonly message: T; readonly seconds: number };

export type Ask = <T>(call: Call<T>, deadlineMs: number, signal?: AbortSignal, wanted?: Wanted) => Promise<Answer<T>>;

/** Which server gets a call: each new connection is asked first who answers there. */
type Wanted = {
  readonly withinMs: number;
  /** What the address leads to in place of the wanted server; undefined when it is the right one. */
  readonly whyNot: (from: Answerer) => string | undefined;
};

/** A member that has refused a new token gets no other one for so long: each costs etcd a password hash. */
const refusedAgainMs = 30_000;

/** The address leads to another server than the wanted one. */
export class OtherServer extends EtcdError {}

/** Calls to one endpoint, each with a deadline of its own; a rejection is an EtcdError. */
type Caller = { readonly link: Http2Link; readonly ask: Ask };

/** Makes calls to one endpoint. It connects at the first one, and logs in where there is a user. */
export function createCaller(endpoint: string, context: ClientContext): Caller {
  const url = parseEndpoint(endpoint);
  const link = createHttp2Link(url, context.tls, context);
  /** Why the connection made at `mono` gets no password. Each connection is looked at once: later another process may listen there. */
  let decided: { readonly mono: number | undefined; readonly why: ReturnType<Tokens['whyNotSent']> } | undefined;
  /** Who answers on a connection, once that was asked. */
  const servers = new WeakMap<Http2Connection, Answerer>();

  const explain = (error: unknown) => {
    if (error instanceof EtcdError) return error;
    const status = error instanceof RpcFailure ? error : new RpcFailure(codes.unknown, String(error), error);
    return explainRpc(status, { url, tls: context.tls.current(), spoke: link.spoke() });
  };

  /** Why no password and no token is sent over the present connection; undefined when they may be. */
  const whyNotSent = async (): Promise<string | undefined> => {
    const mono = link.connectedMono();
    if (decided === undefined || decided.mono !== mono)
      decided = { mono, why: context.tokens.whyNotSent(url, link.localAddress()) };
    return decided.why;
  };

  /** Throws when another server answers on this connection than the wanted one. */
  const expectServer = async ({ withinMs, whyNot }: Wanted, connection: Http2Connection, options: GrpcCallOptions) => {
    const from = servers.get(connection) ?? (await whoAnswers(connection, withinMs, options));
    servers.set(connection, from);
    const other = whyNot(from);
    if (other !== undefined) throw new OtherServer('other', `${url.origin} is served by ${other}`);
  };

  const whoAnswers = async (connection: Http2Connection, withinMs: number, { headers, signal }: GrpcCallOptions) => {
    const late = deadlineErrors(`${url.host} did not respond within ${withinMs} ms`);
    const { deadline, done } = startDeadline(withinMs, signal, late);
    try {
      const options = { headers, signal: deadline };
      const asked = rpcs.status(connection, options).catch((error: unknown) => {
        // Some releases tell their Status to the role root alone, and the member list to every user.
        const explained = explain(error);
        if (isDenied(explained) && !wantsToken(explained)) return rpcs.memberList(connection, options);
        throw error;
      });
      return senderOf((await untilAborted(deadline, asked)).header);
    } catch (error) {
      if (deadline.aborted && !signal.aborted) link.drop(deadline.reason);
      throw error;
    } finally {
      done();
    }
  };

  /** One attempt until the deadline. When it is over the connection is closed, because it may be half open. */
  const attempt = async <T>(
    call: Call<T>,
    { deadline, uncounted }: Pick<ReturnType<typeof startDeadline>, 'deadline' | 'uncounted'>,
    tokenFor: () => Promise<string | undefined>,
    wanted?: Wanted,
  ): Promise<Answer<T>> => {
    deadline.throwIfAborted();
    try {
      const connection = await untilAborted(deadline, link.connect());
      const token = await tokenFor();
      const headers: Record<string, string> = token === undefined ? {} : { token };
      const options: CallOptions = { headers, signal: deadline, uncounted, link };
      if (wanted !== undefined) await expectServer(wanted, connection, options);
      const started = performance.now();
      const message = await untilAborted(deadline, call(connection, options));
      return { message, seconds: (performance.now() - started) / 1000 };
    } catch (error) {
      if (deadline.aborted) {
        if (!(deadline.reason instanceof EtcdError) || deadline.reason.kind !== 'timeout') {
          link.drop();
          throw deadline.reason;
        }
        const timeout = link.isDialing()
          ? new EtcdError('timeout', deadline.reason.message, { code: 'connect-timeout' })
          : deadline.reason;
        // The other calls on this connection wait for the same member, so they get the same error.
        link.drop(timeout);
        throw timeout;
      }
      throw explain(error);
    }
  };

  /** When a new token was refused like the one before it; undefined since a call was answered. */
  let refusedAgainAt: number | undefined;

  /** One attempt, of which is noted whether this member takes our token. */
  const attemptWith = async <T>(isNew: boolean, ...args: Parameters<typeof attempt<T>>): Promise<Answer<T>> => {
    try {
      const answer = await attempt(...args);
      refusedAgainAt = undefined;
      return answer;
    } catch (error) {
      if (isNew && wantsToken(error)) refusedAgainAt = performance.now();
      throw error;
    }
  };

  const authenticate =
    (time: Parameters<typeof attempt>[1]): Authenticate =>
    async (user) => {
      try {
        return (await attempt(rpcs.authenticate(user), time, async () => undefined)).message.token;
      } catch (error) {
        if (error instanceof EtcdError && /authentication is not enabled/.test(error.message)) return undefined;
        throw error;
      }
    };

  const ask: Ask = async (call, deadlineMs, signal, wanted) => {
    const time = startDeadline(
      deadlineMs,
      signal ?? context.signal,
      deadlineErrors(`${url.host} did not respond within ${deadlineMs} ms`),
    );
    let token: string | undefined;
    const tokenFor = async () => {
      token = (await whyNotSent()) === undefined ? await context.tokens.get(authenticate(time)) : undefined;
      return token;
    };
    try {
      try {
        return await attemptWith(false, call, time, tokenFor, wanted);
      } catch (error) {
        if (!wantsToken(error)) throw error;
        if (refusedAgainAt !== undefined && performance.now() - refusedAgainAt < refusedAgainMs) throw error;
        const { message, grpcCode } = error;
        const why = await whyNotSent();
        if (why !== undefined)
          throw new EtcdError('auth', `${message}: ${why}`, { cause: error, code: 'password-withheld', grpcCode });
        const refused = token;
        context.tokens.refused(refused);
        const renewed = await context.tokens.get(authenticate(time));
        if (renewed === undefined || renewed === refused) throw error;
        return await attemptWith(true, call, time, tokenFor, wanted);
      }
    } finally {
      time.done();
    }
  };

  return { link, ask };
}
