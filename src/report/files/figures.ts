import { formatBytes, formatInteger, plural } from '../../model/basics/format.ts';
import type { Checksum, Database, Outline } from '../../model/files/database.ts';
import { type Inspected, partsOf } from '../../model/files/inspected.ts';
import type { Log } from '../../model/files/log.ts';
import type { StoredMember } from '../../model/files/member.ts';
import type { Packed } from '../../model/files/packed.ts';
import { factsParagraph } from '../paragraph.ts';

/** A word, and the facts that belong to it. */
type Row = readonly [word: string, ...facts: string[]];

/** The figures of what was found, a line each. */
export function figuresText(inspected: Inspected): string {
  const rows: readonly Row[] = [['path', inspected.path], ...rowsOf(inspected)];
  return rows.map(([word, ...facts]) => factsParagraph(facts, word.padEnd(10))).join('');
}

function rowsOf(inspected: Inspected): readonly Row[] {
  const { database, log } = partsOf(inspected);
  return [
    ...(inspected.packed ? packedRows(inspected.packed) : []),
    ...(inspected.kind === 'outline' ? outlineRows(inspected.outline) : []),
    ...(database ? databaseRows(database) : []),
    ...(database && inspected.kind === 'database' ? copyRows(database) : []),
    ...(log ? logRows(log) : []),
    ...(inspected.kind === 'member' ? [snapshotRow(inspected.member)] : []),
  ];
}

const packedRows = ({ packing, entry }: Packed): Row[] => [
  ...(packing.length === 0 ? [] : [['packed', ...packing.toReversed()] as const]),
  ...(entry === undefined ? [] : [['read', entry] as const]),
];

const outlineRows = ({ fileBytes, neededBytes, checksum }: Outline): Row[] => [
  ['database', formatBytes(fileBytes)],
  ['checksum', ...(checksum === 'none' && fileBytes < neededBytes ? ['none'] : checksumTexts[checksum])],
];

function snapshotRow({ snapshots }: StoredMember): Row {
  if (snapshots.length === 0) return ['snapshots', 'no raft snapshot'];
  const newest = Math.max(...snapshots.map(({ index }) => index));
  return [
    'snapshots',
    `${snapshots.length} raft ${plural(snapshots, 'snapshot')}`,
    `the newest at entry ${formatInteger(newest)}`,
  ];
}

function databaseRows(database: Database): Row[] {
  const { usedBytes, revision, compacted, revisions, members, index, term, alarms } = database;
  if (isUnread(database)) return [['database', formatBytes(database.fileBytes), 'its content cannot be read']];
  return [
    [
      'database',
      formatBytes(database.fileBytes),
      `${formatBytes(usedBytes)} in use`,
      `${formatBytes(freeBytes(database))} free`,
      `applied up to entry ${index === undefined ? '(unknown)' : formatInteger(index)}${term === undefined ? '' : ` of term ${term}`}`,
    ],
    [
      'revision',
      formatInteger(revision),
      compacted === undefined ? 'never compacted' : `compacted up to ${formatInteger(compacted)}`,
      `${formatInteger(revisions)} revisions retained`,
    ],
    ['members', ...(members.length === 0 ? ['none'] : members.map(memberText)), ...versions(database)],
    ['alarms', ...(alarms.length === 0 ? ['none'] : alarms)],
  ];
}

/** Its figures are then zero only because nothing was counted. */
const isUnread = ({ faults, entries }: Database): boolean => faults.count > 0 && entries === 0;

/** In whole pages: the checksum of a snapshot is none. */
const freeBytes = ({ fileBytes, usedBytes, pageBytes }: Database): number =>
  Math.max(0, Math.floor((fileBytes - usedBytes) / pageBytes) * pageBytes);

const memberText = ({ id, name, learner }: Database['members'][number]): string =>
  `${name === '' ? id : name}${learner ? ' (learner)' : ''}`;

function versions({ clusterVersion, storageVersion }: Database): string[] {
  const version = storageVersion ?? clusterVersion;
  return version === undefined ? [] : [`etcd ${version.split('.', 2).join('.')}`];
}

/** What matters of a file that one may restore from. */
function copyRows(database: Database): Row[] {
  return [
    // Of a file that was cut the checksum is gone too: no advice must lead past that.
    [
      'checksum',
      ...(database.checksum === 'none' && database.faults.count > 0 ? ['none'] : checksumTexts[database.checksum]),
    ],
    ...(isUnread(database)
      ? []
      : [['hash', database.hash.toString(16).padStart(8, '0'), ...totalKeys(database)] as const]),
  ];
}

/** `etcdutl snapshot status` counts as its own release does, whichever release has written the file. */
function totalKeys({ keys, entries }: Database): string[] {
  const before = `${formatInteger(entries)} (before etcdutl 3.6)`;
  if (keys === undefined) return [`total keys ${before}`];
  return [`total keys ${formatInteger(keys)} (etcdutl snapshot status)`, ...(keys === entries ? [] : [before])];
}

const checksumTexts: Readonly<Record<Checksum, readonly string[]>> = {
  right: ['right'],
  wrong: ['WRONG'],
  none: ['none, as in any copy from disk', 'a restore needs --skip-hash-check'],
};

function logRows(log: Log): Row[] {
  const { files, bytes, first, last, committed, elections, clusterId, memberId, replaced, kinds } = log;
  const newest = elections.at(-1);
  return [
    ['WAL', `${formatBytes(bytes)} in ${plural(files, '# file')}`, `committed up to entry ${formatInteger(committed)}`],
    [
      'entries',
      ...(first === undefined || last === undefined ? ['none'] : [`${formatInteger(first)} to ${formatInteger(last)}`]),
      ...(replaced > 0 ? [`${formatInteger(replaced)} replaced by a new leader`] : []),
    ],
    ...(newest === undefined ? [] : [termRow(newest, elections.length)]),
    ...(kinds.length === 0
      ? []
      : [['kinds', ...kinds.map(({ kind, entries }) => `${kind} ${formatInteger(entries)}`)] as const]),
    ['ids', `member ${memberId ?? '?'}`, `cluster ${clusterId ?? '?'}`],
  ];
}

const termRow = ({ term, index }: Log['elections'][number], terms: number): Row => [
  'term',
  `${term}`,
  `since entry ${formatInteger(index)}`,
  ...(terms > 1 ? [`${terms} terms in this WAL`] : []),
];
