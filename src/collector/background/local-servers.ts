import type { EtcdLocation } from '../../etcd/discovery/etcd-location.ts';
import type { LocalEtcdSearch } from '../../etcd/discovery/local-etcd.ts';
import { locateStaticPodLog } from '../../etcd/discovery/pod-log.ts';
import { detectVisibility, type OwnProcess, type Visibility } from '../../etcd/discovery/visibility.ts';
import { type LocalConnection, toDataLocation } from '../../etcd/wal/local-connection.ts';
import { findWalOwner } from '../../etcd/wal/wal-files.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';

/** An etcd on this host. `memberId` comes from its WAL, or from the sample if a pod sees only its log. */
export type LocalServer = {
  readonly location: EtcdLocation;
  readonly memberId: string | undefined;
  /** The missing member that it is configured to be, if its data belongs to another cluster. */
  readonly listedId?: string | undefined;
};

export type FindServers = (sample: ClusterSample) => Promise<readonly LocalServer[]>;

/** A search scans all processes, so a flapping member must not repeat it each time. */
const cacheMs = 60_000;

/** Finds the local members of the polled cluster. Searches through the returned `connection` fill the same cache. */
export function createLocalServers(base: LocalConnection, own?: OwnProcess) {
  const { searchLocal, hostRoot: root = '/', distribution } = base;
  const nodeName = (own?.env ?? process.env).NODE_NAME;
  let latest: LocalEtcdSearch = { found: [] };
  let expiresMono = 0;
  let visibility: Visibility | undefined;
  // An etcd without a manifest or config file can be discovered only while it runs.
  const seenRunning = new Map<string, LocalEtcdSearch['found'][number]>();

  let pending: Promise<LocalEtcdSearch> | undefined;

  /** Concurrent callers share one search. */
  const search = () =>
    (pending ??= searchNow().finally(() => {
      pending = undefined;
    }));

  const searchNow = async () => {
    const result = (await searchLocal?.()) ?? latest;
    latest = result;
    for (const server of result.found) if (server.pid !== undefined) seenRunning.set(`${server.clientPorts}`, server);
    expiresMono = performance.now() + cacheMs;
    return result;
  };

  const findDiscovered: FindServers = async ({ clusterId, members }) => {
    if (performance.now() >= expiresMono) await search();
    const { found, others = [], unaddressed = [] } = latest;
    // All single members with the default settings have the same IDs.
    const discovered = [...found, ...others, ...(members.length > 1 ? unaddressed : [])];
    const exited = [...seenRunning.values()].filter(
      ({ dataDir }) => !discovered.some((other) => other.dataDir === dataDir),
    );
    const servers = [...discovered, ...exited];
    const owners = await Promise.all(servers.map((server) => findWalOwner(toDataLocation(server))));
    if (servers.length > 0 || nodeName) visibility ??= await runDeferredReads(() => detectVisibility(base, { own }));
    const missing = members.find(({ status, peerUrls }) => !status && peerUrls.includes(base.member?.peerUrl ?? ''));
    return servers.flatMap((server, index): LocalServer | [] => {
      const owner = owners[index];
      const isPolled = owner && clusterId !== undefined ? owner.clusterId === clusterId : found.includes(server);
      const location = { root, visibility, distribution, ...server, clientPorts: server.clientPorts ?? [] };
      const listedId = !isPolled && found.includes(server) ? missing?.id : undefined;
      return isPolled || listedId ? { location, memberId: owner?.memberId, listedId } : [];
    });
  };

  const findServers: FindServers = async (sample) => {
    const servers = await findDiscovered(sample);
    const log = nodeName ? locateStaticPodLog(base, visibility, nodeName) : undefined;
    const isDescribed = latest.found.some((server) => server.distribution ?? server.logs);
    if (log === undefined || isDescribed || servers.length > 1) return servers;
    // With a mounted WAL, the server is known already, but its log is not.
    const [server] = servers;
    const location = { root, visibility, clientPorts: [], ...server?.location, logs: [log] };
    const polledId = sample.clusterId === undefined ? undefined : sample.localEtcd?.memberId;
    return [{ ...server, location, memberId: server?.memberId ?? polledId }];
  };

  return { connection: searchLocal === undefined ? base : { ...base, searchLocal: search }, findServers };
}

/** Returns the server of the sample's own member, or else the only one. */
export function pickOwnServer(servers: readonly LocalServer[], { localEtcd }: ClusterSample): LocalServer | undefined {
  const own = servers.find(({ memberId }) => memberId === localEtcd?.memberId);
  return own ?? (servers.length === 1 ? servers[0] : undefined);
}

/** Like `pickOwnServer`, but falls back to the first of several, so that a host's backups and log are still read. */
export const pickAnyServer = (servers: readonly LocalServer[], sample: ClusterSample): LocalServer | undefined =>
  pickOwnServer(servers, sample) ?? servers[0];
