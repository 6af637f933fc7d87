/** Resolves after `ms`, or as soon as `stop` aborts. Unlike node:timers/promises, it follows a test's fake clock. */
export function pause(ms: number, stop?: AbortSignal): Promise<void> {
  if (stop?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const finish = (): void => {
      clearTimeout(timer);
      stop?.removeEventListener('abort', finish);
      resolve();
    };
    const timer = setTimeout(finish, ms);
    stop?.addEventListener('abort', finish);
  });
}
