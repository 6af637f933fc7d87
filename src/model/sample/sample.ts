import type { AutoDiagnostics } from './auto-diagnostics.ts';
import type { HostSample, HungFileSystem } from './host-sample.ts';
import type { ControlPlaneSample, MemberNode } from './kubernetes-sample.ts';
import type { PodError, StartFault, SupervisorSample } from './local-node.ts';
import type { LeaseClock, LockProblem, MaintenanceLock } from './lock-sample.ts';
import type { MetricSet } from './metric-set.ts';
import type { PeerPortSample, PeerTlsSample } from './peer-port-sample.ts';
import type { TcpSample } from './tcp-sample.ts';
import type { WritesSample } from './writes-sample.ts';

export const maxPolledMembers = 100;

/** Why something could not be read. Logic reads `kind` and `code`. `text` is output only. */
export type SampleError = {
  readonly kind: ErrorKind;
  readonly code?: ErrorCode | undefined;
  readonly text: string;
  /** `text` without advice on etcdoc's options, which does not apply to the node's own clients. */
  readonly problem?: ErrorProblem | undefined;
  /** For an error that sums up several URLs: each URL that failed. */
  readonly attempts?: readonly FailedAttempt[] | undefined;
};

/** What failed. `brief` names files without their directories. */
export type ErrorProblem = { readonly text: string; readonly brief: string };

type FailedAttempt = { readonly url: string; readonly code?: ErrorCode | undefined };

/** Why a TLS connection failed. `server` is etcd, and `client` is etcdoc. */
export const tlsErrorCodes = [
  'server-cert-expired',
  'server-cert-not-yet-valid',
  'server-ca-expired',
  'server-ca-unknown',
  'server-auto-tls',
  'server-name-mismatch',
  // etcd sends this alert when it cannot load its certificate or key.
  'server-internal-error',
  'client-cert-missing',
  'client-cert-expired',
  'client-cert-not-yet-valid',
  'client-cert-usage',
  'client-cert-rejected',
  'client-ca-unknown',
  // The server rejects the CA that also signed its own certificate.
  'shared-ca-unknown',
  // Like `shared-ca-unknown`, but the server's CA file has changed since it started.
  'ca-not-reloaded',
  'not-tls',
  'tls-version',
] as const;

export type TlsErrorCode = (typeof tlsErrorCodes)[number];

/** Distinctions within a kind. Kinds are part of recordings and /metrics and cannot be split, so new cases go here. */
export const errorCodes = [
  // The host is up, and nothing listens on the port.
  'port-closed',
  'no-route',
  // A local firewall or sandbox forbids the connection.
  'connect-forbidden',
  // The TCP handshake got no response. The kernel completes it even for a frozen process.
  'connect-timeout',
  // A metrics request timed out on a port that is known to be open, so no firewall is to blame.
  'response-timeout',
  // A plain-text connection was closed before any response, which a TLS server also does.
  'maybe-tls',
  'grpc-only',
  // The endpoint is etcd's gRPC proxy, whose member list has only the proxy.
  'grpc-proxy',
  'other-member',
  'tunnel-opening',
  // The member cannot be queried, and the others have no connection to it. It is down or partitioned.
  'lost-by-peers',
  // The member's port-forward is late or lost, but it was just seen running. The model derives this code.
  'reconnecting',
  // The member responded, but could not log us in or serve the call without a leader.
  'no-leader',
  'password-withheld',
  'user-required',
  'wrong-password',
  'permission-denied',
  // The daemon on the member's host refused to serve its page.
  'token-required',
  ...tlsErrorCodes,
] as const;

export type ErrorCode = (typeof errorCodes)[number];

/**
 * These names appear in recordings and /metrics. `local` means that etcdoc could not send its request. `address` means
 * that it knows no usable address for the member, and has no evidence that the member is down.
 */
export const errorKinds = [
  'refused',
  'timeout',
  'reset',
  'dns',
  'tls',
  'auth',
  'rpc',
  'http',
  'parse',
  'too-large',
  'cluster-mismatch',
  'unstarted',
  'local',
  'address',
  'other',
] as const;

export type ErrorKind = (typeof errorKinds)[number];

/** A Maintenance.Status response. Ids are lowercase hex without leading zeros, and never ''. */
export type StatusSample = {
  readonly version: string;
  readonly leaderId?: string | undefined;
  readonly term: bigint;
  readonly raftIndex: bigint;
  readonly appliedIndex: bigint;
  readonly revision: bigint;
  readonly dbSizeBytes: number;
  readonly dbInUseBytes?: number | undefined;
  readonly quotaBytes?: number | undefined;
  readonly hasNoQuota?: boolean | undefined;
  readonly storageVersion?: string | undefined;
  /** The version to which a downgrade is enabled, such as 3.5.0; reported by 3.6 and later. */
  readonly downgradeTo?: string | undefined;
  readonly learner: boolean;
  /** Status.errors verbatim: the alarms of all members, and "etcdserver: no leader". */
  readonly errors: readonly string[];
  readonly rttSeconds: number;
  /** When the connection was opened, in monotonic ms. The process has been running at least since then. */
  readonly connectedMono?: number | undefined;
};

/** One scrape of the URL `from`, which took `seconds`. Rates use `mono` (monotonic ms) to survive clock changes. */
export type MetricsSample = {
  readonly from: string;
  readonly seconds: number;
  readonly bytes: number;
  readonly mono: number;
  readonly set: MetricSet;
  /** The offset of the member's clock, from the Date header of the response. */
  readonly clock?: ClockSample | undefined;
  /** Set if a daemon or a port-forward relayed the page. Samples can repeat it until there is a newer one. */
  readonly relay?: Relay | undefined;
};

/** The URL on the member's host, and the interval at which it is read. */
export type Relay = {
  readonly from: string;
  readonly everySeconds: number;
  /** `NAMESPACE/NAME` of the pod for a port-forward. Undefined for a daemon. */
  readonly pod?: string | undefined;
  /** The page came without TLS, so any program on that host can have written it. */
  readonly isUnverified?: boolean | undefined;
};

/** The latency or error of a linearizable read. Samples repeat it until the next read ends, which has another `at`. */
export type LinearizableSample = {
  readonly at: number;
  readonly seconds?: number | undefined;
  readonly error?: SampleError | undefined;
};

/** How many reads etcdoc itself has sent to a member, and how many of them etcd has counted as slow applies. */
export type OwnReads = { readonly total: number; readonly slow: number };

/**
 * What the other members' counters show. A member that is frozen or powered off is `silent` for as long as it stays
 * connected. It is `suspect` if the counters have another explanation, such as the silence of another member. If
 * observers differ, the first of these states counts.
 */
export const peerTrafficStates = ['heard', 'unclear', 'suspect', 'silent', 'disconnected'] as const;

export type PeerTraffic = (typeof peerTrafficStates)[number];

export const witnessReasons = ['private-port', 'credentials'] as const;

/** The evidence about a member that etcdoc cannot query, for a `reason` that says nothing about its health. */
export type Witness = {
  readonly reason: (typeof witnessReasons)[number];
  readonly traffic: PeerTraffic;
  /** Without this, the member's `statusError` describes its peer port, or says that its state is unknown. */
  readonly isRunning?: boolean | undefined;
};

export type AlarmType = 'NOSPACE' | 'CORRUPT' | 'UNKNOWN';

/** One poll of one member. A part that could not be read is undefined, and its error field is set. */
export type MemberSample = {
  readonly id: string;
  readonly name: string;
  readonly endpoint: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly learner: boolean;
  readonly status?: StatusSample | undefined;
  readonly statusError?: SampleError | undefined;
  readonly metrics?: MetricsSample | undefined;
  /** Why there are no metrics, with each URL that was tried. */
  readonly metricsError?: SampleError | undefined;
  /** The active alarms according to etcd's /health. Read only if no member returns its Status. */
  readonly healthAlarms?: readonly AlarmType[] | undefined;
  /** Why a Kubernetes port-forward did not provide the metrics. Undefined if none was tried. */
  readonly tunnelError?: SampleError | undefined;
  readonly linearizable?: LinearizableSample | undefined;
  /** A newer linearizable read has had no response for a second. */
  readonly isReadOverdue?: boolean | undefined;
  readonly ownReads?: OwnReads | undefined;
  /** The member is the leader, or the leader has just heard from it. This replaces a read if the source sends none. */
  readonly isHeard?: boolean | undefined;
  /** Measured only after a late response, and only on the host of another member. */
  readonly tcp?: TcpSample | undefined;
  /** The raft index at which the member last announced its start, if the local WAL has that entry. */
  readonly announcedIndex?: number | undefined;
  /** Only an action reads this, because it takes a write. */
  readonly leaseClock?: LeaseClock | undefined;
  /** When the member's serving certificate expires, in ms since epoch. */
  readonly servingCertNotAfter?: number | undefined;
  /** That certificate's common name, or '' if it has none. */
  readonly servingCertName?: string | undefined;
  /** The other member that responds at a client URL that only this member advertises. */
  readonly responderId?: string | undefined;
  /** Undefined if the command line is unknown or inconclusive. */
  readonly flags?: StartFlags | undefined;
  readonly witness?: Witness | undefined;
  /** Probed only while the member is unhealthy, or its peers do not show that it runs. */
  readonly peerPort?: PeerPortSample | undefined;
  /** Set while the member responds and has peers that use TLS. */
  readonly peerTls?: PeerTlsSample | undefined;
  /** Set if the member is local, or if a daemon on its host relays the data. */
  readonly host?: HostSample | undefined;
  /** The first request for the daemon on the member's host has not ended yet. */
  readonly isDaemonPending?: boolean | undefined;
  /** The last known state, which is kept while the member is down. */
  readonly node?: MemberNode | undefined;
  /** Why the node is unknown, although etcd stores or might store nodes. */
  readonly nodeProblem?: string | undefined;
  readonly isNodeEncrypted?: boolean | undefined;
  /** The node lookup is still in progress. */
  readonly nodePending?: boolean | undefined;
};

/** How far a clock is ahead of the local one, and the measurement error. */
export type ClockSample = { readonly offsetSeconds: number; readonly errorSeconds: number };

/** The expiry of a certificate file, in ms since epoch. `what` is its display name. */
export type CertificateSample = {
  readonly what: string;
  readonly notAfter: number;
  /** The Kubernetes API server on this host connects to etcd with this certificate. */
  readonly isOfApiServer?: boolean | undefined;
};

/** A configured endpoint without a member: it was rejected, or unreachable before the member list was known. */
export type EndpointSample = {
  readonly endpoint: string;
  readonly error: SampleError;
  /** Set if a different cluster responds at the endpoint. */
  readonly cluster?: OtherCluster | undefined;
  /** A probe of the peer port on the same host, if the endpoint is silent. */
  readonly peerPort?: PeerPortSample | undefined;
  /** Set with `peerPort` if the endpoint was discovered. */
  readonly configured?: ConfiguredMember | undefined;
};

/** The local member as its own settings describe it. */
export type ConfiguredMember = { readonly name: string; readonly peerUrl?: string | undefined };

/** A foreign cluster. `name` and `peerUrls` belong to the member that responded. */
export type OtherCluster = {
  readonly id: string;
  readonly voters?: number | undefined;
  readonly revision?: bigint | undefined;
  readonly name?: string | undefined;
  readonly peerUrls?: readonly string[] | undefined;
};

/** A member of the cluster that `--no-expand` leaves out. */
export type UnpolledMember = Pick<MemberSample, 'id' | 'name' | 'learner'>;

/** One poll of all members, and the unit of recordings and the history. `at` is wall ms, `mono` monotonic ms. */
export type ClusterSample = {
  readonly at: number;
  readonly mono: number;
  readonly intervalSeconds: number;
  readonly clusterId?: string | undefined;
  readonly members: readonly MemberSample[];
  readonly endpoints: readonly EndpointSample[];
  /** Set if the cluster is seen only through a kubeconfig. The members are then its etcd nodes. */
  readonly kubernetes?: KubernetesSource | undefined;
  /** Why etcd's API is out of reach, and what to do, if the settings of this host's etcd are unusable. */
  readonly fallbackReason?: string | undefined;
  /** This host has no trace of an etcd, and nothing listens at the default addresses. */
  readonly isEtcdAbsent?: boolean | undefined;
  /** Members that were not polled. */
  readonly unasked?: readonly UnpolledMember[] | undefined;
  /** The maintenance lock. Recordings store it under this name. */
  readonly reservation?: MaintenanceLock | undefined;
  readonly lockProblem?: LockProblem | undefined;
  /** All configured endpoints. Set only if one of them belongs to no member. */
  readonly given?: readonly string[] | undefined;
  /** Problems of the collector itself, such as TLS files that changed but cannot be used yet. */
  readonly notices?: readonly string[] | undefined;
  /** Certificates in files: the client's own, and those that discovery found. */
  readonly certificates?: readonly CertificateSample[] | undefined;
  readonly hungFileSystems?: readonly HungFileSystem[] | undefined;
  readonly localEtcd?: LocalEtcd | undefined;
  readonly localNode?: LocalNode | undefined;
  /** The writes since the previous sample. Undefined without access to a member's WAL. */
  readonly writes?: WritesSample | undefined;
  /** Undefined if etcd stores no Kubernetes data, or if that is not read. */
  readonly controlPlane?: ControlPlaneSample | undefined;
  readonly diagnostics?: AutoDiagnostics | undefined;
  /** Marks that the user has set since the previous sample. */
  readonly marks?: readonly Mark[] | undefined;
};

/** `problem` says why no member can be seen. It is about the way to etcd, not about etcd. */
export type KubernetesSource = { readonly context: string; readonly problem?: SampleError | undefined };

/** A note that the user adds to the history and to the recording. */
export type Mark = { readonly at: number; readonly text: string };

/** Where samples come from: live polling or a replay. A recording wraps either. */
export type Source = AsyncIterable<ClusterSample>;

/** Flags from a member's command line. A missing flag can still be set in its environment. */
export type StartFlags = {
  readonly heartbeatMs?: number | undefined;
  readonly electionMs?: number | undefined;
  readonly forcesNewCluster?: boolean | undefined;
  /** The flags with a number, duration or boolean as value, each as `name=value`. */
  readonly tuning?: readonly string[] | undefined;
  /** Whether any flag starts with `experimental-`. */
  readonly hasExperimental?: boolean | undefined;
};

/** Which etcd is local, and whether it has restarted, as decided by `etcd/host/local-runs.ts`. */
export type LocalEtcd = {
  /** The polled member that runs here, or that this host is configured to be. */
  readonly memberId?: string | undefined;
  readonly pid?: number | undefined;
  /**
   * The number of possible restarts since the first sample, by member ID. It covers all members, because a member's WAL
   * can show later that it is local too.
   */
  readonly restarts: Readonly<Record<string, number>>;
};

/** What the host of etcdoc shows about its own etcd. None of it needs a response from etcd, or a member ID. */
export type LocalNode = {
  /** The inspection has not finished, so the other fields are unknown. */
  readonly isPending?: boolean | undefined;
  readonly faults?: readonly StartFault[] | undefined;
  readonly supervisor?: SupervisorSample | undefined;
  readonly podError?: PodError | undefined;
  /** The other members in its `--initial-cluster`, if its cluster was created without them and has one member. */
  readonly ignoredPeers?: readonly string[] | undefined;
  /** The name and the peer URL in its settings. */
  readonly configured?: { readonly name: string; readonly peerUrl?: string | undefined } | undefined;
  /** The result of a connection with the API server's endpoints and credentials, if it was conclusive. */
  readonly apiServer?: ClientProbe | undefined;
  /** The TLS error of the credentials that discovery found on this host. */
  readonly ownClient?: ClientProbe | undefined;
};

export type ClientProbe = { readonly endpoint: string; readonly error?: SampleError | undefined };
