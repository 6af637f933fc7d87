import { formatBytes, formatInteger, formatRatio } from '../../model/basics/format.ts';
import type { Database, KeyFigure, PlaceUse } from '../../model/files/database.ts';
import { alignedRows } from '../aligned-rows.ts';

/** How much is told: all, or what matters; of several tables in a report less. */
export type Extent = { readonly all: boolean; readonly brief?: boolean | undefined };

/** What fills a database: resources, namespaces and single keys. */
export function databaseText(
  { places, mostRevised, largest, faults }: Database,
  { all, brief = false }: Extent,
): string {
  if (places.length === 0) return faults.count === 0 ? '\nIt contains no keys.\n' : '\nNo keys can be read.\n';
  const keys = all ? 10 : brief ? 0 : 5;
  return [
    placeTable(places, byResource, all ? Number.POSITIVE_INFINITY : brief ? 6 : 10),
    all && places.some(({ namespace }) => namespace !== undefined) ? placeTable(places, byNamespace) : '',
    keyTable('REVISIONS', 'MOST OFTEN WRITTEN', mostRevised.slice(0, keys), formatInteger, all),
    keyTable('SIZE', 'LARGEST', largest.slice(0, keys), formatBytes, all),
  ].join('');
}

/** What a table of places is sorted by, and what is told beside it. */
type Grouping = {
  readonly header: string;
  readonly of: (place: PlaceUse) => string;
  readonly other: (place: PlaceUse) => string | undefined;
};

const byResource: Grouping = {
  header: 'RESOURCE',
  of: ({ resource }) => resource,
  other: ({ namespace }) => namespace,
};
const byNamespace: Grouping = {
  header: 'NAMESPACE',
  of: ({ namespace = '(none)' }) => namespace,
  other: ({ resource }) => resource,
};

/** What the places take in groups, each with the place that takes most of it. */
function placeTable(
  places: readonly PlaceUse[],
  { header, of, other }: Grouping,
  most = Number.POSITIVE_INFINITY,
): string {
  const total = sumsOf(places).bytes;
  const groups = [...Map.groupBy(places, of)]
    .map(([name, members]) => ({ name, largest: members[0], isOne: members.length === 1, ...sumsOf(members) }))
    .toSorted((one, another) => another.bytes - one.bytes);
  const rows = groups.slice(0, most).map(({ name, largest, isOne, keys, revisions, bytes }) => {
    const mostIn = largest && other(largest);
    const share = isOne || largest === undefined ? '' : ` (${formatRatio(largest.bytes / bytes)})`;
    return [
      name,
      keys === undefined ? '?' : formatInteger(keys),
      formatInteger(revisions),
      formatBytes(bytes),
      formatRatio(bytes / total),
      mostIn === undefined ? '' : `${mostIn}${share}`,
    ];
  });
  const more = groups.length - rows.length;
  const columns = [header, 'KEYS', 'REVISIONS', 'SIZE', 'SHARE', 'MOST OF IT IN'];
  const table = alignedRows({ columns, rows, cut: most === Number.POSITIVE_INFINITY ? undefined : 0 });
  return `\n${table}${more > 0 ? `and ${formatInteger(more)} more (use -v to list all)\n` : ''}`;
}

function sumsOf(places: readonly PlaceUse[]) {
  const sum = (value: (place: PlaceUse) => number) => places.reduce((total, place) => total + value(place), 0);
  return {
    keys: places.some(({ keys }) => keys === undefined) ? undefined : sum(({ keys }) => keys ?? 0),
    revisions: sum(({ revisions }) => revisions),
    bytes: sum(({ bytes }) => bytes),
  };
}

function keyTable(
  header: string,
  title: string,
  figures: readonly KeyFigure[],
  format: (value: number) => string,
  whole: boolean,
): string {
  if (figures.length === 0) return '';
  const rows = figures.map(({ key, value }) => [format(value), key]);
  return `\n${alignedRows({ columns: [header, title], rows, cut: whole ? undefined : 1 })}`;
}
