import type { TestOptions } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    /** Why this host cannot run the test. */
    skipReason?: string;
  }
}

/** Options that skip a test or a suite if there is a reason. CI prints the reason, and fails a skip that has none. */
export const skipFor = (reason: string | undefined): TestOptions =>
  reason === undefined ? {} : { skip: true, meta: { skipReason: reason } };

export const skipUnless = (canRun: boolean, reason: string): TestOptions => skipFor(canRun ? undefined : reason);

export const needsRoot = skipUnless(process.getuid?.() === 0, 'it needs root');
