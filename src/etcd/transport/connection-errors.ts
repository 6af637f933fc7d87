import type { ErrorCode } from '../../model/sample/sample.ts';
import { errorMessage } from '../../text/errors.ts';
import { EtcdError } from './etcd-error.ts';
import { explainTlsAlert } from './tls-errors.ts';
import type { TlsMaterial } from './tls-store.ts';

export type FailureContext = {
  readonly url: URL;
  readonly tls: TlsMaterial | undefined;
  /** Whether the server sent anything. If it closes without sending, the scheme is often wrong. */
  readonly hasReceivedData?: boolean | undefined;
  /** Whether ALPN did not select HTTP/1.1, as on a gRPC-only port. */
  readonly lacksHttp1?: boolean | undefined;
};

const metricsPortHint = 'its metrics are usually on port 2381 or 2382 (--metrics-urls)';

/** The next step for an error that only a library describes. */
export const addressHint = "check that this address is etcd's, and try it without a proxy";

/** Converts a socket, TLS or HTTP failure to an error whose message says what to do. */
export function toConnectionError(error: unknown, context: FailureContext): EtcdError {
  if (error instanceof EtcdError) return error;
  const { code, message, data } = findRootCause(error);
  const { url } = context;
  const toError = (kind: EtcdError['kind'], text: string, errorCode?: ErrorCode) =>
    new EtcdError(kind, text, { cause: error, code: errorCode });
  const rejection = explainTlsAlert(code, message, context.tls);
  if (rejection !== undefined) return toError('tls', rejection.message, rejection.errorCode);
  const host = url.host;
  if (/WRONG_VERSION_NUMBER|wrong version number|PACKET_LENGTH_TOO_LONG|HTTP_REQUEST/.test(`${code} ${message}`)) {
    return toError('tls', `${host} does not speak TLS: try http://${host}`, 'not-tls');
  }
  switch (code) {
    case 'ECONNREFUSED':
      return toError('refused', `connection refused (nothing is listening on ${host})`, 'port-closed');
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
    case 'EAI_FAIL':
    case 'EAI_NODATA':
      return toError('dns', `${url.hostname} does not resolve (${code})`);
    case 'ETIMEOUT':
      return toError('dns', `${url.hostname} does not resolve: no name server responds`);
    case 'EHOSTUNREACH':
    case 'ENETUNREACH':
    case 'EHOSTDOWN':
    case 'ENETDOWN':
    case 'EADDRNOTAVAIL':
      return toError('refused', `no route to ${host} (${code})`, 'no-route');
    case 'ETIMEDOUT':
      return toError('timeout', `connection to ${host} timed out`);
    case 'EACCES':
    case 'EPERM':
      return toError('refused', `connecting to ${host} is not permitted from this host (${code})`, 'connect-forbidden');
    case 'EMFILE':
    case 'ENFILE':
      return toError('local', `etcdoc has run out of file descriptors (${code}): raise ulimit -n`);
    case 'HPE_HEADER_OVERFLOW':
    case 'UND_ERR_HEADERS_OVERFLOW':
      return toError('too-large', `${host} sent more than 16 KiB of HTTP headers`);
    case 'ECONNRESET':
    case 'EPIPE':
    case 'ECONNABORTED':
    case 'UND_ERR_SOCKET':
    case 'ERR_SOCKET_CLOSED':
      if (context.lacksHttp1 !== true) return createClosedError(context, error);
      return toError('reset', `${describeClosed(url)}, like a gRPC-only port: ${metricsPortHint}`, 'grpc-only');
  }
  if (isHttp2(data)) {
    return toError('http', `${host} speaks only gRPC, not HTTP/1: ${metricsPortHint}`, 'grpc-only');
  }
  if (/does not match the HTTP/.test(message)) return toError('http', `${host} does not speak HTTP: ${addressHint}`);
  if (code.startsWith('HPE_') || code.startsWith('UND_ERR_RES')) {
    return toError('http', `${host} sent a malformed or incomplete HTTP response (${message}): ${addressHint}`);
  }
  if (/SSL|TLS|EPROTO|OSSL/.test(code))
    return toError('tls', `the TLS handshake with ${host} failed (${message}): ${addressHint}`);
  return toError('other', `${host} failed (${message}): ${addressHint}`);
}

/** A server that speaks only HTTP/2 answers any request with a SETTINGS frame (type 4). */
function isHttp2(data: string): boolean {
  return data.startsWith('\0\0') && data.charCodeAt(3) === 4;
}

export const describeClosed = (url: URL): string => `${url.host} closed the connection without responding`;

/** The error for a connection that ended without a response. */
export function createClosedError({ url, hasReceivedData }: FailureContext, cause: unknown): EtcdError {
  if (url.protocol !== 'http:' || hasReceivedData === true)
    return new EtcdError('reset', describeClosed(url), { cause });
  const text = `${describeClosed(url)}; if it uses TLS, try https://${url.host}`;
  return new EtcdError('reset', text, { cause, code: 'maybe-tls' });
}

/** Returns the innermost error that has a code. If several addresses failed, the first one counts. */
function findRootCause(error: unknown): { code: string; message: string; data: string } {
  let found = { code: '', message: errorMessage(error), data: '' };
  let next: unknown = error;
  for (let depth = 0; depth < 8 && next instanceof Error; depth += 1) {
    const { code, message, cause, data } = next as NodeJS.ErrnoException & { cause?: unknown; data?: unknown };
    if (typeof code === 'string') found = { ...found, code, message };
    if (typeof data === 'string') found = { ...found, data };
    next = next instanceof AggregateError && next.errors.length > 0 ? next.errors[0] : cause;
  }
  return found;
}
