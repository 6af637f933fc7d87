import { formatBytes, formatCount, formatDuration, formatInteger } from '../../model/basics/format.ts';
import type { EarlierKeys } from './earlier.ts';
import type { GroupSize } from './measure-groups.ts';

type Counted = { readonly resource: string; readonly count: number; readonly size?: GroupSize | undefined };

/** How a resource has changed since an earlier time. */
export type GroupChange = {
  readonly resource: string;
  readonly keys: number;
  /** By the number of keys, where the sizes are not known well enough to tell a change. */
  readonly bytes: number;
};

/** The changes of all resources that are there or were; those that grew most first. */
export function changesOf(groups: readonly Counted[], earlier: EarlierKeys | undefined): readonly GroupChange[] {
  if (earlier?.kind !== 'counted') return [];
  const gone = [...earlier.resources.keys()].filter((name) => !groups.some(({ resource }) => resource === name));
  const all: readonly Counted[] = [...groups, ...gone.map((resource) => ({ resource, count: 0 }))];
  return all
    .map(({ resource, count, size }) => {
      const before = earlier.resources.get(resource) ?? { count: 0, bytes: 0, error: 0 };
      const keys = count - before.count;
      const each = count > 0 && size ? size.bytes / count : before.count > 0 ? (before.bytes ?? 0) / before.count : 0;
      const measured = (size?.bytes ?? 0) - (before.bytes ?? 0);
      const isKnown = Math.abs(measured) > Math.hypot(size?.error ?? 0, before.error ?? 0);
      return { resource, keys, bytes: isKnown ? measured : keys * each };
    })
    .toSorted((a, b) => b.bytes - a.bytes || b.keys - a.keys);
}

/** `+1,200`, `-3`, `0` */
export const signed = (value: number, format: (size: number) => string = formatInteger): string =>
  value === 0 ? '0' : `${value > 0 ? '+' : '-'}${format(Math.abs(value))}`;

/** What has changed as a whole, what grew most, and how fast. */
export function changeText(
  keys: number,
  changes: readonly GroupChange[],
  earlier: EarlierKeys,
  now: { readonly at: number; readonly databaseBytes: number | undefined },
): string {
  const seconds = Math.max(0, now.at - earlier.at) / 1000;
  const since = `in the ${formatDuration(seconds)} since ${earlier.kind === 'recorded' ? 'the recording ended' : 'the earlier count'}`;
  const all = earlier.keys === undefined ? [] : [`${signed(keys - earlier.keys)} keys`];
  const [before, after] = [earlier.databaseBytes, now.databaseBytes];
  const size = before === undefined || after === undefined ? [] : [`${signed(after - before, formatBytes)} on disk`];
  const [first] = changes;
  const most =
    first === undefined || first.bytes <= 0
      ? ''
      : `; ${first.resource} grew most: ${first.keys === 0 ? '' : `${signed(first.keys)} keys, `}${signed(first.bytes, formatBytes)}${rate(first, seconds)}`;
  return `${[...all, ...size].join(' and ') || 'the key count was unknown'} ${since}${most}`;
}

/** By the hour, or by the minute when less than an hour has passed. */
function rate({ keys, bytes }: GroupChange, seconds: number): string {
  if (seconds < 1) return '';
  const [unit, time] = seconds < 3600 ? [60, 'per minute'] : [3600, 'per hour'];
  const per = (value: number) => (value / seconds) * unit;
  return ` (${keys > 0 ? `${formatCount(per(keys))} keys, ` : ''}${formatBytes(per(bytes))} ${time})`;
}
