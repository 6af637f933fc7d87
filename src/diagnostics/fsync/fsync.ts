import { placeIn } from '../../collector/write-log/connection-here.ts';
import { logOwnerIn } from '../../collector/write-log/log-owner.ts';
import { formatBytes, formatSeconds } from '../../model/basics/format.ts';
import { withLevel } from '../../model/metrics/read-metric.ts';
import { boundsOf } from '../../model/metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { type Conclusion, type Diagnostic, notKnown, progress, whileRunning } from '../diagnostic.ts';
import { apartNote } from '../host/data-directory.ts';
import { quantile } from '../quantile.ts';
import { findPlace } from './place.ts';
import { mostPerSecond, mostWrites, probeDisk, probeSeconds, writeBytes } from './probe.ts';

const size = formatBytes(mostWrites * writeBytes);

/** How long the disk of etcd takes to make a small write durable. */
export const fsync: Diagnostic = {
  id: 'fsync',
  title: 'Disk fsync benchmark',
  effect: 'write',
  needs: 'host',
  help: `Writes up to ${size} to a file on the WAL disk of this host for ${probeSeconds} s, the way etcd writes its WAL, and removes the file. Asks first, because it competes with etcd for the disk.`,
  asks({ place }) {
    const found = findPlace(place);
    if ('why' in found) return undefined;
    return `Writes ${writeBytes} bytes up to ${mostPerSecond} times per second for ${probeSeconds} s to a file in ${found.directory} (${size} at most), with an fdatasync after each write, and removes the file. It competes with etcd for the disk, so a slow disk slows etcd down meanwhile.`;
  },
  async *run({ agreed, place, view, signal }) {
    const found = findPlace(place);
    if ('why' in found) return notKnown(found.why);
    if (!agreed) return notKnown('not confirmed');
    const { directory } = found;
    const ending = new AbortController();
    let count = 0;
    const probing = probeDisk(directory, AbortSignal.any([signal, ending.signal]), (now) => {
      count = now;
    });
    try {
      yield* whileRunning(probing, (second) =>
        progress(Math.min(second, probeSeconds), probeSeconds, `${count} writes to ${directory}`),
      );
    } finally {
      ending.abort();
      await probing.catch(() => {});
    }
    const took = await probing;
    if (signal.aborted) return undefined;
    const owner = await logOwnerIn(placeIn(place));
    const member = view?.members.find(({ id }) => id === owner?.memberId);
    return concludeFsync(took, { directory, view, member, note: apartNote(place) });
  },
};

type Around = {
  readonly directory: string;
  readonly view: ClusterView | undefined;
  readonly member: MemberView | undefined;
  readonly note?: string | undefined;
};

/** The verdict by the bound for etcd's own fsyncs, beside what etcd has measured. `took` is sorted. */
export function concludeFsync(took: Float64Array, { directory, view, member, note }: Around): Conclusion {
  const [p50, p99, p999] = [0.5, 0.99, 0.999].map((part) => quantile(took, part));
  const levels = boundsOf(view ?? {}, 'walFsyncP99');
  const { level } = withLevel({ value: p99 }, levels);
  const own = member?.readings.walFsyncP99.value;
  const text = (seconds: number | undefined) => (seconds === undefined ? '-' : formatSeconds(seconds));
  const wanted = formatSeconds(levels?.warning ?? 0);
  return {
    verdict: level,
    summary: `fdatasync under ${directory} takes ${text(p99)} (p99); etcd needs less than ${wanted}`,
    table: {
      columns: ['WHO', 'P50', 'P99', 'P99.9', 'WRITES'],
      rows: [
        ['this probe', text(p50), text(p99), text(p999), String(took.length)],
        ...(member === undefined ? [] : [[`etcd (${member.label})`, '-', text(own), '-', '-']]),
      ],
    },
    notes: [
      note,
      member === undefined
        ? "etcd's own latency is unknown: its member is unreachable, or its WAL cannot be read."
        : own === undefined
          ? `${member.label} wrote nothing in the previous ${view?.windowSeconds} s. Use a longer --window to see its own p99.`
          : `The p99 of ${member.label} covers the ${view?.windowSeconds} s before the probe.`,
      level !== 'ok' && 'etcdoc diagnose disk shows other writers to this disk.',
    ],
    data: {
      directory,
      writes: took.length,
      p50Seconds: p50 ?? null,
      p99Seconds: p99 ?? null,
      p999Seconds: p999 ?? null,
      etcdP99Seconds: own ?? null,
    },
  };
}
