import { connect, createServer } from 'node:net';
import { type ListeningServer, listen } from '../fakes/listen.ts';

/** A TCP proxy that stands in for a DNS name or a load balancer. */
export type TcpProxy = ListeningServer & {
  /** Closes the open connections and switches to another endpoint. */
  readonly retarget: (endpoint: string) => void;
  /** Silently drops all traffic on open connections, like a firewall that lost their state. New connections work. */
  readonly blackhole: () => void;
};

/** Proxies TCP to the host and port of `endpoint`. Each new connection stalls for its first `stallMs`. */
export async function startTcpProxy(endpoint: string, stallMs = 0): Promise<TcpProxy> {
  let target = new URL(endpoint);
  let disconnect = new AbortController();
  let blackhole = new AbortController();
  const server = createServer((client) => {
    const upstream = connect({ host: target.hostname, port: Number(target.port), noDelay: true });
    const drop = () => {
      client.destroy();
      upstream.destroy();
    };
    disconnect.signal.addEventListener('abort', drop);
    for (const socket of [client, upstream]) socket.on('error', drop).on('close', drop);
    const startPiping = () => client.pipe(upstream).pipe(client);
    if (stallMs === 0) startPiping();
    else setTimeout(startPiping, stallMs);
    blackhole.signal.addEventListener('abort', () => {
      for (const socket of [client, upstream]) socket.unpipe().resume();
    });
  });
  return {
    ...(await listen(server)),
    retarget: (nextEndpoint) => {
      target = new URL(nextEndpoint);
      disconnect.abort();
      disconnect = new AbortController();
    },
    blackhole: () => {
      blackhole.abort();
      blackhole = new AbortController();
    },
  };
}
