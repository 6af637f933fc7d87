import { describe, expect, test } from 'vitest';
import { eventually, sleep } from '../../../lab/wait.ts';
import {
  type AttemptResult,
  createDelivery,
  type DeliveryLimits,
  deliveryLimits,
} from '../../../src/daemon/outputs/delivery.ts';
import type { AlertMessage } from '../../../src/daemon/outputs/queue.ts';

const quickLimits: DeliveryLimits = {
  ...deliveryLimits,
  timeoutMs: 30_000,
  minBackoffMs: 5,
  maxBackoffMs: 20,
  maxAttempts: 3,
};
const retryable: AttemptResult = { kind: 'retryable', reason: 'broken' };
const sent: AttemptResult = { kind: 'sent' };

const buildMessage = (key: string, occasion: AlertMessage<string>['occasion'] = 'raised'): AlertMessage<string> => ({
  ...{ key, occasion, state: occasion === 'cleared' ? 'resolved' : 'firing' },
  content: `${key} ${occasion}`,
});

/** Creates a delivery whose receiver responds with `answer`, and records what is sent. */
function createTestDelivery(
  answer: (attempt: number, signal: AbortSignal) => AttemptResult | Promise<AttemptResult>,
  changes: Partial<DeliveryLimits> = {},
) {
  const attempts: string[][] = [];
  let atOnce = 0;
  let most = 0;
  const delivery = createDelivery<string>({
    batchSize: 2,
    limits: { ...quickLimits, ...changes },
    async send(contents, signal) {
      attempts.push([...contents]);
      most = Math.max(most, ++atOnce);
      try {
        return await answer(attempts.length, signal);
      } finally {
        atOnce -= 1;
      }
    },
  });
  return { delivery, attempts, most: () => most };
}

describe('a delivery', () => {
  test('sends in order, in batches, one attempt at a time', async () => {
    const { delivery, attempts, most } = createTestDelivery(async () => {
      await sleep(5);
      return sent;
    });
    delivery.enqueue([buildMessage('a'), buildMessage('b'), buildMessage('c')]);
    delivery.enqueue([buildMessage('a', 'cleared')]);
    await eventually(() => delivery.getCounts().sent === 4);
    expect(attempts.flat()).toEqual(['a raised', 'b raised', 'c raised', 'a cleared']);
    expect(attempts.every((batch) => batch.length <= 2)).toBe(true);
    expect(most()).toBe(1);
    await delivery.close(0);
  });

  test('retries transient failures and then clears the error', async () => {
    const problems: (string | undefined)[] = [];
    const { delivery } = createTestDelivery((attempt) => {
      problems.push(delivery.problem());
      return attempt < 3 ? retryable : sent;
    });
    delivery.enqueue([buildMessage('a')]);
    await eventually(() => delivery.getCounts().sent === 1);
    expect(problems).toEqual([undefined, 'broken', 'broken']);
    expect(delivery.problem()).toBeUndefined();
    await delivery.close(0);
  });

  test('gives up after the maximum attempts', async () => {
    const { delivery, attempts } = createTestDelivery(() => retryable);
    delivery.enqueue([buildMessage('a')]);
    await eventually(() => delivery.getCounts().failed === 1);
    expect(attempts).toHaveLength(3);
    await delivery.close(0);
  });

  test('drops expired messages', async () => {
    const { delivery } = createTestDelivery(() => retryable, { maxAttempts: 1_000_000, maxAgeMs: 50 });
    delivery.enqueue([buildMessage('a')]);
    await eventually(() => delivery.getCounts().failed === 1);
    await delivery.close(0);
  });

  test('does not retry rejected messages', async () => {
    const { delivery, attempts } = createTestDelivery((attempt) =>
      attempt === 1 ? { kind: 'rejected', reason: 'bad' } : sent,
    );
    delivery.enqueue([buildMessage('a')]);
    await eventually(() => delivery.getCounts().failed === 1);
    expect(delivery.problem()).toBe('bad');
    delivery.enqueue([buildMessage('b')]);
    await eventually(() => delivery.getCounts().sent === 1);
    expect(attempts).toEqual([['a raised'], ['b raised']]);
    await delivery.close(0);
  });

  test('honors the requested retry delay, within bounds', async () => {
    const asks: AttemptResult = { ...retryable, retryAfterMs: 3_600_000 };
    const { delivery, attempts } = createTestDelivery((attempt) => (attempt === 1 ? asks : sent), {
      maxRetryAfterMs: 300,
    });
    const startedAt = performance.now();
    delivery.enqueue([buildMessage('a')]);
    await eventually(() => attempts.length === 2);
    expect(performance.now() - startedAt).toBeGreaterThan(290);
    await delivery.close(0);
  });

  test('is bounded and never waits while the receiver hangs', async () => {
    const { delivery, attempts } = createTestDelivery(() => new Promise(() => undefined), {
      timeoutMs: 60_000,
      maxQueued: 16,
    });
    for (let n = 0; n < 1_000; n += 1) delivery.enqueue([buildMessage(`alert ${n}`)]);
    expect(delivery.getCounts()).toEqual({ sent: 0, failed: 0, dropped: 1_000 - 16 });
    expect(attempts).toHaveLength(1);
    await delivery.close(10);
    expect(delivery.getCounts().failed).toBe(16);
  });

  test('continues when a sender ignores its abort signal', async () => {
    const { delivery } = createTestDelivery((attempt) => (attempt === 1 ? new Promise(() => undefined) : sent), {
      timeoutMs: 20,
    });
    delivery.enqueue([buildMessage('a')]);
    await eventually(() => delivery.getCounts().sent === 1);
    await delivery.close(0);
  });

  test('survives a sender that throws', async () => {
    const { delivery } = createTestDelivery((attempt) => {
      if (attempt === 1) throw new Error('thrown');
      return sent;
    });
    delivery.enqueue([buildMessage('a')]);
    await eventually(() => delivery.getCounts().sent === 1);
    await delivery.close(0);
  });
});

describe('closing', () => {
  test('sends what is queued', async () => {
    const { delivery, attempts } = createTestDelivery(() => sent);
    delivery.enqueue([buildMessage('a'), buildMessage('b'), buildMessage('c')]);
    await delivery.close(5_000);
    expect(attempts.flat()).toHaveLength(3);
    expect(delivery.getCounts()).toEqual({ sent: 3, failed: 0, dropped: 0 });
  });

  test('interrupts backoff, retries once and counts the rest as failed', async () => {
    const { delivery, attempts } = createTestDelivery(() => retryable, { minBackoffMs: 60_000, maxBackoffMs: 60_000 });
    delivery.enqueue([buildMessage('a')]);
    await eventually(() => delivery.problem() !== undefined);
    await delivery.close(60_000);
    expect(attempts).toHaveLength(2);
    expect(delivery.getCounts().failed).toBe(1);
  });

  test('aborts the in-flight attempt at the deadline', async () => {
    let aborted = false;
    const { delivery } = createTestDelivery(
      (_, signal) =>
        new Promise((_, reject) =>
          signal.addEventListener('abort', () => {
            aborted = true;
            reject(signal.reason);
          }),
        ),
      { timeoutMs: 60_000 },
    );
    delivery.enqueue([buildMessage('a')]);
    await delivery.close(20);
    expect(aborted).toBe(true);
    expect(delivery.getCounts()).toEqual({ sent: 0, failed: 1, dropped: 0 });
    delivery.enqueue([buildMessage('b')]);
    expect(delivery.getCounts()).toEqual({ sent: 0, failed: 1, dropped: 0 });
  });
});
