import { readdirSync, readFileSync } from 'node:fs';
import { counter, type Family, one } from '../../report/metrics/exposition-family.ts';
import { repeatEvery } from '../../system/repeat.ts';

/** The lag is that of a timer that runs each second. `monitorEventLoopDelay` wakes the process so often that it costs more than the polls. */
const lagEveryMs = 1000;
const lagSamples = 120;

/**
 * Measures this process until closed. The names are those of prom-client's default metrics, which are not used themselves: their counters
 * begin when they are made, their start time is rounded, and their event loop lag is reset by every scrape.
 */
export function watchProcess() {
  const startedAtSeconds = Date.now() / 1000 - process.uptime();
  const maxFds = fdLimit();
  const lags: number[] = [];
  const close = repeatEvery(lagEveryMs, (lateMs) => {
    if (lags.push(lateMs / 1000) > lagSamples) lags.shift();
  });
  return {
    families: (): readonly Family[] => {
      const { user, system } = process.cpuUsage();
      const { rss, heapUsed, heapTotal, external } = process.memoryUsage();
      const sorted = lags.toSorted((a, b) => a - b);
      const lagAt = (quantile: number) => sorted[Math.ceil(quantile * sorted.length) - 1] ?? 0;
      return [
        counter('process_cpu_seconds_total', 'CPU time used by this process.', [[{}, (user + system) / 1e6]]),
        one('process_resident_memory_bytes', 'Resident memory of this process.', rss),
        one('process_start_time_seconds', 'Start time of this process, in Unix seconds.', startedAtSeconds),
        one('process_open_fds', 'Open file descriptors of this process.', openFds()),
        one('process_max_fds', 'Limit of open file descriptors.', maxFds),
        one('nodejs_heap_size_used_bytes', 'Heap in use.', heapUsed),
        one('nodejs_heap_size_total_bytes', 'Heap reserved.', heapTotal),
        one('nodejs_external_memory_bytes', 'Memory held outside the heap.', external),
        one('nodejs_eventloop_lag_p99_seconds', 'Timer delay over the last two minutes, p99.', lagAt(0.99)),
        one('nodejs_eventloop_lag_max_seconds', 'Timer delay over the last two minutes, maximum.', lagAt(1)),
      ];
    },
    close,
  };
}

/** Undefined where there is no /proc. */
function openFds(): number | undefined {
  try {
    // One of them is the directory being read.
    return readdirSync('/proc/self/fd').length - 1;
  } catch {
    return undefined;
  }
}

function fdLimit(): number | undefined {
  try {
    const [, soft] = /^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8')) ?? [];
    return soft === undefined ? undefined : Number(soft);
  } catch {
    return undefined;
  }
}
