import type { LogPlace } from '../../model/commands/distribution.ts';
import type { DistributionId } from '../../model/commands/distributions.ts';
import { runBlockingReads } from '../../system/guarded-fs/blocking-reads.ts';
import { portOf } from '../../text/host.ts';
import type { Outcome } from './candidate.ts';
import { distributions, isSamePlace } from './discover.ts';
import { lookAtProcesses } from './distributions/process.ts';
import { type EtcdServer, isAdvertised, type OwnAddress, servesAt } from './etcd-server.ts';
import { type HostFiles, openHost } from './host-files.ts';
import { ownAddressesOf } from './own-addresses.ts';
import { isUntrusted } from './process-owner.ts';
import { inSameNamespace } from './processes.ts';

/** An etcd on this host. Paths already include the host root. */
type LocalEtcd = {
  readonly dataDir?: string | undefined;
  /** Set only if the WAL is outside the data directory. */
  readonly walDir?: string | undefined;
  readonly distribution?: DistributionId | undefined;
  readonly clientPorts?: readonly number[] | undefined;
  readonly pid?: number | undefined;
  /** The locations of the server log. Undefined if the distribution's defaults apply. */
  readonly logs?: readonly LogPlace[] | undefined;
};

export type Search = {
  /** The local servers behind the endpoints. */
  readonly found: readonly LocalEtcd[];
  /** The other local servers, one of which could be behind an endpoint through a proxy. */
  readonly others?: readonly LocalEtcd[] | undefined;
  /** A message that explains why no single server was found. */
  readonly why?: string | undefined;
  /** Whether the server could still be local, although it was not identified. */
  readonly mayBeHere?: boolean | undefined;
};

export type Asked = {
  /** URLs with scheme, host and port. */
  readonly endpoints: readonly string[];
  readonly hostRoot?: string | undefined;
  /** Set if already known. */
  readonly dataDir?: string | undefined;
  readonly walDir?: string | undefined;
  /** The timeout for DNS lookups. */
  readonly timeoutMs: number;
};

/** Finds the local etcd by its data directory if that is known, otherwise by its endpoints. Never guesses. */
export async function searchEtcdHere(query: Asked): Promise<Search> {
  const urls = query.dataDir === undefined ? query.endpoints.map((endpoint) => new URL(endpoint)) : [];
  const localAddresses = (await Promise.all(urls.map((url) => ownAddressesOf(url, query.timeoutMs)))).flat();
  return runBlockingReads(() => searchFiles(query, urls, localAddresses));
}

function searchFiles(
  { endpoints, hostRoot, dataDir, walDir }: Asked,
  urls: readonly URL[],
  localAddresses: readonly OwnAddress[],
): Search {
  const host = openHost(hostRoot);
  const discovered = listServers(host);
  const describe = (entry: ServerEntry) => mergeEntries(host, entry, discovered.servers);
  if (dataDir !== undefined) {
    const entry = discovered.servers.find(
      ({ server }) => server.dataDir !== undefined && isSamePlace(server.dataDir, dataDir),
    );
    const others = discovered.servers.length > 0 ? { logs: [] } : {};
    return { found: [{ ...(entry ? describe(entry) : others), dataDir, ...(walDir !== undefined && { walDir }) }] };
  }
  // Any user can start an etcd that advertises any URL, but cannot listen on a port that is taken.
  const trusted = discovered.servers.filter(({ isTrusted }) => isTrusted);
  const matches = [
    ...localAddresses.flatMap((address) => findListeners(discovered.servers, address)),
    ...trusted.filter(({ server }) => urls.some((url) => isAdvertised(server, url))),
  ];
  const found = dedupeServers(matches).map(describe);
  const endpointList = endpoints.join(', ');
  if (found.length > 1) return { found, why: formatAmbiguity(found, endpointList), mayBeHere: true };
  if (found.length === 1) return { found };
  if (localAddresses.length === 0)
    return { found, why: `${endpointList} is not on this host: run etcdoc there, or pass --data-dir` };
  // Without any local etcd, there is no ambiguity to report.
  if (discovered.servers.length === 0 && discovered.denied === undefined) return { found };
  const others = dedupeServers(trusted).map(describe);
  const why =
    discovered.denied === undefined
      ? `no local etcd is known to listen at ${endpointList}: pass its directory with --data-dir`
      : `cannot determine which local etcd listens at ${endpointList}: ${discovered.denied}: run as root, or pass --data-dir`;
  return { found, others, why, mayBeHere: discovered.denied !== undefined };
}

/** High enough not to miss the requested etcd on a host that runs many. */
const maxProcesses = 1000;

type ServerEntry = { readonly id: DistributionId; readonly server: EtcdServer; readonly isTrusted: boolean };

/** Lists every etcd configured in a file or process, and the first permission error that could hide another. */
function listServers(host: HostFiles) {
  const outcomes = distributions.flatMap(({ id, look }) =>
    (id === 'process' ? lookAtProcesses(host, maxProcesses) : look(host)).map(({ outcome }) => ({ id, outcome })),
  );
  const listDenials = (outcome: Outcome) =>
    outcome.state === 'denied' && outcome.server === undefined ? [outcome.reason] : [];
  return {
    servers: outcomes.flatMap(({ id, outcome }): ServerEntry[] =>
      outcome.server === undefined ? [] : [{ id, server: outcome.server, isTrusted: !isUntrusted(outcome) }],
    ),
    denied: outcomes.flatMap(({ outcome }) => listDenials(outcome))[0],
  };
}

/** Finds the servers that listen at an address. Prefers trusted processes, then config files, then untrusted ones. */
function findListeners(entries: readonly ServerEntry[], address: OwnAddress): readonly ServerEntry[] {
  const listeners = entries.flatMap((entry) => {
    const match = servesAt(entry.server, address);
    return match === undefined ? [] : [{ entry, match }];
  });
  const ranks = [
    listeners.filter(({ entry }) => entry.server.pid !== undefined && entry.isTrusted),
    listeners.filter(({ entry }) => entry.server.pid === undefined),
    listeners,
  ];
  const best = ranks.find((rank) => rank.length > 0) ?? [];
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
  if (server.dataDir !== undefined && other.dataDir !== undefined) return isSamePlace(server.dataDir, other.dataDir);
  const ports = server.listens.map(portOf);
  return other.listens.some((url) => ports.includes(portOf(url)));
}

/** Merges all descriptions of one server, such as its process and its distribution's config. */
function mergeEntries(host: HostFiles, { id, server }: ServerEntry, entries: readonly ServerEntry[]): LocalEtcd {
  const same = entries.filter((entry) => isSameEtcd(entry.server, server));
  const pid = server.pid ?? same.find((entry) => entry.server.pid !== undefined)?.server.pid;
  const distribution = same.find((entry) => entry.id !== 'process')?.id ?? id;
  const logFiles = same.flatMap((entry) => entry.server.logFiles);
  const logs =
    logFiles.length > 0 ? logFiles.map((files) => ({ files })) : pid && logsOfProcess(host, pid, distribution);
  // Prefer the path from a config file, which stays valid when the container restarts.
  const fromFile = same.find((entry) => entry.server.pid === undefined && entry.server.dataDir !== undefined)?.server;
  const dataDir = fromFile?.dataDir ?? server.dataDir;
  const walDir = fromFile?.walDir ?? same.find((entry) => entry.server.walDir !== undefined)?.server.walDir;
  const clientPorts = [...new Set(server.listens.map(portOf))];
  return { dataDir, walDir, distribution, clientPorts, pid, logs: logs || undefined };
}

const formatAmbiguity = (found: readonly LocalEtcd[], endpointList: string): string =>
  `${found.length} local etcd servers are behind ${endpointList}: choose one with --data-dir: ${found.flatMap(({ dataDir }) => dataDir ?? []).join(' or ')}`;

/**
 * Finds the file or journal that receives a process's log. Returns undefined if the distribution's defaults apply, and
 * an empty list if the location is unknown.
 */
export function logsOfProcess(
  host: HostFiles,
  pid: number,
  distribution: DistributionId,
): readonly LogPlace[] | undefined {
  const output = inSameNamespace(host, pid, 'mnt') ? host.link(`/proc/${pid}/fd/2`) : undefined;
  if (output?.startsWith('/') && !output.startsWith('/dev/')) return [{ files: output }];
  const cgroups = host.text(`/proc/${pid}/cgroup`) ?? '';
  const isPod = /kubepods/.test(cgroups);
  // A container's unit belongs to its runtime.
  const isInContainer = isPod || /docker|libpod|containerd|crio/.test(cgroups);
  const unit = /\/system\.slice\/(?:[^/\n]+\/)*([^/\n]+\.service)(?:\/|$)/m.exec(cgroups)?.[1];
  if (unit !== undefined && !isInContainer) return [{ unit }];
  return distribution !== 'process' || isPod ? undefined : [];
}
