import { failureCounters } from './failure-counters.ts';
import { listQueryFamilies } from './query.ts';
import type { MetricEntry } from './registry/entry.ts';
import { hostMetrics } from './registry/host.ts';
import { networkMetrics } from './registry/network.ts';
import { processMetrics, resourceMetrics } from './registry/process.ts';
import { raftMetrics } from './registry/raft.ts';
import { probeMetrics, requestMetrics } from './registry/requests.ts';
import { databaseMetrics, diskMetrics } from './registry/storage.ts';

const entries = {
  ...diskMetrics,
  ...raftMetrics,
  ...networkMetrics,
  ...databaseMetrics,
  ...requestMetrics,
  ...processMetrics,
  ...probeMetrics,
  ...hostMetrics,
  ...resourceMetrics,
};

export type MetricId = keyof typeof entries;

/**
 * All built-in metrics, in display order. Each group is checked with `satisfies` in its own file. The cast keeps the
 * compiler from reporting a wrong entry here too, ahead of the error that points at it.
 */
export const metricRegistry = entries as Record<MetricId, object> as Readonly<Record<MetricId, MetricEntry>>;

export const metricIds = Object.keys(entries) as readonly MetricId[];

/** Families that are read outside the registry: identity, version, leader, peers, alarms, authentication and leases. */
const identityFamilies = [
  'process_start_time_seconds',
  'etcd_server_version',
  'etcd_cluster_version',
  'etcd_server_id',
  'etcd_server_has_leader',
  'etcd_server_is_leader',
  'etcd_server_is_learner',
  'etcd_debugging_mvcc_current_revision',
  'etcd_debugging_mvcc_compact_revision',
  'etcd_debugging_server_alarms',
  'etcd_network_active_peers',
  'etcd_network_known_peers',
  'etcd_network_disconnected_peers_total',
  'etcd_network_peer_sent_failures_total',
  'etcd_server_snapshot_apply_in_progress_total',
  'etcd_network_snapshot_receive_inflights_total',
  'etcd_network_peer_round_trip_time_seconds',
  'etcd_debugging_auth_revision',
  'etcd_debugging_lease_granted_total',
  'etcd_debugging_lease_renewed_total',
];

/** Families that describe the clients' leases and watches. */
const clientFamilies = [
  'etcd_debugging_lease_revoked_total',
  'etcd_debugging_mvcc_events_total',
  'etcd_debugging_server_lease_expired_total',
];

/** Large families of which only one series is read, mapped to the key of that series. */
export const singleSeries: ReadonlyMap<string, string> = new Map([
  ['etcd_debugging_lease_ttl_total', 'etcd_debugging_lease_ttl_total_sum'],
  ['etcd_disk_backend_defrag_duration_seconds', 'etcd_disk_backend_defrag_duration_seconds_sum'],
  [
    'grpc_server_msg_sent_total',
    'grpc_server_msg_sent_total{grpc_method="LeaseKeepAlive",grpc_service="etcdserverpb.Lease",grpc_type="bidi_stream"}',
  ],
]);

/** The families (histograms by base name) and single series that the parser keeps. It skips all others. */
export const collectedFamilies: ReadonlySet<string> = new Set([
  ...identityFamilies,
  ...clientFamilies,
  ...failureCounters.map(({ family }) => family),
  ...singleSeries.values(),
  ...metricIds.flatMap((id) => listQueryFamilies(metricRegistry[id].query)),
]);
