export type EventuallyOptions = {
  /** Called before each attempt. If it throws, the wait fails immediately. */
  readonly failFast?: (() => void) | undefined;
  readonly timeoutMs?: number | undefined;
  readonly label?: string | undefined;
  readonly intervalMs?: number | undefined;
};

/** Retries `attempt` while it throws or returns false or undefined. A timeout error includes the last failure. */
export async function eventually<T>(
  attempt: () => T | Promise<T>,
  options: EventuallyOptions = {},
): Promise<Exclude<T, false | undefined>> {
  const { timeoutMs = 90_000, label = 'condition', intervalMs } = options;
  const startedAt = performance.now();
  let lastError: unknown;
  for (;;) {
    options.failFast?.();
    try {
      const value = await attempt();
      if (value !== false && value !== undefined) return value as Exclude<T, false | undefined>;
      lastError = undefined;
    } catch (error) {
      lastError = error;
    }
    const waitedMs = performance.now() - startedAt;
    if (waitedMs >= timeoutMs) break;
    await sleep(intervalMs ?? pickRetryDelayMs(waitedMs));
  }
  const reason = lastError instanceof Error ? `: ${lastError.message}` : '';
  throw new Error(`${label}: not within ${timeoutMs} ms${reason}`, { cause: lastError });
}

/** Backs off during a long wait, so that polling does not take CPU time from what is being waited for. */
export const pickRetryDelayMs = (waitedMs: number): number => Math.min(Math.max(waitedMs / 10, 20), 300);

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
