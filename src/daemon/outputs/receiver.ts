import * as z from 'zod';
import type { AlertNotification } from '../../model/alerts/notification.ts';
import { readSecret } from '../../system/credential-file.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { type HttpResult, sendHttpRequest } from '../../system/http-request.ts';
import { readTrustedCas } from '../../system/pem/pem-files.ts';
import { clean, redactUrls } from '../../text/clean.ts';
import { errorMessage, withUsageErrors } from '../../text/errors.ts';
import { toDaemonLogEntry } from '../log/daemon-log.ts';
import { type AttemptResult, parseRetryAfter } from './delivery.ts';

const nonEmptyString = z.string().refine((text) => text.trim() !== '', 'is empty: set a value, or remove it');

export const secondsBetween = (min: number, max: number) =>
  z.number().refine((value) => value >= min && value <= max, `must be a number of seconds from ${min} to ${max}`);

export const timeoutKeys = { timeout_seconds: secondsBetween(0.1, 60).optional() };

/** The config keys shared by all outputs that post to a user's server. */
export const receiverKeys = {
  username: nonEmptyString.optional(),
  password_file: nonEmptyString.optional(),
  bearer_token_file: nonEmptyString.optional(),
  ca_file: nonEmptyString.optional(),
  ...timeoutKeys,
};

type ReceiverAuth = {
  readonly [key in 'username' | 'password_file' | 'bearer_token_file' | 'ca_file']?: string | undefined;
};

/** Errors omit the URL, which can contain a secret. */
export const receiverUrl = z.string().check((context) => {
  const url = URL.canParse(context.value) ? new URL(context.value) : undefined;
  const addIssue = (message: string) => context.issues.push({ code: 'custom', message, input: undefined });
  if (url === undefined || !/^https?:$/.test(url.protocol))
    addIssue('is not an http or https URL: use http://HOST:PORT');
  else if (url.username !== '' || url.password !== '')
    addIssue('contains a user name or password: use username and password_file, or bearer_token_file');
});

export const hasValidAuth = (receiver: ReceiverAuth): boolean =>
  (receiver.username === undefined) === (receiver.password_file === undefined) &&
  (receiver.username === undefined || receiver.bearer_token_file === undefined);
export const invalidAuthMessage = 'needs username and password_file together, or bearer_token_file, or neither';

/** Throws a UsageError if a credential file is unusable. `key` is the output's key under `serve:`. */
export function checkReceiver(key: string, receiver: ReceiverAuth): void {
  for (const name of ['password_file', 'bearer_token_file', 'ca_file'] as const) {
    const path = receiver[name];
    if (path === undefined) continue;
    const file = { path, from: `serve.${key}.${name}` };
    if (name === 'ca_file') withUsageErrors(() => readTrustedCas(file));
    else withUsageErrors(() => readSecret(file, name === 'password_file' ? 'password' : 'token'));
  }
}

/** Posts JSON to a receiver once. The files are read each time, because they are renewed in place. */
export async function postToReceiver(
  receiver: ReceiverAuth,
  url: URL,
  content: { readonly body: string; readonly okStatuses?: readonly number[] | undefined },
  userAgent: string,
  signal: AbortSignal,
): Promise<AttemptResult> {
  try {
    const { ca_file: path } = receiver;
    const ca = path === undefined ? undefined : await runDeferredReads(() => readTrustedCas({ path }));
    const { header, secrets } = await runDeferredReads(() => readCredentials(receiver));
    const headers = { 'user-agent': userAgent, ...(header !== undefined && { authorization: header }) };
    const result = await postJsonOnce({ url, ...content, headers, ca: ca?.pem, secrets }, signal);
    const hasSkippedCa = result.kind === 'retryable' && ca?.warning !== undefined;
    return hasSkippedCa ? { ...result, reason: clean(`${result.reason}; ${ca.warning}`) } : result;
  } catch (error) {
    // The file could be in the middle of a rotation. The next attempt reads it again.
    return { kind: 'retryable', reason: clean(errorMessage(error)) };
  }
}

function readCredentials({ username, password_file, bearer_token_file }: ReceiverAuth) {
  if (bearer_token_file !== undefined) {
    const token = readSecret({ path: bearer_token_file }, 'token');
    return { header: `Bearer ${token}`, secrets: [token] };
  }
  if (username === undefined || password_file === undefined) return { header: undefined, secrets: [] };
  const password = readSecret({ path: password_file }, 'password');
  const basic = Buffer.from(`${username}:${password}`).toString('base64');
  return { header: `Basic ${basic}`, secrets: [password, basic] };
}

type PostRequest = {
  readonly url: URL;
  /** JSON. */
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The trusted CAs as PEM. Defaults to the system's. */
  readonly ca?: string | undefined;
  /** Tokens and passwords to redact from error messages. */
  readonly secrets?: readonly string[] | undefined;
  /** Statuses that count as success besides the 2xx. */
  readonly okStatuses?: readonly number[] | undefined;
};

const maxBodyBytes = 16 * 1024;
const maxExcerptLength = 200;

/** Posts JSON once; the signal is its only time limit. */
export async function postJsonOnce(request: PostRequest, signal: AbortSignal) {
  const { url, body, ca, secrets = [], okStatuses = [] } = request;
  // The path and query of a webhook are as secret as a token.
  const hidden = [...secrets, url.pathname + url.search, url.pathname, url.search].filter((text) => text.length > 1);
  const describe = (text: string) => `${url.host}: ${toExcerpt(text, hidden)}`;
  const headers = { ...request.headers, 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) };
  const reply = sendHttpRequest({ method: 'POST', url, headers, body, ca, maxBodyBytes, signal });
  try {
    return classifyResponse(await reply, okStatuses, describe);
  } catch (error) {
    const reason = signal.aborted ? 'timed out' : describeFailure(error as Error);
    return { kind: 'retryable', reason: describe(reason) } as const;
  }
}

function classifyResponse(
  { status, headers, body }: HttpResult,
  okStatuses: readonly number[],
  describe: (text: string) => string,
): AttemptResult {
  if ((status >= 200 && status < 300) || okStatuses.includes(status)) return { kind: 'sent' };
  const reason = describe(`returned ${status}${body.trim() === '' ? '' : `: ${body}`}`);
  const isRetryable = status === 408 || status === 429 || status >= 500;
  if (!isRetryable) return { kind: 'rejected', reason };
  return { kind: 'retryable', reason, retryAfterMs: parseRetryAfter(headers['retry-after'], Date.now()) };
}

function describeFailure(error: Error): string {
  const first = error instanceof AggregateError ? error.errors[0] : error;
  return first instanceof Error && first.message !== '' ? first.message : error.name;
}

function toExcerpt(text: string, hidden: readonly string[]): string {
  const redacted = hidden
    .toSorted((a, b) => b.length - a.length)
    .reduce((rest, secret) => rest.replaceAll(secret, '***'), text);
  const line = clean(redacted.trim().replace(/\s+/g, ' '));
  return line.length > maxExcerptLength ? `${line.slice(0, maxExcerptLength)}...` : line;
}

export const toSafeText = (text: string): string => redactUrls(clean(text));

export const summarizeAlert = (notification: AlertNotification, node: string): string =>
  toSafeText(String(toDaemonLogEntry(notification, node).fields.message));

/** Truncates to a UTF-8 length without splitting a character. */
export function truncateToBytes(text: string, maxBytes: number): string {
  if (Buffer.byteLength(text) <= maxBytes) return text;
  const ellipsis = '...';
  let end = 0;
  let used = ellipsis.length;
  for (const character of text) {
    used += Buffer.byteLength(character);
    if (used > maxBytes) break;
    end += character.length;
  }
  return `${text.slice(0, end)}${ellipsis}`;
}
