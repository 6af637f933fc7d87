import { writeWeight } from '../../model/sample/writes-sample.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { WriteRates, WriterView } from '../../model/view/writes-view.ts';
import type { UiState, WriterSort } from '../state.ts';

/** A lower rate would be shown as 0/s. */
const minRate = 0.05;

/** `isMerged` means that the rates include more resources than the one that is named. */
export type ListedWriter = WriterView & { readonly isMerged?: boolean };

/** Those who write, filtered and in the order that the person chose. */
export function orderedWriters({ writes }: ClusterView, state: UiState): readonly ListedWriter[] {
  const { filter, writers, focus, zoomed } = state;
  const wanted = filter.toLowerCase();
  const all = filter !== '' || (zoomed && focus === 'writers');
  const listed = writes?.writers ?? [];
  const matching = all
    ? listed.filter((one) => textOf(one).includes(wanted))
    : mergeByWriter(listed).filter((one) => one.writesPerSecond >= minRate);
  const valueFor = !all && writers.sort === 'weight' ? steadyWeight : values[writers.sort];
  const turn = writers.inverted ? -1 : 1;
  return matching
    .map((writer) => ({ writer, value: valueFor(writer), name: `${writer.writer} ${writer.resource}` }))
    .sort((a, b) => turn * compare(a.value, b.value) || a.name.localeCompare(b.name))
    .map(({ writer }) => writer);
}

/** Adds up each named writer's rates under its heaviest resource. */
function mergeByWriter(writers: readonly ListedWriter[]): readonly ListedWriter[] {
  const groups = Map.groupBy(writers, (one) => one.writer ?? one);
  return [...groups.values()].flatMap(([heaviest, ...others]) => {
    if (heaviest === undefined || others.length === 0) return heaviest ?? [];
    const sum = (rate: keyof WriteRates | 'nowPerSecond' | 'share') =>
      others.reduce((total, one) => total + one[rate], heaviest[rate]);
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

/** The place of the cursor among them. */
export const markedWriter = (writers: readonly WriterView[], { scroll }: UiState): number =>
  Math.min(scroll.writers ?? 0, Math.max(0, writers.length - 1));

const nameOf = ({ resource, writer = '' }: WriterView) => `${resource} ${writer}`;
const textOf = (one: WriterView) => `${nameOf(one)} ${one.namespaces.join(' ')}`.toLowerCase();

/** Numbers from the highest down, names from a to z. */
const compare = (a: number | string, b: number | string): number =>
  typeof a === 'string' ? a.localeCompare(String(b)) : Number(b) - a;

/** Who writes about as much as the next one keeps the place: on a quiet cluster, nobody changes it every other second. */
const step = Math.log(1.5);
const coarse = (weight: number) => Math.round(Math.log(Math.max(1e-6, weight)) / step);

/** Whether the rates are well above what an idle Kubernetes writes. */
export const isHeavy = ({ writesPerSecond, bytesPerSecond }: WriteRates): boolean =>
  writeWeight(writesPerSecond, bytesPerSecond) >= 5;

/** Light writers fall into three bands and are listed by name, because their rates overtake each other all the time. */
function steadyWeight(writer: WriterView): number {
  if (isHeavy(writer)) return coarse(writeWeight(writer.writesPerSecond, writer.bytesPerSecond));
  return [0.2, 2].filter((rate) => writer.writesPerSecond >= rate).length;
}

const values: Readonly<Record<WriterSort, (one: WriterView) => number | string>> = {
  weight: ({ writesPerSecond, bytesPerSecond }) => coarse(writeWeight(writesPerSecond, bytesPerSecond)),
  writes: ({ writesPerSecond }) => writesPerSecond,
  bytes: ({ bytesPerSecond }) => bytesPerSecond,
  deletes: ({ deletesPerSecond }) => deletesPerSecond,
  writer: ({ writer }) => writer ?? '~',
  resource: ({ resource }) => resource,
};

/** What each order is called on the screen. */
export const sortTitles: Readonly<Record<WriterSort, string>> = {
  weight: 'load',
  writes: 'writes',
  bytes: 'bytes',
  deletes: 'deletes',
  writer: 'writer',
  resource: 'resource',
};
