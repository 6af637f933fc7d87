import type { Search } from '../../collector/discovery/etcd-here.ts';
import { type ConnectionHere, placeIn } from '../../collector/write-log/connection-here.ts';
import { logOwnerIn } from '../../collector/write-log/log-owner.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import type { HostPlace } from '../diagnostic.ts';

/** An etcd on this host. `memberId` comes from its WAL. */
export type LocalServer = { readonly place: HostPlace; readonly memberId: string | undefined };

export type FindServers = (sample: ClusterSample) => Promise<readonly LocalServer[]>;

/** A search scans all processes, so a flapping member must not repeat it each time. */
const cacheMs = 60_000;

/** Finds the local members of the polled cluster. Searches through the returned `connection` fill the same cache. */
export function createLocalServers(base: ConnectionHere) {
  const { searchHere, hostRoot: root = '/', distribution } = base;
  let latest: Search = { found: [] };
  let expiresMono = 0;
  // An etcd without a manifest or config file can be discovered only while it runs.
  const seenRunning = new Map<string, Search['found'][number]>();

  const search = async () => {
    const result = (await searchHere?.()) ?? latest;
    latest = result;
    for (const server of result.found) if (server.pid !== undefined) seenRunning.set(`${server.clientPorts}`, server);
    expiresMono = performance.now() + cacheMs;
    return result;
  };

  const findServers: FindServers = async ({ clusterId }) => {
    if (performance.now() >= expiresMono) await search();
    const { found, others = [] } = latest;
    const described = [...found, ...others];
    const exited = [...seenRunning.values()].filter(
      ({ dataDir }) => !described.some((other) => other.dataDir === dataDir),
    );
    const servers = [...described, ...exited];
    const owners = await Promise.all(servers.map((server) => logOwnerIn(placeIn(server))));
    return servers.flatMap((server, index): LocalServer | [] => {
      const owner = owners[index];
      const isPolled = owner && clusterId !== undefined ? owner.clusterId === clusterId : found.includes(server);
      const location = { root, distribution, ...server, clientPorts: server.clientPorts ?? [] };
      return isPolled ? { place: location, memberId: owner?.memberId } : [];
    });
  };

  return { connection: searchHere === undefined ? base : { ...base, searchHere: search }, findServers };
}
