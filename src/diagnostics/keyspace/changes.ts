import { formatBytes, formatCount, formatDuration, formatInteger } from '../../util/format.ts';
import type { KeyspaceBaseline } from './baseline.ts';
import type { GroupSample } from './sample-group.ts';

type CountedGroup = { readonly resource: string; readonly count: number; readonly size?: GroupSample | undefined };

export type GroupChange = {
  readonly resource: string;
  readonly keys: number;
  /** Estimated from the change in keys if the measured difference is within the margin of error. */
  readonly bytes: number;
};

/** Includes resources that have disappeared. Sorted by growth, descending. */
export function diffKeyGroups(groups: readonly CountedGroup[], baseline?: KeyspaceBaseline): readonly GroupChange[] {
  if (baseline?.kind !== 'counted') return [];
  const removed = [...baseline.resources.keys()].filter((name) => !groups.some(({ resource }) => resource === name));
  const combined: readonly CountedGroup[] = [...groups, ...removed.map((resource) => ({ resource, count: 0 }))];
  return combined
    .map(({ resource, count, size }) => {
      const before = baseline.resources.get(resource) ?? { count: 0, bytes: 0, error: 0 };
      const keys = count - before.count;
      const bytesPerKey =
        count > 0 && size ? size.bytes / count : before.count > 0 ? (before.bytes ?? 0) / before.count : 0;
      const measured = (size?.bytes ?? 0) - (before.bytes ?? 0);
      const isSignificant = Math.abs(measured) > Math.hypot(size?.error ?? 0, before.error ?? 0);
      return { resource, keys, bytes: isSignificant ? measured : keys * bytesPerKey };
    })
    .toSorted((a, b) => b.bytes - a.bytes || b.keys - a.keys);
}

export const formatSignedChange = (value: number, format: (size: number) => string = formatInteger): string =>
  value === 0 ? '0' : `${value > 0 ? '+' : '-'}${format(Math.abs(value))}`;

export function describeKeyChanges(
  keys: number,
  changes: readonly GroupChange[],
  baseline: KeyspaceBaseline,
  now: { readonly at: number; readonly databaseBytes: number | undefined },
): string {
  const seconds = Math.max(0, now.at - baseline.at) / 1000;
  const since = `in the ${formatDuration(seconds)} since ${baseline.kind === 'recorded' ? 'the recording ended' : 'the earlier count'}`;
  const keyChange = baseline.keys === undefined ? [] : [`${formatSignedChange(keys - baseline.keys)} keys`];
  const [before, after] = [baseline.databaseBytes, now.databaseBytes];
  const size =
    before === undefined || after === undefined ? [] : [`${formatSignedChange(after - before, formatBytes)} on disk`];
  const [first] = changes;
  const topGrowth =
    first === undefined || first.bytes <= 0
      ? ''
      : `; ${first.resource} grew most: ${first.keys === 0 ? '' : `${formatSignedChange(first.keys)} keys, `}${formatSignedChange(first.bytes, formatBytes)}${formatGrowthRate(first, seconds)}`;
  return `${[...keyChange, ...size].join(' and ') || 'the key count was unknown'} ${since}${topGrowth}`;
}

function formatGrowthRate({ keys, bytes }: GroupChange, seconds: number): string {
  if (seconds < 1) return '';
  const [unitSeconds, suffix] = seconds < 3600 ? [60, 'per minute'] : [3600, 'per hour'];
  const scale = (value: number) => (value / seconds) * unitSeconds;
  return ` (${keys > 0 ? `${formatCount(scale(keys))} keys, ` : ''}${formatBytes(scale(bytes))} ${suffix})`;
}
