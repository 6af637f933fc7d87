import * as z from 'zod';
import { type HttpAnswer, requestOnce } from '../../system/http-request.ts';
import { readTrusted } from '../../system/pem/pem-files.ts';
import { readSecret } from '../../system/secret-file.ts';
import { clean } from '../../text/clean.ts';
import { asUsage, errorMessage } from '../../text/errors.ts';
import { retryAfterMs } from './backoff.ts';
import type { AttemptResult } from './delivery.ts';

const given = z.string().refine((text) => text.trim() !== '', 'is empty: set a value, or remove it');

export const secondsBetween = (least: number, most: number) =>
  z.number().refine((value) => value >= least && value <= most, `must be a number of seconds from ${least} to ${most}`);

export const timeoutKeys = { timeout_seconds: secondsBetween(0.1, 60).optional() };

/** The keys of every output that posts to a server of the user. */
export const receiverKeys = {
  username: given.optional(),
  password_file: given.optional(),
  bearer_token_file: given.optional(),
  ca_file: given.optional(),
  ...timeoutKeys,
};

/** How the daemon proves who it is to a receiver, and which CA it trusts. */
type Receiver = {
  readonly [key in 'username' | 'password_file' | 'bearer_token_file' | 'ca_file']?: string | undefined;
};

/** The schema of an http or https URL without a user name. Its errors do not repeat the URL, which may hold a secret. */
export const receiverUrl = z.string().check((context) => {
  const url = URL.canParse(context.value) ? new URL(context.value) : undefined;
  const wrong = (message: string) => context.issues.push({ code: 'custom', message, input: undefined });
  if (url === undefined || !/^https?:$/.test(url.protocol)) wrong('is not an http or https URL: use http://HOST:PORT');
  else if (url.username !== '' || url.password !== '')
    wrong('contains a user name or password: use username and password_file, or bearer_token_file');
});

/** Whether a receiver's keys name one identity at most, and what is wrong if not. */
export const oneIdentity = (receiver: Receiver): boolean =>
  (receiver.username === undefined) === (receiver.password_file === undefined) &&
  (receiver.username === undefined || receiver.bearer_token_file === undefined);
export const oneIdentityMessage = 'needs username and password_file together, or bearer_token_file, or neither';

/** Throws a UsageError when a file of a receiver cannot be used; `key` is its key under `serve:`. */
export function checkReceiver(key: string, receiver: Receiver): void {
  for (const name of ['password_file', 'bearer_token_file', 'ca_file'] as const) {
    const path = receiver[name];
    if (path === undefined) continue;
    const file = { path, from: `serve.${key}.${name}` };
    if (name === 'ca_file') asUsage(() => readTrusted(file));
    else asUsage(() => readSecret(file, name === 'password_file' ? 'password' : 'token'));
  }
}

/** Posts JSON to a receiver once. The files are read each time, because they are renewed in place. */
export async function postTo(
  receiver: Receiver,
  url: URL,
  content: { readonly body: string; readonly alsoGood?: readonly number[] | undefined },
  agent: string,
  signal: AbortSignal,
): Promise<AttemptResult> {
  try {
    const ca = receiver.ca_file === undefined ? undefined : readTrusted({ path: receiver.ca_file });
    const { header, secrets } = identity(receiver);
    const headers = { 'user-agent': agent, ...(header !== undefined && { authorization: header }) };
    const result = await post({ url, ...content, headers, ca: ca?.pem, secrets }, signal);
    const mayLackCa = result.kind === 'later' && ca?.leftOut !== undefined;
    return mayLackCa ? { ...result, why: clean(`${result.why}; ${ca.leftOut}`) } : result;
  } catch (error) {
    // A file that is just being replaced: the next attempt reads it again.
    return { kind: 'later', why: clean(errorMessage(error)) };
  }
}

function identity({ username, password_file, bearer_token_file }: Receiver) {
  if (bearer_token_file !== undefined) {
    const token = readSecret({ path: bearer_token_file }, 'token');
    return { header: `Bearer ${token}`, secrets: [token] };
  }
  if (username === undefined || password_file === undefined) return { header: undefined, secrets: [] };
  const password = readSecret({ path: password_file }, 'password');
  const basic = Buffer.from(`${username}:${password}`).toString('base64');
  return { header: `Basic ${basic}`, secrets: [password, basic] };
}

type Post = {
  readonly url: URL;
  /** JSON. */
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** PEM of the only authorities to trust; the system's without it. */
  readonly ca?: string | undefined;
  /** Tokens and passwords, which no text about the answer may repeat. */
  readonly secrets?: readonly string[] | undefined;
  /** Statuses that count as success besides the 2xx. */
  readonly alsoGood?: readonly number[] | undefined;
};

const answerBytes = 16 * 1024;
const quotedCharacters = 200;

/** Posts JSON once; the signal is its only time limit. */
export async function post({ url, body, headers, ca, secrets = [], alsoGood = [] }: Post, signal: AbortSignal) {
  // The path and query of a webhook are as secret as a token.
  const hidden = [...secrets, `${url.pathname}${url.search}`, url.pathname, url.search].filter(
    (text) => text.length > 1,
  );
  const say = (text: string) => `${url.host}: ${quote(text, hidden)}`;
  const all = { ...headers, 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) };
  const sent = requestOnce({ method: 'POST', url, headers: all, body, ca, bodyBytes: answerBytes, signal });
  try {
    return resultOf(await sent, alsoGood, say);
  } catch (error) {
    const why = signal.aborted ? 'timed out' : failureText(error as Error);
    return { kind: 'later', why: say(why) } as const;
  }
}

function resultOf(
  { status, headers, body }: HttpAnswer,
  alsoGood: readonly number[],
  say: (text: string) => string,
): AttemptResult {
  if ((status >= 200 && status < 300) || alsoGood.includes(status)) return { kind: 'sent' };
  const why = say(`returned ${status}${body.trim() === '' ? '' : `: ${body}`}`);
  const later = status === 408 || status === 429 || status >= 500;
  if (!later) return { kind: 'refused', why };
  return { kind: 'later', why, afterMs: retryAfterMs(headers['retry-after'], Date.now()) };
}

function failureText(error: Error): string {
  const first = error instanceof AggregateError ? error.errors[0] : error;
  return first instanceof Error && first.message !== '' ? first.message : error.name;
}

/** Foreign text without the secrets, on one line and not too long. */
function quote(text: string, hidden: readonly string[]): string {
  const open = hidden
    .toSorted((a, b) => b.length - a.length)
    .reduce((rest, secret) => rest.replaceAll(secret, '***'), text);
  const line = clean(open.trim().replace(/\s+/g, ' '));
  return line.length > quotedCharacters ? `${line.slice(0, quotedCharacters)}...` : line;
}
