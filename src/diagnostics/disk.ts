import { realpathSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { openHost } from '../collector/discovery/host-files.ts';
import { type BlockDevice, deviceOf, layersOf, mountsOf } from '../collector/host/block-device.ts';
import {
  activityOf,
  type DiskActivity,
  readDisks,
  readPressure,
  type Waited,
  waitedBetween,
} from '../collector/host/disk-statistics.ts';
import { formatRatio, formatSeconds, formatValue, plural } from '../model/basics/format.ts';
import { withLevel } from '../model/metrics/read-metric.ts';
import { boundsOf } from '../model/metrics/thresholds.ts';
import type { ClusterView } from '../model/view/view.ts';
import { type Mount, mountAt } from '../system/mount-table.ts';
import { type Conclusion, type Diagnostic, type HostPlace, notKnown, progress } from './diagnostic.ts';
import { apartNote, noDataDirectory, whyNotSeen } from './host/data-directory.ts';
import { type DiskWriter, watchDiskWriters } from './host/disk-writers.ts';
import { hostWithProcesses } from './host/processes.ts';
import { nowLine } from './now-line.ts';

const watchedSeconds = 5;

/** How busy the disk under etcd's data is, and who writes to it. */
export const disk: Diagnostic = {
  id: 'disk',
  title: 'Disk activity and competing writers',
  effect: 'read',
  needs: 'host',
  help: `Watches the WAL disk on this host, and the processes that write to it, for ${watchedSeconds} seconds. Writes nothing and sends no request to etcd.`,
  async *run({ place, view, signal }) {
    const host = hostWithProcesses(place.root);
    const found = findDevice(place);
    if ('why' in found) return notKnown(found.why);
    const { device, dataDir, mounts } = found;
    const local = openHost();
    // In a container the files of others are named as the host has them.
    const ofHost = mountsOf(host, 1);
    const writers = watchDiskWriters(host, ofHost.length > 0 ? ofHost : mounts, device, signal);
    const start = { at: performance.now(), disks: readDisks(local), pressure: readPressure(local) };
    await writers.read();
    for (let done = 0; done < watchedSeconds; done += 1) {
      yield progress(done, watchedSeconds, `watching ${device.label}, second ${done + 1}`);
      await pause(1000, undefined, { signal }).catch(() => {});
      if (signal.aborted) return undefined;
      await writers.read();
    }
    const seconds = (performance.now() - start.at) / 1000;
    const [disks, pressure] = [readDisks(local), readPressure(local)];
    const activity = (one: BlockDevice) =>
      layersOf(one).flatMap(({ name, label }) => {
        const [before, after] = [start.disks.get(name), disks.get(name)];
        return before && after ? [{ label, ...activityOf(before, after, seconds) }] : [];
      });
    const layers = activity(device);
    const waited = pressure && start.pressure && waitedBetween(start.pressure, pressure, seconds);
    const seen = { writers: writers.writers(), unread: writers.unread(), waited };
    const note = apartNote(place);
    const ofData = findDevice({ dataDir: place.dataDir });
    const apart = note === undefined ? undefined : { note, layers: 'device' in ofData ? activity(ofData.device) : [] };
    return signal.aborted ? undefined : concludeDisk({ device, dataDir, apart, seconds, layers, ...seen, view });
  },
};

type Found =
  | { readonly dataDir: string; readonly device: BlockDevice; readonly mounts: readonly Mount[] }
  | { readonly why: string };

/** The device on which etcd waits: that of its log. */
function findDevice({ dataDir: data, walDir, why }: Omit<HostPlace, 'root' | 'clientPorts'>): Found {
  const dataDir = walDir ?? data;
  if (dataDir === undefined) return { why: why ?? noDataDirectory };
  const local = openHost();
  const mounts = mountsOf(local, 'self');
  let mount: Mount | undefined;
  try {
    mount = mountAt(mounts, realpathSync(dataDir));
  } catch (error) {
    return { why: whyNotSeen(dataDir, error) };
  }
  const device = mount && deviceOf(local, mounts, mount);
  if (device) return { dataDir, device, mounts };
  return { why: `${dataDir} is not on a local disk, but on ${mount?.type ?? 'an unknown file system'}` };
}

/** What was seen of the disk of etcd. */
export type DiskEvidence = {
  /** The directory of the log, where that is another one than that of the data. */
  readonly dataDir: string;
  /** That the data are on another disk, where they are, and what that one did. */
  readonly apart?: { readonly note: string; readonly layers: DiskEvidence['layers'] } | undefined;
  readonly device: BlockDevice;
  /** How long it was watched. */
  readonly seconds: number;
  /** The device, then what it lies on. */
  readonly layers: readonly (DiskActivity & { readonly label: string })[];
  /** Most written first. */
  readonly writers: readonly DiskWriter[];
  /** How many processes we may not look at. */
  readonly unread: number;
  /** The part of the time in which some process, and in which all, waited for a disk. */
  readonly waited?: Waited | undefined;
  readonly view: ClusterView | undefined;
};

/** Who writes less does not keep a disk busy. */
const muchPerSecond = 1024 * 1024;

/** The verdict: whether the disk makes writes durable as fast as etcd needs it, and whom else it serves. */
export function concludeDisk(evidence: DiskEvidence): Conclusion {
  const { dataDir, apart, device, seconds, layers, writers, unread, waited, view } = evidence;
  const took = syncSeconds(layers);
  const levels = boundsOf(view ?? {}, 'walFsyncP99');
  const level = took === undefined ? 'unknown' : withLevel({ value: took }, levels).level;
  const isSlow = level === 'warning' || level === 'critical';
  const other = writers.find(
    ({ isEtcd, onSameDisk, bytes }) => !isEtcd && onSameDisk !== false && bytes / seconds >= muchPerSecond,
  );
  const perSecond = (bytes: number) => formatValue(bytes / seconds, 'bytesPerSecond');
  const who = other && `${other.name} (pid ${other.pid}) writes ${perSecond(other.bytes)}`;
  const wanted = levels?.warning === undefined ? '' : ` (etcd needs less than ${formatSeconds(levels.warning)})`;
  return {
    verdict: level,
    summary:
      took === undefined
        ? `nothing was written to ${device.label} in ${Math.round(seconds)} s`
        : `a write to ${device.label} takes ${formatSeconds(took)}${isSlow ? wanted : ''}; ${who ?? 'no other process writes much to it'}`,
    table: {
      columns: ['PROCESS', 'PID', 'WRITES', 'SAME DISK', 'FILE'],
      rows: writers.map(({ name, pid, bytes, isEtcd, onSameDisk, file }) => [
        isEtcd && name !== 'etcd' ? `${name} (etcd)` : name,
        String(pid),
        perSecond(bytes),
        onSameDisk === undefined ? '?' : onSameDisk ? 'yes' : 'no',
        file ?? '',
      ]),
    },
    notes: [
      apart === undefined
        ? `etcd's data is in ${dataDir}, on ${device.label}.`
        : `etcd's WAL is in ${dataDir}, on ${device.label}.`,
      ...layers.map(layerText),
      apart?.note,
      ...(apart?.layers ?? []).map(layerText),
      waited &&
        `I/O pressure: some processes were stalled ${formatRatio(waited.some)} of the time, all of them ${formatRatio(waited.full)}.`,
      isSlow && adviceFor(other),
      unread > 0 &&
        `The I/O of ${plural(unread, '# process', '# processes')} could not be read. Run as root to see most of it.`,
      nowLine(view),
    ],
    data: {
      dataDir,
      device: device.name,
      seconds,
      syncSeconds: took ?? null,
      layers,
      writers,
      unread,
      waited: waited ?? null,
    },
  };
}

/** What a write and making it durable take together: etcd waits for both. Flushes are counted for whole disks only. */
function syncSeconds(layers: DiskEvidence['layers']): number | undefined {
  const write = layers[0]?.writeSeconds;
  const flush = Math.max(0, ...layers.map(({ flushSeconds = 0 }) => flushSeconds));
  return write === undefined ? undefined : write + flush;
}

function layerText({
  label,
  writesPerSecond,
  bytesPerSecond,
  writeSeconds,
  flushSeconds,
  queue,
  busy,
}: DiskEvidence['layers'][number]): string {
  const times = [
    ...(writeSeconds === undefined ? [] : [`${formatSeconds(writeSeconds)} per write`]),
    ...(flushSeconds === undefined ? [] : [`${formatSeconds(flushSeconds)} per flush`]),
  ];
  const rates = [
    formatValue(writesPerSecond, 'perSecond').replace('/s', ' writes/s'),
    formatValue(bytesPerSecond, 'bytesPerSecond'),
  ];
  return `${label}: ${[...rates, ...times, `queue ${queue.toFixed(1)}`, `busy ${formatRatio(busy)}`].join(', ')}`;
}

const adviceFor = (other: DiskWriter | undefined): string =>
  other === undefined
    ? 'No other process writes much, so the disk itself is slow or is a shared virtual disk. Give etcd a local SSD.'
    : `Move the writes of ${other.name} to another disk, or limit them. A dedicated disk for etcd is best.`;
