import type { ServerLogLocation } from '../../model/commands/distribution-profile.ts';
import type { DistributionId } from '../../model/commands/distributions.ts';
import { type DeferredRequests, runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { getUrlPort } from '../../util/address.ts';
import type { DiscoveryOutcome } from './candidate.ts';
import { distributionProbes, dropFallbacks, isSameDataDir } from './discover.ts';
import { probeProcesses } from './distributions/process.ts';
import { type EtcdServer, isAdvertised, matchListenAddress } from './etcd-server.ts';
import { type HostFiles, openHost } from './host-files.ts';
import { resolveToLocalAddresses } from './local-addresses.ts';
import { isUntrusted } from './process-owner.ts';
import { isInSameNamespace, readProcessPlacement } from './processes.ts';
import type { TcpAddress } from './tcp-table.ts';

/** An etcd on this host. Paths already include the host root. */
type LocalEtcd = {
  readonly dataDir?: string | undefined;
  /** Set only if the WAL is outside the data directory. */
  readonly walDir?: string | undefined;
  readonly distribution?: DistributionId | undefined;
  readonly clientPorts?: readonly number[] | undefined;
  readonly pid?: number | undefined;
  /** The locations of the server log. Undefined if the distribution's defaults apply. */
  readonly logs?: readonly ServerLogLocation[] | undefined;
};

export type LocalEtcdSearch = {
  /** The local servers behind the endpoints. */
  readonly found: readonly LocalEtcd[];
  /** The other local servers, one of which could be behind an endpoint through a proxy. */
  readonly others?: readonly LocalEtcd[] | undefined;
  /** The local servers, if all endpoints are on other hosts. They can still be members of that cluster. */
  readonly unaddressed?: readonly LocalEtcd[] | undefined;
  /** A message that explains why no single server was found. */
  readonly reason?: string | undefined;
  /** Whether the server could still be local, although it was not identified. */
  readonly couldBeLocal?: boolean | undefined;
};

export type LocalEtcdQuery = {
  /** URLs with scheme, host and port. */
  readonly endpoints: readonly string[];
  readonly hostRoot?: string | undefined;
  readonly dataDir?: string | undefined;
  readonly walDir?: string | undefined;
  /** The timeout for DNS lookups. */
  readonly timeoutMs: number;
};

/** Finds the local etcd by its data directory if that is known, otherwise by its endpoints. Never guesses. */
export async function findLocalEtcd(query: LocalEtcdQuery, requests?: DeferredRequests): Promise<LocalEtcdSearch> {
  if (query.dataDir === undefined && query.endpoints.length === 0)
    return {
      found: [],
      reason: 'no endpoint identifies a local etcd: on an etcd node, pass --endpoints or --data-dir',
    };
  const urls = query.dataDir === undefined ? query.endpoints.map((endpoint) => new URL(endpoint)) : [];
  const localAddresses = (await Promise.all(urls.map((url) => resolveToLocalAddresses(url, query.timeoutMs)))).flat();
  return runDeferredReads(() => searchFiles(query, urls, localAddresses), requests);
}

/** Lists every description of the etcd with this data directory, such as its manifest and its process. */
export function listServerEntries(hostRoot: string | undefined, dataDir: string): Promise<readonly ServerEntry[]> {
  return runDeferredReads(() =>
    listServers(openHost(hostRoot), { hasDataDir: true }).servers.filter(
      ({ server, isTrusted }) => isTrusted && server.dataDir !== undefined && isSameDataDir(server.dataDir, dataDir),
    ),
  );
}

function searchFiles(
  { endpoints, hostRoot, dataDir, walDir }: LocalEtcdQuery,
  urls: readonly URL[],
  localAddresses: readonly TcpAddress[],
): LocalEtcdSearch {
  const host = openHost(hostRoot);
  const discovered = listServers(host, { hasDataDir: dataDir !== undefined });
  const describe = (entry: ServerEntry) => mergeEntries(host, entry, discovered.servers);
  if (dataDir !== undefined) {
    const entry = discovered.servers.find(
      ({ server }) => server.dataDir !== undefined && isSameDataDir(server.dataDir, dataDir),
    );
    const fallback = discovered.servers.length > 0 ? { logs: [] } : {};
    return { found: [{ ...(entry ? describe(entry) : fallback), dataDir, ...(walDir !== undefined && { walDir }) }] };
  }
  // Any user can start an etcd that advertises any URL, but cannot listen on a port that is taken.
  const trusted = discovered.servers.filter(({ isTrusted }) => isTrusted);
  const matches = [
    ...localAddresses.flatMap((address) => findListeners(discovered.servers, address)),
    ...trusted.filter(({ server }) => urls.some((url) => isAdvertised(server, url))),
  ];
  const found = dedupeServers(matches).map(describe);
  const endpointList = endpoints.join(', ');
  if (found.length > 1) return { found, reason: formatAmbiguity(found, endpointList), couldBeLocal: true };
  if (found.length === 1) return { found };
  const others = dedupeServers(trusted).map(describe);
  if (localAddresses.length === 0)
    return {
      found,
      unaddressed: others,
      reason: `${endpointList} is not on this host: run etcdoc there, or pass --data-dir`,
    };
  if (discovered.unread !== undefined) {
    const reason = `cannot determine which local etcd listens at ${endpointList}: ${discovered.unread}: pass --data-dir`;
    return { found, reason, couldBeLocal: true };
  }
  // Without any local etcd, there is no ambiguity to report.
  if (discovered.servers.length === 0 && discovered.denied === undefined) return { found };
  const reason =
    discovered.denied === undefined
      ? `no local etcd is known to listen at ${endpointList}: pass its directory with --data-dir`
      : `cannot determine which local etcd listens at ${endpointList}: ${discovered.denied}: run as root, or pass --data-dir`;
  return { found, others, reason, couldBeLocal: discovered.denied !== undefined };
}

/** High enough not to miss the requested etcd on a host that runs many. */
const maxProcesses = 1000;

type ServerEntry = {
  readonly id: DistributionId;
  /** The file or process that the settings come from. */
  readonly path: string;
  readonly server: EtcdServer;
  readonly isTrusted: boolean;
};

/** Lists every etcd configured in a file or process, and the first errors that could hide another. */
function listServers(host: HostFiles, { hasDataDir }: { readonly hasDataDir: boolean }) {
  const outcomes = distributionProbes.flatMap(({ id, probe }) =>
    (id === 'process' ? probeProcesses(host, maxProcesses) : probe(host)).map((location) => ({ id, ...location })),
  );
  const listDenials = (outcome: DiscoveryOutcome) =>
    outcome.state === 'denied' && outcome.server === undefined ? [outcome.reason] : [];
  return {
    unread: outcomes.flatMap(({ outcome }) =>
      outcome.state === 'unusable' && outcome.unreadEtcd ? outcome.reason : [],
    )[0],
    servers: (hasDataDir ? outcomes : dropFallbacks(outcomes)).flatMap(({ id, path, outcome }): ServerEntry[] =>
      outcome.server === undefined ? [] : [{ id, path, server: outcome.server, isTrusted: !isUntrusted(outcome) }],
    ),
    denied: outcomes.flatMap(({ outcome }) => listDenials(outcome))[0],
  };
}

/** Finds the servers that listen at an address. Prefers trusted processes, then config files, then untrusted ones. */
function findListeners(entries: readonly ServerEntry[], address: TcpAddress): readonly ServerEntry[] {
  const listeners = entries.flatMap((entry) => {
    const match = matchListenAddress(entry.server, address);
    return match === undefined ? [] : [{ entry, match }];
  });
  const tiers = [
    listeners.filter(({ entry }) => entry.server.pid !== undefined && entry.isTrusted),
    listeners.filter(({ entry }) => entry.server.pid === undefined),
    listeners,
  ];
  const best = tiers.find((tier) => tier.length > 0) ?? [];
  const exact = best.filter(({ match }) => match === 'exact');
  return (exact.length > 0 ? exact : best).map(({ entry }) => entry);
}

function dedupeServers(entries: readonly ServerEntry[]): readonly ServerEntry[] {
  const sorted = entries.toSorted(
    (a, b) => Number(b.server.dataDir !== undefined) - Number(a.server.dataDir !== undefined),
  );
  return sorted.filter((entry, index) => sorted.findIndex((other) => isSameEtcd(other.server, entry.server)) === index);
}

/** Compares data directories, or client ports if either directory is unknown. */
function isSameEtcd(server: EtcdServer, other: EtcdServer): boolean {
  if (server.dataDir !== undefined && other.dataDir !== undefined) return isSameDataDir(server.dataDir, other.dataDir);
  const ports = server.listenUrls.map(getUrlPort);
  return other.listenUrls.some((url) => ports.includes(getUrlPort(url)));
}

/** Merges all descriptions of one server, such as its process and its distribution's config. */
function mergeEntries(host: HostFiles, { id, server }: ServerEntry, entries: readonly ServerEntry[]): LocalEtcd {
  const same = entries.filter((entry) => isSameEtcd(entry.server, server));
  const pid = server.pid ?? same.find((entry) => entry.server.pid !== undefined)?.server.pid;
  const distribution = same.find((entry) => entry.id !== 'process')?.id ?? id;
  const logFiles = same.flatMap((entry) => entry.server.logFiles);
  const logs =
    logFiles.length > 0 ? logFiles.map((files) => ({ files })) : pid && findProcessLogs(host, pid, distribution);
  // Prefer the path from a config file, which stays valid when the container restarts.
  const fromFile = same.find((entry) => entry.server.pid === undefined && entry.server.dataDir !== undefined)?.server;
  const dataDir = fromFile?.dataDir ?? server.dataDir;
  const walDir = fromFile?.walDir ?? same.find((entry) => entry.server.walDir !== undefined)?.server.walDir;
  const clientPorts = [...new Set(server.listenUrls.map(getUrlPort))];
  return { dataDir, walDir, distribution, clientPorts, pid, logs: logs || undefined };
}

const formatAmbiguity = (found: readonly LocalEtcd[], endpointList: string): string =>
  `${found.length} local etcd servers are behind ${endpointList}: choose one with --data-dir: ${found.flatMap(({ dataDir }) => dataDir ?? []).join(' or ')}`;

/**
 * Finds the file or journal that receives a process's log. Returns undefined if the distribution's defaults apply, and
 * an empty list if the location is unknown.
 */
function findProcessLogs(
  host: HostFiles,
  pid: number,
  distribution: DistributionId,
): readonly ServerLogLocation[] | undefined {
  const output = isInSameNamespace(host, pid, 'mnt') ? host.readLink(`/proc/${pid}/fd/2`) : undefined;
  if (output?.startsWith('/') && !output.startsWith('/dev/')) return [{ files: output }];
  const { isPod, unit } = readProcessPlacement(host, pid);
  if (unit !== undefined) return [{ unit }];
  return distribution !== 'process' || isPod ? undefined : [];
}
