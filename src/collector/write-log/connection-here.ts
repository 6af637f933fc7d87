import type { Search } from '../discovery/etcd-here.ts';
import type { Connection } from '../wire/connection.ts';
import { type DataPlace, logOwnerIn } from './log-owner.ts';

/** A connection from a host that can also run a member of the cluster. */
export type ConnectionHere = Connection & {
  /** The local member's WAL directory, if it is outside the data directory. */
  readonly walDir?: string | undefined;
  /** Searches for the local etcd behind the endpoints. Without it, only `dataDir` is known. */
  readonly searchHere?: (() => Promise<Search>) | undefined;
};

export const placeIn = ({ dataDir, walDir }: Pick<ConnectionHere, 'dataDir' | 'walDir'>): DataPlace | undefined =>
  dataDir === undefined ? undefined : { dataDir, walDir };

/** Runs the search, and fills in the directories if it finds exactly one etcd. */
export async function located(connection: ConnectionHere): Promise<ConnectionHere> {
  if (connection.searchHere === undefined) return connection;
  const [etcd, ...others] = (await connection.searchHere()).found;
  const location = etcd !== undefined && others.length === 0 ? { dataDir: etcd.dataDir, walDir: etcd.walDir } : {};
  return { ...connection, ...location, searchHere: undefined };
}

/** If several members of the cluster are local, any of them will do, because each WAL has all writes. */
export async function logBehind(
  connection: ConnectionHere,
  clusterId: string | undefined,
): Promise<Pick<Search, 'why' | 'mayBeHere'> & { readonly place?: DataPlace | undefined }> {
  const { found, why, mayBeHere } = await etcdBehind(connection, clusterId);
  return { place: found.flatMap((etcd) => placeIn(etcd) ?? [])[0], why, mayBeHere };
}

/**
 * Finds the local etcd of the queried cluster. The cluster ID in the WAL decides, because a proxy can lead to another
 * cluster, or to a local etcd on another port. `clusterId` is undefined until a member has responded.
 */
export async function etcdBehind(connection: ConnectionHere, clusterId: string | undefined): Promise<Search> {
  const location = placeIn(connection);
  const search: Search = (await connection.searchHere?.()) ?? { found: location === undefined ? [] : [location] };
  if (clusterId === undefined) return search;
  const { found, others = [], why, mayBeHere } = search;
  const readOwner = async (etcd: Search['found'][number]) =>
    [etcd, (await logOwnerIn(placeIn(etcd)))?.clusterId] as const;
  const owners = new Map(await Promise.all([...found, ...others].map(readOwner)));
  const matching = found.filter((etcd) => (owners.get(etcd) ?? clusterId) === clusterId);
  if (matching.length > 0) return { found: matching, ...(matching.length > 1 && { why, mayBeHere }) };
  const [proxied, ...more] = others.filter((etcd) => owners.get(etcd) === clusterId);
  if (proxied !== undefined && more.length === 0) return { found: [proxied] };
  const [other] = found;
  if (other === undefined) return search;
  const text = `${other.dataDir} holds the data of another cluster (${owners.get(other)}), not of the queried one (${clusterId})`;
  return { found: [], why: `${text}: pass the endpoint and --data-dir of the same etcd`, mayBeHere: true };
}
