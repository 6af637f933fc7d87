import { behind, difference, first, gauge, increase, indexRate, minutes, rate, status } from '../recipe.ts';
import type { MetricEntry } from './entry.ts';

/** Consensus: members that are behind, proposals that wait or fail. */
export const raftMetrics = {
  raftIndexLag: {
    title: 'raft index lag',
    unit: 'entries',
    recipe: behind('raftIndex'),
    column: { header: 'lag', width: 6, weight: 90 },
    levels: { warning: 1000, critical: 5000 },
    judgedBy: 'follower-lag',
    help: 'Committed entries that this member lacks compared with the most advanced one. A small lag is normal, because members are polled a moment apart.',
  },
  standstillSeconds: {
    title: 'replication stall',
    unit: 'seconds',
    recipe: { kind: 'standstill' },
    levels: { critical: 3 },
    judgedBy: 'no-new-entry',
    help: 'Time for which this member has stored no new entry although others had more.',
  },
  applyBacklog: {
    title: 'apply backlog',
    unit: 'entries',
    recipe: first(
      difference(status('raftIndex'), status('appliedIndex')),
      difference(gauge('etcd_server_proposals_committed_total'), gauge('etcd_server_proposals_applied_total')),
    ),
    column: { header: 'not applied', width: 5, weight: 40 },
    levels: { warning: 500, critical: 5000 },
    check: {
      id: 'apply-backlog',
      remedy:
        'Reduce the load on this member, and look for the cause of slow applies: large ranges, a slow disk or CPU starvation.',
      source: 'etcd rejects writes above 5000 (maxGapBetweenApplyAndCommitIndex)',
    },
    help: 'Entries committed but not yet applied by this member.',
  },
  revisionLag: {
    title: 'revision lag',
    unit: 'entries',
    recipe: behind('revision'),
    levels: { warning: 1000 },
    judgedBy: 'revision-lag',
    help: 'Revisions that this member lacks compared with the most advanced one.',
  },
  leaderChanges: {
    title: 'leader changes',
    unit: 'count',
    recipe: increase('etcd_server_leader_changes_seen_total', { exactly: minutes(15) }),
    column: { header: 'elections', width: 3, weight: 30 },
    help: 'Leader changes that this member has seen in the last 15 minutes.',
  },
  proposalsPending: {
    title: 'proposals pending',
    unit: 'count',
    recipe: gauge('etcd_server_proposals_pending'),
    column: { header: 'pending', width: 4, weight: 35 },
    levels: { warning: 100, critical: 1000 },
    check: {
      id: 'proposals-pending',
      remedy: "Check the leader's disk and the write load: proposals arrive faster than they are committed.",
      source: 'Rancher etcd rules (100, 1000)',
      forSeconds: 10,
    },
    help: 'Proposals queued to be committed.',
  },
  proposalsFailedPerSecond: {
    title: 'proposals failed',
    unit: 'perSecond',
    recipe: rate('etcd_server_proposals_failed_total', undefined, { atLeast: minutes(1) }),
    levels: { warning: 0.1, critical: 5, least: 5 },
    check: {
      id: 'proposals-failed',
      remedy: 'Check leader changes and quorum: proposals fail while no leader can commit them.',
      source: 'etcd mixin etcdHighNumberOfFailedProposals (5/s)',
      forSeconds: 60,
    },
    help: 'Proposals that failed, usually during an election or without quorum.',
  },
  proposalsCommittedPerSecond: {
    title: 'proposals committed',
    unit: 'perSecond',
    recipe: indexRate('etcd_server_proposals_committed_total'),
    help: 'Raft entries committed. etcd exposes this as a gauge that survives restarts.',
  },
  proposalsAppliedPerSecond: {
    title: 'proposals applied',
    unit: 'perSecond',
    recipe: indexRate('etcd_server_proposals_applied_total'),
    help: 'Raft entries applied to the store.',
  },
  slowApplyPerSecond: {
    title: 'slow applies',
    unit: 'perSecond',
    recipe: rate('etcd_server_slow_apply_total', undefined, { atLeast: minutes(1) }),
    column: { header: 'slow/s', width: 6, weight: 33 },
    levels: { warning: 0.1, least: 5 },
    check: {
      id: 'slow-apply',
      remedy:
        'Check this member\'s disk and CPU, and search its log for large ranges and transactions ("took too long").',
      source: 'etcd FAQ: apply normally takes less than 50 ms; Rancher etcd rules',
      forSeconds: 30,
    },
    help: "Applies and reads that took longer than the server's warning duration (100 ms).",
  },
  slowReadIndexPerSecond: {
    title: 'slow read indexes',
    unit: 'perSecond',
    recipe: rate('etcd_server_slow_read_indexes_total', undefined, { atLeast: minutes(1) }),
    levels: { warning: 0.1, least: 5 },
    check: {
      id: 'slow-read-index',
      remedy: 'Check the leader and the connection to it: it is slow to confirm reads.',
      source: 'etcd_server_slow_read_indexes_total; Rancher etcd rules',
      forSeconds: 30,
    },
    help: "Linearizable reads that waited too long for the leader's confirmation.",
  },
  heartbeatFailuresPerSecond: {
    title: 'heartbeat failures',
    unit: 'perSecond',
    recipe: rate('etcd_server_heartbeat_send_failures_total', undefined, { atLeast: minutes(1) }),
    column: { header: 'hb fails/s', width: 4, weight: 28 },
    levels: { warning: 0.1, least: 5 },
    check: {
      id: 'heartbeat-failures',
      remedy: "Check the leader's disk and CPU: its heartbeats are late, so followers could start an election.",
      source: 'etcd_server_heartbeat_send_failures_total: later than twice the heartbeat interval',
      forSeconds: 30,
    },
    help: 'Heartbeats that the leader sent later than twice the heartbeat interval.',
  },
} as const satisfies Record<string, MetricEntry>;
