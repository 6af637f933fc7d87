import { failureCounters } from './failure-counters.ts';
import { familiesOf } from './recipe.ts';
import { databaseMetrics } from './registry/database.ts';
import { diskMetrics } from './registry/disk.ts';
import type { MetricEntry } from './registry/entry.ts';
import { hostMetrics } from './registry/host.ts';
import { networkMetrics } from './registry/network.ts';
import { probeMetrics } from './registry/probe.ts';
import { processMetrics } from './registry/process.ts';
import { raftMetrics } from './registry/raft.ts';
import { requestMetrics } from './registry/requests.ts';
import { resourceMetrics } from './registry/resources.ts';

export type { CheckTraits, LevelCheck, Levels, MetricEntry } from './registry/entry.ts';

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
} as const satisfies Record<string, MetricEntry>;

export type MetricId = keyof typeof entries;

/** ★ The metrics, in the order in which pages and tables list them. */
export const registry: Readonly<Record<MetricId, MetricEntry>> = entries;

export const metricIds = Object.keys(entries) as readonly MetricId[];

/** Families that are read in other places than the registry: identity, version, leader, peers and alarms of a member, and whether there are users and leases. */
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

/** Families that tell what becomes of the leases and watches of clients. */
const clientFamilies = [
  'etcd_debugging_lease_revoked_total',
  'etcd_debugging_mvcc_events_total',
  'etcd_debugging_server_lease_expired_total',
];

/** Families of dozens of series of which only one is read, with the key of that one. */
export const singleSeries: ReadonlyMap<string, string> = new Map([
  ['etcd_debugging_lease_ttl_total', 'etcd_debugging_lease_ttl_total_sum'],
  ['etcd_disk_backend_defrag_duration_seconds', 'etcd_disk_backend_defrag_duration_seconds_sum'],
  [
    'grpc_server_msg_sent_total',
    'grpc_server_msg_sent_total{grpc_method="LeaseKeepAlive",grpc_service="etcdserverpb.Lease",grpc_type="bidi_stream"}',
  ],
]);

/** All families that are read, histograms by their base name, and the keys of single series; the parser skips the others. */
export const wantedFamilies: ReadonlySet<string> = new Set([
  ...identityFamilies,
  ...clientFamilies,
  ...failureCounters.map(({ family }) => family),
  ...singleSeries.values(),
  ...metricIds.flatMap((id) => familiesOf(registry[id].recipe)),
]);
