import { shorten } from '../../../util/shorten.ts';
import {
  type ColumnName,
  createRowGap,
  findRowKind,
  hasCellForm,
  parseRowCells,
  type RowCells,
  type RowKind,
} from './parse-cells.ts';
import { parseRowByForm } from './parse-rows.ts';
import type { SavedRecord } from './records.ts';

/** An unknown or unused column is undefined. */
export type TableHeader = { readonly kind: RowKind; readonly columns: readonly (ColumnName | undefined)[] };

/** The titles of etcdctl and talosctl, without their spaces. */
const columnsByTitle = new Map(
  Object.entries<ColumnName | undefined>({
    ENDPOINT: 'endpoint',
    NODE: 'endpoint',
    ID: 'id',
    MEMBER: 'id',
    NAME: 'name',
    HOSTNAME: 'name',
    VERSION: 'version',
    PROTOCOL: 'version',
    STORAGEVERSION: 'storageVersion',
    STORAGE: 'storageVersion',
    DBSIZE: 'dbSize',
    INUSE: 'inUse',
    DBSIZEINUSE: 'inUse',
    QUOTA: 'quota',
    PERCENTAGENOTINUSE: undefined,
    ISLEADER: 'isLeader',
    LEADER: 'leader',
    ISLEARNER: 'learner',
    LEARNER: 'learner',
    RAFTTERM: 'term',
    RAFTINDEX: 'raftIndex',
    RAFTAPPLIEDINDEX: 'appliedIndex',
    DOWNGRADETARGETVERSION: 'downgradeTo',
    DOWNGRADEENABLED: 'isDowngrading',
    STATUS: 'state',
    PEERADDRS: 'peerUrls',
    PEERURLS: 'peerUrls',
    CLIENTADDRS: 'clientUrls',
    CLIENTURLS: 'clientUrls',
    HASH: 'hash',
    HASHREVISION: 'revision',
    HEALTH: 'health',
    TOOK: 'took',
    ERROR: 'errors',
    ERRORS: 'errors',
    ALARM: 'alarm',
  }),
);

const bar = /[|\u2502]/;
const maxColumns = 40;

export const hasTableBars = (line: string): boolean => bar.test(line);

/** Reads a header whose titles are separated by bars or by spaces. */
export function parseEtcdTableHeader(line: string): TableHeader | undefined {
  if (line.length > 2000 || !/ENDPOINT|MEMBER|\bID\b|DB ?SIZE|RAFT|LEADER/.test(line) || /[a-z]{3}/.test(line))
    return undefined;
  const titles = hasTableBars(line) ? splitBars(line.replaceAll('||', '|')).cells : splitTitles(line);
  const columns = titles.map((cell) => columnsByTitle.get(cell.replace(/[\s*_]/g, '')));
  const kind = findRowKind(columns);
  return kind && { kind, columns };
}

/** Takes the longest known title at each word, because the spaces between columns can be collapsed. */
function splitTitles(line: string): string[] {
  const titles: string[] = [];
  for (const group of line.split(/\s{2,}|\t/, maxColumns)) {
    const words = group.split(' ', 2 * maxColumns);
    for (let isAfterUnknown = false; words.length > 0;) {
      const length = [4, 3, 2, 1].find((count) => columnsByTitle.has(words.slice(0, count).join('')));
      const title = words.splice(0, length ?? 1).join('');
      if (length !== undefined || !isAfterUnknown) titles.push(title);
      isAfterUnknown = length === undefined;
    }
  }
  return titles;
}

/** A row that starts with a bar and does not end with one is cut off, and its last cell is dropped. */
function splitBars(line: string): { cells: string[]; isCut: boolean } {
  const cells = line.split(bar, maxColumns).map((cell) => cell.trim());
  if (cells[0] !== '') return { cells, isCut: false };
  return { cells: cells.slice(1, -1), isCut: cells.at(-1) !== '' };
}

/** etcdctl wraps a long cell onto rows whose other cells are empty. */
export const isCellContinuation = (line: string): boolean =>
  /^[|\u2502] +[|\u2502]/.test(line) && !/ (?:true|false) /.test(line);

/** Parses a row with bars, and the rows that continue its cells. Returns undefined if it is not etcd's. */
export function parseBarredRow(
  lines: readonly string[],
  header: TableHeader | undefined,
  place: string,
): readonly SavedRecord[] | undefined {
  const rows = lines.map(splitBars);
  const { cells: first = [], isCut = false } = rows[0] ?? {};
  const cells = first.map((_, column) => shorten(rows.flatMap((row) => row.cells[column] || []).join(' ')));
  const named = header && nameCells(cells, header);
  const isWhole = cells.length === header?.columns.length;
  if (header !== undefined && named !== undefined && (isWhole || (cells.length < header.columns.length && isCut))) {
    if (countReadable(named) === 0) return [createRowGap(place)];
    const records = parseNamedRow(named, header, place, { isCut });
    return isCut ? addGap(records, place) : records;
  }
  const found = parseRowByForm(cells, place, { isCut });
  return header === undefined ? found : addGap(found ?? [], place);
}

const addGap = (records: readonly SavedRecord[], place: string): readonly SavedRecord[] =>
  records.some(({ kind }) => kind === 'gap') ? records : [...records, createRowGap(place)];

const nameCells = (cells: readonly string[], { columns }: TableHeader): RowCells =>
  Object.fromEntries(columns.flatMap((column, index) => (column === undefined ? [] : [[column, cells[index]]])));

const countReadable = (cells: RowCells): number =>
  Object.entries(cells).filter(([column, cell]) => hasCellForm(column as ColumnName, cell)).length;

function parseNamedRow(cells: RowCells, { kind, columns }: TableHeader, place: string, { isCut = false } = {}) {
  const last = kind === 'status' ? 'raftIndex' : 'clientUrls';
  const isOldClient = !isCut && columns.at(-1) === last && !columns.includes('learner') && !columns.includes('errors');
  return parseRowCells(kind, cells, { place, isOldClient });
}

const talosStatus = parseEtcdTableHeader(
  'NODE MEMBER DB SIZE IN USE LEADER RAFT INDEX RAFT TERM RAFT APPLIED INDEX LEARNER PROTOCOL STORAGE ERRORS',
);

/** Parses a row whose cells are separated by spaces: talosctl's, or one that lost its bars in Markdown. */
export function parseSpacedRow(
  line: string,
  knownHeader: TableHeader | undefined,
  place: string,
): readonly SavedRecord[] | undefined {
  const isTalos = /^\S+\s+\S+\s+[\d.]+ \w?B\s+[\d.]+ \w?B \(/.test(line);
  const header = knownHeader ?? (isTalos ? talosStatus : undefined);
  if (header === undefined && !/\d [kMG]?B\s|\s(?:un)?started\s+\S*\s*http/.test(line)) return undefined;
  const words: string[] = line.match(/[\d.]{1,9} [kMGTPE]?B\b(?: \([\d.]{1,9}%\))?|\S+/g) ?? [];
  if (header === undefined) return parseRowByForm(words, place);
  const cells = alignWords(words, header);
  const needed = { status: 3, member: 2, health: 2, hash: 2, alarm: 1 }[header.kind];
  const isRow = countReadable(cells) >= needed && (header.kind !== 'alarm' || hasCellForm('alarm', cells.alarm));
  return isRow ? parseNamedRow(cells, header, place) : undefined;
}

/** An empty cell leaves no word, so a column that can be empty takes a word only if it fits. */
function alignWords(words: string[], { columns }: TableHeader): RowCells {
  const cells: RowCells = {};
  const errorsAt = columns.includes('errors') ? columns.indexOf('errors') : columns.length;
  let isShort = false;
  for (const column of columns.slice(0, errorsAt)) {
    const word = isEmptyCell(column, words[0]) ? '' : words.shift();
    isShort ||= word === undefined;
    if (column !== undefined) cells[column] = word;
  }
  for (const column of columns.slice(errorsAt + 1).toReversed())
    if (column !== undefined && hasCellForm(column, words.at(-1))) cells[column] = words.pop();
  return errorsAt < columns.length && !isShort ? { ...cells, errors: words.join(' ') } : cells;
}

function isEmptyCell(column: ColumnName | undefined, word = ''): boolean {
  if (column === 'name') return hasCellForm('peerUrls', word);
  if (column === 'clientUrls') return hasCellForm('learner', word);
  if (column === 'version') return word === '' || /^(?:memberID|alarm|etcdserver):/.test(word);
  return column === 'storageVersion' && !hasCellForm(column, word) && !/^[x*.]+$/i.test(word);
}
