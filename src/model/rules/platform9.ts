import {
  calculate,
  compare,
  countBy,
  increaseOver,
  p99,
  rateOver,
  type Selector,
  select,
  sumByLabels,
} from './expression.ts';
import type { Rule } from './rule.ts';

const minute = 60;
/** Most of these rules read series with an offset of five minutes. */
const delayed = (name: string, where?: Selector['where']): Selector => select(name, where, 5 * minute);

const callRate = (where?: Selector['where']) =>
  sumByLabels(rateOver(delayed('grpc_server_handled_total', where), minute), 'grpc_service', 'grpc_method');
const failedShare = calculate(callRate({ grpc_code: { not: ['OK'] } }), '/', callRate());

/** The rules that Platform9 publishes for etcd. */
export const platform9Rules: readonly Rule[] = [
  {
    alert: 'EtcdDown',
    check: 'member-down',
    severity: 'critical',
    forSeconds: 10 * minute,
    expr: compare(delayed('up'), '==', 0),
    valueText: 'member up',
  },
  {
    alert: 'EtcdInsufficientMembers',
    check: 'even-members',
    severity: 'critical',
    forSeconds: minute,
    expr: compare(calculate(countBy(delayed('etcd_server_id'), 'cluster'), '%', 2), '==', 0),
    valueText: 'an even number of members expose metrics; members modulo 2 is',
    // The rule counts responding members, so it also fires with one of three down. Adding one then breaks quorum.
    remedy:
      'If a member is down, bring it back and do not add one meanwhile. Only if all are healthy, add or remove one to get an odd number of voters.',
  },
  {
    alert: 'EtcdNoLeader',
    check: 'no-leader',
    severity: 'critical',
    forSeconds: minute,
    expr: compare(delayed('etcd_server_has_leader'), '==', 0),
    valueText: 'leader seen',
  },
  {
    alert: 'EtcdHighNumberOfLeaderChanges',
    check: 'leader-changes',
    severity: 'high',
    forSeconds: 0,
    expr: compare(increaseOver(delayed('etcd_server_leader_changes_seen_total'), 10 * minute), '>', 2),
    valueText: 'leader changes in 10 min',
  },
  {
    alert: 'EtcdHighNumberOfFailedGRPCRequests',
    check: 'grpc-failed',
    severity: 'warning',
    forSeconds: 2 * minute,
    expr: compare(failedShare, '>', 0.01),
    valueText: 'gRPC calls that failed',
    unit: 'ratio',
  },
  {
    alert: 'EtcdHighNumberOfFailedProposals',
    check: 'proposals-failed',
    severity: 'warning',
    forSeconds: 2 * minute,
    expr: compare(increaseOver(select('etcd_server_proposals_failed_total'), 60 * minute), '>', 5),
    valueText: 'proposals failed in an hour',
  },
  {
    alert: 'EtcdHighFsyncDurations',
    check: 'wal-fsync-p99',
    severity: 'warning',
    forSeconds: 2 * minute,
    expr: compare(p99('etcd_disk_wal_fsync_duration_seconds', minute, 5 * minute), '>', 0.5),
  },
  {
    alert: 'EtcdHighCommitDurations',
    check: 'backend-commit-p99',
    severity: 'warning',
    forSeconds: 2 * minute,
    expr: compare(p99('etcd_disk_backend_commit_duration_seconds', minute, 5 * minute), '>', 0.25),
  },
  {
    alert: 'EtcdBackupJobFailed',
    check: 'metrics-unavailable',
    severity: 'high',
    forSeconds: 0,
    expr: compare(delayed('kube_job_status_failed'), '>', 0),
    valueText: 'backup jobs failed',
    runbook: 'backups',
  },
];
