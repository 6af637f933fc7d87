import { type ClientHttp2Stream, constants, type IncomingHttpHeaders } from 'node:http2';
import type { SuspendDeadline } from '../../../system/deadline.ts';
import type { Http2Connection, Http2Link } from './http2-link.ts';

export type GrpcCallOptions = { readonly headers: Readonly<Record<string, string>>; readonly signal: AbortSignal };

/** `suspend` wraps work on a streamed response. It pauses the call's deadline and restarts it afterwards. */
export type CallOptions = GrpcCallOptions & { readonly suspend: SuspendDeadline; readonly link: Http2Link };

/** A call that is bound to its request, but not yet to a connection. */
export type GrpcCall<T> = (connection: Http2Connection, options: CallOptions) => Promise<T>;

export const grpcCodes = {
  canceled: 1,
  unknown: 2,
  permissionDenied: 7,
  resourceExhausted: 8,
  internal: 13,
  unavailable: 14,
  unauthenticated: 16,
} as const;
const maxUnaryBytes = 4 * 1024 * 1024;
const prefixBytes = 5;

/** Has the server's gRPC status, or the transport error as its cause. */
export class RpcFailure extends Error {
  readonly code: number;

  constructor(code: number, message: string, cause?: unknown) {
    super(message, { cause });
    this.name = 'RpcFailure';
    this.code = code;
  }
}

/** Makes a unary call with encoded messages. Rejects with an RpcFailure or the connection's error. */
export async function callGrpc(
  connection: Http2Connection,
  path: string,
  request: Uint8Array,
  { headers, signal }: GrpcCallOptions,
): Promise<Uint8Array> {
  const stream = openStream(connection, path, headers);
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let length = 0;
    const fail = (failure: RpcFailure) => {
      reject(failure);
      cancel(stream);
    };
    const onAbort = () => fail(new RpcFailure(grpcCodes.canceled, 'the call was cancelled', signal.reason));
    signal.addEventListener('abort', onAbort, { once: true });
    const metadata = collectMetadata(stream, fail);
    stream.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length > maxUnaryBytes)
        fail(new RpcFailure(grpcCodes.resourceExhausted, 'the response is larger than 4 MiB'));
      else chunks.push(chunk);
    });
    stream.on('close', () => {
      signal.removeEventListener('abort', onAbort);
      const failure = toFailure(metadata, stream.rstCode);
      if (failure !== undefined) return reject(failure);
      try {
        resolve(unframeMessage(chunks.length === 1 && chunks[0] ? chunks[0] : Buffer.concat(chunks, length)));
      } catch (error) {
        reject(error);
      }
    });
    if (signal.aborted) onAbort();
    else stream.end(frameMessage(request));
  });
}

const openStream = (connection: Http2Connection, path: string, headers: GrpcCallOptions['headers']) =>
  connection.request('POST', path, {
    'content-type': 'application/grpc',
    'user-agent': 'etcdoc',
    te: 'trailers',
    ...headers,
  });

type ResponseMetadata = { head?: IncomingHttpHeaders; trailers?: IncomingHttpHeaders };

/** Collects headers and trailers. Calls `fail` as soon as the response is not gRPC or the connection fails. */
function collectMetadata(stream: ClientHttp2Stream, fail: (failure: RpcFailure) => void): ResponseMetadata {
  const metadata: ResponseMetadata = {};
  stream.on('response', (head) => {
    metadata.head = head;
    const failure = detectNonGrpc(head);
    if (failure !== undefined) fail(failure);
  });
  stream.on('trailers', (trailers) => {
    metadata.trailers = trailers;
  });
  stream.on('error', (error) => fail(new RpcFailure(grpcCodes.unavailable, error.message, error)));
  return metadata;
}

function cancel(stream: ClientHttp2Stream): void {
  if (!stream.destroyed) stream.close(constants.NGHTTP2_CANCEL);
}

function frameMessage(message: Uint8Array): Buffer {
  const frame = Buffer.alloc(prefixBytes + message.length);
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, prefixBytes);
  return frame;
}

function unframeMessage(body: Buffer): Uint8Array {
  if (body.length < prefixBytes) throw new RpcFailure(grpcCodes.internal, 'the response has no message');
  if (body[0] !== 0) throw new RpcFailure(grpcCodes.internal, 'the response is unexpectedly compressed');
  if (body.readUInt32BE(1) !== body.length - prefixBytes)
    throw new RpcFailure(grpcCodes.internal, 'the response has the wrong length');
  return body.subarray(prefixBytes);
}

/** Detects a response from a proxy or web server instead of etcd. */
function detectNonGrpc(head: IncomingHttpHeaders): RpcFailure | undefined {
  const status = Number(head[':status']);
  const type = head['content-type'] ?? 'no content type';
  if (status !== 200) return new RpcFailure(grpcCodes.unknown, `HTTP ${status}`);
  return type.startsWith('application/grpc') ? undefined : new RpcFailure(grpcCodes.unknown, `HTTP 200 with ${type}`);
}

function toFailure({ head, trailers }: ResponseMetadata, resetCode: number): RpcFailure | undefined {
  const status = trailers?.['grpc-status'] ?? head?.['grpc-status'];
  if (status !== undefined) {
    if (status === '0') return undefined;
    return new RpcFailure(Number(status), decodeStatusMessage(trailers?.['grpc-message'] ?? head?.['grpc-message']));
  }
  if (head === undefined) return new RpcFailure(grpcCodes.unavailable, `stream closed with error code ${resetCode}`);
  return new RpcFailure(grpcCodes.internal, 'the response has no gRPC status');
}

/** gRPC requires percent-encoding, but text from a server that omits it is returned unchanged. */
function decodeStatusMessage(text: string | string[] | undefined): string {
  const encoded = String(text ?? '');
  try {
    return decodeURIComponent(encoded);
  } catch {
    return encoded;
  }
}

/** etcd fragments its stream messages at slightly above its request size limit. */
const maxStreamMessageBytes = 64 * 1024 * 1024;

/** `isLast` closes the client's side of the call. */
type StreamRequest = { readonly bytes: Uint8Array; readonly isLast: boolean };

/** `stopped` means that the signal aborted before the server had finished. */
type StreamEnd = 'complete' | 'stopped';

/**
 * Makes a server-streaming call. Nothing is read while `onMessage` is pending, which applies backpressure. Rejects like
 * `callGrpc`, or with the error that `onMessage` throws.
 */
export async function streamGrpc(
  connection: Http2Connection,
  path: string,
  request: StreamRequest,
  onMessage: (message: Uint8Array) => void | Promise<void>,
  { headers, signal }: GrpcCallOptions,
): Promise<StreamEnd> {
  const stream = openStream(connection, path, headers);
  return new Promise<StreamEnd>((resolve, reject) => {
    const messages = createMessageAssembler();
    const fail = (error: unknown) => {
      reject(error);
      cancel(stream);
    };
    const onAbort = () => {
      resolve('stopped');
      cancel(stream);
    };
    // With pause() and resume(), Bun reopens the flow control window each time and buffers the unread data.
    const consume = async () => {
      for await (const chunk of stream) {
        try {
          for (const message of messages.add(chunk)) await onMessage(message);
        } catch (error) {
          fail(error);
          return;
        }
      }
    };
    signal.addEventListener('abort', onAbort, { once: true });
    const metadata = collectMetadata(stream, fail);
    stream.on('close', async () => {
      signal.removeEventListener('abort', onAbort);
      await consumed;
      // A missing status means that the connection closed before the call finished.
      const hasEnded = metadata.trailers !== undefined || metadata.head?.['grpc-status'] !== undefined;
      const failure = hasEnded
        ? toFailure(metadata, stream.rstCode)
        : new RpcFailure(grpcCodes.unavailable, `stream closed with error code ${stream.rstCode}`);
      if (failure === undefined) resolve('complete');
      else reject(failure);
    });
    // Stream errors are reported through the stream's events.
    const consumed = consume().catch(() => undefined);
    if (signal.aborted) onAbort();
    else if (request.isLast) stream.end(frameMessage(request.bytes));
    else stream.write(frameMessage(request.bytes));
  });
}

/** Reassembles messages from chunks. A large message has many, so they are joined only once it is complete. */
export function createMessageAssembler() {
  let chunks: Buffer[] = [];
  let buffered = 0;
  let needed = prefixBytes;
  return {
    /** Returns the messages that this chunk completes. */
    add: (chunk: Buffer): readonly Uint8Array[] => {
      chunks.push(chunk);
      buffered += chunk.length;
      if (buffered < needed) return [];
      const { messages, rest } = splitMessages(chunks.length === 1 ? chunk : Buffer.concat(chunks));
      chunks = rest.length === 0 ? [] : [rest];
      buffered = rest.length;
      needed = prefixBytes + (buffered < prefixBytes ? 0 : rest.readUInt32BE(1));
      return messages;
    },
  };
}

function splitMessages(bytes: Buffer): { readonly messages: readonly Uint8Array[]; readonly rest: Buffer } {
  const messages: Uint8Array[] = [];
  let rest = bytes;
  while (rest.length >= prefixBytes) {
    const length = rest.readUInt32BE(1);
    if (rest[0] !== 0) throw new RpcFailure(grpcCodes.internal, 'the response is unexpectedly compressed');
    if (length > maxStreamMessageBytes)
      throw new RpcFailure(grpcCodes.resourceExhausted, 'a response is larger than 64 MiB');
    if (rest.length < prefixBytes + length) break;
    messages.push(rest.subarray(prefixBytes, prefixBytes + length));
    rest = rest.subarray(prefixBytes + length);
  }
  return { messages, rest };
}
