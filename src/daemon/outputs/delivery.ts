import type { AlertNotification } from '../../model/alerts/notification.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { errorMessage } from '../../text/errors.ts';
import type { DaemonState, DeliveryCounts } from '../state/daemon-state.ts';
import { type AlertMessage, createMessageQueue } from './queue.ts';

/** A receiver of alerts besides stdout. The loop never waits for it. */
export type AlertOutput = {
  /** Its key under `serve:` in the config file, and its label in /metrics. */
  readonly id: string;
  /** Called after every sample. Adds to a bounded queue, and never blocks or throws. */
  readonly enqueue: (notifications: readonly AlertNotification[]) => void;
  readonly getCounts: () => DeliveryCounts;
  /** The error of the last attempt, or undefined if it succeeded. */
  readonly problem: () => string | undefined;
  /** Tries to send what is queued within `deadlineMs`, then closes every connection. */
  readonly close: (deadlineMs: number) => Promise<void>;
};

export type OutputContext = {
  readonly node: string;
  readonly version: string;
  readonly getState: () => Pick<DaemonState, 'routed' | 'localId'>;
  /** NODE_NAME, POD_NAME, POD_NAMESPACE, POD_UID and the address of the Kubernetes API. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The directory with the pod's token and CA. */
  readonly serviceAccountDir?: string | undefined;
};

/** `reason` contains no secrets. */
export type AttemptResult =
  | { readonly kind: 'sent' }
  | { readonly kind: 'retryable'; readonly reason: string; readonly retryAfterMs?: number | undefined }
  | { readonly kind: 'rejected'; readonly reason: string };

export const deliveryLimits = {
  /** Per attempt, from the DNS lookup to the end of the response. */
  timeoutMs: 5_000,
  maxQueued: 256,
  /** A message fails after this many attempts, or at this age. A critical one is retried until `maxCriticalAgeMs`. */
  maxAttempts: 10,
  maxAgeMs: 10 * 60_000,
  maxCriticalAgeMs: 24 * 3_600_000,
  minBackoffMs: 1_000,
  maxBackoffMs: 60_000,
  maxRetryAfterMs: 120_000,
};

export type DeliveryLimits = Readonly<typeof deliveryLimits>;

export const getDeliveryLimits = (timeoutSeconds: number | undefined): DeliveryLimits => ({
  ...deliveryLimits,
  ...(timeoutSeconds !== undefined && { timeoutMs: timeoutSeconds * 1000 }),
});

/** One queue to one receiver. */
type Delivery<T> = Omit<AlertOutput, 'id' | 'enqueue'> & {
  readonly enqueue: (messages: readonly AlertMessage<T>[]) => void;
};

type DeliveryOptions<T> = {
  readonly batchSize: number;
  readonly send: (contents: readonly T[], signal: AbortSignal) => Promise<AttemptResult>;
  readonly limits: DeliveryLimits;
};

/** Sends messages in order, one attempt at a time, and retries transient failures with backoff. */
export function createDelivery<T>({ batchSize, send, limits }: DeliveryOptions<T>): Delivery<T> {
  const queue = createMessageQueue<T>(limits.maxQueued, limits.maxCriticalAgeMs - limits.maxAgeMs);
  let sent = 0;
  let failed = 0;
  let failureStreak = 0;
  let problem: string | undefined;
  let retryTimer: NodeJS.Timeout | undefined;
  let attempt: AbortController | undefined;
  let state: 'open' | 'closing' | 'closed' = 'open';
  let onIdle: (() => void) | undefined;

  function sendNext(): void {
    if (retryTimer !== undefined || attempt !== undefined || state === 'closed') return;
    failed += queue.expire(performance.now() - limits.maxAgeMs);
    const contents = queue.begin(batchSize);
    if (contents.length === 0) {
      onIdle?.();
      return;
    }
    const controller = new AbortController();
    attempt = controller;
    tryOnce(send, contents, controller, limits.timeoutMs).then((outcome) => {
      attempt = undefined;
      if (state !== 'closed') settle(outcome);
    });
  }

  function settle(outcome: AttemptResult): void {
    problem = outcome.kind === 'sent' ? undefined : outcome.reason;
    failureStreak = outcome.kind === 'retryable' ? failureStreak + 1 : 0;
    if (outcome.kind === 'sent') sent += queue.end();
    else if (outcome.kind === 'rejected') failed += queue.end();
    else {
      failed += queue.requeue(limits.maxAttempts, performance.now() - limits.maxAgeMs);
      // There is no time for another attempt while the output closes.
      if (state === 'closing') onIdle?.();
      else retryTimer = setTimeout(resume, getRetryDelayMs(outcome.retryAfterMs));
      return;
    }
    sendNext();
  }

  function resume(): void {
    retryTimer = undefined;
    sendNext();
  }

  const getRetryDelayMs = (requestedMs = 0): number =>
    Math.max(computeBackoffMs(failureStreak, limits, Math.random()), Math.min(requestedMs, limits.maxRetryAfterMs));

  return {
    enqueue(messages) {
      if (state !== 'open') return;
      for (const message of messages) queue.add(message, performance.now());
      sendNext();
    },
    getCounts: () => ({ sent, failed, dropped: queue.dropped() }),
    problem: () => problem,
    async close(deadlineMs) {
      if (state !== 'open') return;
      state = 'closing';
      clearTimeout(retryTimer);
      retryTimer = undefined;
      const idle = Promise.withResolvers<void>();
      onIdle = idle.resolve;
      sendNext();
      await waitAtMost(idle.promise, deadlineMs);
      state = 'closed';
      attempt?.abort();
      failed += queue.size();
    },
  };
}

/** A `send` that ignores its abort signal counts as failed one second after the timeout. */
async function tryOnce<T>(
  send: DeliveryOptions<T>['send'],
  contents: readonly T[],
  controller: AbortController,
  timeoutMs: number,
): Promise<AttemptResult> {
  const timedOut: AttemptResult = { kind: 'retryable', reason: `no response within ${timeoutMs / 1000} s` };
  const timers: NodeJS.Timeout[] = [setTimeout(() => controller.abort(), timeoutMs)];
  const hardTimeout = new Promise<AttemptResult>((resolve) => {
    timers.push(setTimeout(() => resolve(timedOut), timeoutMs + 1_000));
    controller.signal.addEventListener('abort', () => timers.push(setTimeout(() => resolve(timedOut), 1_000)));
  });
  try {
    return await Promise.race([send(contents, controller.signal), hardTimeout]);
  } catch (error) {
    if (controller.signal.aborted) return timedOut;
    return { kind: 'retryable', reason: errorMessage(error) };
  } finally {
    for (const timer of timers) clearTimeout(timer);
  }
}

type Backoff = Pick<DeliveryLimits, 'minBackoffMs' | 'maxBackoffMs'>;

/** Exponential backoff. `jitter` (0 to 1) removes up to half the delay, so that daemons do not retry in lockstep. */
export function computeBackoffMs(failures: number, { minBackoffMs, maxBackoffMs }: Backoff, jitter: number): number {
  const delayMs = Math.min(maxBackoffMs, minBackoffMs * 2 ** Math.min(failures - 1, 20));
  return delayMs * (0.5 + 0.5 * jitter);
}

/** Parses a Retry-After header (seconds or a date) to a delay in ms. Returns undefined if it is invalid. */
export function parseRetryAfter(header: string | undefined, now: number): number | undefined {
  const text = header?.trim() ?? '';
  if (/^\d{1,9}$/.test(text)) return Number(text) * 1000;
  // `Date.parse` would accept a signed or fractional number as a date.
  const at = /[a-z]/i.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(at) ? undefined : Math.max(0, at - now);
}
