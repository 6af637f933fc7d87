import { formatBytes, formatDuration } from '../basics/format.ts';
import type { ClusterView } from '../view/view.ts';

/** So much the pages in use can change by single writes, above all after a defragmentation. */
const leastBytes = 512 * 1024;

/** How fast the data has grown between two looks, and when it fills the quota at that pace. */
export function growthText(first: ClusterView, last: ClusterView): string {
  if (first.revision !== undefined && first.revision === last.revision) return 'the data is not growing';
  const seconds = (last.at - first.at) / 1000;
  const before = new Map(first.members.map(({ id, readings }) => [id, readings.dbInUseBytes.value]));
  const grown = last.members.flatMap(({ id, readings: { dbInUseBytes, quotaBytes } }) => {
    const from = before.get(id);
    if (from === undefined || dbInUseBytes.value === undefined) return [];
    return [{ bytes: dbInUseBytes.value - from, left: (quotaBytes.value ?? Number.NaN) - dbInUseBytes.value }];
  });
  const most = grown.toSorted((a, b) => b.bytes - a.bytes)[0];
  if (most === undefined || seconds <= 0) return 'the growth rate is unknown, because no member reports its size';
  if (most.bytes < leastBytes) return `the data grows by less than ${formatBytes((leastBytes / seconds) * 60)}/min`;
  const pace = most.bytes / seconds;
  const full = Number.isNaN(most.left)
    ? ''
    : `: without compaction it will be full again in ${formatDuration(most.left / pace)}`;
  return `the data grows by ${formatBytes(pace * 60)}/min${full}`;
}
