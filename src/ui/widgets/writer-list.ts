import { weighWrites } from '../../model/sample/writes-sample.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { WriteRates, WriterView, WritesView } from '../../model/view/writes-view.ts';
import type { UiState, WriterSort } from '../state.ts';

/** A lower rate would be shown as 0/s. */
const minRate = 0.05;

/** `isMerged` means that the rates include more resources than the one that is named. */
export type ListedWriter = WriterView & { readonly isMerged?: boolean };

export function orderWriters({ writes }: ClusterView, state: UiState): readonly ListedWriter[] {
  const { filter, writers, focus, zoomed } = state;
  const query = filter.toLowerCase();
  const showsAll = filter !== '' || (zoomed && focus === 'writers');
  const listed = writes?.writers ?? [];
  const matching = showsAll
    ? listed.filter((entry) => toSearchText(entry).includes(query))
    : mergeByWriter(listed).filter((entry) => entry.writesPerSecond >= minRate);
  const sortKey = sortKeys[writers.sort === 'weight' ? pickWriteMeasure(writes) : writers.sort];
  const direction = writers.inverted ? -1 : 1;
  return matching
    .map((writer) => ({ writer, value: sortKey(writer), name: `${writer.writer} ${writer.resource}` }))
    .sort((a, b) => direction * compare(a.value, b.value) || a.name.localeCompare(b.name))
    .map(({ writer }) => writer);
}

/** Adds up each named writer's rates under its heaviest resource. */
function mergeByWriter(writers: readonly ListedWriter[]): readonly ListedWriter[] {
  const groups = Map.groupBy(writers, (entry) => entry.writer ?? entry);
  return [...groups.values()].flatMap(([heaviest, ...others]) => {
    if (heaviest === undefined || others.length === 0) return heaviest ?? [];
    const sum = (rate: keyof WriteRates | 'nowPerSecond' | 'share') =>
      others.reduce((total, entry) => total + entry[rate], heaviest[rate]);
    return {
      ...heaviest,
      writesPerSecond: sum('writesPerSecond'),
      deletesPerSecond: sum('deletesPerSecond'),
      bytesPerSecond: sum('bytesPerSecond'),
      nowPerSecond: sum('nowPerSecond'),
      share: sum('share'),
      isMerged: true,
    };
  });
}

export const getWriterCursor = (writers: readonly WriterView[], { scroll }: UiState): number =>
  Math.min(scroll.writers ?? 0, Math.max(0, writers.length - 1));

const toSearchText = ({ resource, writer = '', namespaces }: WriterView) =>
  `${resource} ${writer} ${namespaces.join(' ')}`.toLowerCase();

/** Sorts numbers in descending order and names alphabetically. */
const compare = (a: number | string, b: number | string): number =>
  typeof a === 'string' ? a.localeCompare(String(b)) : Number(b) - a;

/** Whether the rates are well above what an idle Kubernetes writes. */
export const isHeavy = ({ writesPerSecond, bytesPerSecond }: WriteRates): boolean =>
  weighWrites(writesPerSecond, bytesPerSecond) >= 5;

/** The share of the total weight that a writer of large values needs, so that bytes rank the writers. */
const minByteWeightShare = 0.6;

/** Writers are ranked by rate, unless that would hide a heavy writer of few but large values. */
export function pickWriteMeasure(writes: WritesView | undefined): 'writes' | 'bytes' {
  const [heaviest] = writes?.writers ?? [];
  if (writes === undefined || heaviest === undefined || !isHeavy(heaviest) || heaviest.share >= 0.5) return 'writes';
  const { writesPerSecond, bytesPerSecond } = writes.total;
  const share = weighWrites(0, heaviest.bytesPerSecond) / weighWrites(writesPerSecond, bytesPerSecond);
  return share >= minByteWeightShare ? 'bytes' : 'writes';
}

/** Rates that look the same on the screen count as equal, so that their writers do not keep swapping places. */
const roundRate = (rate: number): number => (rate < 9.95 ? Number(rate.toFixed(1)) : Math.round(rate));

const sortKeys: Readonly<Record<Exclude<WriterSort, 'weight'>, (entry: WriterView) => number | string>> = {
  writes: ({ writesPerSecond }) => roundRate(writesPerSecond),
  bytes: ({ bytesPerSecond }) => bytesPerSecond,
  deletes: ({ deletesPerSecond }) => deletesPerSecond,
  writer: ({ writer }) => writer ?? '~',
  resource: ({ resource }) => resource,
};
