import { type IncomingHttpHeaders, type IncomingMessage, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { createDnsLookup } from './host-addresses.ts';

type HttpRequest = {
  readonly method: 'GET' | 'POST';
  readonly url: URL;
  readonly headers?: Readonly<Record<string, string | number>> | undefined;
  readonly body?: string | undefined;
  /** PEM certificates that replace the system's trusted CAs. */
  readonly ca?: string | undefined;
  /** Whether to verify the server's certificate and host name. Defaults to true. */
  readonly checkCertificate?: boolean | undefined;
  /** Limits the response body. With 0, the request ends after the headers. */
  readonly maxBodyBytes: number;
  readonly signal: AbortSignal;
};

export type HttpResult = { readonly status: number; readonly headers: IncomingHttpHeaders; readonly body: string };

/**
 * Sends a request on a dedicated connection, without redirects or proxies. Rejects if no response headers arrive, and
 * throws synchronously for an invalid header.
 */
export function sendHttpRequest(options: HttpRequest): Promise<HttpResult> {
  const { method, url, headers, body, ca, checkCertificate = true, maxBodyBytes, signal } = options;
  const { promise, resolve, reject } = Promise.withResolvers<HttpResult>();
  const send = url.protocol === 'https:' ? requestHttps : requestHttp;
  const request = send(url, {
    method,
    // The shared agent would keep the connection open and use a proxy from the environment.
    agent: false,
    lookup: createDnsLookup(),
    signal,
    headers: { ...headers, 'accept-encoding': 'identity' },
    ...(ca !== undefined && { ca }),
    minVersion: 'TLSv1.2',
    ...(!checkCertificate && { rejectUnauthorized: false }),
  });
  let hasResponse = false;
  request.on('error', (error) => {
    if (!hasResponse) reject(error);
  });
  request.on('response', (response) => {
    hasResponse = true;
    readBody(response, maxBodyBytes, (text) => {
      request.destroy();
      resolve({ status: response.statusCode ?? 0, headers: response.headers, body: text });
    });
  });
  request.end(body);
  return promise;
}

/** The status is already known, so an interrupted or oversized body is truncated without an error. */
function readBody(response: IncomingMessage, maxBytes: number, done: (text: string) => void): void {
  const chunks: Buffer[] = [];
  let bytes = 0;
  response.on('error', () => undefined);
  if (maxBytes === 0) {
    done('');
    return;
  }
  response.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > maxBytes) response.destroy();
  });
  response.on('close', () => done(Buffer.concat(chunks).subarray(0, maxBytes).toString('utf8')));
}
