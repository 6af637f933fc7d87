import type { DatabaseSummary, KeyStat, NamespaceUsage } from '../../../model/stored/database.ts';
import { formatAlignedTable } from '../../../report/text-layout.ts';
import { formatBytes, formatInteger, formatRatio } from '../../../util/format.ts';
import { sumBy } from '../../../util/math.ts';
import { formatIsoTime } from '../../../util/time.ts';
import type { WalSpan, WalSummary } from '../model/wal.ts';

/** `verbose` shows every row. `brief` shows fewer than usual, for a report with several tables. */
export type TableDetail = { readonly verbose: boolean; readonly brief?: boolean | undefined };

/** Shows the space used by resource, namespace and key. */
export function formatDatabaseUsage(database: DatabaseSummary, { verbose, brief = false }: TableDetail): string {
  const { places, mostRevised, largest, faults } = database;
  if (places.length === 0) return faults.count === 0 ? '\nIt contains no keys.\n' : '\nNo keys can be read.\n';
  const { maxKeys, maxRows } = pickLimits(verbose, brief);
  return [
    formatUsageTable(places, byResource, maxRows),
    verbose && places.some(({ namespace }) => namespace !== undefined) ? formatUsageTable(places, byNamespace) : '',
    formatKeyTable('REVISIONS', 'MOST OFTEN WRITTEN', mostRevised.slice(0, maxKeys), formatInteger, verbose),
    formatKeyTable('SIZE', 'LARGEST', largest.slice(0, maxKeys), formatBytes, verbose),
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
  const columns = [header, 'KEYS', 'REVISIONS', 'SIZE', 'SHARE', 'LARGEST'];
  const table = formatAlignedTable({
    columns,
    rows,
    shrinkColumn: maxRows === Number.POSITIVE_INFINITY ? undefined : 0,
  });
  return `\n${table}${formatOmitted(groups.length - rows.length)}`;
}

const formatOmitted = (count: number) => (count > 0 ? `and ${formatInteger(count)} more (use -v to list all)\n` : '');

function sumUsage(usages: readonly NamespaceUsage[]) {
  return {
    keys: usages.some(({ keys }) => keys === undefined) ? undefined : sumBy(usages, ({ keys }) => keys ?? 0),
    revisions: sumBy(usages, ({ revisions }) => revisions),
    bytes: sumBy(usages, ({ bytes }) => bytes),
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
  return `\n${formatAlignedTable({ columns: [header, title], rows, shrinkColumn: showFullKeys ? undefined : 1 })}`;
}

/** Shows the WAL's writes by resource and writer, by time, and by entry kind. */
export function formatWalUsage(wal: WalSummary, { verbose, brief = false }: TableDetail): string {
  const { uses, kinds, spans } = wal;
  const shown = verbose ? uses : uses.slice(0, brief ? 6 : 10);
  const rows = shown.map(({ resource, writer = '-', writes, bytes }) => [
    resource,
    writer,
    formatInteger(writes),
    formatBytes(bytes),
    formatRatio(bytes / wal.bytes),
  ]);
  const columns = ['WRITTEN TO', 'BY', 'WRITES', 'SIZE', 'SHARE'];
  const table = formatAlignedTable({ columns, rows, shrinkColumn: verbose ? undefined : 0 });
  const kindRows = kinds.map(({ kind, entries, bytes }) => [kind, formatInteger(entries), formatBytes(bytes)]);
  return [
    rows.length === 0 ? '' : `\n${table}${formatOmitted(uses.length - shown.length)}`,
    brief || spans.length < 2 ? '' : `\n${formatSpanTable(spans)}`,
    verbose ? `\n${formatAlignedTable({ columns: ['ENTRY TYPE', 'ENTRIES', 'SIZE'], rows: kindRows })}` : '',
  ].join('');
}

function formatSpanTable(spans: readonly WalSpan[]): string {
  const formatMinute = (at: number) => formatIsoTime(at).slice(0, 16).replace('T', ' ');
  const rows = spans.map(({ from, entries, bytes, mostly }) => [
    formatMinute(from),
    formatInteger(entries),
    formatBytes(bytes),
    mostly === undefined ? '-' : `${mostly.resource}${mostly.writer === undefined ? '' : ` by ${mostly.writer}`}`,
  ]);
  return formatAlignedTable({ columns: ['FROM (UTC)', 'ENTRIES', 'SIZE', 'TOP RESOURCE'], rows, shrinkColumn: 3 });
}

function pickLimits(verbose: boolean | undefined, brief: boolean | undefined) {
  if (verbose) return { maxKeys: 10, maxRows: Number.POSITIVE_INFINITY };
  return brief ? { maxKeys: 0, maxRows: 6 } : { maxKeys: 5, maxRows: 10 };
}
