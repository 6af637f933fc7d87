import {
  type ClientHttp2Session,
  connect,
  type IncomingHttpHeaders,
  type SecureClientSessionOptions,
} from 'node:http2';

/** A non-OK gRPC status. Code -1 means that the connection failed without a status. */
export class GrpcError extends Error {
  readonly code: number;
  constructor(code: number, message: string) {
    super(message);
    this.name = 'GrpcError';
    this.code = code;
  }
}

type CallOptions = { readonly deadlineMs?: number | undefined; readonly token?: string | undefined };

export type Channel = {
  /** Makes a unary call with an encoded message. Rejects with GrpcError. */
  readonly call: (method: string, request: Uint8Array, options?: CallOptions) => Promise<Uint8Array>;
  /** Sends one message and keeps the stream open. Resolves when the stream has closed, for any reason. */
  readonly stream: (method: string, request: Uint8Array, onData: () => void) => Promise<void>;
  readonly close: () => void;
};

/** Connects lazily and reconnects after a failure. It shares no code with etcdoc, so it is an independent check. */
export function openChannel(url: string, tls: SecureClientSessionOptions | undefined): Channel {
  let session: ClientHttp2Session | undefined;
  const ensureSession = () => {
    if (session === undefined || session.closed || session.destroyed) {
      session = connect(url, tls ?? {});
      session.setMaxListeners(0);
      session.on('error', () => session?.destroy());
      session.unref();
    }
    return session;
  };
  return {
    call: (method, request, options = {}) =>
      callUnary(ensureSession(), method, request, options, () => session?.destroy()),
    stream: (method, request, onData) =>
      new Promise((resolve) => {
        const stream = ensureSession().request(toHeaders(method));
        stream
          .on('data', onData)
          .on('error', () => stream.destroy())
          .on('close', resolve);
        stream.write(frame(request));
      }),
    close: () => session?.destroy(),
  };
}

function callUnary(
  session: ClientHttp2Session,
  method: string,
  request: Uint8Array,
  options: CallOptions,
  dropSession: () => void,
): Promise<Uint8Array> {
  const { deadlineMs = 5_000, token } = options;
  return new Promise((resolve, reject) => {
    const headers = { ...toHeaders(method), 'grpc-timeout': `${deadlineMs}m` };
    const stream = session.request(token === undefined ? headers : { ...headers, token });
    const chunks: Buffer[] = [];
    let status: IncomingHttpHeaders = {};
    const timer = setTimeout(() => {
      settle(new GrpcError(4, `no answer within ${deadlineMs} ms`));
      stream.destroy();
      // The connection to a frozen server is useless, so the next call reconnects.
      dropSession();
    }, deadlineMs + 250);
    const onConnectionLost = (error?: Error) =>
      settle(new GrpcError(-1, error?.message ?? 'closed without a response'));
    const settle = (failure?: GrpcError) => {
      clearTimeout(timer);
      session.off('error', onConnectionLost);
      if (failure !== undefined) reject(failure);
      else resolve(Buffer.concat(chunks).subarray(5));
    };
    session.once('error', onConnectionLost);
    stream.on('response', (received) => {
      if (received['grpc-status'] !== undefined) status = received;
    });
    stream.on('trailers', (received) => {
      status = received;
    });
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('error', onConnectionLost);
    stream.on('close', () => {
      const code = status['grpc-status'];
      if (code === undefined) onConnectionLost();
      else if (code === '0') settle();
      else
        settle(
          new GrpcError(Number(code), decodeURIComponent(String(status['grpc-message'] ?? `status ${String(code)}`))),
        );
    });
    stream.end(frame(request));
  });
}

const toHeaders = (method: string) => ({
  ':method': 'POST',
  ':path': `/${method}`,
  'content-type': 'application/grpc',
  te: 'trailers',
});

function frame(message: Uint8Array): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}
