import { formatBytes, formatInteger } from '../../model/basics/format.ts';

/** What a lease takes of the database, with the room that stays free in its page. */
const leaseBytes = 80;
/** Leases that take less of the rest are not worth a word. */
const leastShare = 0.1;

/** What takes the room that is in use and not in the objects. `leases` is undefined where nobody has counted them. */
export function restText(inUseBytes: number, objectBytes: number, leases: number | undefined): string {
  const inUse = `${formatBytes(inUseBytes)} of the database are in use`;
  const older = 'older revisions that are not compacted yet';
  const rest = inUseBytes - objectBytes;
  const ofLeases = Math.min(rest, (leases ?? 0) * leaseBytes);
  if (leases === undefined || ofLeases < leastShare * rest)
    return `${inUse}. The rest is probably ${older}, or leases.`;
  const counted = `at least ${formatInteger(leases)} leases use about ${formatBytes(ofLeases)} of it, which compaction does not free`;
  return `${inUse}: ${counted}.${ofLeases < rest / 2 ? ` The rest is probably ${older}.` : ''}`;
}
