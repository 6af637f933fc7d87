import { parseAlarms } from '../../model/sample/alarms.ts';
import { type SavedRecord, toHealthRecord } from './records.ts';

/** Parses a line of etcdctl's simple format or of its stderr. Returns undefined for any other line. */
export function parseSimpleLine(line: string): readonly SavedRecord[] | undefined {
  const health = /^(\S+) is (un)?healthy: (?:successfully|failed to) [\w ]+(?:: (?:took = )?(.*))?/.exec(line);
  if (health) return [toHealthRecord(health[1] ?? '', health[2] === undefined, health[3] ?? '', health[3] ?? '')];
  const [, endpoint, error = ''] = /^Failed to get the status of endpoint (\S+) \((.*?)\)?$/.exec(line) ?? [];
  if (endpoint !== undefined) return [{ kind: 'status-error', endpoint, error }];
  if (/^(?:(?:\S+ +)?memberID:\d+\s+)?alarm:\w+$/.test(line)) return [{ kind: 'alarms', alarms: parseAlarms(line) }];
  if (/^Error: (?!unhealthy cluster)/.test(line)) return [{ kind: 'gap', reason: `a command failed (${line})` }];
  return parseEtcdctlRow(line.split(/,(?: |$)/).map((cell) => cell.trim()));
}

/** Parses a row of the table or simple format. Cells are found by their form, as each release has other columns. */
export function parseEtcdctlRow(cells: readonly string[]): readonly SavedRecord[] | undefined {
  const [first = '', second = '', third = '', fourth = '', clientUrls, learner] = cells;
  if (isId(first) && /^(?:un)?started$/.test(second) && clientUrls !== undefined) {
    const urls = { peerUrls: splitUrls(fourth), clientUrls: splitUrls(clientUrls) };
    return [{ kind: 'member', id: trimId(first), name: third, ...urls, learner: learner === 'true' }];
  }
  if (cells.length === 4 && first.includes(':') && isBoolean(second))
    return [toHealthRecord(first, second === 'true', third, fourth)];
  return isId(second) && /^\d\.\d+\.\d/.test(third) ? parseStatusCells(cells) : undefined;
}

function parseStatusCells([endpoint = '', hex = '', version = '', ...cells]: readonly string[]) {
  const [dbSizeBytes, dbInUseBytes, quotaBytes = 0] = cells.flatMap((cell) => parseSize(cell) ?? []);
  const [isLeader, ...raft] = cells.slice(cells.findIndex(isBoolean));
  const learner = isBoolean(raft[0]) ? raft.shift() : undefined;
  const [term = '', index = '', applied = index, ...rest] = raft;
  const isCut = learner !== undefined && rest.length === 0;
  if (isCut || dbSizeBytes === undefined || ![term, index, applied].every((cell) => /^\d{1,20}$/.test(cell)))
    return undefined;
  const [downgradeTo] = isBoolean(rest.at(-1)) ? rest.splice(-2) : [];
  const id = trimId(hex);
  const status = {
    version,
    leaderId: isLeader === 'true' ? id : undefined,
    term: BigInt(term),
    raftIndex: BigInt(index),
    appliedIndex: BigInt(applied),
    revision: 0n,
    dbSizeBytes,
    dbInUseBytes,
    quotaBytes,
    // etcdctl prints a quota of -1 as "18 EB".
    hasNoQuota: quotaBytes > 2 ** 63,
    downgradeTo: downgradeTo || undefined,
    learner: learner === 'true',
    errors: rest.flatMap((cell) => cell.split(',')).flatMap((error) => error.trim() || []),
    rttSeconds: 0,
  };
  const record: SavedRecord = { kind: 'status', id, endpoint, status, isExact: false };
  return learner === undefined ? [record, oldClientGap] : [record];
}

const oldClientGap: SavedRecord = { kind: 'gap', reason: 'etcdctl before 3.4 omits alarms and errors from the status' };

function parseSize(cell: string): number | undefined {
  const [, value, prefix] = /^(\d{1,4}(?:\.\d+)?) ([kMGTPE])?B$/.exec(cell) ?? [];
  return value === undefined ? undefined : Math.round(Number(value) * 1000 ** ' kMGTPE'.indexOf(prefix ?? ' '));
}

const isId = (cell: string): boolean => /^[0-9a-f]{1,16}$/.test(cell);
const trimId = (id: string): string => id.replace(/^0+(?=.)/, '');
const isBoolean = (cell: string | undefined): boolean => cell === 'true' || cell === 'false';
const splitUrls = (cell: string): readonly string[] => cell.split(/[, ]+/).filter(Boolean);
