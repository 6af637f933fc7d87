import { getStartTime } from '../../src/model/history/episodes/process-start.ts';
import { computeBucketIncrease } from '../../src/model/history/increase.ts';
import type { MetricSet } from '../../src/model/sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../../src/model/sample/sample.ts';
import { getHistogramIndex } from '../../src/model/sample/series-index.ts';
import { sum } from '../../src/util/math.ts';
import { createFieldDisk, diskBounds, type FieldDisk, findDiskBucket } from '../inject/field-disks.ts';

/** A commit syncs its pages, and then the meta page. */
const fsyncsPerOperation = { etcd_disk_wal_fsync_duration_seconds: 1, etcd_disk_backend_commit_duration_seconds: 2 };

/** Slower operations in a recording are its injected faults, so they stay. */
const lastReplaced = diskBounds.indexOf(0.032);

/** Redraws the disk histograms of a recording. Other metrics stay, although a real disk would affect them too. */
export function moveToDisk(samples: readonly ClusterSample[], disk: FieldDisk, seed: number): readonly ClusterSample[] {
  const processes = new Map<string, { readonly next: () => number; readonly counts: number[] }>();
  const move = (member: MemberSample): MemberSample => {
    if (member.metrics === undefined) return member;
    const original = member.metrics.set;
    const set = { ...original, values: original.values.slice() };
    for (const [family, fsyncs] of Object.entries(fsyncsPerOperation)) {
      const real = computeBucketIncrease({ from: original, to: original, restarted: true }, family)?.counts ?? [];
      const key = `${seed} ${member.id} ${getStartTime(original)} ${family}`;
      const { next, counts } = processes.getOrInsertComputed(key, () => ({
        next: createFieldDisk(disk, key),
        counts: diskBounds.map(() => 0),
      }));
      for (let due = sum(real.slice(0, lastReplaced + 1)) - sum(counts); due > 0; due -= 1) {
        const bucket = findDiskBucket(sum(Array.from({ length: fsyncs }, next)));
        counts[bucket] = (counts[bucket] ?? 0) + 1;
      }
      writeHistogram(
        set,
        family,
        counts.map((count, index) => count + (index > lastReplaced ? (real[index] ?? 0) : 0)),
      );
    }
    return { ...member, metrics: { ...member.metrics, set } };
  };
  return samples.map((sample) => ({ ...sample, members: sample.members.map(move) }));
}

function writeHistogram({ shape, values }: MetricSet, family: string, counts: readonly number[]): void {
  getHistogramIndex(shape, family)?.buckets.forEach(([position = -1], index) => {
    values[position] = sum(counts.slice(0, index + 1));
  });
  values[shape.keys.indexOf(`${family}_sum`)] = sum(counts.map((count, index) => count * 0.0007 * 2 ** index));
}
