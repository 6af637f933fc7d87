import type { Level } from '../../model/core/severity.ts';
import type { Step } from '../../model/core/step.ts';
import type { ArchiveInfo } from '../../model/files/archive.ts';
import type { FileAssessment } from '../../model/files/assessment.ts';
import type { FileComparison } from '../../model/files/compare.ts';
import type {
  Checksum,
  DatabaseOutline,
  DatabaseSummary,
  KeyStat,
  NamespaceUsage,
} from '../../model/files/database.ts';
import { type DataDirSummary, getReadableParts, type Inspection } from '../../model/files/inspection.ts';
import type { WalSpan, WalSummary } from '../../model/files/wal.ts';
import type { ExitCode } from '../../model/summary/verdict.ts';
import { cleanLines, formatJson, type PrintableText } from '../../text/clean.ts';
import { formatBytes, formatInteger, formatRatio, plural } from '../../util/format.ts';
import { formatAlignedTable, wrapFacts, wrapParagraph, wrapStep } from '../text-layout.ts';

const levelLabels: Readonly<Record<Level, string>> = {
  ok: 'OK',
  warning: 'WARNING',
  critical: 'DAMAGED',
  unknown: 'UNKNOWN',
};

export function formatInspectReport(
  inspected: Inspection,
  assessment: FileAssessment,
  detail: TableDetail,
): PrintableText {
  return cleanLines(
    [formatAssessment(assessment), '\n', formatFileStats(inspected), formatUsageTables(inspected, detail)].join(''),
  );
}

function formatAssessment({ level, headline, notes, steps: first = [] }: FileAssessment): string {
  const steps = [...new Set([...first, ...notes.flatMap((note) => note.steps ?? [])])];
  const formatLabeled = (label: string, texts: readonly Step[]) =>
    texts.map((text, i) => wrapStep(text, (i === 0 ? label : '').padEnd(6))).join('');
  const reasons = notes.map(({ text }) => text);
  const explanation = formatLabeled('why', reasons) + formatLabeled('do', steps);
  return wrapParagraph(headline, `${levelLabels[level]}  `) + (explanation === '' ? '' : `\n${explanation}`);
}

function formatUsageTables(inspected: Inspection, detail: TableDetail): string {
  const { database, log } = getReadableParts(inspected);
  // Shorten the tables if there are both, because the WAL already shows the most written keys.
  const options = { ...detail, brief: database !== undefined && log !== undefined };
  return (database ? formatDatabaseUsage(database, options) : '') + (log ? formatWalUsage(log, options) : '');
}

/** Reports which of several files has the newest data, with one row per file. */
export function formatFileComparison({ level, headline, positions }: FileComparison): PrintableText {
  const formatOptional = (value: number | undefined) => (value === undefined ? '-' : formatInteger(value));
  const hasSeveralClusters = new Set(positions.flatMap(({ clusterId }) => clusterId ?? [])).size > 1;
  const rows = positions.map((position) => [
    levelLabels[position.level],
    formatOptional(position.committed),
    formatOptional(position.term),
    formatOptional(position.revision),
    ...(hasSeveralClusters ? [position.clusterId ?? '-'] : []),
    position.path,
  ]);
  const columns = ['STATE', 'COMMITTED', 'TERM', 'REVISION', ...(hasSeveralClusters ? ['CLUSTER'] : []), 'PATH'];
  return cleanLines(`${wrapParagraph(headline, `${levelLabels[level]}  `)}\n${formatAlignedTable({ columns, rows })}`);
}

export type InspectedFile = { readonly inspected: Inspection; readonly judgement: FileAssessment };

export function formatInspectJson(
  results: readonly InspectedFile[],
  comparison: FileComparison | undefined,
  at: number,
  exitCode: ExitCode,
): PrintableText {
  const files = results.map(({ inspected, judgement }) => ({ ...inspected, judgement }));
  return formatJson({ schema: 'etcdoc.inspect/v1', at: new Date(at).toISOString(), exitCode, comparison, files }, 2);
}

type StatRow = readonly [label: string, ...facts: string[]];

function formatFileStats(inspected: Inspection): string {
  const rows: readonly StatRow[] = [['path', inspected.path], ...toStatRows(inspected)];
  return rows.map(([label, ...facts]) => wrapFacts(facts, label.padEnd(10))).join('');
}

function toStatRows(inspected: Inspection): readonly StatRow[] {
  const { database, log } = getReadableParts(inspected);
  return [
    ...(inspected.packed ? toArchiveRows(inspected.packed) : []),
    ...(inspected.kind === 'outline' ? toOutlineRows(inspected.outline) : []),
    ...(database ? toDatabaseRows(database) : []),
    ...(database && inspected.kind === 'database' ? toRestoreRows(database) : []),
    ...(log ? toWalRows(log) : []),
    ...(inspected.kind === 'member' ? [toSnapshotRow(inspected.member)] : []),
  ];
}

const toArchiveRows = ({ packing, entry }: ArchiveInfo): StatRow[] => [
  ...(packing.length === 0 ? [] : [['packed', ...packing.toReversed()] as const]),
  ...(entry === undefined ? [] : [['read', entry] as const]),
];

const toOutlineRows = ({ fileBytes, neededBytes, checksum }: DatabaseOutline): StatRow[] => [
  ['database', formatBytes(fileBytes)],
  ['checksum', ...(checksum === 'none' && fileBytes < neededBytes ? ['none'] : checksumTexts[checksum])],
];

function toSnapshotRow({ snapshots }: DataDirSummary): StatRow {
  if (snapshots.length === 0) return ['snapshots', 'no raft snapshot'];
  const newest = Math.max(...snapshots.map(({ index }) => index));
  return [
    'snapshots',
    `${snapshots.length} raft ${plural(snapshots, 'snapshot')}`,
    `the newest at entry ${formatInteger(newest)}`,
  ];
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
  return [
    // A truncated file has lost its checksum too, so do not suggest --skip-hash-check for it.
    [
      'checksum',
      ...(database.checksum === 'none' && database.faults.count > 0 ? ['none'] : checksumTexts[database.checksum]),
    ],
    ...(isUnreadable(database)
      ? []
      : [['hash', database.hash.toString(16).padStart(8, '0'), ...formatTotalKeys(database)] as const]),
  ];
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
    ...(newest === undefined ? [] : [toTermRow(newest, elections.length)]),
    ...(kinds.length === 0
      ? []
      : [['kinds', ...kinds.map(({ kind, entries }) => `${kind} ${formatInteger(entries)}`)] as const]),
    ['ids', `member ${memberId ?? '?'}`, `cluster ${clusterId ?? '?'}`],
  ];
}

const toTermRow = ({ term, index }: WalSummary['elections'][number], terms: number): StatRow => [
  'term',
  `${term}`,
  `since entry ${formatInteger(index)}`,
  ...(terms > 1 ? [`${terms} terms in this WAL`] : []),
];

/** `all` shows every row. `brief` shows fewer than usual, for a report with several tables. */
export type TableDetail = { readonly all: boolean; readonly brief?: boolean | undefined };

/** Shows the space used by resource, namespace and key. */
function formatDatabaseUsage(
  { places, mostRevised, largest, faults }: DatabaseSummary,
  { all, brief = false }: TableDetail,
): string {
  if (places.length === 0) return faults.count === 0 ? '\nIt contains no keys.\n' : '\nNo keys can be read.\n';
  const keys = all ? 10 : brief ? 0 : 5;
  return [
    formatUsageTable(places, byResource, all ? Number.POSITIVE_INFINITY : brief ? 6 : 10),
    all && places.some(({ namespace }) => namespace !== undefined) ? formatUsageTable(places, byNamespace) : '',
    formatKeyTable('REVISIONS', 'MOST OFTEN WRITTEN', mostRevised.slice(0, keys), formatInteger, all),
    formatKeyTable('SIZE', 'LARGEST', largest.slice(0, keys), formatBytes, all),
  ].join('');
}

type Grouping = {
  readonly header: string;
  readonly getGroup: (usage: NamespaceUsage) => string;
  readonly getContributor: (usage: NamespaceUsage) => string | undefined;
};

const byResource: Grouping = {
  header: 'RESOURCE',
  getGroup: ({ resource }) => resource,
  getContributor: ({ namespace }) => namespace,
};
const byNamespace: Grouping = {
  header: 'NAMESPACE',
  getGroup: ({ namespace = '(none)' }) => namespace,
  getContributor: ({ resource }) => resource,
};

/** Shows the totals of each group, and its largest contributor. */
function formatUsageTable(
  usages: readonly NamespaceUsage[],
  { header, getGroup, getContributor }: Grouping,
  maxRows = Number.POSITIVE_INFINITY,
): string {
  const total = sumUsage(usages).bytes;
  const groups = [...Map.groupBy(usages, getGroup)]
    .map(([name, members]) => ({ name, largest: members[0], isSingle: members.length === 1, ...sumUsage(members) }))
    .toSorted((a, b) => b.bytes - a.bytes);
  const rows = groups.slice(0, maxRows).map(({ name, largest, isSingle, keys, revisions, bytes }) => {
    const contributor = largest && getContributor(largest);
    const share = isSingle || largest === undefined ? '' : ` (${formatRatio(largest.bytes / bytes)})`;
    return [
      name,
      keys === undefined ? '?' : formatInteger(keys),
      formatInteger(revisions),
      formatBytes(bytes),
      formatRatio(bytes / total),
      contributor === undefined ? '' : `${contributor}${share}`,
    ];
  });
  const omitted = groups.length - rows.length;
  const columns = [header, 'KEYS', 'REVISIONS', 'SIZE', 'SHARE', 'MOST OF IT IN'];
  const table = formatAlignedTable({ columns, rows, cut: maxRows === Number.POSITIVE_INFINITY ? undefined : 0 });
  return `\n${table}${omitted > 0 ? `and ${formatInteger(omitted)} more (use -v to list all)\n` : ''}`;
}

function sumUsage(usages: readonly NamespaceUsage[]) {
  const sum = (value: (usage: NamespaceUsage) => number) => usages.reduce((total, usage) => total + value(usage), 0);
  return {
    keys: usages.some(({ keys }) => keys === undefined) ? undefined : sum(({ keys }) => keys ?? 0),
    revisions: sum(({ revisions }) => revisions),
    bytes: sum(({ bytes }) => bytes),
  };
}

function formatKeyTable(
  header: string,
  title: string,
  stats: readonly KeyStat[],
  format: (value: number) => string,
  showFullKeys: boolean,
): string {
  if (stats.length === 0) return '';
  const rows = stats.map(({ key, value }) => [format(value), key]);
  return `\n${formatAlignedTable({ columns: [header, title], rows, cut: showFullKeys ? undefined : 1 })}`;
}

/** Shows the WAL's writes by resource and writer, by time, and by entry kind. */
function formatWalUsage(
  { uses, kinds, spans, bytes: walBytes }: WalSummary,
  { all, brief = false }: TableDetail,
): string {
  const shown = all ? uses : uses.slice(0, brief ? 6 : 10);
  const omitted = uses.length - shown.length;
  const rows = shown.map(({ resource, writer = '-', writes, bytes }) => [
    resource,
    writer,
    formatInteger(writes),
    formatBytes(bytes),
    formatRatio(bytes / walBytes),
  ]);
  const table = formatAlignedTable({
    columns: ['WRITTEN TO', 'BY', 'WRITES', 'SIZE', 'SHARE'],
    rows,
    cut: all ? undefined : 0,
  });
  const kindRows = kinds.map(({ kind, entries, bytes }) => [kind, formatInteger(entries), formatBytes(bytes)]);
  return [
    rows.length === 0
      ? ''
      : `\n${table}${omitted > 0 ? `and ${formatInteger(omitted)} more (use -v to list all)\n` : ''}`,
    brief || spans.length < 2 ? '' : `\n${formatSpanTable(spans)}`,
    all ? `\n${formatAlignedTable({ columns: ['KIND OF ENTRY', 'ENTRIES', 'SIZE'], rows: kindRows })}` : '',
  ].join('');
}

function formatSpanTable(spans: readonly WalSpan[]): string {
  const formatMinute = (at: number) => new Date(at).toISOString().slice(0, 16).replace('T', ' ');
  const rows = spans.map(({ from, entries, bytes, mostly }) => [
    formatMinute(from),
    formatInteger(entries),
    formatBytes(bytes),
    mostly === undefined ? '-' : `${mostly.resource}${mostly.writer === undefined ? '' : ` by ${mostly.writer}`}`,
  ]);
  return formatAlignedTable({ columns: ['FROM (UTC)', 'ENTRIES', 'SIZE', 'MOSTLY'], rows, cut: 3 });
}
