import { isLoopbackUrl } from '../../../model/sample/client-urls.ts';
import { stripUrlScheme } from '../../../util/address.ts';
import { incrementCount } from '../../../util/collections.ts';
import { roundIdLikeJq } from '../model/saved/evidence.ts';
import { type AnyStatusRecord, isStatusRecord } from './partial-status.ts';
import { type LocatedRecord, type RecordOfKind, selectRecords } from './records.ts';

/** The records about one member. `id` is a placeholder unless `isIdentified`. `label` stands in for a missing name. */
export type RecordGroup = {
  readonly id: string;
  readonly isIdentified: boolean;
  readonly label: string;
  readonly records: LocatedRecord[];
};

export type IdResolver = (id: string) => string;

/** The returned function restores a rounded id that other output has in full. */
export function createIdResolver(records: readonly LocatedRecord[]): IdResolver {
  const ids = records.flatMap((record) => (record.kind === 'cluster' ? record.clusterId : (getId(record) ?? [])));
  ids.push(...records.filter(isStatusRecord).flatMap(({ status }) => status.leaderId ?? []));
  const exact = new Map(ids.filter((id) => roundIdLikeJq(id) !== id).map((id) => [roundIdLikeJq(id), id]));
  return (id) => exact.get(id) ?? id;
}

/** Groups by member id. Health lines, errors, masked rows and excerpts have none, and are matched by their endpoint. */
export function groupByMember(records: readonly LocatedRecord[], resolveId: IdResolver): RecordGroup[] {
  const groups = new Map<string, RecordGroup>();
  const statuses = records.filter(isStatusRecord).filter(({ id }) => id !== undefined);
  const known = { statuses, listed: selectRecords(records, 'member') };
  const maskedRows = new Map<string, number>();
  for (const [index, record] of records.entries()) {
    if (!isAboutMember(record)) continue;
    const address = getAddress(record);
    const found = getId(record) ?? findId(address, record, known);
    const id = found && resolveId(found);
    // If the endpoints are masked too, only their order tells the rows of a command apart.
    const rowKey = `${record.kind} ${address} ${record.run} ${record.file}`;
    const repeats = maskedRows.get(rowKey) ?? 0;
    if (record.kind === 'partial-status' || record.kind === 'masked-member') incrementCount(maskedRows, rowKey);
    const key = id ?? `${address || index} ${repeats} ${isLocalAddress(address) ? record.folder : ''}`;
    const label = (record.kind === 'member' ? '' : address) || (id === undefined ? 'member' : '');
    const create = () => ({ id: id ?? `#${groups.size + 1}`, isIdentified: id !== undefined, label, records: [] });
    groups.getOrInsertComputed(key, create).records.push(record);
  }
  return [...groups.values()];
}

/** Splits the records of an id that several servers use. The later parts get a suffix, because ids must be unique. */
export function splitByServer(group: RecordGroup): RecordGroup[] {
  const servers = Map.groupBy(group.records.filter(hasFigures), getServerKey);
  const keys = [...servers.keys()];
  const findKey = (record: LocatedRecord) => keys.find((key) => key === getServerKey(record)) ?? keys[0];
  // A name would not tell the servers apart.
  const records = group.records.filter(({ kind }) => kind !== 'member');
  return keys.map((key, index) => ({
    ...group,
    id: index === 0 ? group.id : `${group.id}#${index}`,
    label: key,
    records: records.filter((record) => findKey(record) === key),
  }));
}

export const getServerKey = (record: LocatedRecord): string => getAddress(record) || record.file;

function getAddress(record: LocatedRecord): string {
  if (record.kind === 'masked-member') return toSavedAddress(record.clientUrls[0] ?? '');
  return toSavedAddress(('endpoint' in record && record.endpoint) || '');
}

const hasFigures = (record: LocatedRecord): boolean => isStatusRecord(record) || record.kind === 'page';

/** A hash says nothing about a member's health, and is only compared. */
const isAboutMember = (record: LocatedRecord): boolean =>
  hasFigures(record) || ['member', 'masked-member', 'health', 'status-error'].includes(record.kind);

const getId = (record: LocatedRecord): string | undefined => ('id' in record ? record.id : undefined);

type KnownMembers = { statuses: readonly AnyStatusRecord[]; listed: readonly RecordOfKind<'member'>[] };

/** The nearest output decides, because a loopback address is a different member in each node's bundle. */
function findId(
  address: string,
  { file, folder }: LocatedRecord,
  { statuses, listed }: KnownMembers,
): string | undefined {
  const same = statuses.filter(({ endpoint }) => toSavedAddress(endpoint) === address);
  const candidates = [
    same.filter((status) => status.file === file),
    same.filter((status) => !isLocalAddress(address) || status.folder === folder),
    listed.filter(({ clientUrls }) => clientUrls.some((url) => toSavedAddress(url) === address)),
  ];
  return candidates.find((matches) => new Set(matches.map(({ id }) => id)).size === 1)?.[0]?.id;
}

export const toSavedAddress = (url: string): string =>
  stripUrlScheme(url)
    .replace(/\/$/, '')
    .replace(/^localhost:/, '127.0.0.1:');

export const isLocalAddress = (address: string): boolean => isLoopbackUrl(`http://${address}`);
