import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openHost } from '../collector/discovery/host-files.ts';
import { canSeePath, canSeeProcesses, explainInvisible } from '../collector/discovery/visibility.ts';
import {
  type BlockDevice,
  findBlockDevice,
  listDeviceLayers,
  readProcessMounts,
} from '../collector/host/block-device.ts';
import {
  computeDiskActivity,
  computeIoPressure,
  type DiskActivity,
  type IoPressure,
  readDiskCounters,
  readIoPressure,
} from '../collector/host/disk-stats.ts';
import { openHostWithProc } from '../collector/host/kernel-files.ts';
import { isPresent } from '../model/core/step.ts';
import { withLevel } from '../model/metrics/read-metric.ts';
import { getMetricLevels } from '../model/metrics/thresholds.ts';
import type { ClusterView } from '../model/view/view.ts';
import { findMountForPath, type MountInfo } from '../system/mount-table.ts';
import { formatCount, formatRatio, formatSeconds, formatValue, plural } from '../util/format.ts';
import { capitalize } from '../util/strings.ts';
import { describeClusterNow } from './cluster-notes.ts';
import {
  type Conclusion,
  concludeUnknown,
  createProgress,
  type Diagnostic,
  type EtcdDirectories,
} from './diagnostic.ts';
import { describeDataDirError, describeSeparateWal, explainNoDataDir } from './host/data-directory.ts';
import { type DiskWriter, watchDiskWriters } from './host/disk-writers.ts';

export type DiskEvidence = {
  /** The WAL directory, if that is separate from the data directory. */
  readonly dataDir: string;
  /** Set if the data is on a different disk than the WAL. */
  readonly dataDisk?: { readonly note: string; readonly layers: DiskEvidence['layers'] } | undefined;
  readonly device: BlockDevice;
  readonly seconds: number;
  /** The device, followed by its underlying devices. */
  readonly layers: readonly (DiskActivity & { readonly label: string })[];
  /** Sorted by bytes written, descending. */
  readonly writers: readonly DiskWriter[];
  /** The number of processes whose I/O counters could not be read. */
  readonly deniedProcesses: number;
  /** Why the host's processes are not visible, if they are not. */
  readonly hiddenProcesses?: string | undefined;
  /** The share of time in which some or all processes were stalled on I/O. */
  readonly ioPressure?: IoPressure | undefined;
  readonly view: ClusterView | undefined;
};

type DeviceLookup =
  | { readonly dataDir: string; readonly device: BlockDevice; readonly mounts: readonly MountInfo[] }
  | { readonly problem: string };

const watchSeconds = 5;
/** A lower rate cannot keep a disk busy. */
const busyBytesPerSecond = 1024 * 1024;

export const diskDiagnostic: Diagnostic = {
  id: 'disk',
  title: 'Disk activity and competing writers',
  effect: 'read',
  needs: 'host',
  help: `Watches the WAL disk on this host, and the processes that write to it, for ${watchSeconds} seconds. Writes nothing and sends no request to etcd.`,
  async *run({ location, view, signal }) {
    const host = openHostWithProc(location.root);
    const lookup = findDevice(location);
    if ('problem' in lookup) return concludeUnknown(lookup.problem);
    const { device, dataDir, mounts } = lookup;
    const local = openHost();
    // Inside a container, the files of other processes must be resolved with the host's mounts.
    const hostMounts = readProcessMounts(host, 1);
    const writers = watchDiskWriters(host, hostMounts.length > 0 ? hostMounts : mounts, device, signal);
    const start = { at: performance.now(), disks: readDiskCounters(local), pressure: readIoPressure(local) };
    await writers.read();
    for (let done = 0; done < watchSeconds; done += 1) {
      yield createProgress(done, watchSeconds, `watching ${device.label}, second ${done + 1}`);
      await sleep(1000, undefined, { signal }).catch(() => {});
      if (signal.aborted) return undefined;
      await writers.read();
    }
    const seconds = (performance.now() - start.at) / 1000;
    const [disks, pressure] = [readDiskCounters(local), readIoPressure(local)];
    const measureActivity = (target: BlockDevice) =>
      listDeviceLayers(target).flatMap(({ name, label }) => {
        const [before, after] = [start.disks.get(name), disks.get(name)];
        return before && after ? [{ label, ...computeDiskActivity(before, after, seconds) }] : [];
      });
    const layers = measureActivity(device);
    const ioPressure = pressure && start.pressure && computeIoPressure(start.pressure, pressure, seconds);
    const { visibility } = location;
    const observed = canSeeProcesses(visibility)
      ? { writers: writers.writers(), deniedProcesses: writers.countDenied() }
      : { writers: [], deniedProcesses: 0, hiddenProcesses: explainInvisible(visibility, "the host's processes") };
    const note = canSeePath(visibility, location.dataDir ?? dataDir) ? describeSeparateWal(location) : undefined;
    const dataLookup = findDevice({ dataDir: location.dataDir });
    const dataLayers = 'device' in dataLookup ? measureActivity(dataLookup.device) : [];
    const dataDisk = note === undefined ? undefined : { note, layers: dataLayers };
    return signal.aborted
      ? undefined
      : concludeDisk({ device, dataDir, dataDisk, seconds, layers, ...observed, ioPressure, view });
  },
};

/** Finds the device of the WAL, because that is the one etcd waits for. */
function findDevice(location: EtcdDirectories): DeviceLookup {
  const dataDir = location.walDir ?? findVisibleDirectory(location);
  if (dataDir === undefined) return { problem: explainNoDataDir(location) };
  const local = openHost();
  const mounts = readProcessMounts(local, 'self');
  let mount: MountInfo | undefined;
  try {
    mount = findMountForPath(mounts, realpathSync(dataDir));
  } catch (error) {
    return { problem: describeDataDirError(dataDir, error) };
  }
  const device = mount && findBlockDevice(local, mounts, mount);
  if (device) return { dataDir, device, mounts };
  return { problem: `${dataDir} is not on a local disk, but on ${mount?.type ?? 'an unknown file system'}` };
}

/** A pod can have only the WAL mounted. */
const findVisibleDirectory = ({ dataDir, visibility }: EtcdDirectories): string | undefined =>
  dataDir === undefined || canSeePath(visibility, dataDir) ? dataDir : join(dataDir, 'member', 'wal');

export function concludeDisk(evidence: DiskEvidence): Conclusion {
  const { dataDir, dataDisk, device, seconds, layers, writers, deniedProcesses, hiddenProcesses, ioPressure, view } =
    evidence;
  const latency = computeSyncSeconds(layers);
  const thresholds = getMetricLevels(view ?? {}, 'walFsyncP99');
  const level = latency === undefined ? 'unknown' : withLevel({ value: latency }, thresholds).level;
  const isSlow = level === 'warning' || level === 'critical';
  const competitor = writers.find(
    ({ isEtcd, onSameDisk, bytes }) => !isEtcd && onSameDisk !== false && bytes / seconds >= busyBytesPerSecond,
  );
  const formatRate = (bytes: number) => formatValue(bytes / seconds, 'bytesPerSecond');
  const noCompetitor = hiddenProcesses ? 'other writers are unknown' : 'no other process writes much to it';
  const competitorText =
    competitor && `${competitor.name} (pid ${competitor.pid}) writes ${formatRate(competitor.bytes)}`;
  const requirement =
    thresholds?.warning === undefined ? '' : ` (etcd needs less than ${formatSeconds(thresholds.warning)})`;
  return {
    verdict: level,
    summary:
      latency === undefined
        ? `nothing was written to ${device.label} in ${Math.round(seconds)} s`
        : `a write to ${device.label} takes ${formatSeconds(latency)}${isSlow ? requirement : ''}; ${competitorText ?? noCompetitor}`,
    table: {
      columns: ['PROCESS', 'PID', 'WRITES', 'SAME DISK', 'FILE'],
      rows: writers.map(({ name, pid, bytes, isEtcd, onSameDisk, file }) => [
        isEtcd && name !== 'etcd' ? `${name} (etcd)` : name,
        String(pid),
        formatRate(bytes),
        onSameDisk === undefined ? '?' : onSameDisk ? 'yes' : 'no',
        file ?? '',
      ]),
    },
    notes: [
      `etcd's ${dataDisk === undefined ? 'data' : 'WAL'} is in ${dataDir}, on ${device.label}.`,
      ...layers.map(describeLayer),
      dataDisk?.note,
      ...(dataDisk?.layers ?? []).map(describeLayer),
      ioPressure &&
        `I/O pressure: some processes were stalled ${formatRatio(ioPressure.some)} of the time, all of them ${formatRatio(ioPressure.full)}.`,
      hiddenProcesses ? `${capitalize(hiddenProcesses)}.` : isSlow && adviseOnSlowDisk(competitor),
      deniedProcesses > 0 &&
        `The I/O of ${plural(deniedProcesses, '# process', '# processes')} could not be read. Run as root to see most of it.`,
      describeClusterNow(view),
    ],
    data: {
      dataDir,
      device: device.name,
      seconds,
      syncSeconds: latency ?? null,
      layers,
      writers,
      unread: deniedProcesses,
      waited: ioPressure ?? null,
    },
  };
}

/** etcd waits for both the write and the flush. The kernel counts flushes only for whole disks. */
function computeSyncSeconds(layers: DiskEvidence['layers']): number | undefined {
  const write = layers[0]?.writeSeconds;
  const flush = Math.max(0, ...layers.map(({ flushSeconds = 0 }) => flushSeconds));
  return write === undefined ? undefined : write + flush;
}

function describeLayer(layer: DiskEvidence['layers'][number]): string {
  const { label, writesPerSecond, bytesPerSecond, writeSeconds, flushSeconds, queue, busy } = layer;
  const stats = [
    `${formatCount(writesPerSecond)} writes/s`,
    formatValue(bytesPerSecond, 'bytesPerSecond'),
    writeSeconds !== undefined && `${formatSeconds(writeSeconds)} per write`,
    flushSeconds !== undefined && `${formatSeconds(flushSeconds)} per flush`,
  ];
  return `${label}: ${stats.filter(isPresent).join(', ')}, queue ${queue.toFixed(1)}, busy ${formatRatio(busy)}`;
}

const adviseOnSlowDisk = (competitor: DiskWriter | undefined): string =>
  competitor === undefined
    ? 'No other process writes much, so the disk itself is slow or is a shared virtual disk. Give etcd a local SSD.'
    : `Move the writes of ${competitor.name} to another disk, or limit them. A dedicated disk for etcd is best.`;
