import { createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { pipeline } from 'node:stream';
import { type ListeningServer, listen } from './listen.ts';

export type FakeGrpcResponse =
  /** One message, which need not be valid protobuf, and status OK. */
  | { readonly message: Uint8Array }
  /** A stream of messages that respects backpressure, and then status OK. */
  | { readonly messages: AsyncIterable<Uint8Array> }
  /** `text` is sent verbatim, so percent-encode any bytes that HTTP/2 forbids. */
  | { readonly status: number; readonly text?: string | undefined; readonly trailersOnly?: boolean | undefined }
  /** An unframed body, and status OK. */
  | { readonly raw: Uint8Array }
  | { readonly http: number; readonly contentType?: string | undefined; readonly body?: string | undefined }
  | 'never'
  | 'reset'
  | 'close'
  | 'no-trailers';

export type FakeGrpcResponses = Record<string, FakeGrpcResponse | ((headers: IncomingHttpHeaders) => FakeGrpcResponse)>;
export type FakeGrpc = ListeningServer & { readonly responses: FakeGrpcResponses; readonly calls: readonly string[] };

/**
 * Starts a plaintext HTTP/2 server with a response per method, such as 'Maintenance/Status'. The responses can be
 * changed while it runs. Other methods return UNIMPLEMENTED.
 */
export async function startFakeGrpc(responses: FakeGrpcResponses): Promise<FakeGrpc> {
  const calls: string[] = [];
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    const method = String(headers[':path']).replace(/^\/(etcdserverpb\.)?/, '');
    calls.push(method);
    stream.on('error', () => undefined);
    const handler = responses[method] ?? { status: 12, text: `unknown method ${method}` };
    // Read the request first, because an earlier reset would look like a different fault.
    stream.resume().on('end', () => {
      // The client might have disconnected in the meantime.
      if (!stream.destroyed) respond(stream, typeof handler === 'function' ? handler(headers) : handler);
    });
  });
  return { ...(await listen(server)), responses, calls };
}

/** Encodes a length-prefixed gRPC frame. `claimedLength` lets a test send a wrong length. */
export function encodeGrpcFrame(message: Uint8Array, claimedLength = message.length, compressed = false): Uint8Array {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt8(compressed ? 1 : 0, 0);
  prefix.writeUInt32BE(claimedLength, 1);
  return Buffer.concat([prefix, message]);
}

function respond(stream: ServerHttp2Stream, response: FakeGrpcResponse): void {
  const head = { ':status': 200, 'content-type': 'application/grpc' };
  if (response === 'never') return;
  if (response === 'reset') return void stream.close(2);
  if (response === 'close') return void stream.session?.destroy();
  if (response === 'no-trailers') return void stream.respond(head, { endStream: true });
  if ('http' in response) {
    stream.respond({ ':status': response.http, 'content-type': response.contentType ?? 'text/plain' });
    return void stream.end(response.body ?? '');
  }
  if ('status' in response) {
    const trailers = { 'grpc-status': String(response.status), 'grpc-message': response.text ?? '' };
    if (response.trailersOnly === true) return void stream.respond({ ...head, ...trailers }, { endStream: true });
    return void sendHeaders(trailers).end();
  }
  const body = sendHeaders({ 'grpc-status': '0' });
  if ('messages' in response) pipeline(encodeFrames(response.messages), body, () => undefined);
  else body.end('raw' in response ? response.raw : encodeGrpcFrame(response.message));

  function sendHeaders(trailers: Record<string, string>): ServerHttp2Stream {
    stream.respond(head, { waitForTrailers: true });
    return stream.on('wantTrailers', () => stream.sendTrailers(trailers));
  }
}

async function* encodeFrames(messages: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const message of messages) yield encodeGrpcFrame(message);
}
