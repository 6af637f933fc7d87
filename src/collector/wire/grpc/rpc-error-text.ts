import type { ErrorCode } from '../../../model/sample/sample.ts';
import { createClosedError, explainFailure, type FailureContext } from '../error-text.ts';
import { EtcdError } from '../etcd-error.ts';
import { codes, type RpcFailure } from './grpc-call.ts';

/** A failed call as an error for people: what the server said, or what happened to the connection. */
export function explainRpc(status: RpcFailure, context: FailureContext): EtcdError {
  const { code, message, cause } = status;
  if (cause instanceof EtcdError) return cause;
  if (
    /stream closed with error code|session has been destroyed|receiving a GOAWAY/i.test(message) ||
    code === codes.canceled
  ) {
    return createClosedError(context, cause);
  }
  if (cause instanceof Error) {
    if (/PROTOCOL_ERROR|Protocol error|FRAME_SIZE/i.test(`${message} ${cause.message}`)) {
      const hint = context.url.protocol === 'http:' ? ` (TLS? try https://${context.url.host})` : '';
      return new EtcdError('rpc', `${context.url.host} does not speak gRPC${hint}`, { cause });
    }
    return explainFailure(cause, context);
  }
  if (/^HTTP \d+/.test(message)) return new EtcdError('rpc', `${context.url.host} does not speak gRPC (${message})`);
  return new EtcdError(isAuth(status) ? 'auth' : 'rpc', message, {
    cause,
    grpcCode: code,
    code: parseAuthCode(message),
  });
}

/** etcd's gRPC status codes do not distinguish these cases, so its own messages are parsed here, once. */
function parseAuthCode(message: string): ErrorCode | undefined {
  if (message.includes('user name is empty')) return 'user-required';
  if (message.includes('authentication failed')) return 'wrong-password';
  return message.includes('permission denied') ? 'permission-denied' : undefined;
}

/** What etcd says of a token that it does not know, and of one from before the last change of users or roles. */
const uselessToken = /invalid auth token|revision of auth store is old|revision in header is old/;

/** Whether the call was refused for its token, before anything was done: with another one it may be made again. */
export function wantsToken(error: unknown): error is EtcdError & { readonly grpcCode: number } {
  if (!(error instanceof EtcdError) || error.grpcCode === undefined) return false;
  const { grpcCode, message, errorCode } = error;
  const lacksUser = errorCode === 'user-required' || errorCode === 'password-withheld';
  return lacksUser || grpcCode === codes.unauthenticated || uselessToken.test(message);
}

/** Whether the member may answer this call to others, but not to our user. */
export const isDenied = (error: unknown): error is EtcdError => error instanceof EtcdError && error.kind === 'auth';

/** Whether etcd refused a write because of a NOSPACE or CORRUPT alarm. */
export const isAlarmRefusal = (error: unknown): boolean =>
  error instanceof EtcdError && /database space exceeded|corrupt cluster/.test(error.message);

/** Whether the member refused the call because it is a learner. */
export function isLearnerRefusal(error: unknown): boolean {
  return error instanceof EtcdError && /not supported for learner/.test(error.message);
}

function isAuth({ code, message }: RpcFailure): boolean {
  return (
    code === codes.permissionDenied ||
    code === codes.unauthenticated ||
    uselessToken.test(message) ||
    message.includes('auth token') ||
    parseAuthCode(message) !== undefined
  );
}
