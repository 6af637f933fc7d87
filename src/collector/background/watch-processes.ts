import { openHost } from '../../etcd/discovery/host-files.ts';
import { hasNoAddress } from '../../etcd/discovery/visibility.ts';
import { readProcessStat } from '../../etcd/host/process-stats.ts';
import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import type { LocalProcess } from '../../model/sample/auto-diagnostics.ts';
import type { FindServers } from './local-servers.ts';
import { createProblemBackoff, type Watcher } from './watcher.ts';

const maxPauseMs = 30_000;

/** While a connection fails, reports whether etcd runs on this host, where it listens and how it was started. */
export function watchProcesses(findServers: FindServers, connection: LocalConnection): Watcher {
  const host = openHost(connection.hostRoot);
  const getProblemPause = createProblemBackoff();
  let processes: readonly LocalProcess[] | undefined;
  let lastRunMono = Number.NEGATIVE_INFINITY;

  return {
    observe(sample) {
      const pauseMs = getProblemPause(sample);
      const hasExited = processes?.some(({ pid }) => readProcessStat(host, pid) === undefined);
      if (pauseMs === undefined || hasExited) {
        processes = undefined;
        lastRunMono = Number.NEGATIVE_INFINITY;
      }
      return pauseMs !== undefined && sample.mono >= lastRunMono + Math.min(pauseMs, maxPauseMs);
    },

    async run(sample) {
      lastRunMono = sample.mono;
      if (hasNoAddress(connection)) return;
      const { readLocalProcesses } = await import('./read-processes.ts');
      processes = await readLocalProcesses(host, sample, await findServers(sample));
    },

    report: () => processes && { processes },
  };
}
