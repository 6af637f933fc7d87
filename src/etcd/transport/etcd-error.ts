import type { ErrorCode, ErrorKind, ErrorProblem, SampleError } from '../../model/sample/sample.ts';
import type { DeadlineErrors } from '../../system/deadline.ts';
import { errorMessage } from '../../text/errors.ts';
import { shorten } from '../../util/shorten.ts';

type EtcdErrorOptions = {
  readonly cause?: unknown;
  readonly code?: ErrorCode | undefined;
  /** The gRPC status code of the server's response. */
  readonly grpcCode?: number | undefined;
  readonly problem?: ErrorProblem | undefined;
};

/** A failed request. Logic reads `kind` and `errorCode`, and the message is for people. */
export class EtcdError extends Error {
  readonly kind: ErrorKind;
  readonly errorCode: ErrorCode | undefined;
  readonly grpcCode: number | undefined;
  readonly problem: ErrorProblem | undefined;

  constructor(kind: ErrorKind, text: string, options: EtcdErrorOptions = {}) {
    super(shorten(text), { cause: options.cause });
    this.name = 'EtcdError';
    this.kind = kind;
    this.errorCode = options.code;
    this.grpcCode = options.grpcCode;
    this.problem = options.problem && { text: shorten(options.problem.text), brief: shorten(options.problem.brief) };
  }
}

export function toSampleError(error: unknown): SampleError {
  if (!(error instanceof EtcdError)) return { kind: 'other', text: shorten(errorMessage(error)) };
  const { kind, errorCode: code, message: text, problem } = error;
  return { kind, ...(code && { code }), text, ...(problem && { problem }) };
}

export const createDeadlineErrors = (timeoutMessage: string): DeadlineErrors => ({
  timedOut: () => new EtcdError('timeout', timeoutMessage),
  stopped: () => new EtcdError('other', 'stopped'),
});

const maxAttempts = 3;

/** A load balancer closes the connection without a response if it picked a member that is down. */
export async function retryOnReset<T>(request: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await request();
    } catch (error) {
      if (attempt === maxAttempts || !(error instanceof EtcdError && error.kind === 'reset')) throw error;
    }
  }
}
