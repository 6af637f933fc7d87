import type { AlertNotice } from '../../model/alerts/notice.ts';
import { endsWithin } from '../../system/deadline.ts';
import { errorMessage } from '../../text/errors.ts';
import type { DaemonState, DeliveryCounts } from '../state/daemon-state.ts';
import { backoffMs } from './backoff.ts';
import { createQueue, type Message } from './queue.ts';

/** A receiver of alerts besides stdout. The loop never waits for it. */
export type Output = {
  /** Its key under `serve:` in the config file, and its label in /metrics. */
  readonly id: string;
  /** Puts notices into a bounded queue and returns at once; never throws. */
  readonly take: (notices: readonly AlertNotice[]) => void;
  readonly delivered: () => DeliveryCounts;
  /** The last failure in one sentence; undefined when the last attempt went well. */
  readonly problem: () => string | undefined;
  /** Tries to send what is queued within `deadlineMs`, then closes every connection. */
  readonly close: (deadlineMs: number) => Promise<void>;
};

/** What an output may know of the daemon besides the notices it is given. */
export type OutputContext = {
  readonly node: string;
  readonly version: string;
  readonly daemonState: () => Pick<DaemonState, 'view' | 'firing'>;
  /** NODE_NAME, POD_NAME, POD_NAMESPACE, POD_UID and the address of the Kubernetes API. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The directory with the pod's token and CA. */
  readonly serviceAccount?: string | undefined;
};

/** The result of one attempt: `later` may be tried again, `refused` would be refused again. `why` holds no secret. */
export type AttemptResult =
  | { readonly kind: 'sent' }
  | { readonly kind: 'later'; readonly why: string; readonly afterMs?: number | undefined }
  | { readonly kind: 'refused'; readonly why: string };

export const deliveryLimits = {
  /** For one attempt, from the name lookup to the end of the answer. */
  timeoutMs: 5_000,
  /** Messages that may wait. */
  queue: 256,
  /** Attempts for one message, and the time in which they are made. */
  tries: 10,
  ageMs: 10 * 60_000,
  /** The first pause between two attempts, and the longest. */
  firstMs: 1_000,
  mostMs: 60_000,
  /** The longest pause that a receiver may ask for. */
  longestAskedMs: 120_000,
};

export type DeliveryLimits = Readonly<typeof deliveryLimits>;

/** The limits of an output whose configuration may set the time-out of an attempt. */
export const limitsWith = (timeoutSeconds: number | undefined): DeliveryLimits => ({
  ...deliveryLimits,
  ...(timeoutSeconds !== undefined && { timeoutMs: timeoutSeconds * 1000 }),
});

/** One queue to one receiver. */
type Delivery<T> = Omit<Output, 'id' | 'take'> & { readonly take: (messages: readonly Message<T>[]) => void };

type DeliveryOptions<T> = {
  /** Messages in one attempt. */
  readonly batch: number;
  readonly send: (contents: readonly T[], signal: AbortSignal) => Promise<AttemptResult>;
  readonly limits: DeliveryLimits;
};

/** Sends messages in order, one attempt at a time, and tries again after a pause where that may help. */
export function createDelivery<T>({ batch, send, limits }: DeliveryOptions<T>): Delivery<T> {
  const queue = createQueue<T>(limits.queue);
  let [sent, failed, failures] = [0, 0, 0];
  let problem: string | undefined;
  let pause: NodeJS.Timeout | undefined;
  let attempt: AbortController | undefined;
  let state: 'open' | 'closing' | 'closed' = 'open';
  let onIdle: (() => void) | undefined;

  function sendNext(): void {
    if (pause !== undefined || attempt !== undefined || state === 'closed') return;
    failed += queue.expire(performance.now() - limits.ageMs);
    const contents = queue.begin(batch);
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
    problem = outcome.kind === 'sent' ? undefined : outcome.why;
    failures = outcome.kind === 'later' ? failures + 1 : 0;
    if (outcome.kind === 'sent') sent += queue.end();
    else if (outcome.kind === 'refused') failed += queue.end();
    else {
      failed += queue.again(limits.tries, performance.now() - limits.ageMs);
      // There is no time for another attempt while the output closes.
      if (state === 'closing') onIdle?.();
      else pause = setTimeout(resume, waitMs(outcome.afterMs));
      return;
    }
    sendNext();
  }

  function resume(): void {
    pause = undefined;
    sendNext();
  }

  const waitMs = (asked = 0): number =>
    Math.max(backoffMs(failures, limits, Math.random()), Math.min(asked, limits.longestAskedMs));

  return {
    take(messages) {
      if (state !== 'open') return;
      for (const message of messages) queue.add(message, performance.now());
      sendNext();
    },
    delivered: () => ({ sent, failed, dropped: queue.dropped() }),
    problem: () => problem,
    async close(deadlineMs) {
      if (state !== 'open') return;
      state = 'closing';
      clearTimeout(pause);
      pause = undefined;
      const idle = Promise.withResolvers<void>();
      onIdle = idle.resolve;
      sendNext();
      await endsWithin(idle.promise, deadlineMs);
      state = 'closed';
      attempt?.abort();
      failed += queue.size();
    },
  };
}

/** One attempt within its time-out. A `send` that ignores its signal counts as failed a second after that. */
async function tryOnce<T>(
  send: DeliveryOptions<T>['send'],
  contents: readonly T[],
  controller: AbortController,
  timeoutMs: number,
): Promise<AttemptResult> {
  const late: AttemptResult = { kind: 'later', why: `no response within ${timeoutMs / 1000} s` };
  const timers: NodeJS.Timeout[] = [setTimeout(() => controller.abort(), timeoutMs)];
  const ignored = new Promise<AttemptResult>((resolve) => {
    timers.push(setTimeout(() => resolve(late), timeoutMs + 1_000));
    controller.signal.addEventListener('abort', () => timers.push(setTimeout(() => resolve(late), 1_000)));
  });
  try {
    return await Promise.race([send(contents, controller.signal), ignored]);
  } catch (error) {
    if (controller.signal.aborted) return late;
    return { kind: 'later', why: errorMessage(error) };
  } finally {
    for (const timer of timers) clearTimeout(timer);
  }
}
