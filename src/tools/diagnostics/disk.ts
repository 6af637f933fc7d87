import { setTimeout as sleep } from 'node:timers/promises';
import { openHost } from '../../etcd/discovery/host-files.ts';
import { canSeePath, canSeeProcesses, explainInvisible } from '../../etcd/discovery/visibility.ts';
import { type BlockDevice, listDeviceLayers } from '../../etcd/host/block-device.ts';
import { describeSeparateWal } from '../../etcd/host/data-directory.ts';
import {
  computeDiskActivity,
  computeIoPressure,
  type DiskActivity,
  type IoPressure,
  readDiskCounters,
  readIoPressure,
} from '../../etcd/host/disk-stats.ts';
import type { DiskWriter } from '../../etcd/host/disk-writers.ts';
import { findWalDevice, watchWalDiskWriters } from '../../etcd/host/wal-device.ts';
import { toDataLocation } from '../../etcd/wal/local-connection.ts';
import { findWalOwner } from '../../etcd/wal/wal-files.ts';
import type { ReportTable } from '../../model/core/report.ts';
import { isBreached, type Level, levelRank } from '../../model/core/severity.ts';
import { isPresent } from '../../model/core/step.ts';
import { withLevel } from '../../model/metrics/read-metric.ts';
import { getMetricLevels } from '../../model/metrics/thresholds.ts';
import { getDiagnosis } from '../../model/summary/diagnosis.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { createProgress } from '../../system/progress.ts';
import { formatCount, formatRatio, formatSeconds, formatValue, plural } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { describeClusterNow } from './cluster-notes.ts';
import { type Conclusion, concludeUnknown, type Diagnostic } from './diagnostic.ts';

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
  /** The member that owns the WAL. */
  readonly memberId?: string | undefined;
};

const watchSeconds = 5;
/** A lower rate cannot keep a disk busy. */
const busyBytesPerSecond = 1024 * 1024;

type DiskData = {
  readonly dataDir: string;
  readonly device: string;
  readonly seconds: number;
  readonly syncSeconds: number | null;
  readonly layers: DiskEvidence['layers'];
  readonly writers: readonly DiskWriter[];
  /** The number of processes whose I/O counters could not be read. */
  readonly unread: number;
  readonly waited: IoPressure | null;
};

export const diskDiagnostic: Diagnostic<DiskData> = {
  id: 'disk',
  title: 'Disk activity and competing writers',
  summary: 'find the processes that compete with etcd for its disk',
  effect: 'read',
  needs: 'host',
  usesRates: true,
  help: `Watches the WAL disk on this host, and the processes that write to it, for ${watchSeconds} seconds. Writes nothing and sends no request to etcd.`,
  examples: [['Watch the disk of the member on this host', 'sudo etcdoc diagnose disk']],
  async *run({ location, view, signal }) {
    const lookup = await findWalDevice(location);
    if ('problem' in lookup) return concludeUnknown(lookup.problem);
    const { device, dataDir } = lookup;
    const local = openHost();
    const writers = watchWalDiskWriters(location, lookup, signal);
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
    const note = canSeePath(visibility, location.dataDir ?? dataDir) ? await describeSeparateWal(location) : undefined;
    const dataLookup = await findWalDevice({ dataDir: location.dataDir });
    const dataLayers = 'device' in dataLookup ? measureActivity(dataLookup.device) : [];
    const dataDisk = note === undefined ? undefined : { note, layers: dataLayers };
    const memberId = (await findWalOwner(toDataLocation(location)))?.memberId;
    return signal.aborted
      ? undefined
      : concludeDisk({ device, dataDir, dataDisk, seconds, layers, ...observed, ioPressure, view, memberId });
  },
};

export function concludeDisk(evidence: DiskEvidence): Conclusion<DiskData> {
  const { dataDir, dataDisk, device, seconds, layers, writers, deniedProcesses, hiddenProcesses, ioPressure, view } =
    evidence;
  const latency = computeSyncSeconds(layers);
  const thresholds = getMetricLevels(view ?? {}, 'walFsyncP99');
  const deviceLevel = latency === undefined ? 'unknown' : withLevel({ value: latency }, thresholds).level;
  const fsync = findSlowFsync(evidence, deviceLevel, latency);
  const level = fsync?.level ?? deviceLevel;
  const isSlow = isBreached(level);
  const competitor = findCompetitor(evidence);
  const formatRate = (bytes: number) => formatValue(bytes / seconds, 'bytesPerSecond');
  const isIncomplete = hasUnreadProcesses(evidence);
  const noCompetitor = isIncomplete ? 'other writers are unknown' : 'no other process writes much to it';
  const competitorText =
    competitor && `${competitor.name} (pid ${competitor.pid}) writes ${formatRate(competitor.bytes)}`;
  const requirement =
    thresholds?.warning === undefined ? '' : ` (etcd needs less than ${formatSeconds(thresholds.warning)})`;
  const measured = fsync?.text ?? describeWrite(device, latency);
  return {
    level,
    isIncomplete,
    headline:
      measured === undefined
        ? `nothing was written to ${device.label} in ${Math.round(seconds)} s`
        : `${measured}${isSlow ? requirement : ''}; ${competitorText ?? noCompetitor}`,
    table: toWriterTable(writers, formatRate),
    steps: [
      `etcd's ${dataDisk === undefined ? 'data' : 'WAL'} is in ${dataDir}, on ${device.label}.`,
      ...layers.map(describeLayer),
      fsync && fasterDeviceNote,
      dataDisk?.note,
      ...(dataDisk?.layers ?? []).map(describeLayer),
      ioPressure &&
        `I/O pressure: some processes were stalled ${formatRatio(ioPressure.some)} of the time, all of them ${formatRatio(ioPressure.full)}.`,
      hiddenProcesses ? `${capitalize(hiddenProcesses)}.` : isSlow && adviseOnSlowDisk(competitor, deviceLevel),
      deniedProcesses > 0 &&
        `The I/O of ${plural(deniedProcesses, '# process', '# processes')} could not be read. Run as root to see most of it.`,
      describeClusterUnlessOutdated(view, isSlow),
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

const findCompetitor = ({ writers, seconds }: DiskEvidence): DiskWriter | undefined =>
  writers.find(
    ({ isEtcd, onSameDisk, bytes }) => !isEtcd && onSameDisk !== false && bytes / seconds >= busyBytesPerSecond,
  );

const hasUnreadProcesses = ({ hiddenProcesses, deniedProcesses }: DiskEvidence): boolean =>
  hiddenProcesses !== undefined || deniedProcesses > 0;

const describeWrite = ({ label }: BlockDevice, seconds: number | undefined): string | undefined =>
  seconds === undefined ? undefined : `a write to ${label} takes ${formatSeconds(seconds)}`;

const toWriterTable = (writers: readonly DiskWriter[], formatRate: (bytes: number) => string): ReportTable => ({
  columns: ['PROCESS', 'PID', 'WRITES', 'SAME DISK', 'FILE'],
  rows: writers.map(({ name, pid, bytes, isEtcd, onSameDisk, file }) => [
    isEtcd && name !== 'etcd' ? `${name} (etcd)` : name,
    String(pid),
    formatRate(bytes),
    formatAnswer(onSameDisk),
    file ?? '',
  ]),
});

const fasterDeviceNote =
  'The device is faster than etcd measures. Its times leave out waits for the file system journal, a cgroup I/O limit and the CPU.';

/** The view predates the watch, so a healthy one can have missed the slow disk. */
const describeClusterUnlessOutdated = (view: ClusterView | undefined, isSlow: boolean): string | undefined =>
  isSlow && view && getDiagnosis(view).badge.level === 'ok' ? undefined : describeClusterNow(view);

/** etcd's own measurement, if it has a worse level than that of the device, or is ten times as long. */
function findSlowFsync({ view, memberId }: DiskEvidence, deviceLevel: Level, deviceSeconds = 0) {
  const reading = view?.members.find(({ id }) => id === memberId)?.readings.walFsyncP99;
  // This run can be too short to tell a fault from a burst, but the disk is not OK while enough fsyncs are slow.
  if (reading?.value === undefined || reading.level === 'ok' || reading.slow) return undefined;
  // With fewer than five fsyncs, the p99 is just the slowest of them.
  const level: Level = reading.level === 'critical' && (reading.observations ?? 0) >= 5 ? 'critical' : 'warning';
  const text = `etcd's fsync p99 is ${formatSeconds(reading.value)}`;
  if (levelRank[level] > levelRank[deviceLevel]) return { level, text };
  return reading.value > 10 * deviceSeconds ? { level: deviceLevel, text } : undefined;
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

function adviseOnSlowDisk(competitor: DiskWriter | undefined, deviceLevel: Level): string {
  if (competitor !== undefined)
    return `Move the writes of ${competitor.name} to another disk, or limit them. A dedicated disk for etcd is best.`;
  return isBreached(deviceLevel)
    ? 'No other process writes much, so the disk itself is slow or is a shared virtual disk. Give etcd a local SSD.'
    : "No other process writes much. Check the I/O and CPU limits of etcd's cgroup, and the load of the host.";
}

function formatAnswer(answer: boolean | undefined): string {
  if (answer === undefined) return '?';
  return answer ? 'yes' : 'no';
}
