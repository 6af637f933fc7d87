import { setTimeout as pause } from 'node:timers/promises';
import { EtcdError } from '../etcd-error.ts';
import type { Call } from './grpc-call.ts';
import type { Http2Link } from './http2-link.ts';

/** How it is noticed that a member has died or hangs during a long call. */
export type KeepAlive = { readonly everyMs: number; readonly timeoutMs: number };

/** etcd closes connections on which pings come more often than every five seconds; clients in Go keep to ten. */
const shortestKeepAliveMs = 10_000;

/** The call, which fails when the member does not answer a ping meanwhile. */
export const whilePinged =
  <T>(call: Call<T>, keepAlive: KeepAlive): Call<T> =>
  async (connection, options) => {
    const ended = new AbortController();
    const answer = call(connection, options);
    try {
      return await Promise.race([answer, untilSilent(options.link, keepAlive, ended.signal)]);
    } finally {
      ended.abort();
      // When the member is silent, the call fails with the connection.
      answer.catch(() => undefined);
    }
  };

/** Rejects when the server does not answer a ping any more. */
async function untilSilent(link: Http2Link, { everyMs, timeoutMs }: KeepAlive, ended: AbortSignal): Promise<never> {
  while (true) {
    await pause(Math.max(everyMs, shortestKeepAliveMs), undefined, { signal: ended });
    if (await link.answersPing(timeoutMs)) continue;
    const silent = new EtcdError('timeout', `the member has not responded to a ping for ${timeoutMs} ms`);
    link.drop(silent);
    throw silent;
  }
}
