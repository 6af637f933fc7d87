import type { CheckId } from '../core/check-id.ts';
import {
  calculate,
  compare,
  countBy,
  countWithout,
  type Expression,
  increaseOver,
  p99,
  select,
  sumByLabels,
} from './expression.ts';
import type { Rule } from './rule.ts';

const minute = 60;
const gib = 1024 ** 3;
const size = select('etcd_mvcc_db_total_size_in_bytes');
const peers = select('etcd_network_active_peers');
const fsync = p99('etcd_disk_wal_fsync_duration_seconds', 5 * minute);
const commit = p99('etcd_disk_backend_commit_duration_seconds', 5 * minute);
const pending = select('etcd_server_proposals_pending');
const isDefragmenting = compare(select('etcd_disk_defrag_inflight'), '>', 0);
const leaderChanges = increaseOver(select('etcd_server_leader_changes_seen_total'), 5 * minute);
const hasMissingPeer = compare(sumByLabels(peers, 'instance'), '<', countBy(peers, 'instance'));
const members = countWithout(select('up'), 'instance');

/** The ten checks of the Go etcdoc, with its thresholds. Latencies are true p99 values over five minutes. */
export const legacyRules: readonly Rule[] = [
  rule('Leader Status', 'no-leader', 'critical', compare(select('etcd_server_has_leader'), '==', 0), 'leader seen'),
  rule('WAL Fsync Latency', 'wal-fsync-p99', 'critical', compare(fsync, '>', 0.5)),
  rule('Pending Proposals', 'proposals-pending', 'critical', compare(pending, '>', 100)),
  rule('Database Size', 'db-size', 'critical', compare(size, '>', 8 * gib)),
  rule('Database Size', 'db-size', 'warning', {
    kind: 'and',
    left: compare(size, '>=', 0.85 * 8 * gib),
    right: compare(size, '<=', 8 * gib),
  }),
  rule('Defragmentation Inflight', 'defrag-in-flight', 'warning', isDefragmenting, 'defragmentations in flight'),
  rule('Backend Commit Latency', 'backend-commit-p99', 'critical', compare(commit, '>', 1)),
  rule('Learner Node Status', 'learner', 'warning', compare(select('etcd_server_is_learner'), '==', 1), 'learner'),
  rule('Leader Changes', 'leader-changes', 'critical', compare(leaderChanges, '>=', 3), 'leader changes in 5 min'),
  rule('Cluster Peer Health', 'peer-disconnected', 'warning', hasMissingPeer, 'peers connected'),
  rule('Cluster Size', 'even-members', 'warning', compare(calculate(members, '%', 2), '==', 0), 'members modulo 2'),
  rule('Cluster Size', 'too-many-members', 'warning', compare(members, '>', 7), 'members'),
];

function rule(alert: string, check: CheckId, severity: Rule['severity'], expr: Expression, valueText?: string): Rule {
  return { alert, check, severity, forSeconds: 0, expr, valueText };
}
