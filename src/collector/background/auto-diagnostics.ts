import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import type { AutoDiagnostics } from '../../model/sample/auto-diagnostics.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { getRemainingMs, hasTimeLeft, waitAtMost } from '../../system/deadline.ts';
import { createLocalServers, type FindServers } from './local-servers.ts';
import { watchClientLogs } from './watch-clients.ts';
import { watchDiskHog } from './watch-disk-hog.ts';
import { watchHistory } from './watch-history.ts';
import { watchKeyspace } from './watch-keyspace.ts';
import { watchLocalData } from './watch-local-data.ts';
import { watchExits } from './watch-log.ts';
import { watchLogSummary } from './watch-log-summary.ts';
import { watchPast } from './watch-past.ts';
import { watchProcesses } from './watch-processes.ts';
import { watchWarnings } from './watch-warnings.ts';
import type { Watcher } from './watcher.ts';

const timeoutMs = 10_000;

/** Creates the watchers of a tool above the collector. */
type AddWatchers = (connection: LocalConnection, findServers: FindServers, closing: AbortSignal) => readonly Watcher[];

/**
 * Runs cheap diagnostics in the background when a sample calls for them, and adds their results to later samples.
 * `waitMs` is for commands that exit after a few samples: each later sample waits that long from its start.
 */
export function createAutoDiagnostics(
  baseConnection: LocalConnection,
  waitMs = 0,
  addWatchers?: AddWatchers,
  summarizesLog = true,
) {
  const { connection, findServers } = createLocalServers(baseConnection);
  const logSummary = watchLogSummary(findServers);
  const watchers = [
    watchExits(findServers),
    watchWarnings(findServers, logSummary.invalidate),
    watchProcesses(findServers, connection),
    watchClientLogs(findServers, connection),
    watchLocalData(findServers),
    watchPast(findServers, connection),
    watchKeyspace(connection),
    watchDiskHog(findServers),
    watchHistory(findServers, connection),
  ];
  if (summarizesLog) watchers.push(logSummary);
  const closing = new AbortController();
  watchers.push(...(addWatchers?.(connection, findServers, closing.signal) ?? []));
  return runWatchers(watchers, connection, waitMs, closing);
}

/** Only looks back, for a command that needs no other diagnostic. */
export function createLookBack(baseConnection: LocalConnection, waitMs: number) {
  const { connection, findServers } = createLocalServers(baseConnection);
  return runWatchers([watchPast(findServers, connection)], connection, waitMs, new AbortController());
}

function runWatchers(
  watchers: readonly Watcher[],
  connection: LocalConnection,
  waitMs: number,
  closing: AbortController,
) {
  const running = new Map<Watcher, Promise<void>>();
  let isFirst = true;

  const run = async (watcher: Watcher, sample: ClusterSample) => {
    try {
      await watcher.run(sample, AbortSignal.any([closing.signal, AbortSignal.timeout(timeoutMs)]));
    } catch {
      // The diagnosis then advises `etcdoc diagnose`, which reports the error.
    }
  };

  return {
    connection,
    async add(sample: ClusterSample): Promise<ClusterSample> {
      for (const watcher of watchers) {
        if (!watcher.observe(sample) || running.has(watcher)) continue;
        const task = run(watcher, sample).finally(() => running.delete(watcher));
        running.set(watcher, task);
      }
      const deadline = sample.mono + waitMs;
      // If a member times out, the first sample is late and can be the only one.
      const firstWaitMs = hasTimeLeft(deadline) ? 0 : waitMs;
      const ms = isFirst ? firstWaitMs : getRemainingMs(deadline);
      if (waitMs > 0 && ms > 0) await waitAtMost(Promise.all(running.values()), ms);
      isFirst = false;
      const results = watchers.flatMap((watcher) => watcher.report(sample) ?? []);
      if (waitMs > 0 && watchers.some(({ isPending }) => isPending?.())) results.push({ isPending: true });
      if (results.length === 0) return sample;
      const diagnostics: AutoDiagnostics = Object.assign({}, ...results);
      return { ...sample, diagnostics };
    },
    close: () => closing.abort(),
  };
}
