import type { LocalEtcdSearch } from '../discovery/local-etcd.ts';
import type { Connection } from '../transport/connection.ts';
import { type DataLocation, findWalOwner } from './wal-files.ts';

/** A connection from a host that can also run a member of the cluster. */
export type LocalConnection = Connection & {
  /** The local member's WAL directory, if it is outside the data directory. */
  readonly walDir?: string | undefined;
  /** Searches for the local etcd behind the endpoints. Without it, only `dataDir` is known. */
  readonly searchLocal?: (() => Promise<LocalEtcdSearch>) | undefined;
};

type Directories = Pick<LocalConnection, 'dataDir' | 'walDir'>;

export const toDataLocation = ({ dataDir, walDir }: Directories): DataLocation | undefined =>
  dataDir === undefined ? undefined : { dataDir, walDir };

/** Runs the search, and fills in the directories if it finds exactly one etcd. */
export async function resolveLocalDirectories(connection: LocalConnection): Promise<LocalConnection> {
  if (connection.searchLocal === undefined) return connection;
  const [etcd, ...others] = (await connection.searchLocal()).found;
  const location = etcd !== undefined && others.length === 0 ? { dataDir: etcd.dataDir, walDir: etcd.walDir } : {};
  return { ...connection, ...location, searchLocal: undefined };
}

/** If several members of the cluster are local, any of them will do, because each WAL has all writes. */
export async function findLocalWal(
  connection: LocalConnection,
  clusterId: string | undefined,
): Promise<Pick<LocalEtcdSearch, 'reason' | 'couldBeLocal'> & { readonly location?: DataLocation | undefined }> {
  const { found, reason, couldBeLocal } = await findQueriedEtcd(connection, clusterId);
  return { location: found.flatMap((etcd) => toDataLocation(etcd) ?? [])[0], reason, couldBeLocal };
}

/**
 * Finds the local etcd of the queried cluster. The cluster ID in the WAL decides, because a proxy can lead to another
 * cluster, or to a local etcd on another port. `clusterId` is undefined until a member has responded.
 */
export async function findQueriedEtcd(
  connection: LocalConnection,
  clusterId: string | undefined,
): Promise<LocalEtcdSearch> {
  const location = toDataLocation(connection);
  const search: LocalEtcdSearch = (await connection.searchLocal?.()) ?? { found: location ? [location] : [] };
  if (clusterId === undefined) return search;
  const { found, others = [], reason, couldBeLocal } = search;
  const readOwner = async (etcd: LocalEtcdSearch['found'][number]) =>
    [etcd, (await findWalOwner(toDataLocation(etcd)))?.clusterId] as const;
  const owners = new Map(await Promise.all([...found, ...others].map(readOwner)));
  const matching = found.filter((etcd) => (owners.get(etcd) ?? clusterId) === clusterId);
  if (matching.length > 0) return { found: matching, ...(matching.length > 1 && { reason, couldBeLocal }) };
  const [proxied, ...more] = others.filter((etcd) => owners.get(etcd) === clusterId);
  if (proxied !== undefined && more.length === 0) return { found: [proxied] };
  const [other] = found;
  if (other === undefined) return search;
  const text = `${other.dataDir} holds the data of another cluster (${owners.get(other)}), not of the queried one (${clusterId})`;
  return { found: [], reason: `${text}: pass the endpoint and --data-dir of the same etcd`, couldBeLocal: true };
}
