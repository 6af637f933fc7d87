import { once } from 'node:events';
import type {
  DescMessage,
  DescMethodStreaming,
  DescMethodUnary,
  MessageInitShape,
  MessageShape,
} from '@bufbuild/protobuf';
import type { Transport } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import type { SuspendDeadline } from '../../../system/deadline.ts';
import type { Http2Connection, Http2Link } from './http2-link.ts';

export type GrpcCallOptions = { readonly headers: Readonly<Record<string, string>>; readonly signal: AbortSignal };

/** `suspend` wraps work on a streamed response. It pauses the call's deadline and restarts it afterwards. */
export type CallOptions = GrpcCallOptions & { readonly suspend: SuspendDeadline; readonly link: Http2Link };

/** A call that is bound to its request, but not yet to a connection. It rejects with a ConnectError. */
export type GrpcCall<T> = (connection: Http2Connection, options: CallOptions) => Promise<T>;

export const maxUnaryBytes = 4 * 1024 * 1024;

/** For a message that cannot be split: one value, or a fragment of a stream. Both follow --max-request-bytes. */
export const maxValueBytes = 64 * 1024 * 1024;

export const bindUnary =
  <Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    maxBytes: number = maxUnaryBytes,
  ) =>
  async (connection: Http2Connection, { headers, signal }: GrpcCallOptions): Promise<MessageShape<Output>> =>
    (await getTransport(connection, maxBytes).unary(method, signal, undefined, headers, request)).message;

/** By connection, and then by the size limit of a response. */
const transports = new WeakMap<Http2Connection, Map<number, Transport>>();

const getTransport = (connection: Http2Connection, maxBytes: number): Transport =>
  transports
    .getOrInsertComputed(connection, () => new Map())
    .getOrInsertComputed(maxBytes, () => createTransport(connection, maxBytes));

/** Sends one request. Nothing is read while the caller handles a response, which applies backpressure. */
export async function* streamGrpc<Input extends DescMessage, Output extends DescMessage>(
  connection: Http2Connection,
  method: DescMethodStreaming<Input, Output>,
  request: MessageInitShape<Input>,
  { headers, signal, keepsOpen }: GrpcCallOptions & { readonly keepsOpen?: boolean },
): AsyncGenerator<MessageShape<Output>, void> {
  const ended = new AbortController();
  async function* send() {
    yield request;
    if (keepsOpen && !ended.signal.aborted) await once(ended.signal, 'abort');
  }
  try {
    const transport = getTransport(connection, maxValueBytes);
    yield* (await transport.stream(method, AbortSignal.any([signal, ended.signal]), undefined, headers, send()))
      .message;
  } finally {
    // The server would otherwise keep sending to a caller that has left the loop.
    ended.abort();
  }
}

/** The link owns the connection, so the transport never uses this address. */
const placeholderUrl = 'http://etcd';

const createTransport = (connection: Http2Connection, readMaxBytes: number): Transport =>
  createGrpcTransport({
    baseUrl: placeholderUrl,
    acceptCompression: [],
    readMaxBytes,
    sessionManager: {
      authority: placeholderUrl,
      request: async (method, path, headers) =>
        connection.request(method, path, { ...headers, 'user-agent': 'etcdoc' }),
      notifyResponseByteRead: () => undefined,
    },
  });
