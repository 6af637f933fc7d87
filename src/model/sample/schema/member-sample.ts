import * as z from 'zod';
import { knownAlarms, peerTrafficStates } from '../field-values.ts';
import { zBigInt, zSeconds, zSeriesValues, zShapeId, zText, zTexts, zTime, zUnsigned } from './fields.ts';
import { hostSampleSchema } from './host-sample.ts';
import { memberNodeSchema } from './kubernetes-sample.ts';
import { leaseClockSchema } from './lock-sample.ts';
import { peerPortSampleSchema, peerTlsSampleSchema } from './peer-port-sample.ts';
import { sampleErrorSchema } from './sample-error.ts';
import { tcpSampleSchema } from './tcp-sample.ts';

export const statusSampleSchema = z.object({
  version: zText,
  leaderId: zText.optional(),
  term: zBigInt,
  raftIndex: zBigInt,
  appliedIndex: zBigInt,
  revision: zBigInt,
  dbSizeBytes: zUnsigned,
  dbInUseBytes: zUnsigned.optional(),
  quotaBytes: zUnsigned.optional(),
  hasNoQuota: z.boolean().optional(),
  storageVersion: zText.optional(),
  /** The version to which a downgrade is enabled, such as 3.5.0; reported by 3.6 and later. */
  downgradeTo: zText.optional(),
  learner: z.boolean(),
  /** Status.errors verbatim: the alarms of all members, and "etcdserver: no leader". */
  errors: zTexts,
  rttSeconds: zSeconds,
  /** When the connection was opened, in monotonic ms. The process has been running at least since then. */
  connectedMono: zTime.optional(),
});

export const clockSampleSchema = z.object({ offsetSeconds: zSeconds, errorSeconds: zSeconds });

/** The URL on the member's host, and the interval at which it is read. */
const relaySchema = z.object({
  from: zText,
  everySeconds: zSeconds.positive(),
  /** `NAMESPACE/NAME` of the pod for a port-forward. Undefined for a daemon. */
  pod: zText.optional(),
  /** The page came without TLS, so any program on that host can have written it. */
  isUnverified: z.boolean().optional(),
});

export const recordedMetricsSchema = z.object({
  from: zText,
  seconds: zSeconds,
  bytes: zUnsigned,
  mono: zTime,
  /** The ID of the shape with the keys of `values`. `MetricsSample` has a `MetricSet` instead of these two fields. */
  shape: zShapeId,
  values: zSeriesValues,
  /** The offset of the member's clock, from the Date header of the response. */
  clock: clockSampleSchema.optional(),
  /** Set if a daemon or a port-forward relayed the page. Samples can repeat it until there is a newer one. */
  relay: relaySchema.optional(),
});

export const linearizableSampleSchema = z.object({
  at: zTime,
  seconds: zSeconds.optional(),
  error: sampleErrorSchema.optional(),
});

export const ownReadsSchema = z.object({ total: zUnsigned, slow: zUnsigned });

const witnessReasons = ['private-port', 'credentials'] as const;

export const witnessSchema = z.object({
  reason: z.enum(witnessReasons),
  traffic: z.enum(peerTrafficStates),
  /** Without this, the member's `statusError` describes its peer port, or says that its state is unknown. */
  isRunning: z.boolean().optional(),
});

export const startFlagsSchema = z.object({
  heartbeatMs: zUnsigned.optional(),
  electionMs: zUnsigned.optional(),
  forcesNewCluster: z.boolean().optional(),
  /** The flags with a number, duration or boolean as value, each as `name=value`. */
  tuning: z.array(zText).optional(),
  /** Whether any flag starts with `experimental-`. */
  hasExperimental: z.boolean().optional(),
});

export const memberSampleSchema = z.object({
  id: zText,
  name: zText,
  endpoint: zText,
  peerUrls: zTexts,
  clientUrls: zTexts,
  learner: z.boolean(),
  status: statusSampleSchema.optional(),
  statusError: sampleErrorSchema.optional(),
  metrics: recordedMetricsSchema.optional(),
  /** Why there are no metrics, with each URL that was tried. */
  metricsError: sampleErrorSchema.optional(),
  /** The active alarms according to etcd's /health. Read only if no member returns its Status. */
  healthAlarms: z
    .array(z.enum([...knownAlarms, 'UNKNOWN']))
    .max(3)
    .optional(),
  /** Why a Kubernetes port-forward did not provide the metrics. Undefined if none was tried. */
  tunnelError: sampleErrorSchema.optional(),
  linearizable: linearizableSampleSchema.optional(),
  /** A newer linearizable read has had no response for a second. */
  isReadOverdue: z.boolean().optional(),
  ownReads: ownReadsSchema.optional(),
  /** The member is the leader, or the leader has just heard from it. This replaces a read if the source sends none. */
  isHeard: z.boolean().optional(),
  /** Measured only after a late response, and only on the host of another member. */
  tcp: tcpSampleSchema.optional(),
  /** The raft index at which the member last announced its start, if the local WAL has that entry. */
  announcedIndex: zUnsigned.optional(),
  /** Only an action reads this, because it takes a write. */
  leaseClock: leaseClockSchema.optional(),
  /** When the member's serving certificate expires, in ms since epoch. */
  servingCertNotAfter: zTime.optional(),
  /** That certificate's common name, or '' if it has none. */
  servingCertName: zText.optional(),
  /** The other member that responds at a client URL that only this member advertises. */
  responderId: zText.optional(),
  witness: witnessSchema.optional(),
  /** Probed only while the member is unhealthy, or its peers do not show that it runs. */
  peerPort: peerPortSampleSchema.optional(),
  /** Set while the member responds and has peers that use TLS. */
  peerTls: peerTlsSampleSchema.optional(),
  /** Undefined if the command line is unknown or inconclusive. */
  flags: startFlagsSchema.optional(),
  /** Set if the member is local, or if a daemon on its host relays the data. */
  host: hostSampleSchema.optional(),
  /** The first request for the daemon on the member's host has not ended yet. */
  isDaemonPending: z.boolean().optional(),
  /** The last known state, which is kept while the member is down. */
  node: memberNodeSchema.optional(),
  /** Why the node is unknown, although etcd stores or might store nodes. */
  nodeProblem: zText.optional(),
  /** The node lookup is still in progress. */
  nodePending: z.boolean().optional(),
  isNodeEncrypted: z.boolean().optional(),
});
