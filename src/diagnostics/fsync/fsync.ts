import { placeIn } from '../../collector/write-log/connection-here.ts';
import { logOwnerIn } from '../../collector/write-log/log-owner.ts';
import { formatBytes, formatSeconds } from '../../model/basics/format.ts';
import { withLevel } from '../../model/metrics/read-metric.ts';
import { boundsOf } from '../../model/metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { type Conclusion, type Diagnostic, notKnown, progress, whileRunning } from '../diagnostic.ts';
import { apartNote } from '../host/data-directory.ts';
import { quantile } from '../quantile.ts';
import { findPlace, mostPerSecond, mostWrites, probeDisk, probeSeconds, writeBytes } from './probe.ts';

const maxSize = formatBytes(mostWrites * writeBytes);

export const fsync: Diagnostic = {
  id: 'fsync',
  title: 'Disk fsync benchmark',
  effect: 'write',
  needs: 'host',
  help: `Writes up to ${maxSize} to a file on the WAL disk of this host for ${probeSeconds} s, the way etcd writes its WAL, and removes the file. Asks first, because it competes with etcd for the disk.`,
  asks({ place }) {
    const target = findPlace(place);
    if ('why' in target) return undefined;
    return `Writes ${writeBytes} bytes up to ${mostPerSecond} times per second for ${probeSeconds} s to a file in ${target.directory} (${maxSize} at most), with an fdatasync after each write, and removes the file. It competes with etcd for the disk, so a slow disk slows etcd down meanwhile.`;
  },
  async *run({ agreed, place, view, signal }) {
    const target = findPlace(place);
    if ('why' in target) return notKnown(target.why);
    if (!agreed) return notKnown('not confirmed');
    const { directory } = target;
    const stop = new AbortController();
    let count = 0;
    const probing = probeDisk(directory, AbortSignal.any([signal, stop.signal]), (written) => {
      count = written;
    });
    try {
      yield* whileRunning(probing, (second) =>
        progress(Math.min(second, probeSeconds), probeSeconds, `${count} writes to ${directory}`),
      );
    } finally {
      stop.abort();
      await probing.catch(() => {});
    }
    const latencies = await probing;
    if (signal.aborted) return undefined;
    const owner = await logOwnerIn(placeIn(place));
    const member = view?.members.find(({ id }) => id === owner?.memberId);
    return concludeFsync(latencies, { directory, view, member, note: apartNote(place) });
  },
};

type ProbeContext = {
  readonly directory: string;
  readonly view: ClusterView | undefined;
  readonly member: MemberView | undefined;
  readonly note?: string | undefined;
};

/** Applies the threshold for etcd's WAL fsyncs to `latencies`, which must be sorted. */
export function concludeFsync(latencies: Float64Array, { directory, view, member, note }: ProbeContext): Conclusion {
  const [p50, p99, p999] = [0.5, 0.99, 0.999].map((fraction) => quantile(latencies, fraction));
  const thresholds = boundsOf(view ?? {}, 'walFsyncP99');
  const { level } = withLevel({ value: p99 }, thresholds);
  const etcdP99 = member?.readings.walFsyncP99.value;
  const format = (seconds: number | undefined) => (seconds === undefined ? '-' : formatSeconds(seconds));
  const threshold = formatSeconds(thresholds?.warning ?? 0);
  return {
    verdict: level,
    summary: `fdatasync under ${directory} takes ${format(p99)} (p99); etcd needs less than ${threshold}`,
    table: {
      columns: ['WHO', 'P50', 'P99', 'P99.9', 'WRITES'],
      rows: [
        ['this probe', format(p50), format(p99), format(p999), String(latencies.length)],
        ...(member === undefined ? [] : [[`etcd (${member.label})`, '-', format(etcdP99), '-', '-']]),
      ],
    },
    notes: [
      note,
      member === undefined
        ? "etcd's own latency is unknown: its member is unreachable, or its WAL cannot be read."
        : etcdP99 === undefined
          ? `${member.label} wrote nothing in the previous ${view?.windowSeconds} s. Use a longer --window to see its own p99.`
          : `The p99 of ${member.label} covers the ${view?.windowSeconds} s before the probe.`,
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
