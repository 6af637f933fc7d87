import type { MetricSet } from '../sample/metric-set.ts';
import type { ClusterSample, MetricsSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';

/** Counters that every member has and that start again at 0 with the process. */
const resetCounters = [
  'process_cpu_seconds_total',
  'etcd_network_client_grpc_received_bytes_total',
  'etcd_disk_wal_fsync_duration_seconds_count',
  'etcd_disk_backend_commit_duration_seconds_count',
];

/** When the member's process started, wall ms by the member's clock; undefined where the page does not say. */
export function startedAt(set: MetricSet): number | undefined {
  const seconds = total(set, 'process_start_time_seconds');
  return seconds ? seconds * 1000 : undefined;
}

/** How far the member's clock is known to be ahead of ours, in ms. An offset within the measurement error counts as 0. */
export function clockOffsetMs({ clock }: MetricsSample): number {
  if (clock === undefined) return 0;
  return Math.sign(clock.offsetSeconds) * Math.max(0, Math.abs(clock.offsetSeconds) - clock.errorSeconds) * 1000;
}

/** When the member's process started, in wall ms on our clock. */
export function localStartTime(page: MetricsSample | undefined): number | undefined {
  const start = page && startedAt(page.set);
  return page && start && start - clockOffsetMs(page);
}

/** When a page was read, wall ms: one that another daemon passed on is older than the sample it stands in. */
export function readAt(sample: ClusterSample, page: MetricsSample): number {
  return sample.at + Math.min(0, page.mono - sample.mono);
}

/** The kernel counts the start of a process from its own, of which it gives the second alone: so much too early it may seem. */
const startErrorMs = 1000;

/**
 * Whether the process restarted between two pages, the first of which was read at wall ms `fromAt`. Another start time alone is no proof: the
 * kernel computes it from the wall clock, so it changes a little, or a lot when that clock is set. A counter that fell, or a start after the
 * first page, is proof.
 */
export function restartedBetween(from: MetricSet, to: MetricSet, fromAt: number): boolean {
  const before = startedAt(from);
  const after = startedAt(to);
  if (before === undefined || after === undefined || Math.abs(after - before) < 1000) return false;
  return (
    after > fromAt - startErrorMs ||
    resetCounters.some((family) => (total(to, family) ?? 0) < (total(from, family) ?? 0))
  );
}
