import { formatBytes, formatCount, formatDuration, formatInteger } from '../../../util/format.ts';
import { clamp } from '../../../util/math.ts';
import type { ComparedGroup, KeyspaceBaseline } from './baseline.ts';

type CountedGroup = ComparedGroup & { readonly resource: string };

export type GroupChange = {
  readonly resource: string;
  readonly keys: number;
  readonly bytes: number;
  /** Whether both runs read every object. Otherwise `bytes` is an estimate. */
  readonly isExact: boolean;
};

const absent: ComparedGroup = { count: 0, size: { bytes: 0, minBytes: 0, maxBytes: 0 } };
const unbounded = { minBytes: 0, maxBytes: Number.POSITIVE_INFINITY };

/** Includes resources that have disappeared. Sorted by growth, descending. */
export function diffKeyGroups(groups: readonly CountedGroup[], baseline?: KeyspaceBaseline): readonly GroupChange[] {
  if (baseline?.kind !== 'counted') return [];
  const removed = [...baseline.resources.keys()].filter((name) => !groups.some(({ resource }) => resource === name));
  const combined: readonly CountedGroup[] = [...groups, ...removed.map((resource) => ({ resource, ...absent }))];
  return combined
    .map((now) => {
      const before = baseline.resources.get(now.resource) ?? absent;
      const [from, to] = [before.size ?? unbounded, now.size ?? unbounded];
      const [min, max] = [to.minBytes - from.maxBytes, to.maxBytes - from.minBytes];
      const bytes = clamp(estimateGrowth(before, now), min, max);
      return { resource: now.resource, keys: now.count - before.count, bytes, isExact: min === max };
    })
    .toSorted((a, b) => b.bytes - a.bytes || b.keys - a.keys);
}

/**
 * Compares a sample only with a sample, because against a full read, the objects that it missed would look like growth.
 * Unless the samples differ by more than their noise, the estimate follows the number of keys.
 */
function estimateGrowth(before: ComparedGroup, now: ComparedGroup): number {
  const [from, to] = [before.size?.sample, now.size?.sample];
  if (from && to && Math.abs(to.bytes - from.bytes) > Math.hypot(from.error, to.error)) return to.bytes - from.bytes;
  const sized = [now, before].find(({ count, size }) => count > 0 && size);
  return sized?.size ? ((now.count - before.count) * sized.size.bytes) / sized.count : 0;
}

export const formatSizeChange = ({ bytes, isExact }: GroupChange): string =>
  `${isExact ? '' : '~'}${formatSignedChange(bytes, formatBytes)}`;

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
  const verb = changes.every(({ isExact }) => isExact) ? 'grew' : 'probably grew';
  const topGrowth =
    first === undefined || first.bytes <= 0
      ? ''
      : `; ${first.resource} ${verb} most: ${first.keys === 0 ? '' : `${formatSignedChange(first.keys)} keys, `}${formatSizeChange(first)}${formatGrowthRate(first, seconds)}`;
  return `${[...keyChange, ...size].join(' and ') || 'the key count was unknown'} ${since}${topGrowth}`;
}

function formatGrowthRate({ keys, bytes }: GroupChange, seconds: number): string {
  if (seconds < 1) return '';
  const [unitSeconds, suffix] = seconds < 3600 ? [60, 'per minute'] : [3600, 'per hour'];
  const scale = (value: number) => (value / seconds) * unitSeconds;
  return ` (${keys > 0 ? `${formatCount(scale(keys))} keys, ` : ''}${formatBytes(scale(bytes))} ${suffix})`;
}
