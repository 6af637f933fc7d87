import { endpointSource } from '../../../logs/parse/line-kinds.ts';
import { parseAlarms } from '../../../model/sample/alarms.ts';
import { shorten } from '../../../util/shorten.ts';
import { type SavedRecord, toHealthRecord } from './records.ts';

const id = /^(?!(.)\1{7,}$)[\da-f]{1,16}$/;
const count = /^\d{1,20}$/;
const size = /^(\d{1,4}(?:\.\d{1,9})?) ?([kMGTPE])?B(?: ?\([\d.]{1,9}%\))?$|^-?\d{1,20}$/;
const flag = /^(?:true|false)$/;
const version = /^\d\.\d+\.\d/;
const urls = /^(?:https?|unixs?):\/\//;

/** The form of each cell. A cell in another form is masked or damaged. Free text has no form. */
const forms = {
  endpoint: new RegExp(`^(?:${endpointSource}|[\\d.]{7,15})$`),
  id,
  version,
  storageVersion: version,
  downgradeTo: version,
  dbSize: size,
  inUse: size,
  quota: size,
  isLeader: flag,
  leader: /^[\da-f]{1,16}$/,
  learner: flag,
  isDowngrading: flag,
  term: count,
  raftIndex: count,
  appliedIndex: count,
  revision: count,
  compactRevision: /^-?\d{1,20}$/,
  hash: /^\d{1,10}$/,
  health: flag,
  state: /^(?:un)?started$/,
  peerUrls: urls,
  clientUrls: urls,
  alarm: /^(?:NOSPACE|CORRUPT|NONE)$/,
  name: undefined,
  took: undefined,
  errors: undefined,
} as const;

export type ColumnName = keyof typeof forms;

/** The cells of a row in any format. Ids are in hex. A cell that the row lacks is undefined, and an empty one is ''. */
export type RowCells = { [Column in ColumnName]?: string | undefined };

export type RowKind = 'status' | 'member' | 'health' | 'hash' | 'alarm';

export const hasCellForm = (column: ColumnName, cell: string | undefined): boolean =>
  cell !== undefined && forms[column]?.test(cell) === true;

/** Returns undefined for columns that no command prints together. */
export function findRowKind(columns: readonly (string | undefined)[]): RowKind | undefined {
  const has = (...names: ColumnName[]) => names.some((name) => columns.includes(name));
  if (has('dbSize', 'isLeader', 'raftIndex', 'appliedIndex')) return 'status';
  if (has('peerUrls', 'clientUrls')) return 'member';
  if (has('alarm') && has('id')) return 'alarm';
  if (!has('endpoint')) return undefined;
  if (has('hash')) return 'hash';
  return has('health') ? 'health' : undefined;
}

/** Where a row came from. `place` names it in a gap, and JSON and `-w fields` are exact. */
export type RowOrigin = { readonly place: string; readonly isExact?: boolean; readonly isOldClient?: boolean };

/** Uses the cells that are there, and adds a gap if one that the verdict needs is not. */
export function parseRowCells(kind: RowKind, cells: RowCells, origin: RowOrigin): readonly SavedRecord[] {
  const read = (column: ColumnName) => (hasCellForm(column, cells[column]) ? cells[column] : undefined);
  const { endpoint = '', took = '', errors = '' } = cells;
  const memberId = trimId(read('id'));
  if (kind === 'status') return parseStatus(cells, read, origin);
  if (kind === 'member') return parseMember(cells, memberId, origin);
  const value = read(kind);
  if (value === undefined) return [createCellGap(origin, kind)];
  if (kind === 'health') return [toHealthRecord(endpoint, { isHealthy: value === 'true', took, error: errors })];
  if (kind === 'alarm')
    return [{ kind: 'alarms', alarms: parseAlarms(`memberID:${BigInt(`0x${memberId ?? 0}`)} alarm:${value}`) }];
  const [revision, compactRevision] = [toNumber(read('revision')), toNumber(read('compactRevision'))];
  return [{ kind: 'hash', endpoint, id: memberId, hash: value, revision, compactRevision }];
}

export const createRowGap = (place: string): SavedRecord => ({
  kind: 'gap',
  reason: `${place} is truncated, wrapped or edited`,
});

const createCellGap = ({ place }: RowOrigin, missing: string): SavedRecord => ({
  kind: 'gap',
  reason: `${place} has no readable ${missing}`,
});

const oldClientGap: SavedRecord = { kind: 'gap', reason: 'etcdctl before 3.4 omits alarms and errors from the status' };

function parseMember(cells: RowCells, id: string | undefined, origin: RowOrigin): readonly SavedRecord[] {
  const { name, peerUrls, clientUrls, learner, state } = cells;
  // The model takes a member without a name and client URLs for one that never started.
  if (clientUrls === undefined && !name && state !== 'unstarted') return [createCellGap(origin, 'name')];
  const member = {
    name: name ?? '',
    peerUrls: splitUrls(peerUrls),
    clientUrls: splitUrls(clientUrls),
    learner: learner === 'true',
  };
  const record: SavedRecord =
    id === undefined ? { kind: 'masked-member', ...member } : { kind: 'member', id, ...member };
  return hasCellForm('learner', learner) || origin.isOldClient
    ? [record]
    : [record, createCellGap(origin, 'learner flag')];
}

type CellReader = (column: ColumnName) => string | undefined;

function readStatusCells(read: CellReader, errors: string | undefined) {
  const leader = trimId(read('leader') ?? (read('isLeader') === 'true' ? read('id') : undefined));
  const quota = parseSize(read('quota')) ?? 0;
  return {
    version: read('version'),
    leaderId: leader === '0' ? undefined : leader,
    term: toBigInt(read('term')),
    raftIndex: toBigInt(read('raftIndex')),
    appliedIndex: toBigInt(read('appliedIndex')),
    revision: toBigInt(read('revision')),
    dbSizeBytes: parseSize(read('dbSize')),
    dbInUseBytes: parseSize(read('inUse')),
    // The model takes 0 for a quota that is not reported.
    quotaBytes: Math.max(0, quota),
    // etcdctl prints a quota of -1 as "18 EB".
    hasNoQuota: quota < 0 || quota > 2 ** 63,
    downgradeTo: read('downgradeTo'),
    learner: toFlag(read('learner')),
    errors: splitErrors(errors),
    rttSeconds: 0,
  };
}

function parseStatus(cells: RowCells, read: CellReader, origin: RowOrigin): SavedRecord[] {
  const { isExact = false, isOldClient = false } = origin;
  const [id, leader, endpoint] = [trimId(read('id')), trimId(read('leader')), cells.endpoint ?? ''];
  const isLeader = toFlag(read('isLeader')) ?? (leader === undefined || id === undefined ? undefined : leader === id);
  const shown = readStatusCells(read, cells.errors);
  const status = isOldClient ? { ...shown, appliedIndex: shown.raftIndex, learner: false, errors: [] } : shown;
  const { term, raftIndex, appliedIndex, dbSizeBytes, learner, errors } = status;
  const required = {
    errors,
    leader: isLeader ?? leader,
    'raft term': term,
    'raft index': raftIndex,
    'applied index': appliedIndex,
    'database size': dbSizeBytes,
    'learner flag': learner,
  };
  const missing = Object.entries(required).find(([, value]) => value === undefined)?.[0];
  const gaps = isOldClient ? [oldClientGap] : [];
  if (missing === undefined && id !== undefined) {
    // Text formats have no revision, and talosctl printed no version at first.
    const whole = { ...status, version: status.version ?? '', revision: status.revision ?? 0n } as WholeStatus;
    return [
      { kind: 'status', id, endpoint, status: whole, isExact: isExact && status.revision !== undefined },
      ...gaps,
    ];
  }
  const partial: SavedRecord = { kind: 'partial-status', id, endpoint, status, isLeader, isExact };
  return [partial, ...(missing === undefined ? gaps : [createCellGap(origin, missing)])];
}

type WholeStatus = Extract<SavedRecord, { kind: 'status' }>['status'];

/** `-w fields` separates errors with a space, and the other formats with a comma. */
const splitErrors = (cell: string | undefined): string[] | undefined =>
  cell
    ?.split(/,|(?<=NOSPACE|CORRUPT|no leader)\s(?=\s{0,9}\w)/, 50)
    .flatMap((error) => shorten(error.trim().replace(/(\d)alarm:/, '$1 alarm:')) || []);

function parseSize(cell: string | undefined): number | undefined {
  const [whole, value, prefix = ' '] = size.exec(cell ?? '') ?? [];
  return value === undefined ? toNumber(whole) : Math.round(Number(value) * 1000 ** ' kMGTPE'.indexOf(prefix));
}

const trimId = (hex: string | undefined): string | undefined => hex?.replace(/^0+(?=.)/, '');
const toNumber = (cell: string | undefined): number | undefined => (cell === undefined ? undefined : Number(cell));
const toBigInt = (cell: string | undefined): bigint | undefined => (cell === undefined ? undefined : BigInt(cell));
const toFlag = (cell: string | undefined): boolean | undefined => (cell === undefined ? undefined : cell === 'true');
const splitUrls = (cell = ''): readonly string[] => cell.split(/[, ]+/, 50).filter(Boolean);
