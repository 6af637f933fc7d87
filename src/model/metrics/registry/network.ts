import { rate, shortWindow } from '../query.ts';
import type { MetricEntry } from './entry.ts';

export const networkMetrics = {
  // This is a mean, not a p99. The id stays, because other tools depend on it.
  peerRttP99: {
    title: 'mean peer RTT',
    unit: 'seconds',
    query: { kind: 'roundTrip' },
    column: { header: 'peer RTT', width: 8, weight: 80, format: 'withUnit' },
    levels: { warning: 0.05, critical: 0.15 },
    check: {
      id: 'peer-rtt-p99',
      alertText: 'round trips between peers are slow',
      runbook: 'peer-network',
      outlastsFault: true,
      tags: ['latency'],
      diagnostic: 'network',
      chart: 'round-trip',
      remedy:
        'Check the network between the members for loss, saturation and distance. Raise the heartbeat interval and election timeout only if the latency is permanent.',
      source: 'OpenShift guidance (50 ms); etcd mixin etcdMemberCommunicationSlow (0.15 s)',
    },
    help: "Mean RTT to the slowest peer, from the member's own probes. etcd records it every 30 s, and etcdoc alerts after 2 samples. A peer that was down is excluded for 90 s.",
  },
  peerSentBytesPerSecond: {
    title: 'peer traffic sent',
    isIncomparable: true,
    unit: 'bytesPerSecond',
    query: rate('etcd_network_peer_sent_bytes_total', undefined, shortWindow),
    column: { header: 'sent/s', width: 6, weight: 22 },
    help: 'Bytes sent to peers.',
  },
  peerReceivedBytesPerSecond: {
    title: 'peer traffic received',
    isIncomparable: true,
    unit: 'bytesPerSecond',
    query: rate('etcd_network_peer_received_bytes_total', undefined, shortWindow),
    column: { header: 'received/s', width: 6, weight: 23 },
    help: 'Bytes received from peers.',
  },
  snapshotsInFlight: {
    title: 'snapshots in flight',
    unit: 'count',
    query: { kind: 'gauge', family: 'etcd_network_snapshot_send_inflights_total', isLazy: true },
    help: 'Snapshots being sent to lagging members.',
  },
} as const satisfies Record<string, MetricEntry>;
