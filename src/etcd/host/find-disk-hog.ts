import { setTimeout as sleep } from 'node:timers/promises';
import type { DiskHog } from '../../model/sample/auto-diagnostics.ts';
import { sumBy } from '../../util/math.ts';
import type { EtcdLocation } from '../discovery/etcd-location.ts';
import { openHost } from '../discovery/host-files.ts';
import { canSeeProcesses } from '../discovery/visibility.ts';
import { listDeviceLayers } from './block-device.ts';
import { readDiskCounters } from './disk-stats.ts';
import type { DiskWriter } from './disk-writers.ts';
import { findWalDevice, watchWalDiskWriters } from './wal-device.ts';

/** Short enough for the two seconds that `check` waits. */
const watchMs = 1000;
/** Logs and other routine writers stay below this. */
const minBytesPerSecond = 5 * 1024 * 1024;
/** The disk must receive this share of a process's writes. The rest can still be in the page cache. */
const minShareOnDisk = 0.25;

type ProcessRate = Omit<DiskHog, 'memberId'>;

export async function findDiskHog(location: EtcdLocation, signal: AbortSignal): Promise<ProcessRate | undefined> {
  if (!canSeeProcesses(location.visibility)) return undefined;
  const lookup = await findWalDevice(location);
  if ('problem' in lookup) return undefined;
  const writers = watchWalDiskWriters(location, lookup, signal);
  const [startMs, before] = [performance.now(), readDiskCounters(openHost())];
  await writers.read();
  await sleep(watchMs, undefined, { signal });
  // Both scans take about as long, so each process is measured from the start of one to the start of the other.
  const [seconds, after] = [(performance.now() - startMs) / 1000, readDiskCounters(openHost())];
  await writers.read();
  const layerBytes = listDeviceLayers(lookup.device).map(
    ({ name }) => (after.get(name)?.bytes ?? 0) - (before.get(name)?.bytes ?? 0),
  );
  return pickDiskHog(writers.writers(), Math.max(...layerBytes), seconds);
}

/**
 * `writers` are sorted by bytes, descending. The kernel counts a process's writes to all disks together, and its open
 * file on this disk could be just a log, so `diskBytes` must confirm them.
 */
export function pickDiskHog(
  writers: readonly DiskWriter[],
  diskBytes: number,
  seconds: number,
): ProcessRate | undefined {
  const etcdBytes = sumBy(writers, ({ isEtcd, bytes }) => (isEtcd ? bytes : 0));
  const minBytes = Math.max(minBytesPerSecond * seconds, etcdBytes);
  const hog = writers.find(
    ({ isEtcd, onSameDisk, bytes }) =>
      !isEtcd && onSameDisk && bytes >= minBytes && diskBytes - etcdBytes >= minShareOnDisk * bytes,
  );
  return hog && { pid: hog.pid, name: hog.name, bytesPerSecond: Math.round(hog.bytes / seconds) };
}
