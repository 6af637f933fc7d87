import { readdirSync, readFileSync } from 'node:fs';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { counter, type Family, one } from '../../report/metrics/exposition-family.ts';

/** The delay monitor's own resolution, which each of its numbers contains. */
const resolutionMs = 20;
const lagWindowMs = 60_000;

/**
 * Measures this process until closed. The names are those of prom-client's default metrics, which are not used themselves: their counters
 * begin when they are made, their start time is rounded, and their event loop lag is reset by every scrape.
 */
export function watchProcess() {
  const startedAtSeconds = Date.now() / 1000 - process.uptime();
  const maxFds = fdLimit();
  const delays = monitorEventLoopDelay({ resolution: resolutionMs });
  delays.enable();
  let before = { p99: 0, max: 0 };
  const lag = () =>
    delays.count === 0 ? { p99: 0, max: 0 } : { p99: late(delays.percentile(99)), max: late(delays.max) };
  const turn = setInterval(() => {
    before = lag();
    delays.reset();
  }, lagWindowMs);
  turn.unref();
  return {
    families: (): readonly Family[] => {
      const { user, system } = process.cpuUsage();
      const { rss, heapUsed, heapTotal, external } = process.memoryUsage();
      const now = lag();
      return [
        counter('process_cpu_seconds_total', 'CPU time used by this process.', [[{}, (user + system) / 1e6]]),
        one('process_resident_memory_bytes', 'Resident memory of this process.', rss),
        one('process_start_time_seconds', 'Start time of this process, in Unix seconds.', startedAtSeconds),
        one('process_open_fds', 'Open file descriptors of this process.', openFds()),
        one('process_max_fds', 'Limit of open file descriptors.', maxFds),
        one('nodejs_heap_size_used_bytes', 'Heap in use.', heapUsed),
        one('nodejs_heap_size_total_bytes', 'Heap reserved.', heapTotal),
        one('nodejs_external_memory_bytes', 'Memory held outside the heap.', external),
        one(
          'nodejs_eventloop_lag_p99_seconds',
          'Timer delay over the last one to two minutes, p99.',
          Math.max(now.p99, before.p99),
        ),
        one(
          'nodejs_eventloop_lag_max_seconds',
          'Timer delay over the last one to two minutes, maximum.',
          Math.max(now.max, before.max),
        ),
      ];
    },
    close: () => {
      clearInterval(turn);
      delays.disable();
    },
  };
}

const late = (nanoseconds: number) => Math.max(0, nanoseconds / 1e9 - resolutionMs / 1000);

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
