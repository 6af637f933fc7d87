import { isLoopback, parseUrlHost, stripUrlScheme } from '../../util/address.ts';
import { getOrCreate } from '../../util/collections.ts';
import { getFolderKey } from './detect.ts';
import { type LocatedRecord, type RecordOfKind, selectRecords } from './records.ts';

/** The records about one member. `id` is a placeholder unless `isIdentified`. `label` stands in for a missing name. */
export type RecordGroup = {
  readonly id: string;
  readonly isIdentified: boolean;
  readonly label: string;
  readonly records: LocatedRecord[];
};

/** jq before 1.7 rounds 64-bit ids. The returned function restores an id that other output has in full. */
export function createIdResolver(records: readonly LocatedRecord[]): (id: string) => string {
  const round = (id: string) => BigInt(String(Number(`0x${id.slice(0, 16)}`))).toString(16);
  const ids = records.flatMap((record) => (record.kind === 'cluster' ? record.clusterId : (getId(record) ?? [])));
  const exact = new Map(ids.filter((id) => round(id) !== id).map((id) => [round(id), id]));
  return (id) => exact.get(id) ?? id;
}

/** Groups by member id. Health lines, errors and excerpts of a page have none, and are matched by their endpoint. */
export function groupByMember(records: readonly LocatedRecord[], resolveId: (id: string) => string): RecordGroup[] {
  const groups = new Map<string, RecordGroup>();
  const known = { statuses: selectRecords(records, 'status'), listed: selectRecords(records, 'member') };
  for (const [index, record] of records.entries()) {
    if (record.kind !== 'member' && !('endpoint' in record)) continue;
    const address = record.kind === 'member' ? '' : toAddress(record.endpoint);
    const found = getId(record) ?? findId(address, record.file, known);
    const id = found && resolveId(found);
    const key = id ?? `${address || index} ${isLocal(address) ? getFolderKey(record.file) : ''}`;
    const label = address || (id === undefined ? 'member' : '');
    const create = () => ({ id: id ?? `#${groups.size + 1}`, isIdentified: id !== undefined, label, records: [] });
    getOrCreate(groups, key, create).records.push(record);
  }
  return [...groups.values()];
}

const getId = (record: LocatedRecord): string | undefined => ('id' in record ? record.id : undefined);

type KnownMembers = { statuses: readonly RecordOfKind<'status'>[]; listed: readonly RecordOfKind<'member'>[] };

/** The nearest output decides, because a loopback address is a different member in each node's bundle. */
function findId(address: string, file: string, { statuses, listed }: KnownMembers): string | undefined {
  const same = statuses.filter(({ endpoint }) => toAddress(endpoint) === address);
  const candidates = [
    same.filter((status) => status.file === file),
    same.filter((status) => !isLocal(address) || getFolderKey(status.file) === getFolderKey(file)),
    listed.filter(({ clientUrls }) => clientUrls.some((url) => toAddress(url) === address)),
  ];
  return candidates.find((matches) => new Set(matches.map(({ id }) => id)).size === 1)?.[0]?.id;
}

const toAddress = (url: string): string =>
  stripUrlScheme(url)
    .replace(/\/$/, '')
    .replace(/^localhost:/, '127.0.0.1:');

const isLocal = (address: string): boolean => isLoopback(parseUrlHost(`http://${address}`) ?? '');
