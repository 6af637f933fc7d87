import type { MetricSet } from '../../sample/metric-set.ts';
import type { ClusterSample, MetricsSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';

/** Counters that every member exposes and that a restart resets to 0. */
const resetCounters = [
  'process_cpu_seconds_total',
  'etcd_network_client_grpc_received_bytes_total',
  'etcd_disk_wal_fsync_duration_seconds_count',
  'etcd_disk_backend_commit_duration_seconds_count',
];

/** When the member's process started, in wall ms on the member's clock. */
export function getStartTime(set: MetricSet): number | undefined {
  const seconds = sumSeries(set, 'process_start_time_seconds');
  return seconds ? seconds * 1000 : undefined;
}

/** How far the member's clock is ahead of ours. An offset within the measurement error counts as 0. */
export function getClockOffsetMs({ clock }: MetricsSample): number {
  if (clock === undefined) return 0;
  return Math.sign(clock.offsetSeconds) * Math.max(0, Math.abs(clock.offsetSeconds) - clock.errorSeconds) * 1000;
}

/** When the member's process started, in wall ms on our clock. */
export function getLocalStartTime(page: MetricsSample | undefined): number | undefined {
  const start = page && getStartTime(page.set);
  return page && start && start - getClockOffsetMs(page);
}

/** The uptime in seconds at wall time `at`, or Infinity if the page does not show it. */
export function getProcessAge(page: MetricsSample | undefined, at: number): number {
  const start = getLocalStartTime(page);
  return start === undefined || start > at ? Number.POSITIVE_INFINITY : (at - start) / 1000;
}

/** When a page was scraped, in wall ms. A relayed page is older than its sample. */
export function getScrapeTime(sample: ClusterSample, page: MetricsSample): number {
  return sample.at + Math.min(0, page.mono - sample.mono);
}

/** A start time can be this much too early, because it is based on the boot time in whole seconds. */
export const startErrorMs = 1000;

/**
 * `fromAt` is the wall ms of the first page. A changed start time alone is no proof, because the kernel derives it from
 * the wall clock, which drifts and can be set. A counter that fell, or a start after the first page, is proof.
 */
export function hasRestartedBetween(from: MetricSet, to: MetricSet, fromAt: number): boolean {
  const before = getStartTime(from);
  const after = getStartTime(to);
  if (before === undefined || after === undefined || Math.abs(after - before) < 1000) return false;
  return (
    after > fromAt - startErrorMs ||
    resetCounters.some((family) => (sumSeries(to, family) ?? 0) < (sumSeries(from, family) ?? 0))
  );
}
