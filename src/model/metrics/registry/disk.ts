import { quantile } from '../recipe.ts';
import type { MetricEntry } from './entry.ts';

/** How long the disk takes for the write-ahead log and the database. */
export const diskMetrics = {
  walFsyncP99: {
    title: 'WAL fsync p99',
    brief: 'fsync p99',
    unit: 'seconds',
    recipe: quantile(0.99, 'etcd_disk_wal_fsync_duration_seconds'),
    column: { header: 'fsync', width: 5, weight: 95 },
    levels: { warning: 0.01, critical: 0.5 },
    check: {
      id: 'wal-fsync-p99',
      tags: ['latency'],
      diagnostic: 'disk',
      chart: 'fsync',
      outlastsWindow: true,
      remedy: "Check that member's disk (iostat -x 1) for other writers and for a failing or network-backed volume.",
      source: 'etcd FAQ (10 ms); etcd mixin etcdHighFsyncDurations (0.5 s)',
    },
    help: 'Time that the disk takes to make a WAL write durable.',
  },
  backendCommitP99: {
    title: 'backend commit p99',
    brief: 'commit p99',
    unit: 'seconds',
    recipe: quantile(0.99, 'etcd_disk_backend_commit_duration_seconds'),
    column: { header: 'commit', width: 6, weight: 94 },
    levels: { warning: 0.025, critical: 0.25 },
    check: {
      id: 'backend-commit-p99',
      tags: ['latency'],
      diagnostic: 'disk',
      chart: 'commit',
      outlastsWindow: true,
      remedy: "Check that member's disk. If WAL fsync is fast, look for large writes or heavy reads.",
      source: 'etcd FAQ (25 ms); etcd mixin etcdHighCommitDurations (0.25 s)',
    },
    help: 'Time that the database takes to commit a batch to disk.',
  },
} as const satisfies Record<string, MetricEntry>;
