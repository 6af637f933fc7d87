import { Code, ConnectError } from '@connectrpc/connect';
import { etcdErrors, joinRegexes } from '../../../model/core/etcd-errors.ts';
import type { ErrorCode } from '../../../model/sample/sample.ts';
import { addressHint, createClosedError, type FailureContext, toConnectionError } from '../connection-errors.ts';
import { EtcdError } from '../etcd-error.ts';

/** Only an error that the server has sent carries this header. All others come from the gRPC library. */
const statusHeader = 'grpc-status';

/** For a failure that the server reports within a stream. */
export const createStatusError = (message: string, code: Code): ConnectError =>
  new ConnectError(message, code, { [statusHeader]: String(code) });

/** Converts a failed call to a user-facing error, from the server's status or the connection's failure. */
export function explainRpcFailure(status: ConnectError, context: FailureContext): EtcdError {
  const { code, rawMessage: message, cause } = status;
  if (cause instanceof EtcdError) return cause;
  const isClosed = /stream closed with error code|session has been destroyed|receiving a GOAWAY|missing status/i.test(
    message,
  );
  if (isClosed || code === Code.Canceled) return createClosedError(context, cause);
  if (cause instanceof Error) {
    if (/PROTOCOL_ERROR|Protocol error|FRAME_SIZE/i.test(`${message} ${cause.message}`)) {
      const hint = context.url.protocol === 'http:' ? ` (TLS? try https://${context.url.host})` : '';
      return new EtcdError('rpc', `${context.url.host} does not speak gRPC${hint}`, { cause });
    }
    return toConnectionError(cause, context);
  }
  if (/^(?:HTTP \d+|unsupported content type)/.test(message))
    return new EtcdError('rpc', `${context.url.host} does not speak gRPC (${message})`);
  if (!status.metadata.has(statusHeader)) return explainUnreadableResponse(status, context.url.host);
  if (code === Code.Unimplemented)
    return new EtcdError('rpc', `${context.url.host} lacks this part of etcd's API (${message}): ${addressHint}`);
  const kind = isAuthFailure(status) ? 'auth' : 'rpc';
  return new EtcdError(kind, message, { cause, grpcCode: code, code: parseAuthCode(message) });
}

function explainUnreadableResponse(status: ConnectError, host: string): EtcdError {
  if (status.code === Code.ResourceExhausted)
    return new EtcdError('too-large', `${host} sent a larger response than etcdoc accepts: ${addressHint}`);
  return new EtcdError('rpc', `${host} sent a malformed gRPC response (${status.rawMessage}): ${addressHint}`);
}

/** etcd's gRPC status codes do not distinguish these cases, so its own messages are parsed here, once. */
function parseAuthCode(message: string): ErrorCode | undefined {
  if (etcdErrors.noUser.test(message)) return 'user-required';
  if (etcdErrors.wrongPassword.test(message)) return 'wrong-password';
  return etcdErrors.denied.test(message) ? 'permission-denied' : undefined;
}

const staleToken = joinRegexes(etcdErrors.invalidToken, etcdErrors.outdatedToken);

/** Whether the call was rejected for its token before it had any effect, so that it is safe to retry. */
export function needsNewToken(error: unknown): error is EtcdError & { readonly grpcCode: number } {
  if (!(error instanceof EtcdError) || error.grpcCode === undefined) return false;
  const { grpcCode, message, errorCode } = error;
  const lacksUser = errorCode === 'user-required' || errorCode === 'password-withheld';
  return lacksUser || grpcCode === Code.Unauthenticated || staleToken.test(message);
}

export const isDenied = (error: unknown): error is EtcdError => error instanceof EtcdError && error.kind === 'auth';

/** Whether etcd refused a write because of a NOSPACE or CORRUPT alarm. */
export const isAlarmRefusal = (error: unknown): boolean =>
  error instanceof EtcdError && joinRegexes(etcdErrors.noSpace, etcdErrors.corrupt).test(error.message);

export const isCompacted = (error: unknown): boolean =>
  error instanceof Error && etcdErrors.compacted.test(error.message);

export function isLearnerRefusal(error: unknown): boolean {
  return error instanceof EtcdError && etcdErrors.learnerRefusal.test(error.message);
}

export const isNoLeader = (error: unknown): boolean =>
  error instanceof Error && etcdErrors.noLeader.test(error.message);

/** The member responds, but without a leader it can neither issue a token nor verify a new one. */
export class LeaderlessError extends EtcdError {
  constructor() {
    super('rpc', 'the member has no leader, so it cannot authenticate the user', { code: 'no-leader' });
  }
}

function isAuthFailure({ code, rawMessage: message }: ConnectError): boolean {
  return (
    code === Code.PermissionDenied ||
    code === Code.Unauthenticated ||
    staleToken.test(message) ||
    message.includes('auth token') ||
    parseAuthCode(message) !== undefined
  );
}

/** Awaits a privileged call. If it is denied, the error says that the root role is required. */
export async function withRootHint<T>(call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    if (!isDenied(error)) throw error;
    const { message, grpcCode } = error;
    const text = `this requires a user with the root role (--user): ${message}`;
    throw new EtcdError('auth', text, { cause: error, grpcCode });
  }
}
