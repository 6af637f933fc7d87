import type { MetricSet } from './metric-set.ts';
import type {
  certificateSampleSchema,
  clientProbeSchema,
  clusterSampleSchema,
  configuredMemberSchema,
  endpointSampleSchema,
  kubernetesSourceSchema,
  localEtcdSchema,
  localNodeSchema,
  markSchema,
  otherClusterSchema,
  unpolledMemberSchema,
} from './schema/cluster-sample.ts';
import type { Inferred } from './schema/inferred.ts';
import type {
  clockSampleSchema,
  linearizableSampleSchema,
  memberSampleSchema,
  ownReadsSchema,
  recordedMetricsSchema,
  startFlagsSchema,
  statusSampleSchema,
  witnessSchema,
} from './schema/member-sample.ts';
import type { errorProblemSchema, sampleErrorSchema, tlsErrorCodes } from './schema/sample-error.ts';

// The fields of these types, and of those in the files beside this one, are defined and documented in `schema`.

/** Why something could not be read. Logic reads `kind` and `code`. `text` is output only. */
export type SampleError = Inferred<typeof sampleErrorSchema>;

/** What failed. `brief` names files without their directories. */
export type ErrorProblem = Inferred<typeof errorProblemSchema>;

export type TlsErrorCode = (typeof tlsErrorCodes)[number];

export type ErrorCode = NonNullable<SampleError['code']>;

export type ErrorKind = SampleError['kind'];

/** A Maintenance.Status response. Ids are lowercase hex without leading zeros, and never ''. */
export type StatusSample = Inferred<typeof statusSampleSchema>;

/** One scrape of the URL `from`, which took `seconds`. Rates use `mono` (monotonic ms) to survive clock changes. */
export type MetricsSample = Omit<Inferred<typeof recordedMetricsSchema>, 'shape' | 'values'> & {
  readonly set: MetricSet;
};

/** The latency or error of a linearizable read. Samples repeat it until the next read ends, which has another `at`. */
export type LinearizableSample = Inferred<typeof linearizableSampleSchema>;

/** How many reads etcdoc itself has sent to a member, and how many of them etcd has counted as slow applies. */
export type OwnReads = Inferred<typeof ownReadsSchema>;

export type PeerTraffic = Witness['traffic'];

/** The evidence about a member that etcdoc cannot query, for a `reason` that says nothing about its health. */
export type Witness = Inferred<typeof witnessSchema>;

export type AlarmType = NonNullable<MemberSample['healthAlarms']>[number];

/** One poll of one member. A part that could not be read is undefined, and its error field is set. */
export type MemberSample = Omit<Inferred<typeof memberSampleSchema>, 'metrics'> & {
  readonly metrics?: MetricsSample | undefined;
};

/** How far a clock is ahead of the local one, and the measurement error. */
export type ClockSample = Inferred<typeof clockSampleSchema>;

/** The expiry of a certificate file, in ms since epoch. `what` is its display name. */
export type CertificateSample = Inferred<typeof certificateSampleSchema>;

/** A configured endpoint without a member: it was rejected, or unreachable before the member list was known. */
export type EndpointSample = Inferred<typeof endpointSampleSchema>;

/** The local member as its own settings describe it. */
export type ConfiguredMember = Inferred<typeof configuredMemberSchema>;

/** A foreign cluster. `name` and `peerUrls` belong to the member that responded. */
export type OtherCluster = Inferred<typeof otherClusterSchema>;

/** A member of the cluster that `--no-expand` leaves out. */
export type UnpolledMember = Inferred<typeof unpolledMemberSchema>;

/** One poll of all members, and the unit of recordings and the history. `at` is wall ms, `mono` monotonic ms. */
export type ClusterSample = Omit<Inferred<typeof clusterSampleSchema>, 'members'> & {
  readonly members: readonly MemberSample[];
};

/** `problem` says why no member can be seen. It is about the way to etcd, not about etcd. */
export type KubernetesSource = Inferred<typeof kubernetesSourceSchema>;

/** A note that the user adds to the history and to the recording. */
export type Mark = Inferred<typeof markSchema>;

/** Where samples come from: live polling or a replay. A recording wraps either. */
export type Source = AsyncIterable<ClusterSample>;

/** Flags from a member's command line. A missing flag can still be set in its environment. */
export type StartFlags = Inferred<typeof startFlagsSchema>;

/** Which etcd is local, and whether it has restarted, as decided by `etcd/host/local-runs.ts`. */
export type LocalEtcd = Inferred<typeof localEtcdSchema>;

/** What the host of etcdoc shows about its own etcd. None of it needs a response from etcd, or a member ID. */
export type LocalNode = Inferred<typeof localNodeSchema>;

export type ClientProbe = Inferred<typeof clientProbeSchema>;
