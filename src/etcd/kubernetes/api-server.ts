import { type IncomingMessage, request as requestHttp } from 'node:http';
import { type RequestOptions, request as requestHttps } from 'node:https';
import WebSocket from 'ws';
import { raceAbort, startDeadline } from '../../system/deadline.ts';
import { createDnsLookup } from '../../system/host-addresses.ts';
import { getNested, tryParseJson } from '../../util/json.ts';
import type { KubernetesAccess } from '../transport/connection.ts';
import { createDeadlineErrors, EtcdError } from '../transport/etcd-error.ts';
import { type ApiCredentials, getLogin } from './login.ts';

/** A GET request. `permission` completes "is not allowed to ...". `origin` bypasses the load balancer. */
type ApiRequest = { readonly path: string; readonly permission: string; readonly origin?: string | undefined };

/** A read-only client of the Kubernetes API. Every call has a deadline, and rejects with an EtcdError. */
export type ApiServer = {
  readonly getJson: (request: ApiRequest) => Promise<unknown>;
  readonly getPage: (request: ApiRequest) => Promise<Buffer>;
  /** Calls `onCreate` before the first message can arrive. Returns the URL without its query. */
  readonly openWebSocket: (
    request: ApiRequest,
    protocol: string,
    onCreate: (socket: WebSocket) => void,
  ) => Promise<string>;
};

const maxBodyBytes = 32 * 1024 * 1024;
const maxPageBytes = 128 * 1024 * 1024;
const maxErrorBytes = 64 * 1024;
const socketOptions = { perMessageDeflate: false, maxPayload: maxBodyBytes };

export function createApiServer(access: KubernetesAccess, timeoutMs: number, stop: AbortSignal): ApiServer {
  const login = getLogin(access);

  async function call<T>(request: ApiRequest, send: (attempt: Attempt) => Promise<T>): Promise<T> {
    const credentials = withOrigin(await login.getCredentials(), request.origin);
    const url = new URL(`${credentials.server}${request.path}`);
    const timeoutText = `the API server at ${url.host} did not respond within ${timeoutMs / 1000}s`;
    const { deadline, done } = startDeadline(timeoutMs, stop, createDeadlineErrors(timeoutText));
    try {
      deadline.throwIfAborted();
      return await raceAbort(deadline, send({ ...request, ...credentials, url, deadline }));
    } catch (error) {
      const failure = toApiError(error, url, credentials);
      // A denied request proves that the login works. It is kept, because a plugin cannot prompt a second time.
      const isRejected = failure.kind === 'auth' && failure.errorCode !== 'permission-denied';
      if (request.origin === undefined && (isRejected || failure.kind === 'tls')) login.invalidate();
      throw failure;
    } finally {
      done();
    }
  }

  return {
    getJson: (request) => call(request, requestJson),
    getPage: (request) => call(request, (attempt) => requestBody(attempt, maxPageBytes)),
    openWebSocket: (request, protocol, onCreate) => call(request, (attempt) => upgrade(attempt, protocol, onCreate)),
  };
}

/** The credentials go to another address only if the kubeconfig's CA has certified it as an API server. */
function withOrigin(credentials: ApiCredentials, origin: string | undefined): ApiCredentials {
  if (origin === undefined) return credentials;
  const { ca, cert, key, headers } = credentials.options;
  if (ca === undefined) throw new EtcdError('tls', 'the kubeconfig has no CA');
  const options = {
    ca,
    cert,
    key,
    headers,
    servername: 'kubernetes.default.svc',
    rejectUnauthorized: true,
    agent: false,
  };
  return { ...credentials, server: origin, options };
}

type Attempt = ApiRequest & ApiCredentials & { readonly url: URL; readonly deadline: AbortSignal };

/** The user agent identifies etcdoc in the audit log. */
const toRequestOptions = ({ options }: Attempt): RequestOptions => ({
  ...options,
  lookup: createDnsLookup(),
  headers: { ...(options.headers as Record<string, string>), 'user-agent': 'etcdoc' },
});

async function requestBody(attempt: Attempt, maxBytes: number): Promise<Buffer> {
  const { url, deadline } = attempt;
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const send = url.protocol === 'https:' ? requestHttps : requestHttp;
    send(url, { ...toRequestOptions(attempt), signal: deadline }, resolve)
      .on('error', reject)
      .end();
  });
  if (response.statusCode !== 200) throw await explainStatus(response, attempt);
  return readBody(response, maxBytes);
}

async function requestJson(attempt: Attempt): Promise<unknown> {
  const body = tryParseJson((await requestBody(attempt, maxBodyBytes)).toString());
  if (body === undefined)
    throw new EtcdError('parse', `${attempt.url.host} did not respond like a Kubernetes API server`);
  return body;
}

function upgrade(attempt: Attempt, protocol: string, onCreate: (socket: WebSocket) => void): Promise<string> {
  const { url, deadline } = attempt;
  return new Promise((resolve, reject) => {
    const options: RequestOptions = Object.assign(toRequestOptions(attempt), socketOptions);
    const socket = new WebSocket(url.href.replace(/^http/, 'ws'), [protocol], options);
    deadline.addEventListener('abort', () => socket.terminate());
    socket.on('error', reject);
    socket.once('open', () => resolve(`${url.origin}${url.pathname}`));
    socket.once('unexpected-response', (_, response) => {
      explainStatus(response, attempt)
        .then(reject, reject)
        .finally(() => socket.terminate());
    });
    onCreate(socket);
  });
}

async function readBody(response: IncomingMessage, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > maxBytes) throw new EtcdError('too-large', "the API server's response is too large");
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

async function explainStatus(response: IncomingMessage, attempt: Attempt): Promise<EtcdError> {
  const { statusCode } = response;
  const body = await readBody(response, maxErrorBytes).then(String, () => '');
  // Rancher passes a rejected token on as a user without a login, who is then denied.
  const isAnonymous = statusCode === 403 && /system:(?:unauthenticated|anonymous)/.test(body);
  if (statusCode === 401 || isAnonymous) return createLoginError(attempt);
  if (statusCode === 403) {
    const text = `context ${attempt.context} is not allowed to ${attempt.permission}`;
    return new EtcdError('auth', text, { code: 'permission-denied' });
  }
  // Only a Kubernetes Status is quoted, because the error page of a proxy can repeat the request's headers.
  const status = tryParseJson(body);
  const message = getNested(status, 'kind') === 'Status' ? getNested(status, 'message') : undefined;
  const reason = typeof message === 'string' ? `: ${removeToken(message, attempt).slice(0, 200)}` : '';
  return new EtcdError('http', `the API server returned HTTP ${statusCode}${reason}`);
}

function removeToken(text: string, { options }: ApiCredentials): string {
  const token = String(getNested(options.headers, 'Authorization') ?? '').replace(/^Bearer /, '');
  return token === '' ? text : text.replaceAll(token, '[token]');
}

const createLoginError = ({ context }: ApiCredentials): EtcdError =>
  new EtcdError('auth', `the login of context ${context} has expired or is invalid: log in again`);

const networkProblems: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'refuses connections',
  ECONNRESET: 'closed the connection',
  ENOTFOUND: 'does not resolve',
  EHOSTUNREACH: 'is unreachable',
  ENETUNREACH: 'is unreachable',
};

/** Reports only the code of a library's error, because its message can quote a header or the proxy's password. */
function toApiError(error: unknown, { host }: URL, credentials: ApiCredentials): EtcdError {
  if (error instanceof EtcdError) return error;
  const { code = 'unknown error' } = error as NodeJS.ErrnoException;
  const subject = `the API server at ${host}`;
  if (/ALERT.*CERTIFICATE|ALERT_UNKNOWN_CA/.test(code)) return createLoginError(credentials);
  if (/CERT|SSL|TLS|SIGNATURE/.test(code))
    return new EtcdError(
      'tls',
      `TLS to ${subject} failed (${code}): check context ${credentials.context} with kubectl`,
    );
  return new EtcdError('other', `${subject} ${networkProblems[code] ?? `cannot be reached (${code})`}`);
}
