import { isLearner } from '../sample/access.ts';
import type { LabelFilter } from '../sample/metric-set.ts';
import type { ClusterSample } from '../sample/sample.ts';

export type FailureCounter = {
  readonly family: string;
  readonly where?: LabelFilter;
  /** A plural noun that follows the count. */
  readonly noun: string;
  /** The label that names the peer or the reason. */
  readonly label?: string;
  /** Restarts and elections cause fewer failures than this. */
  readonly minCount: number;
  /** Omitted if a check with its own thresholds reports the current rate. */
  readonly remedy?: string;
  /** Whether the failures have ceased to matter. */
  readonly isObsolete?: (sample: ClusterSample) => boolean;
};

export const snapshotFailures = 'etcd_network_snapshot_send_failures';

const networkRemedy = 'Look for a proxy, load balancer or NAT between the members that closes connections.';
const probeRemedy = "Read the reason in this member's log. Failed liveness probes make the kubelet restart etcd.";

/** Covers etcd 3.4 to 3.7, most specific first. The v2 store's counters are omitted, as they count missing keys. */
export const failureCounters: readonly FailureCounter[] = [
  { family: snapshotFailures, noun: 'failed snapshot sends', label: 'To', minCount: 3, remedy: networkRemedy },
  {
    family: 'etcd_network_snapshot_receive_failures',
    noun: 'failed snapshot downloads',
    label: 'From',
    minCount: 3,
    remedy: `Check this member's free disk space. ${networkRemedy}`,
  },
  {
    family: 'etcd_server_learner_promote_failures',
    noun: 'failed learner promotions',
    label: 'Reason',
    minCount: 10,
    remedy: 'Promote only a learner, and only after it has caught up.',
    // `kubeadm join` retries the promotion until the learner has caught up.
    isObsolete: ({ clusterId, members }) => clusterId !== undefined && !members.some(isLearner),
  },
  {
    family: 'etcd_network_disconnected_peers_total',
    noun: 'lost peer connections',
    label: 'Remote',
    minCount: 5,
    remedy: networkRemedy,
  },
  {
    family: 'etcd_network_peer_received_failures_total',
    noun: 'unreadable peer messages',
    label: 'From',
    minCount: 5,
    remedy: networkRemedy,
  },
  {
    family: 'etcd_server_healthchecks_total',
    where: { status: 'error' },
    noun: 'failed /livez or /readyz checks',
    label: 'name',
    minCount: 5,
    remedy: probeRemedy,
  },
  { family: 'etcd_server_health_failures', noun: 'failed /health checks', minCount: 5, remedy: probeRemedy },
  {
    family: 'etcd_server_read_indexes_failed_total',
    noun: 'failed read indexes',
    minCount: 10,
    remedy: "Check for leader changes, and check the leader's disk and CPU.",
  },
  {
    family: 'etcd_network_server_stream_failures_total',
    noun: 'broken client streams',
    label: 'API',
    minCount: 30,
    remedy: 'Look for a client that crashes or sends oversized messages, or a proxy that closes its connections.',
  },
  { family: 'etcd_server_proposals_failed_total', noun: 'failed proposals', minCount: 10 },
  { family: 'etcd_server_heartbeat_send_failures_total', noun: 'late heartbeats', minCount: 30 },
  { family: 'etcd_server_slow_read_indexes_total', noun: 'slow read indexes', minCount: 10 },
  { family: 'etcd_server_slow_apply_total', noun: 'slow applies', minCount: 100 },
  { family: 'etcd_network_peer_sent_failures_total', noun: 'failed peer sends', minCount: 10_000 },
];
