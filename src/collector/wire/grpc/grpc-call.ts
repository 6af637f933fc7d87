import { type ClientHttp2Stream, constants, type IncomingHttpHeaders } from 'node:http2';
import type { Uncounted } from '../../../system/deadline.ts';
import type { Http2Connection, Http2Link } from './http2-link.ts';

export type GrpcCallOptions = { readonly headers: Readonly<Record<string, string>>; readonly signal: AbortSignal };

/** `uncounted` is for what is done with an answer while the call goes on: the deadline of the call waits for it, and begins anew. */
export type CallOptions = GrpcCallOptions & { readonly uncounted: Uncounted; readonly link: Http2Link };

/** A call with its request, to be made over a connection. */
export type Call<T> = (connection: Http2Connection, options: CallOptions) => Promise<T>;

/** A call that failed: with the status of the server, or with the error that kept it from giving one as cause. */
export class RpcFailure extends Error {
  readonly code: number;

  constructor(code: number, message: string, cause?: unknown) {
    super(message, { cause });
    this.name = 'RpcFailure';
    this.code = code;
  }
}

/** One unary gRPC call over a connection, from message bytes to message bytes. Rejects with an RpcFailure, or with the error of the connection. */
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
    const onAbort = () => fail(new RpcFailure(codes.canceled, 'the call was cancelled', signal.reason));
    signal.addEventListener('abort', onAbort, { once: true });
    const said = noteStatus(stream, fail);
    stream.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length > maxBytes) fail(new RpcFailure(codes.resourceExhausted, 'the response is larger than 4 MiB'));
      else chunks.push(chunk);
    });
    stream.on('close', () => {
      signal.removeEventListener('abort', onAbort);
      const failure = failureOf(said, stream.rstCode);
      if (failure !== undefined) return reject(failure);
      try {
        resolve(messageIn(chunks.length === 1 && chunks[0] ? chunks[0] : Buffer.concat(chunks, length)));
      } catch (error) {
        reject(error);
      }
    });
    if (signal.aborted) onAbort();
    else stream.end(framed(request));
  });
}

/** The HTTP/2 stream of a call. */
const openStream = (connection: Http2Connection, path: string, headers: GrpcCallOptions['headers']) =>
  connection.request('POST', path, {
    'content-type': 'application/grpc',
    'user-agent': 'etcdoc',
    te: 'trailers',
    ...headers,
  });

/** What a server says around its messages. */
type Status = { head?: IncomingHttpHeaders; trailers?: IncomingHttpHeaders };

/** Notes what the server says beside its messages. Fails at once when the answer is none of etcd, or the connection has failed. */
function noteStatus(stream: ClientHttp2Stream, fail: (failure: RpcFailure) => void): Status {
  const said: Status = {};
  stream.on('response', (head) => {
    said.head = head;
    const refusal = notGrpc(head);
    if (refusal !== undefined) fail(refusal);
  });
  stream.on('trailers', (trailers) => {
    said.trailers = trailers;
  });
  stream.on('error', (error) => fail(new RpcFailure(codes.unavailable, error.message, error)));
  return said;
}

/** The gRPC status codes that are used here. */
export const codes = {
  canceled: 1,
  unknown: 2,
  permissionDenied: 7,
  resourceExhausted: 8,
  internal: 13,
  unavailable: 14,
  unauthenticated: 16,
} as const;
const maxBytes = 4 * 1024 * 1024;
const prefixBytes = 5;

function cancel(stream: ClientHttp2Stream): void {
  if (!stream.destroyed) stream.close(constants.NGHTTP2_CANCEL);
}

function framed(message: Uint8Array): Buffer {
  const frame = Buffer.alloc(prefixBytes + message.length);
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, prefixBytes);
  return frame;
}

/** The one message of an answer, without its frame. */
function messageIn(body: Buffer): Uint8Array {
  if (body.length < prefixBytes) throw new RpcFailure(codes.internal, 'the response has no message');
  if (body[0] !== 0) throw new RpcFailure(codes.internal, 'the response is unexpectedly compressed');
  if (body.readUInt32BE(1) !== body.length - prefixBytes)
    throw new RpcFailure(codes.internal, 'the response has the wrong length');
  return body.subarray(prefixBytes);
}

/** The failure when a proxy or a web server answers instead of etcd. */
function notGrpc(head: IncomingHttpHeaders): RpcFailure | undefined {
  const status = Number(head[':status']);
  const type = head['content-type'] ?? 'no content type';
  if (status !== 200) return new RpcFailure(codes.unknown, `HTTP ${status}`);
  return type.startsWith('application/grpc') ? undefined : new RpcFailure(codes.unknown, `HTTP 200 with ${type}`);
}

function failureOf({ head, trailers }: Status, reset: number): RpcFailure | undefined {
  const status = trailers?.['grpc-status'] ?? head?.['grpc-status'];
  if (status !== undefined) {
    if (status === '0') return undefined;
    return new RpcFailure(Number(status), decoded(trailers?.['grpc-message'] ?? head?.['grpc-message']));
  }
  if (head === undefined) return new RpcFailure(codes.unavailable, `stream closed with error code ${reset}`);
  return new RpcFailure(codes.internal, 'the response has no gRPC status');
}

/** The protocol wants percent-encoding. The text of a server that does not encode stays as it is. */
function decoded(text: string | string[] | undefined): string {
  const said = String(text ?? '');
  try {
    return decodeURIComponent(said);
  } catch {
    return said;
  }
}

/** The longest message of a stream that is taken; etcd cuts its own at little more than its limit for requests. */
const maxMessage = 64 * 1024 * 1024;

/** `isLast` closes the client's side of the call. */
type StreamRequest = { readonly bytes: Uint8Array; readonly isLast: boolean };

/** `whole`: the server has sent all that there is. `stopped`: the signal came before that. */
type StreamEnd = 'whole' | 'stopped';

/**
 * A gRPC call with one request and many answers, each given to `onMessage` as it comes. While a promise that it returns is pending nothing is
 * read, and the server has to wait. Rejects as callGrpc does, and with what `onMessage` throws.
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
    const messages = createMessages();
    const fail = (error: unknown) => {
      reject(error);
      cancel(stream);
    };
    const onAbort = () => {
      resolve('stopped');
      cancel(stream);
    };
    // With pause() and resume() Bun would let the server send as much again each time, and keep in memory what is not taken yet.
    const takeAll = async () => {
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
    const said = noteStatus(stream, fail);
    stream.on('close', async () => {
      signal.removeEventListener('abort', onAbort);
      await taken;
      // Without a status the connection has ended, and not the call.
      const hasEnded = said.trailers !== undefined || said.head?.['grpc-status'] !== undefined;
      const failure = hasEnded
        ? failureOf(said, stream.rstCode)
        : new RpcFailure(codes.unavailable, `stream closed with error code ${stream.rstCode}`);
      if (failure === undefined) resolve('whole');
      else reject(failure);
    });
    // What is wrong with the stream itself is told by its events.
    const taken = takeAll().catch(() => undefined);
    if (signal.aborted) onAbort();
    else if (request.isLast) stream.end(framed(request.bytes));
    else stream.write(framed(request.bytes));
  });
}

/** Puts chunks together to messages. They are joined only when a message is whole: a large one comes in many chunks. */
export function createMessages() {
  let chunks: Buffer[] = [];
  let held = 0;
  let needed = prefixBytes;
  return {
    /** The messages that are whole with this chunk. */
    add: (chunk: Buffer): readonly Uint8Array[] => {
      chunks.push(chunk);
      held += chunk.length;
      if (held < needed) return [];
      const { messages, rest } = splitMessages(chunks.length === 1 ? chunk : Buffer.concat(chunks));
      chunks = rest.length === 0 ? [] : [rest];
      held = rest.length;
      needed = prefixBytes + (held < prefixBytes ? 0 : rest.readUInt32BE(1));
      return messages;
    },
  };
}

/** The whole messages, and what is there of the next one. */
function splitMessages(bytes: Buffer): { readonly messages: readonly Uint8Array[]; readonly rest: Buffer } {
  const messages: Uint8Array[] = [];
  let rest = bytes;
  while (rest.length >= prefixBytes) {
    const length = rest.readUInt32BE(1);
    if (rest[0] !== 0) throw new RpcFailure(codes.internal, 'the response is unexpectedly compressed');
    if (length > maxMessage) throw new RpcFailure(codes.resourceExhausted, 'a response is larger than 64 MiB');
    if (rest.length < prefixBytes + length) break;
    messages.push(rest.subarray(prefixBytes, prefixBytes + length));
    rest = rest.subarray(prefixBytes + length);
  }
  return { messages, rest };
}
