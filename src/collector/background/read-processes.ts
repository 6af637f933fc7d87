import { isSameDataDir } from '../../etcd/discovery/discover.ts';
import { readProcessServer } from '../../etcd/discovery/distributions/process.ts';
import type { EtcdServer } from '../../etcd/discovery/etcd-server.ts';
import type { HostFiles } from '../../etcd/discovery/host-files.ts';
import { resolveToLocalAddresses } from '../../etcd/discovery/local-addresses.ts';
import { readEtcdProcess } from '../../etcd/discovery/processes.ts';
import type { TcpAddress } from '../../etcd/discovery/tcp-table.ts';
import { findUnusualStart } from '../../etcd/discovery/unusual-start.ts';
import { splitUrls } from '../../etcd/discovery/urls.ts';
import { canSeeProcesses } from '../../etcd/discovery/visibility.ts';
import { findDiskByProcess } from '../../etcd/host/member-disk.ts';
import { listEtcdProcessStats, listListeners } from '../../etcd/host/member-process.ts';
import { readProcessStart, readProcessStat } from '../../etcd/host/process-stats.ts';
import { isPresent } from '../../model/core/step.ts';
import type { LocalProcess } from '../../model/sample/auto-diagnostics.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { getUrlPort } from '../../util/address.ts';
import type { LocalServer } from './local-servers.ts';

const dnsTimeoutMs = 300;

/** Describes the processes of the polled cluster. Returns undefined if this host says nothing about it. */
export async function readLocalProcesses(
  host: HostFiles,
  { clusterId, endpoints }: ClusterSample,
  servers: readonly LocalServer[],
): Promise<readonly LocalProcess[] | undefined> {
  const failed: { readonly endpoint: string; readonly port: number }[] = [];
  for (const { endpoint } of clusterId === undefined ? endpoints : []) {
    const url = URL.parse(endpoint);
    const [address] = url === null ? [] : await resolveToLocalAddresses(url, dnsTimeoutMs);
    if (address !== undefined) failed.push({ endpoint, port: address.port });
  }
  if (servers.length + failed.length === 0) return undefined;

  const stats = listEtcdProcessStats(host).filter(({ name }) => name !== 'k3s-agent');
  // With hidepid, the processes of other users are missing, including the first one.
  const isVisible = servers.some(({ location }) => canSeeProcesses(location.visibility)) && readProcessStat(host, 1);
  if (stats.length === 0) return isVisible ? [] : undefined;

  const processes = await runDeferredReads(() =>
    stats.flatMap(({ pid }): LocalProcess | [] => {
      const process = readEtcdProcess(host, pid);
      const server = process && readProcessServer(host, process);
      // K3s embeds etcd, and its command line does not name the data directory.
      const dataDir = server?.dataDir ?? findDiskByProcess(host, pid)?.location?.dataDir;
      if (dataDir === undefined) return [];
      const own = servers.find(({ location }) => location.dataDir && isSameDataDir(location.dataDir, dataDir));
      const ports =
        own?.location.clientPorts ??
        (server?.sameNetwork && servers.length === 0 ? server.listenUrls.map(getUrlPort) : []);
      const targets = [
        own?.listedId ?? own?.memberId,
        ...failed.map(({ endpoint, port }) => ports.includes(port) && endpoint),
      ].filter(isPresent);
      const startedAt = Math.round(readProcessStart(host, pid));
      if (Number.isNaN(startedAt) || (targets.length === 0 && (stats.length > 1 || servers.length > 0))) return [];
      return {
        pid,
        startedAt,
        targets,
        listeners: readListeners(host, pid, server),
        isIsolated: server?.sameNetwork === false || undefined,
        peerUrl: splitUrls(server?.settings['initial-advertise-peer-urls'])[0]?.origin,
        unusual: server && findUnusualStart(host, server),
      };
    }),
  );
  return processes.length > 0 ? processes : undefined;
}

/** Reads the sockets, because the settings can have changed. Without a `server`, the process has other ports too. */
function readListeners(host: HostFiles, pid: number, server: EtcdServer | undefined): LocalProcess['listeners'] {
  const addresses = listListeners(host, pid);
  if (addresses === undefined) return undefined;
  const listPorts = (name: string, fallback?: string) => splitUrls(server?.settings[name] ?? fallback).map(getUrlPort);
  const peerPorts = listPorts('listen-peer-urls', 'http://localhost:2380');
  const otherPorts = [...peerPorts, ...listPorts('listen-metrics-urls'), ...listPorts('listen-client-http-urls')];
  const format = ({ address, port }: TcpAddress) =>
    address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
  return {
    clients: addresses.filter(({ port }) => (server ? !otherPorts.includes(port) : port === 2379)).map(format),
    peers: addresses.filter(({ port }) => peerPorts.includes(port)).map(format),
  };
}
