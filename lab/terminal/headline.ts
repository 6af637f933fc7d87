import { eventually } from '../wait.ts';
import type { Terminal } from './terminal.ts';

/** A fault can leave a NOTICE behind, such as leaked leases or a proxy in the environment. */
export const recoveredHeadline = /^(HEALTHY|NOTICE) /;

/** `at` is the `performance.now()` time at which the headline appeared. */
export type HeadlineChange = { readonly headline: string; readonly at: number };

/** Polls a terminal's headline every 20 ms until stopped. */
export type HeadlineWatch = {
  readonly changes: readonly HeadlineChange[];
  /** Resolves with the first time at or after `from` that the headline matches, or undefined on timeout. */
  readonly waitForMatch: (from: number, pattern: RegExp, timeoutMs: number) => Promise<number | undefined>;
  readonly stop: () => Promise<void>;
};

export function watchHeadline(terminal: Terminal): HeadlineWatch {
  const changes: HeadlineChange[] = [];
  let stopped = false;
  const recordHeadline = (screen: string) => {
    const headline = extractHeadline(screen);
    if (headline !== changes.at(-1)?.headline) changes.push({ headline, at: performance.now() });
    return stopped;
  };
  const watching = terminal.until(recordHeadline, 'the end of the watch', Number.POSITIVE_INFINITY);
  return {
    changes,
    waitForMatch: (from, pattern, timeoutMs) =>
      eventually(() => findFirstMatch(changes, from, pattern), { timeoutMs }).catch(() => undefined),
    stop: async () => {
      stopped = true;
      await watching;
    },
  };
}

/** Returns the first time at or after `from` that a matching headline was on screen. */
function findFirstMatch(changes: readonly HeadlineChange[], from: number, pattern: RegExp): number | undefined {
  const found = changes.find(
    ({ headline }, index) => (changes[index + 1]?.at ?? Number.POSITIVE_INFINITY) > from && pattern.test(headline),
  );
  return found && Math.max(from, found.at);
}

/** Returns the time since which the headline has matched continuously, or undefined if it does not match now. */
export function findStreakStart(changes: readonly HeadlineChange[], pattern: RegExp): number | undefined {
  const lastMismatch = changes.findLastIndex(({ headline }) => !pattern.test(headline));
  return changes[lastMismatch + 1]?.at;
}

/** Returns the badge and sentence of line 1, without the right-aligned status. */
export function extractHeadline(screen: string): string {
  const [line = ''] = screen.split('\n', 1);
  const [headline = ''] = line.trim().split(/ {2,}(?:cluster \w{8}|\w{8} {2}|live|replay|no response|\d\d:\d\d:\d\d)/);
  return headline.replaceAll(/ +/g, ' ');
}
