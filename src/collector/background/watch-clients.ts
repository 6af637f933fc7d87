import { globHostFiles, openHost } from '../../etcd/discovery/host-files.ts';
import type { LocalConnection } from '../../etcd/wal/local-connection.ts';
import type { ClientComplaint } from '../../model/sample/log-sample.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { type FindServers, type LocalServer, pickOwnServer } from './local-servers.ts';
import type { Watcher } from './watcher.ts';

const pauseMs = { quiet: 60_000, troubled: 15_000 };

/** Reports the critical problem that the supervisor or the API server keeps logging, as `diagnose logs` does. */
export function watchClientLogs(findServers: FindServers, { hostRoot }: LocalConnection): Watcher {
  let complaint: ClientComplaint | undefined;
  let lastRunMono = Number.NEGATIVE_INFINITY;
  let wasSuspect = false;
  let isPending = false;
  let server: LocalServer | undefined;

  /** The kubelet begins a new file at each restart of a container. */
  function hasApiServerRestarted(): boolean {
    const host = openHost(hostRoot);
    const files = globHostFiles(host, '/var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log');
    return files.filter((file) => (host.stat(file)?.mtimeMs ?? 0) > Date.now() - clientLogMs).length > 1;
  }

  return {
    observe({ localNode, mono }) {
      if (localNode === undefined || localNode.isPending) return false;
      const isSuspect = localNode.supervisor?.lastError !== undefined;
      isPending ||= isSuspect && !wasSuspect;
      wasSuspect = isSuspect;
      return isPending || mono >= lastRunMono + (isSuspect || complaint ? pauseMs.troubled : pauseMs.quiet);
    },
    async run(sample, signal) {
      lastRunMono = sample.mono;
      let found: ClientComplaint | undefined;
      try {
        if (!wasSuspect && !(await runDeferredReads(hasApiServerRestarted))) return;
        server ??= pickOwnServer(await findServers(sample), sample);
        const { readClientComplaint } = await import('./read-log-tail.ts');
        found = server && (await readClientComplaint(server, Date.now() - clientLogMs, signal));
      } finally {
        complaint = found;
        isPending = false;
      }
    },
    isPending: () => isPending,
    report: () => complaint && { complaint },
  };
}

/** The kubelet waits up to five minutes between two starts. */
const clientLogMs = 400_000;
