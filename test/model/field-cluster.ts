import { createFieldDisk, diskBounds, type FieldDisk, findDiskBucket } from '../../lab/inject/field-disks.ts';
import { type MemberPlan, makePage, type Page, sampleCluster, startTimeMs } from '../../lab/samples/samples.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { sum } from '../../src/util/math.ts';

export type FieldPlan = {
  readonly disk: FieldDisk;
  readonly seconds: number;
  readonly seed?: number;
  readonly interval?: number;
  readonly writesPerSecond?: number;
  /** How long the members ran before the first sample. */
  readonly uptime?: number;
  /** Changes the duration of one fsync. `second` is negative before the first sample. */
  readonly fault?: (name: string, second: number, duration: number) => number;
  /** Each listed member restarts at that second. */
  readonly restarts?: Readonly<Record<string, number>>;
  readonly page?: (name: string, second: number) => Page;
  readonly member?: (name: string, second: number) => MemberPlan;
};

/** Simulates the members a, b and c. A write waits for the one before it, so a slow disk completes fewer. */
export function simulateFieldCluster(plan: FieldPlan): readonly ClusterSample[] {
  const { seconds, interval = 2, uptime = 7200 } = plan;
  const members = ['a', 'b', 'c'].map((name) => {
    const restart = plan.restarts?.[name] ?? Infinity;
    return { name, restart, before: simulateProcess(plan, name, -uptime), after: simulateProcess(plan, name, restart) };
  });
  return Array.from({ length: Math.floor(seconds / interval) + 1 }, (_, index) => {
    const second = index * interval;
    const plans = members.map(({ name, restart, before, after }) => {
      const page = makePage(second, { ...(second < restart ? before : after)(second), ...plan.page?.(name, second) });
      return [name, { page, ...plan.member?.(name, second) }];
    });
    return sampleCluster(second, Object.fromEntries(plans), { interval });
  });
}

function simulateProcess(plan: FieldPlan, name: string, start: number): (second: number) => Page {
  const { disk, seed = 1, writesPerSecond = 6, fault } = plan;
  const next = createFieldDisk(disk, `${seed} ${name} ${start}`);
  const createStream = (fsyncs: number, perSecond: number) => ({
    fsyncs,
    perSecond,
    at: start,
    counts: diskBounds.map(() => 0),
  });
  const wal = createStream(1, writesPerSecond);
  const backend = createStream(2, Math.min(10, writesPerSecond / 2));
  let slowApplies = 0;
  const toBuckets = ({ counts }: typeof wal) =>
    Object.fromEntries(counts.map((count, index) => [diskBounds[index], count]));
  return (second) => {
    while (Math.min(wal.at, backend.at) < second) {
      const stream = wal.at <= backend.at ? wal : backend;
      const duration = sum(
        Array.from({ length: stream.fsyncs }, next).map((one) => fault?.(name, stream.at, one) ?? one),
      );
      const bucket = findDiskBucket(duration);
      stream.counts[bucket] = (stream.counts[bucket] ?? 0) + 1;
      stream.at += Math.max(duration, 1 / stream.perSecond);
      slowApplies += Math.max(0, duration - 0.1) * writesPerSecond;
    }
    return {
      process_start_time_seconds: startTimeMs / 1000 + start,
      etcd_disk_wal_fsync_duration_seconds: toBuckets(wal),
      etcd_disk_backend_commit_duration_seconds: toBuckets(backend),
      etcd_server_slow_apply_total: Math.floor(slowApplies),
    };
  };
}
