import { handledCallsFamily, rejectedCallsFilter } from '../../sample/client-errors.ts';
import { firstKnown, gauge, indexRate, minutes, quantile, rate, ratio, shortWindow, status } from '../query.ts';
import type { MetricEntry } from './entry.ts';

/** gRPC codes that count as failures (etcd mixin, main). */
export const failedCodes = [
  'Unknown',
  'FailedPrecondition',
  'ResourceExhausted',
  'Internal',
  'Unavailable',
  'DataLoss',
  'DeadlineExceeded',
];

/** Watch and keep-alive streams end as Canceled or Unavailable when their client leaves, which is not a failure. */
const withoutStreams = { grpc_type: { not: ['bidi_stream'] } } as const;

/** etcd refuses a membership change until it is safe, and tools such as `kubeadm join` retry until then. */
const membershipMethods = ['MemberAdd', 'MemberPromote', 'MemberRemove'];

export const failedCalls = { ...withoutStreams, grpc_method: { not: membershipMethods }, grpc_code: failedCodes };

/** The request types that clients wait for. The others are internal, or rare and always slow. */
const clientRequestTypes = ['Range', 'ReadonlyTxn', 'Put', 'DeleteRange', 'Txn', 'LeaseGrant'];

export const requestMetrics = {
  grpcFailedRatio: {
    title: 'gRPC failed',
    unit: 'ratio',
    query: ratio(
      rate('grpc_server_handled_total', failedCalls, { atLeast: minutes(1) }),
      rate('grpc_server_handled_total', withoutStreams, { atLeast: minutes(1) }),
    ),
    levels: { warning: 0.01, critical: 0.05, minEvents: 5 },
    check: {
      id: 'grpc-failed',
      alertText: 'client requests are failing',
      runbook: 'clients-failing',
      clientImpact: 'failure',
      tags: ['request', 'server-error'],
      diagnostic: 'logs',
      effect: 'Some requests fail.',
      remedy: 'Check quorum, quota and disk first, because they cause most failures. Then check which method fails.',
      source: 'etcd mixin etcdHighNumberOfFailedGRPCRequests (1 %, 5 %)',
      forSeconds: 60,
    },
    help: 'Share of gRPC calls that failed with a server error. Streams that clients cancel and refused membership changes are not counted.',
  },
  grpcP99: {
    title: 'gRPC p99',
    unit: 'seconds',
    query: firstKnown(
      quantile(
        0.99,
        'grpc_server_handling_seconds',
        { atLeast: minutes(1) },
        { grpc_type: 'unary', grpc_method: { not: ['Defragment'] } },
      ),
      quantile(0.99, 'etcd_server_request_duration_seconds', { atLeast: minutes(1) }, { type: clientRequestTypes }),
    ),
    levels: { warning: 0.15, critical: 3 },
    latency: 'symptom',
    check: {
      id: 'grpc-slow',
      alertText: 'client requests are slow',
      runbook: 'slow-requests',
      clientImpact: 'delay',
      tags: ['request', 'load', 'slow-leader'],
      diagnostic: 'clients',
      chart: 'slow-requests',
      remedy: "Check this member's disk and CPU, then look for clients with large ranges and transactions.",
      source: 'etcd mixin etcdGRPCRequestsSlow (0.15 s); OpenShift (3 s)',
      forSeconds: 60,
    },
    requiredOption: 'etcd --metrics=extensive, or etcd 3.7 and later',
    help: 'Server-side latency of unary calls, except defragmentation. Needs etcd --metrics=extensive, or etcd 3.7 and later.',
  },
  putsPerSecond: {
    title: 'puts',
    unit: 'perSecond',
    query: rate('etcd_mvcc_put_total', undefined, shortWindow),
    help: 'Puts executed, including those in transactions.',
  },
  rangesPerSecond: {
    title: 'ranges',
    unit: 'perSecond',
    query: rate('etcd_mvcc_range_total', undefined, shortWindow),
    help: 'Range reads executed, without those of this etcdoc.',
  },
  writesPerSecond: {
    title: 'writes',
    unit: 'perSecond',
    query: firstKnown(indexRate('etcd_debugging_mvcc_current_revision'), { kind: 'revisionRate' }),
    help: 'Revisions written per second. Each put, delete or transaction that changes something counts once.',
  },
  txnsPerSecond: {
    title: 'transactions',
    unit: 'perSecond',
    query: rate('grpc_server_handled_total', { grpc_method: 'Txn' }, shortWindow),
    help: 'Transactions sent by clients. Kubernetes writes only with transactions. etcd_mvcc_txn_total counts only those with several operations.',
  },
  deletesPerSecond: {
    title: 'deletes',
    unit: 'perSecond',
    query: rate('etcd_mvcc_delete_total', undefined, shortWindow),
    help: 'Deletes executed.',
  },
  watchers: {
    title: 'watchers',
    leak: {
      minGrowth: 500,
      likelyCause: 'a client opens watches and never cancels them',
      remedy: 'Change that client to cancel or reuse its watches',
      diagnostic: 'clients',
    },
    unit: 'count',
    query: gauge('etcd_debugging_mvcc_watcher_total'),
    column: { header: 'watches', width: 5, weight: 47 },
    help: 'Active watchers.',
  },
  slowWatchers: {
    title: 'slow watchers',
    unit: 'count',
    query: gauge('etcd_debugging_mvcc_slow_watcher_total'),
    levels: { warning: 100 },
    check: {
      id: 'slow-watchers',
      alertText: 'watchers are falling behind',
      runbook: 'slow-requests',
      diagnostic: 'clients',
      remedy:
        "Look for clients that watch old revisions or have stopped reading, and check this member's CPU and network.",
      source: 'etcd tracks lagging watchers as unsynced',
      forSeconds: 60,
    },
    help: 'Watchers that have not caught up. Any number is a warning once it has lasted for a minute.',
  },
  clientSentBytesPerSecond: {
    title: 'client traffic sent',
    unit: 'bytesPerSecond',
    query: rate('etcd_network_client_grpc_sent_bytes_total', undefined, shortWindow),
    help: 'Bytes sent to gRPC clients.',
  },
  clientReceivedBytesPerSecond: {
    title: 'client traffic received',
    unit: 'bytesPerSecond',
    query: rate('etcd_network_client_grpc_received_bytes_total', undefined, shortWindow),
    help: 'Bytes received from gRPC clients.',
  },
  refusedPerSecond: {
    title: 'requests rejected',
    unit: 'perSecond',
    query: rate(handledCallsFamily, rejectedCallsFilter, shortWindow),
    help: 'Requests rejected because of a client error: too large, unauthenticated, an expired lease or a compacted revision.',
  },
} as const satisfies Record<string, MetricEntry>;

/** The latency of etcdoc's own requests. */
export const probeMetrics = {
  statusRttSeconds: {
    title: 'Status latency',
    unit: 'seconds',
    query: status('rttSeconds'),
    help: 'Response time of the Status call, as seen from etcdoc.',
  },
  linearizableReadSeconds: {
    title: 'linearizable read',
    isIncomparable: true,
    unit: 'seconds',
    query: { kind: 'linearizable' },
    levels: { warning: 0.5, critical: 2 },
    checkedBy: 'linearizable-read',
    help: 'Latency of the linearizable read that each poll sends through the member, or its age while it waits.',
  },
} as const satisfies Record<string, MetricEntry>;
