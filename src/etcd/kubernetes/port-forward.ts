import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type WebSocket from 'ws';
import { EtcdError } from '../transport/etcd-error.ts';
import { openPageAgent } from '../transport/page-agent.ts';
import { type FetchedPage, requestPage } from '../transport/page-reader.ts';
import type { ApiServer } from './api-server.ts';
import type { ForwardTarget } from './etcd-nodes.ts';

/** One TCP connection to etcd's metrics port, carried by a WebSocket to the API server. */
export type PortForward = {
  /** The URL of the pod's portforward resource. */
  readonly url: string;
  /** The URL of the page on the node. */
  readonly pageUrl: string;
  /** `NAMESPACE/NAME` */
  readonly pod: string;
  /** Has no deadline. Rejects with an EtcdError, after which the connection is closed. */
  readonly read: () => Promise<FetchedPage>;
  readonly isClosed: () => boolean;
  readonly close: () => void;
};

/** Each message starts with its channel. The first message of a channel holds only the port number. */
const protocol = 'v4.channel.k8s.io';
const channels = { data: 0, error: 1 };

/** Longer than any interval, so that the connection stays open between polls. */
const keepAliveMs = 24 * 3600 * 1000;

export async function openPortForward(api: ApiServer, target: ForwardTarget, stop: AbortSignal): Promise<PortForward> {
  const { namespace, port } = target;
  const pod = `${namespace}/${target.pod}`;
  const closing = new AbortController();
  const close = (reason = new EtcdError('reset', `the port-forward to ${pod} was closed`)) => closing.abort(reason);
  const onStop = () => close();
  let stream: Duplex | undefined;
  const request = {
    path: `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(target.pod)}/portforward?ports=${port}`,
    permission: `port-forward in ${namespace}: it needs get and create on pods/portforward`,
  };
  const url = await api.openWebSocket(request, protocol, (socket) => {
    stream = toStream(socket, (text) => close(explainForwardError(text, pod, port)));
    socket.once('close', onStop);
    closing.signal.addEventListener('abort', () => socket.terminate());
  });
  // undici ignores a connection that is passed synchronously.
  const agent = openPageAgent((_, done) => queueMicrotask(() => done(null, stream as Socket)), keepAliveMs);
  stream?.once('close', onStop);
  stop.addEventListener('abort', onStop, { signal: closing.signal });
  closing.signal.addEventListener('abort', agent.destroy);
  if (stop.aborted) close();

  const pageUrl = new URL(`http://127.0.0.1:${port}/metrics`);
  const options = { label: 'metrics page', maxMiB: 16, headers: {}, signal: closing.signal };
  const read = async (): Promise<FetchedPage> => {
    const started = performance.now();
    try {
      closing.signal.throwIfAborted();
      const page = await requestPage(agent, pageUrl, options);
      const mono = performance.now();
      return { ...page, mono, seconds: (mono - started) / 1000 };
    } catch (error) {
      const isOwn = error instanceof EtcdError;
      close(isOwn ? error : new EtcdError('http', `port ${port} behind ${pod} did not return a metrics page`));
      throw closing.signal.reason;
    }
  };
  return { url, pageUrl: pageUrl.href, pod, read, isClosed: () => closing.signal.aborted, close: onStop };
}

function toStream(socket: WebSocket, onError: (text: string) => void): Duplex {
  const stream = new Duplex({
    read: () => socket.resume(),
    // A failed send also closes the socket, which ends the read.
    write: (chunk: Buffer, _, done) => socket.send(Buffer.concat([Buffer.of(channels.data), chunk]), () => done()),
  });
  const started = new Set<number | undefined>();
  socket.on('message', (message: Buffer) => {
    const [channel] = message;
    const payload = message.subarray(started.has(channel) ? 1 : 3);
    started.add(channel);
    if (payload.length === 0) return;
    if (channel === channels.error) onError(payload.toString('utf8', 0, 2000));
    else if (channel === channels.data && !stream.push(payload)) socket.pause();
  });
  return stream;
}

/** The container runtime reports the error of its own connection as text. */
function explainForwardError(text: string, pod: string, port: number): EtcdError {
  if (/connection refused/i.test(text))
    return new EtcdError('refused', `nothing is listening on port ${port} of its node`, { code: 'port-closed' });
  return new EtcdError('other', `the port-forward to ${pod} failed: ${text.split(': ').at(-1)?.slice(0, 200)}`);
}
