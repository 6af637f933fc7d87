import { failedCodes } from '../metrics/registry/requests.ts';
import {
  calculate,
  compare,
  compareBool,
  countWithout,
  type Expression,
  histogramQuantile,
  lastOver,
  maxWithout,
  p99,
  rateOver,
  select,
  sumWithout,
} from './expression.ts';
import type { Rule } from './rule.ts';

const minute = 60;
const hour = 3600;
const up = select('up');
const handled = select('grpc_server_handled_total');
const failed = select('grpc_server_handled_total', { grpc_code: failedCodes });
const size = select('etcd_mvcc_db_total_size_in_bytes');
const used = select('etcd_mvcc_db_total_size_in_use_in_bytes');
const quota = select('etcd_server_quota_backend_bytes');
const changes = select('etcd_server_leader_changes_seen_total');

const quotaRatio = calculate(lastOver(size, 5 * minute), '/', lastOver(quota, 5 * minute));
const majority = calculate(calculate(countWithout(up, 'instance'), '+', 1), '/', 2);
const failedPercent = calculate(
  calculate(sumWithout(rateOver(failed, 5 * minute), 'grpc_type', 'grpc_code'), '*', 100),
  '/',
  sumWithout(rateOver(handled, 5 * minute), 'grpc_type', 'grpc_code'),
);

const membersDown: Expression = {
  kind: 'or',
  left: sumWithout(compareBool(up, '==', 0), 'instance'),
  right: countWithout(
    compare(sumWithout(rateOver(select('etcd_network_peer_sent_failures_total'), 120), 'instance'), '>', 0.01),
    'To',
  ),
};

/** A series that does not exist yet counts as 0, so that the first change is counted. */
const changesSeen: Expression = {
  kind: 'or',
  left: maxWithout(changes, 'instance'),
  right: calculate({ kind: 'absent', operand: changes }, '*', 0),
};

const unaryLatency = select('grpc_server_handling_seconds_bucket', {
  grpc_type: 'unary',
  grpc_method: { not: ['Defragment'] },
});

const failedRequestsRule = (severity: Rule['severity'], percent: number, forSeconds: number): Rule => ({
  alert: 'etcdHighNumberOfFailedGRPCRequests',
  check: 'grpc-failed',
  severity,
  forSeconds,
  expr: compare(failedPercent, '>', percent),
  valueText: 'percent of gRPC calls that failed',
});

const slowFsyncRule = (severity: Rule['severity'], seconds: number): Rule => ({
  alert: 'etcdHighFsyncDurations',
  check: 'wal-fsync-p99',
  severity,
  forSeconds: 10 * minute,
  expr: compare(p99('etcd_disk_wal_fsync_duration_seconds', 5 * minute), '>', seconds),
});

/** The rules of the etcd mixin, as on the main branch of etcd and in 3.6 and 3.7. */
export const mixinRules: readonly Rule[] = [
  {
    alert: 'etcdMembersDown',
    check: 'member-down',
    severity: 'warning',
    forSeconds: 20 * minute,
    expr: compare(maxWithout(membersDown, 'endpoint'), '>', 0),
    valueText: 'members down',
  },
  {
    alert: 'etcdInsufficientMembers',
    check: 'quorum-lost',
    severity: 'critical',
    forSeconds: 3 * minute,
    expr: compare(sumWithout(compareBool(up, '==', 1), 'instance'), '<', majority),
    valueText: 'members up',
  },
  {
    alert: 'etcdNoLeader',
    check: 'no-leader',
    severity: 'critical',
    forSeconds: minute,
    expr: compare(select('etcd_server_has_leader'), '==', 0),
    valueText: 'leader seen',
  },
  {
    alert: 'etcdHighNumberOfLeaderChanges',
    check: 'leader-changes',
    severity: 'warning',
    forSeconds: 5 * minute,
    expr: compare({ kind: 'subquery', operand: changesSeen, seconds: 15 * minute, step: minute }, '>=', 4),
    valueText: 'leader changes in 15 min',
  },
  failedRequestsRule('warning', 1, 10 * minute),
  failedRequestsRule('critical', 5, 5 * minute),
  {
    alert: 'etcdGRPCRequestsSlow',
    check: 'grpc-slow',
    severity: 'critical',
    forSeconds: 10 * minute,
    expr: compare(histogramQuantile(0.99, sumWithout(rateOver(unaryLatency, 5 * minute), 'grpc_type')), '>', 0.15),
  },
  {
    alert: 'etcdMemberCommunicationSlow',
    check: 'peer-rtt-p99',
    severity: 'warning',
    forSeconds: 10 * minute,
    expr: compare(p99('etcd_network_peer_round_trip_time_seconds', 5 * minute), '>', 0.15),
    valueText: 'peer RTT p99',
    unit: 'seconds',
  },
  {
    alert: 'etcdHighNumberOfFailedProposals',
    check: 'proposals-failed',
    severity: 'warning',
    forSeconds: 15 * minute,
    expr: compare(rateOver(select('etcd_server_proposals_failed_total'), 15 * minute), '>', 5),
  },
  slowFsyncRule('warning', 0.5),
  slowFsyncRule('critical', 1),
  {
    alert: 'etcdHighCommitDurations',
    check: 'backend-commit-p99',
    severity: 'warning',
    forSeconds: 10 * minute,
    expr: compare(p99('etcd_disk_backend_commit_duration_seconds', 5 * minute), '>', 0.25),
  },
  {
    alert: 'etcdDatabaseQuotaLowSpace',
    check: 'quota-used',
    severity: 'critical',
    forSeconds: 10 * minute,
    expr: compare(calculate(quotaRatio, '*', 100), '>', 95),
    valueText: 'percent of the quota used',
  },
  {
    alert: 'etcdExcessiveDatabaseGrowth',
    check: 'growth-forecast',
    severity: 'warning',
    forSeconds: 10 * minute,
    // A quota of -1 means no quota. The upstream rule would always fire in that case.
    expr: compare({ kind: 'predict', operand: size, seconds: 4 * hour, ahead: 4 * hour }, '>', compare(quota, '>', 0)),
    valueText: 'database size in four hours',
    unit: 'bytes',
  },
  {
    alert: 'etcdDatabaseHighFragmentationRatio',
    check: 'fragmentation',
    severity: 'warning',
    forSeconds: 10 * minute,
    expr: {
      kind: 'and',
      left: compare(calculate(lastOver(used, 5 * minute), '/', lastOver(size, 5 * minute)), '<', 0.5),
      right: compare(used, '>', 104857600),
    },
    valueText: 'database in use',
    unit: 'ratio',
  },
];
