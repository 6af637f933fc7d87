import { parseAlarms } from '../../../model/sample/alarms.ts';
import { createRowGap, hasCellForm, parseRowCells, type RowCells } from './parse-cells.ts';
import { type SavedRecord, toHealthRecord } from './records.ts';

/** Parses a line of etcdctl's simple format or of its stderr. Returns undefined for any other line. */
export function parseSimpleLine(line: string, place: string): readonly SavedRecord[] | undefined {
  const health = /^(\S+) is (un)?healthy: (?:successfully|failed to) [\w ]+(?:: (?:took = )?(.*))?/.exec(line);
  if (health)
    return [toHealthRecord(health[1] ?? '', { isHealthy: health[2] === undefined, took: health[3], error: health[3] })];
  const [, endpoint, error = ''] = /^Failed to get the (?:status|hash) of endpoint (\S+) \((.*?)\)?$/.exec(line) ?? [];
  // A member that refuses to hash a compacted or future revision is not at fault.
  if (error.includes('required revision')) return [{ kind: 'gap', reason: `${endpoint} returned no hash (${error})` }];
  if (endpoint !== undefined) return [{ kind: 'status-error', endpoint, error }];
  if (/^(?:memberID:\d+\s+)?alarm:[A-Z\d_]+$/.test(line)) return [{ kind: 'alarms', alarms: parseAlarms(line) }];
  if (!line.includes(', ')) return undefined;
  // A comma without a space separates the URLs of one cell.
  const cells = line.split(/,(?!https?:|unixs?:)/, 99).map((cell) => cell.trim());
  return parseRowByForm(cells, place);
}

/** Parses a row without a header. Cells are found by their form, as each release has other columns. */
export function parseRowByForm(
  cells: readonly string[],
  place: string,
  { isCut = false } = {},
): readonly SavedRecord[] | undefined {
  const found = parseKnownRow(cells, place, isCut);
  return found && isCut ? [...found, createRowGap(place)] : found;
}

function parseKnownRow(cells: readonly string[], place: string, isCut: boolean): readonly SavedRecord[] | undefined {
  const [first = '', second, third, fourth, clientUrls, learner] = cells;
  if (
    /^\S{1,40}$/.test(first) &&
    hasCellForm('state', second) &&
    (hasCellForm('peerUrls', fourth) || clientUrls !== undefined)
  ) {
    const member = { id: first, state: second, name: third, peerUrls: fourth, clientUrls, learner };
    if (!hasCellForm('id', first) && !hasCellForm('peerUrls', fourth)) return undefined;
    const isOldClient = cells.length === 5 && !isCut && /:\d{4,5}$/.test(clientUrls || fourth || '');
    return parseRowCells('member', member, { place, isOldClient });
  }
  const isEndpoint = first.includes(':') && hasCellForm('endpoint', first);
  if (isEndpoint && hasCellForm('health', second) && /^\d/.test(third ?? '') && cells.length <= 4)
    return parseRowCells('health', { endpoint: first, health: second, took: third, errors: fourth }, { place });
  const isHash = /^\d{5,10}$/.test(second ?? '') && (third === undefined || hasCellForm('revision', third));
  if (isEndpoint && isHash && cells.length <= 3)
    return parseRowCells('hash', { endpoint: first, hash: second, revision: third }, { place });
  return parseStatusRow(cells, place, isCut);
}

const isSize = (cell: string): boolean => cell.endsWith('B') && hasCellForm('dbSize', cell);

function parseStatusRow(cells: readonly string[], place: string, isCut: boolean): readonly SavedRecord[] | undefined {
  const [sizeAt, flagAt] = [cells.findIndex(isSize), cells.findIndex((cell) => hasCellForm('isLeader', cell))];
  const names = nameLeadingCells(cells.slice(0, sizeAt < 0 ? 3 : Math.min(sizeAt, 3)));
  const readable = (['endpoint', 'id', 'version'] as const).filter((column) => hasCellForm(column, names[column]));
  const hasFigures = sizeAt >= 0 && sizeAt <= 4 && flagAt > sizeAt;
  if (readable.length < (hasFigures ? 1 : 3) && !(hasFigures && hasCellForm('term', cells[flagAt + 2])))
    return undefined;
  const sizes = cells.filter(isSize);
  // With two sizes, a masked one could be any of the three.
  const [dbSize, inUse, quota] = sizes.length === 2 && sizeAt > 4 ? [] : sizes;
  const [isLeader, ...raft] = flagAt < 0 ? [] : cells.slice(flagAt);
  const isOldClient = !isCut && raft.length === 2 && raft.every((cell) => hasCellForm('term', cell));
  const learner = isOldClient ? undefined : raft.shift();
  // Without the cell after it, a number could have lost digits.
  if (!isOldClient && raft.length <= 3) raft.pop();
  const [term, raftIndex, appliedIndex, ...rest] = raft;
  const [downgradeTo] = hasCellForm('isDowngrading', rest.at(-1)) ? rest.splice(-2) : [];
  const errors = raft.length > 3 ? rest.join(', ').replace(/(memberID:\d+), /g, '$1 ') : undefined;
  const flags =
    isOldClient || hasCellForm('learner', learner) ? { isLeader, learner, term, raftIndex, appliedIndex } : {};
  return parseRowCells(
    'status',
    { ...names, ...flags, dbSize, inUse, quota, downgradeTo, errors },
    { place, isOldClient },
  );
}

/** Somebody can have deleted the column of endpoints or ids. */
function nameLeadingCells(cells: readonly string[]): RowCells {
  const [first, id, version] = cells;
  // An unknown prefix can precede the endpoint.
  const endpoint = first?.slice(first.lastIndexOf(' ') + 1);
  if (cells.length === 3 && !hasCellForm('version', id)) return { endpoint, id, version };
  const find = (column: 'endpoint' | 'id' | 'version') => cells.find((cell) => hasCellForm(column, cell));
  return { endpoint: find('endpoint'), id: find('id'), version: find('version') };
}
