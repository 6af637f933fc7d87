import { shorten } from '../../../util/shorten.ts';
import { type ColumnName, createRowGap, findRowKind, parseRowCells, type RowCells } from './parse-cells.ts';
import type { SavedRecord } from './records.ts';

const fieldLine = /^"([A-Z]\w{1,30})" :(?: |$)/;

/** Whether the line is in the format of `etcdctl -w fields`. */
export const isFieldLine = (line: string): boolean => fieldLine.test(line);

/** Other fields are never read, because `get` prints keys and values in this format too. */
const columnsByField = new Map(
  Object.entries<ColumnName>({
    Endpoint: 'endpoint',
    MemberID: 'id',
    ID: 'id',
    Name: 'name',
    Version: 'version',
    DBSize: 'dbSize',
    DBSizeInUse: 'inUse',
    DBSizeQuota: 'quota',
    Leader: 'leader',
    IsLearner: 'learner',
    RaftTerm: 'term',
    RaftIndex: 'raftIndex',
    RaftAppliedIndex: 'appliedIndex',
    Revision: 'revision',
    HashRevision: 'revision',
    Hash: 'hash',
    DowngradeTargetVersion: 'downgradeTo',
    PeerURL: 'peerUrls',
    ClientURL: 'clientUrls',
    AlarmType: 'alarm',
    Health: 'health',
    Took: 'took',
    Error: 'errors',
    Errors: 'errors',
  }),
);

/** Parses consecutive lines of fields. Rows are told apart by their keys, because blank lines can be lost. */
export function parseFieldLines(lines: readonly string[], place: string): readonly SavedRecord[] {
  const records: SavedRecord[] = [];
  let cells: RowCells = {};
  let seen = new Set<string>();
  let clusterId: string | undefined;
  let isHex = false;

  function endRow(): void {
    const kind = findRowKind(Object.keys(cells));
    // etcdctl omits the client URLs of a member that never started.
    if (kind === 'member' && seen.has('IsLearner')) cells.clientUrls ??= '';
    if (kind !== undefined) records.push(...parseRowCells(kind, cells, { place, isExact: true }));
    else if (['Endpoint', 'Name', 'Errors', 'Leader'].some((field) => seen.has(field)))
      records.push(createRowGap(place));
    if (kind !== undefined && clusterId !== undefined) records.push({ kind: 'cluster', clusterId });
    [cells, seen, clusterId] = [{}, new Set(), undefined];
  }

  for (const line of lines) {
    const [start = '', field = ''] = fieldLine.exec(line) ?? [];
    if (startsRow(field, seen)) endRow();
    seen.add(field);
    const value = shorten(line.slice(start.length)).replace(field === 'Errors' ? /^\[|\]$/g : /^"|"$/g, '');
    const column = columnsByField.get(field);
    if (field === 'ClusterID') {
      isHex = /^[\da-f]{1,16}$/.test(value) && /[a-f]/.test(value);
      clusterId = toHex(value, isHex);
    }
    const isCut = field === 'Errors' && value === '' && !line.endsWith(']');
    if (column !== undefined && !isCut) cells[column] = toCell(column, value, cells, isHex);
  }
  endRow();
  return records;
}

function startsRow(field: string, seen: ReadonlySet<string>): boolean {
  if (field === 'ClusterID' || seen.has('AlarmType') || (field === 'Endpoint' && seen.has('ID'))) return true;
  return seen.has(field) && !/^(?:RaftTerm|MemberID|PeerURL|ClientURL)$/.test(field);
}

function toCell(column: ColumnName, value: string, cells: RowCells, isHex: boolean): string | undefined {
  // --hex does not apply to the leader.
  if (column === 'id' || column === 'leader') return toHex(value, isHex && column === 'id');
  return column === 'peerUrls' || column === 'clientUrls' ? shorten(`${cells[column] ?? ''} ${value}`.trim()) : value;
}

function toHex(value: string, isHex: boolean): string | undefined {
  if (!isHex && /^\d{1,20}$/.test(value)) return BigInt(value).toString(16);
  return /^[\da-f]{1,16}$/.test(value) ? value : undefined;
}
