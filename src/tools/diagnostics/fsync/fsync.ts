import { describeSeparateWal } from '../../../etcd/host/data-directory.ts';
import { toDataLocation } from '../../../etcd/wal/local-connection.ts';
import { findWalOwner } from '../../../etcd/wal/wal-files.ts';
import { withLevel } from '../../../model/metrics/read-metric.ts';
import { getMetricLevels } from '../../../model/metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../../../model/view/view.ts';
import { awaitWithProgress, createProgress } from '../../../system/progress.ts';
import { formatBytes, formatSeconds, orDash } from '../../../util/format.ts';
import { pickQuantile } from '../../../util/math.ts';
import { type Conclusion, concludeUnknown, type Diagnostic } from '../diagnostic.ts';
import { findProbeTarget, maxProbeRate, maxProbeWrites, probeDisk, probeSeconds, probeWriteBytes } from './probe.ts';

const maxSize = formatBytes(maxProbeWrites * probeWriteBytes);

type FsyncData = {
  readonly directory: string;
  readonly writes: number;
  readonly p50Seconds: number | null;
  readonly p99Seconds: number | null;
  readonly p999Seconds: number | null;
  readonly etcdP99Seconds: number | null;
};

export const fsyncDiagnostic: Diagnostic<FsyncData> = {
  id: 'fsync',
  title: 'Disk fsync benchmark',
  summary: 'benchmark the fsync latency of the WAL disk (writes a file)',
  effect: 'write',
  needs: 'host',
  usesRates: true,
  help: `Writes up to ${maxSize} to a file on the WAL disk of this host for ${probeSeconds} s, the way etcd writes its WAL, and removes the file. Asks first, because it competes with etcd for the disk.`,
  flags: ['--window', '--yes'],
  examples: [['Test the disk of the member on this host', 'sudo etcdoc diagnose fsync']],
  async getPrompt({ location }) {
    const target = await findProbeTarget(location);
    if ('problem' in target) return undefined;
    return `Writes ${probeWriteBytes} bytes up to ${maxProbeRate} times per second for ${probeSeconds} s to a file in ${target.directory} (${maxSize} at most), with an fdatasync after each write, and removes the file. It competes with etcd for the disk, so a slow disk slows etcd down meanwhile.`;
  },
  async *run({ confirmed, location, view, signal }) {
    const target = await findProbeTarget(location);
    if ('problem' in target) return concludeUnknown(target.problem);
    if (!confirmed) return concludeUnknown('not confirmed');
    const { directory } = target;
    const stop = new AbortController();
    let count = 0;
    const probing = probeDisk(directory, AbortSignal.any([signal, stop.signal]), (written) => {
      count = written;
    });
    try {
      yield* awaitWithProgress(probing, (second) =>
        createProgress(Math.min(second, probeSeconds), probeSeconds, `${count} writes to ${directory}`),
      );
    } finally {
      stop.abort();
      await probing.catch(() => {});
    }
    const latencies = await probing;
    if (signal.aborted) return undefined;
    const owner = await findWalOwner(toDataLocation(location));
    const member = view?.members.find(({ id }) => id === owner?.memberId);
    return concludeFsync(latencies, { directory, view, member, note: await describeSeparateWal(location) });
  },
};

type ProbeContext = {
  readonly directory: string;
  readonly view: ClusterView | undefined;
  readonly member: MemberView | undefined;
  readonly note?: string | undefined;
};

/** Applies the threshold for etcd's WAL fsyncs to `latencies`, which must be sorted. */
export function concludeFsync(
  latencies: Float64Array,
  { directory, view, member, note }: ProbeContext,
): Conclusion<FsyncData> {
  const [p50, p99, p999] = [0.5, 0.99, 0.999].map((fraction) => pickQuantile(latencies, fraction));
  const thresholds = getMetricLevels(view ?? {}, 'walFsyncP99');
  const { level } = withLevel({ value: p99 }, thresholds);
  const etcdP99 = member?.readings.walFsyncP99.value;
  const format = (seconds: number | undefined) => orDash(seconds, formatSeconds);
  const threshold = formatSeconds(thresholds?.warning ?? 0);
  return {
    level,
    headline: `fdatasync under ${directory} takes ${format(p99)} (p99); etcd needs less than ${threshold}`,
    table: {
      columns: ['SOURCE', 'P50', 'P99', 'P99.9', 'WRITES'],
      rows: [
        ['this probe', format(p50), format(p99), format(p999), String(latencies.length)],
        ...(member === undefined ? [] : [[`etcd (${member.label})`, '-', format(etcdP99), '-', '-']]),
      ],
    },
    steps: [
      note,
      member === undefined
        ? "etcd's own latency is unknown: its member is unreachable, or its WAL cannot be read."
        : describeWindow(member.label, etcdP99, view?.windowSeconds),
      level !== 'ok' && 'etcdoc diagnose disk shows other writers to this disk.',
    ],
    data: {
      directory,
      writes: latencies.length,
      p50Seconds: p50 ?? null,
      p99Seconds: p99 ?? null,
      p999Seconds: p999 ?? null,
      etcdP99Seconds: etcdP99 ?? null,
    },
  };
}

function describeWindow(label: string, p99: number | undefined, seconds: number | undefined): string {
  if (p99 !== undefined) return `The p99 of ${label} covers the ${seconds} s before the probe.`;
  return `${label} wrote nothing in the previous ${seconds} s. Use a longer --window to see its own p99.`;
}
