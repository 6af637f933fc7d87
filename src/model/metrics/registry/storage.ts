import { firstKnown, gauge, growthRate, quantile, quota, ratio, status, timeSince, untilFull } from '../query.ts';
import type { MetricEntry } from './entry.ts';

const dbSize = firstKnown(status('dbSizeBytes'), gauge('etcd_mvcc_db_total_size_in_bytes'));
const dbInUse = firstKnown(status('dbInUseBytes'), gauge('etcd_mvcc_db_total_size_in_use_in_bytes'));
/** The metric is correct in every version. Status reports 0 as the quota before 3.6.6. */
const dbQuota = quota(firstKnown(gauge('etcd_server_quota_backend_bytes'), status('quotaBytes')));

export const databaseMetrics = {
  dbSizeBytes: {
    title: 'database size',
    unit: 'bytes',
    query: dbSize,
    column: { header: 'size', width: 5, weight: 25 },
    check: {
      id: 'db-size',
      alertText: 'the database is larger than its threshold',
      runbook: 'database-full',
      standingUpTo: 'warning',
      diagnostic: 'keyspace',
      chart: 'database',
      remedy: 'Find what is growing, then free space (etcdoc defrag --cluster).',
      source: 'the threshold in the config file',
    },
    help: 'Size of the database file. The quota applies to this size.',
  },
  dbInUseBytes: {
    title: 'database in use',
    unit: 'bytes',
    query: dbInUse,
    column: { header: 'used', width: 6, weight: 24 },
    help: 'Bytes of the database file that hold data. Defragmentation frees the rest.',
  },
  dbInUseRatio: {
    title: 'database in-use ratio',
    unit: 'ratio',
    query: ratio(dbInUse, dbSize),
    column: { header: 'in use', width: 6, weight: 55 },
    below: true,
    help: 'Share of the database file that holds data.',
  },
  quotaBytes: {
    title: 'quota',
    isIncomparable: true,
    unit: 'bytes',
    query: dbQuota,
    column: { header: 'limit', width: 5, weight: 21 },
    help: 'Backend quota of this member. There is none with --quota-backend-bytes=-1.',
  },
  quotaUsedRatio: {
    title: 'quota used',
    unit: 'ratio',
    query: ratio(dbSize, dbQuota),
    column: { header: 'quota', width: 5, weight: 85 },
    levels: { warning: 0.8, critical: 0.95 },
    check: {
      id: 'quota-used',
      alertText: 'the database is close to its quota',
      runbook: 'database-full',
      standingUpTo: 'warning',
      diagnostic: 'keyspace',
      chart: 'database',
      remedy:
        'Find what is growing, then free space (etcdoc defrag --cluster). Raise the quota only if you need the data.',
      source: 'etcd mixin etcdDatabaseQuotaLowSpace (95 %); 80 % is a common early warning',
    },
    help: 'Database size as a share of the quota. At 100 % etcd rejects writes.',
  },
  dbGrowthBytesPerSecond: {
    title: 'database growth',
    unit: 'bytesPerSecond',
    query: growthRate(dbInUse),
    column: { header: 'grows/h', width: 7, weight: 20, format: 'perHour' },
    help: 'Growth of the data in use: the slope over ten minutes to four hours, capped at that of the last three minutes.',
  },
  secondsToQuota: {
    title: 'time to quota',
    isIncomparable: true,
    unit: 'seconds',
    query: untilFull(dbInUse, dbQuota),
    below: true,
    help: 'Time until the data in use reaches the quota at the current growth rate. Unknown without growth, and beyond 24 times the available history.',
  },
  keys: {
    title: 'keys',
    leak: {
      minGrowth: 20_000,
      minSeconds: 600,
      likelyCause: 'a client creates keys and never deletes them',
      remedy: 'Stop that client, or make it delete its keys or attach leases to them',
      diagnostic: 'keyspace',
    },
    unit: 'count',
    query: gauge('etcd_debugging_mvcc_keys_total'),
    help: 'Number of keys.',
  },
  defragInFlight: {
    title: 'defragmentation in progress',
    unit: 'count',
    sinceVersion: '3.4.18, 3.5.2',
    query: gauge('etcd_disk_defrag_inflight'),
    help: '1 while the member is defragmenting and its clients are blocked.',
  },
  secondsSinceCompaction: {
    title: 'time since compaction',
    isIncomparable: true,
    unit: 'seconds',
    sinceVersion: '3.5.0',
    query: timeSince('etcd_debugging_mvcc_db_compaction_last'),
    help: 'Time since the last compaction of this member.',
  },
} as const satisfies Record<string, MetricEntry>;

export const diskMetrics = {
  walFsyncP99: {
    title: 'WAL fsync p99',
    shortTitle: 'fsync p99',
    unit: 'seconds',
    query: quantile(0.99, 'etcd_disk_wal_fsync_duration_seconds'),
    column: { header: 'fsync', width: 5, weight: 95 },
    levels: { warning: 0.01, critical: 0.5 },
    latency: 'disk',
    check: {
      id: 'wal-fsync-p99',
      alertText: 'WAL fsyncs are slow',
      runbook: 'slow-disk',
      clientImpact: 'delay',
      tags: ['latency'],
      diagnostic: 'disk',
      chart: 'fsync',
      remedy: "Check that member's disk (iostat -x 1) for other writers and for a failing or network-backed volume.",
      source: 'etcd FAQ (10 ms); etcd mixin etcdHighFsyncDurations (0.5 s)',
    },
    help: 'Time that the disk takes to make a WAL write durable.',
  },
  backendCommitP99: {
    title: 'backend commit p99',
    shortTitle: 'commit p99',
    unit: 'seconds',
    query: quantile(0.99, 'etcd_disk_backend_commit_duration_seconds'),
    column: { header: 'commit', width: 6, weight: 94 },
    levels: { warning: 0.025, critical: 0.25 },
    latency: 'disk',
    check: {
      id: 'backend-commit-p99',
      alertText: 'backend commits are slow',
      runbook: 'slow-disk',
      clientImpact: 'delay',
      tags: ['latency'],
      diagnostic: 'disk',
      chart: 'commit',
      remedy: "Check that member's disk. If WAL fsync is fast, look for large writes or heavy reads.",
      source: 'etcd FAQ (25 ms); etcd mixin etcdHighCommitDurations (0.25 s)',
    },
    help: 'Time that the database takes to commit a batch to disk.',
  },
} as const satisfies Record<string, MetricEntry>;
