import type { Search } from '../discovery/etcd-here.ts';
import type { Connection } from '../wire/connection.ts';
import { type DataPlace, logOwnerIn } from './log-owner.ts';

/** A connection from a host on which a member of the cluster may run. */
export type ConnectionHere = Connection & {
  /** Where the log of the etcd of this host is, when that is not in the data directory. */
  readonly walDir?: string | undefined;
  /** Looks for the etcd of this host that is behind the endpoints. Without it only `dataDir` is known. */
  readonly searchHere?: (() => Promise<Search>) | undefined;
};

/** Where an etcd of this host keeps its data, as far as that is known. */
export const placeIn = ({ dataDir, walDir }: Pick<ConnectionHere, 'dataDir' | 'walDir'>): DataPlace | undefined =>
  dataDir === undefined ? undefined : { dataDir, walDir };

/** The same connection after the search, with what one etcd was found to have. */
export async function located(connection: ConnectionHere): Promise<ConnectionHere> {
  if (connection.searchHere === undefined) return connection;
  const [one, ...others] = (await connection.searchHere()).found;
  const place = one !== undefined && others.length === 0 ? { dataDir: one.dataDir, walDir: one.walDir } : {};
  return { ...connection, ...place, searchHere: undefined };
}

/** Where the log of the etcd of this host that is asked is. Of several members of one cluster each has all writes in its log. */
export async function logBehind(
  connection: ConnectionHere,
  clusterId: string | undefined,
): Promise<Pick<Search, 'why' | 'mayBeHere'> & { readonly place?: DataPlace | undefined }> {
  const { found, why, mayBeHere } = await etcdBehind(connection, clusterId);
  return { place: found.flatMap((one) => placeIn(one) ?? [])[0], why, mayBeHere };
}

/**
 * The etcd of this host that is asked. Its log tells whose data they are: behind a proxy another cluster may answer than the one that should listen
 * there, or an etcd of this host that listens elsewhere. `clusterId`: the cluster that answers; undefined while nobody does.
 */
export async function etcdBehind(connection: ConnectionHere, clusterId: string | undefined): Promise<Search> {
  const place = placeIn(connection);
  const search: Search = (await connection.searchHere?.()) ?? { found: place === undefined ? [] : [place] };
  if (clusterId === undefined) return search;
  const { found, others = [], why, mayBeHere } = search;
  const readOwner = async (one: Search['found'][number]) => [one, (await logOwnerIn(placeIn(one)))?.clusterId] as const;
  const owners = new Map(await Promise.all([...found, ...others].map(readOwner)));
  const left = found.filter((one) => (owners.get(one) ?? clusterId) === clusterId);
  if (left.length > 0) return { found: left, ...(left.length > 1 && { why, mayBeHere }) };
  const [proxied, ...more] = others.filter((one) => owners.get(one) === clusterId);
  if (proxied !== undefined && more.length === 0) return { found: [proxied] };
  const [other] = found;
  if (other === undefined) return search;
  const text = `${other.dataDir} holds the data of another cluster (${owners.get(other)}), not of the queried one (${clusterId})`;
  return { found: [], why: `${text}: pass the endpoint and --data-dir of the same etcd`, mayBeHere: true };
}
