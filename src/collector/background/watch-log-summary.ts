import type { LogSummary } from '../../model/sample/log-sample.ts';
import { clamp } from '../../util/math.ts';
import { type FindServers, pickAnyServer } from './local-servers.ts';
import type { Watcher } from './watcher.ts';

/** A pause is this many times as long as the last read, so that a large log costs under 1% of a core. */
const pauseFactor = 200;
const pauseMs = { min: 10_000, max: 180_000, quiet: 60_000 };

/**
 * Reports what `diagnose logs` finds in the last 15 minutes. It reads at the start, after each call of `invalidate`,
 * and while lines that it reports can become too old. A quiet log is therefore parsed only once.
 */
export function watchLogSummary(findServers: FindServers): Watcher & { readonly invalidate: () => void } {
  let logSummary: LogSummary | undefined;
  let isStale = true;
  let lastRunMono = Number.NEGATIVE_INFINITY;
  let waitMs = 0;
  return {
    invalidate() {
      isStale = true;
    },
    observe({ mono }) {
      if (isStale) return mono >= lastRunMono + waitMs;
      return logSummary !== undefined && mono >= lastRunMono + Math.max(waitMs, pauseMs.quiet);
    },
    async run(sample, signal) {
      lastRunMono = sample.mono;
      waitMs = pauseMs.max;
      isStale = false;
      const server = pickAnyServer(await findServers(sample), sample);
      const reader = server && (await import('./read-log-summary.ts'));
      const startedAt = performance.now();
      logSummary = server && (await reader?.readLogSummary(server, signal));
      waitMs = clamp(pauseFactor * (performance.now() - startedAt), pauseMs.min, pauseMs.max);
    },
    report: () => logSummary && { logSummary },
  };
}
