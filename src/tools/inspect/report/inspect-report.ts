import type { Level } from '../../../model/core/severity.ts';
import {
  type Checksum,
  type DatabaseOutline,
  type DatabaseSummary,
  describeSizeFault,
} from '../../../model/stored/database.ts';
import { formatAlignedTable, wrapFacts, wrapLabeled, wrapParagraph, wrapSteps } from '../../../report/text-layout.ts';
import { formatBytes, formatInteger, plural } from '../../../util/format.ts';
import type { ArchiveInfo } from '../model/archive.ts';
import type { InspectedFile } from '../model/assess.ts';
import type { FileComparison } from '../model/compare.ts';
import { type DataDirSummary, getReadableParts, type Inspection } from '../model/inspection.ts';
import type { WalSummary } from '../model/wal.ts';
import { formatDatabaseUsage, formatWalUsage, type TableDetail } from './usage-tables.ts';

export const fileLevelLabels: Readonly<Record<Level, string>> = {
  ok: 'OK',
  warning: 'WARNING',
  critical: 'DAMAGED',
  unknown: 'UNKNOWN',
};

export function formatInspectReport(file: InspectedFile, detail: TableDetail): string {
  const { level, headline } = file.assessment;
  return `${wrapParagraph(headline, `${fileLevelLabels[level]}  `)}\n${formatFileDetails(file, detail)}`;
}

/** Formats everything below the headline. */
export function formatFileDetails({ inspection, assessment }: InspectedFile, detail: TableDetail): string {
  const { notes, steps } = assessment;
  const reasons = notes.map(({ text }) => text);
  const explanation = wrapLabeled(reasons, 'why   ') + wrapSteps(steps, 'do    ');
  return (explanation && `${explanation}\n`) + formatFileStats(inspection) + formatUsageTables(inspection, detail);
}

/** An entry of `files` in `inspect -o json`. Each note has its own steps there, so `steps` is only for the headline. */
export function toFileJson({ inspection, assessment: { level, headline, notes } }: InspectedFile) {
  const steps = inspection.kind === 'unread' ? inspection.why.steps : undefined;
  return { ...inspection, judgement: { level, headline, notes, steps } };
}

function formatUsageTables(inspection: Inspection, detail: TableDetail): string {
  const { database, wal } = getReadableParts(inspection);
  // Shorten the tables if there are both, because the WAL already shows the most written keys.
  const options = { ...detail, brief: database !== undefined && wal !== undefined };
  return (database ? formatDatabaseUsage(database, options) : '') + (wal ? formatWalUsage(wal, options) : '');
}

/** Formats one row per file, newest first. */
export function formatFileComparison({ positions }: FileComparison): string {
  const formatOptional = (value: number | undefined) => (value === undefined ? '-' : formatInteger(value));
  const hasSeveralClusters = new Set(positions.flatMap(({ clusterId }) => clusterId ?? [])).size > 1;
  const rows = positions.map((position) => [
    fileLevelLabels[position.level],
    formatOptional(position.committed),
    formatOptional(position.term),
    formatOptional(position.revision),
    ...(hasSeveralClusters ? [position.clusterId ?? '-'] : []),
    position.path,
  ]);
  const columns = ['STATE', 'COMMITTED', 'TERM', 'REVISION', ...(hasSeveralClusters ? ['CLUSTER'] : []), 'PATH'];
  return formatAlignedTable({ columns, rows });
}

type StatRow = readonly [label: string, ...facts: string[]];

function formatFileStats(inspection: Inspection): string {
  const rows: readonly StatRow[] = [['path', inspection.path], ...toStatRows(inspection)];
  return rows.map(([label, ...facts]) => wrapFacts(facts, label.padEnd(10))).join('');
}

function toStatRows(inspection: Inspection): readonly StatRow[] {
  const { database, wal } = getReadableParts(inspection);
  return [
    ...(inspection.packed ? toArchiveRows(inspection.packed) : []),
    ...(inspection.kind === 'outline' ? toOutlineRows(inspection.outline) : []),
    ...(database ? toDatabaseRows(database) : []),
    ...(database && inspection.kind === 'database' ? toRestoreRows(database) : []),
    ...(wal ? toWalRows(wal) : []),
    ...(inspection.kind === 'member' ? [toSnapshotRow(inspection.member)] : []),
  ];
}

const toArchiveRows = ({ packing, entry }: ArchiveInfo): StatRow[] => [
  ...(packing.length === 0 ? [] : [['packed', ...packing.toReversed()] as const]),
  ...(entry === undefined ? [] : [['read', entry] as const]),
];

const toOutlineRows = (outline: DatabaseOutline): StatRow[] => [
  ['database', formatBytes(outline.fileBytes)],
  toChecksumRow(outline),
];

function toSnapshotRow({ snapshots }: DataDirSummary): StatRow {
  if (snapshots.length === 0) return ['snapshots', 'no raft snapshot'];
  const newest = Math.max(...snapshots.map(({ index }) => index));
  const count = `${snapshots.length} raft ${plural(snapshots, 'snapshot')}`;
  return ['snapshots', count, `the newest at entry ${formatInteger(newest)}`];
}

function toDatabaseRows(database: DatabaseSummary): StatRow[] {
  const { usedBytes, revision, compacted, revisions, members, index, term, alarms } = database;
  if (isUnreadable(database)) return [['database', formatBytes(database.fileBytes), 'its content cannot be read']];
  return [
    [
      'database',
      formatBytes(database.fileBytes),
      `${formatBytes(usedBytes)} in use`,
      `${formatBytes(countFreeBytes(database))} free`,
      `applied up to entry ${index === undefined ? '(unknown)' : formatInteger(index)}${term === undefined ? '' : ` of term ${term}`}`,
    ],
    [
      'revision',
      formatInteger(revision),
      compacted === undefined ? 'never compacted' : `compacted up to ${formatInteger(compacted)}`,
      `${formatInteger(revisions)} revisions retained`,
    ],
    ['members', ...(members.length === 0 ? ['none'] : members.map(formatMember)), ...formatVersion(database)],
    ['alarms', ...(alarms.length === 0 ? ['none'] : alarms)],
  ];
}

/** The counts of such a database are zero only because nothing could be read. */
const isUnreadable = ({ faults, entries }: DatabaseSummary): boolean => faults.count > 0 && entries === 0;

/** Rounds down to whole pages, so that a snapshot's checksum does not count. */
const countFreeBytes = ({ fileBytes, usedBytes, pageBytes }: DatabaseSummary): number =>
  Math.max(0, Math.floor((fileBytes - usedBytes) / pageBytes) * pageBytes);

const formatMember = ({ id, name, learner }: DatabaseSummary['members'][number]): string =>
  `${name === '' ? id : name}${learner ? ' (learner)' : ''}`;

function formatVersion({ clusterVersion, storageVersion }: DatabaseSummary): string[] {
  const version = storageVersion ?? clusterVersion;
  return version === undefined ? [] : [`etcd ${version.split('.', 2).join('.')}`];
}

/** The rows that matter for a restore. */
function toRestoreRows(database: DatabaseSummary): StatRow[] {
  const checksumRow = toChecksumRow(database, { hasCorruptPages: database.faults.count > 0 });
  if (isUnreadable(database)) return [checksumRow];
  return [checksumRow, ['hash', database.hash.toString(16).padStart(8, '0'), ...formatTotalKeys(database)]];
}

/** A damaged file can have lost its checksum too, so --skip-hash-check is not suggested for it. */
function toChecksumRow(outline: DatabaseOutline, { hasCorruptPages = false } = {}): StatRow {
  const { checksum } = outline;
  const isDamaged = hasCorruptPages || describeSizeFault(outline) !== undefined;
  return ['checksum', ...(checksum === 'none' && isDamaged ? ['none'] : checksumTexts[checksum])];
}

/** The count of `etcdutl snapshot status` depends on etcdutl's version, not on the version that wrote the file. */
function formatTotalKeys({ keys, entries }: DatabaseSummary): string[] {
  const legacyCount = `${formatInteger(entries)} (before etcdutl 3.6)`;
  if (keys === undefined) return [`total keys ${legacyCount}`];
  return [`total keys ${formatInteger(keys)} (etcdutl snapshot status)`, ...(keys === entries ? [] : [legacyCount])];
}

const checksumTexts: Readonly<Record<Checksum, readonly string[]>> = {
  right: ['right'],
  wrong: ['WRONG'],
  none: ['none, as in any copy from disk', 'a restore needs --skip-hash-check'],
};

function toWalRows(wal: WalSummary): StatRow[] {
  const { files, bytes, first, last, committed, elections, clusterId, memberId, replaced, kinds } = wal;
  const newest = elections.at(-1);
  return [
    ['WAL', `${formatBytes(bytes)} in ${plural(files, '# file')}`, `committed up to entry ${formatInteger(committed)}`],
    [
      'entries',
      ...(first === undefined || last === undefined ? ['none'] : [`${formatInteger(first)} to ${formatInteger(last)}`]),
      ...(replaced > 0 ? [`${formatInteger(replaced)} replaced by a new leader`] : []),
    ],
    ...(newest === undefined ? [] : [toTermRow(newest, wal)]),
    ...(kinds.length === 0
      ? []
      : [['kinds', ...kinds.map(({ kind, entries }) => `${kind} ${formatInteger(entries)}`)] as const]),
    ['ids', `member ${memberId ?? '?'}`, `cluster ${clusterId ?? '?'}`],
  ];
}

function toTermRow({ term, index }: WalSummary['elections'][number], { elections, first }: WalSummary): StatRow {
  // The summary keeps only the newest elections.
  const isPartial = !elections.some((election) => election.index === first);
  const terms = `${isPartial ? 'at least ' : ''}${elections.length} terms in this WAL`;
  return ['term', `${term}`, `since entry ${formatInteger(index)}`, ...(elections.length > 1 ? [terms] : [])];
}
