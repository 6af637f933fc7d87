import { isatty } from 'node:tty';
import { waitAtMost } from '../../system/deadline.ts';

const exitCodes = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

/** PID 1 receives only the signals that it handles, so `docker run etcdoc --once` could not be stopped. */
export function exitOnSignalIfPid1(): void {
  if (process.pid !== 1) return;
  for (const [signal, code] of Object.entries(exitCodes))
    process.on(signal, () => (cleanup === undefined ? process.exit(code) : cleanup.then(() => process.exit(code))));
}

let cleanup: Promise<unknown> | undefined;
const maxCleanupMs = 5000;

/** On a signal, runs `work` and raises the signal again, so that the process exits as it would have. */
export function cleanUpOnSignal(work: () => Promise<unknown>): { readonly cancel: () => void } {
  const signals: NodeJS.Signals[] = hasTerminal() ? ['SIGINT', 'SIGTERM', 'SIGHUP'] : ['SIGINT', 'SIGTERM'];
  const onSignal = async (signal: NodeJS.Signals) => {
    cleanup ??= waitAtMost(work(), maxCleanupMs);
    await cleanup;
    cancel();
    process.kill(process.pid, signal);
  };
  const cancel = () => {
    for (const signal of signals) process.off(signal, onSignal);
  };
  for (const signal of signals) process.prependListener(signal, onSignal);
  return { cancel };
}

export const hasTerminal = (): boolean => [0, 1, 2].some(isatty);

/** Supports `nohup`. Node.js resets an ignored SIGHUP at startup, so having no terminal is the only clue. */
export function ignoreHangUpWithoutTerminal(): void {
  if (!hasTerminal()) process.on('SIGHUP', () => {});
}

/**
 * Runs `work` and aborts it on a signal, so that it can clean up. A second signal exits immediately. After a signal,
 * returns that signal's exit code unless `keepExitCode` is set.
 */
export async function runUntilSignal(
  work: (cancelled: AbortSignal, getSignalCode: () => number | undefined) => Promise<number>,
  { keepExitCode = false }: { readonly keepExitCode?: boolean } = {},
): Promise<number> {
  const controller = new AbortController();
  let signalCode: number | undefined;
  const handlers = Object.entries(exitCodes)
    .filter(([name]) => name !== 'SIGHUP' || hasTerminal())
    .map(([name, code]) => {
      const cancel = () => {
        // Exit explicitly, because PID 1 has no default signal action.
        if (signalCode !== undefined) process.exit(code);
        signalCode = code;
        controller.abort();
      };
      process.on(name, cancel);
      return () => process.off(name, cancel);
    });
  try {
    const exitCode = await work(controller.signal, () => signalCode);
    return keepExitCode ? exitCode : (signalCode ?? exitCode);
  } catch (error) {
    if (signalCode === undefined) throw error;
    return signalCode;
  } finally {
    for (const remove of handlers) remove();
  }
}
