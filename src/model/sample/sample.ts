import type { AutoDiagnostics } from './auto-diagnostics.ts';
import type { ControlPlaneSample } from './control-plane-sample.ts';
import type { HostSample, HungFileSystem } from './host-sample.ts';
import type { MemberNode } from './member-node.ts';
import type { MetricSet } from './metric-set.ts';
import type { PeerPortSample } from './peer-port-sample.ts';
import type { StartFlags } from './start-flags.ts';
import { type PeerTlsSample, tlsErrorCodes } from './tls-sample.ts';
import type { WritesSample } from './writes-sample.ts';

/** The most members of one cluster that are polled. */
export const mostMembers = 100;

/** Why something could not be read. Logic reads `kind` and `code`. `text` is output only. */
export type SampleError = {
  readonly kind: ErrorKind;
  readonly code?: ErrorCode | undefined;
  readonly text: string;
  /** For an error that sums up several URLs: each URL that failed. */
  readonly attempts?: readonly FailedAttempt[] | undefined;
};

type FailedAttempt = { readonly url: string; readonly code?: ErrorCode | undefined };

/** ★ Distinctions within a kind. Kinds are part of recordings and /metrics and cannot be split, so new cases go here. */
export const errorCodes = [
  // The host is up, and nothing listens on the port.
  'port-closed',
  'no-route',
  // A local firewall or sandbox forbids the connection.
  'connect-forbidden',
  // The TCP handshake got no response. The kernel completes it even for a frozen process.
  'connect-timeout',
  // A plain-text connection was closed before any response, which a TLS server also does.
  'maybe-tls',
  'other-member',
  'password-withheld',
  'user-required',
  'wrong-password',
  'permission-denied',
  ...tlsErrorCodes,
] as const;

export type ErrorCode = (typeof errorCodes)[number];

/**
 * ★ Kinds of errors, as recordings and /metrics name them. `local`: etcdoc could not send its request. `address`: no address is known that leads
 * from here to the member, and nothing says that it is down.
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

/** The answer of one member to Maintenance.Status. Ids are lower-case hex without leading zeros, and never ''. */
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
  /** Whether Status says that no quota is set. */
  readonly hasNoQuota?: boolean | undefined;
  readonly storageVersion?: string | undefined;
  /** The version to which a downgrade is enabled, such as 3.5.0; reported by 3.6 and later. */
  readonly downgradeTo?: string | undefined;
  readonly learner: boolean;
  /** Status.errors as they came: the alarms of all members, and "etcdserver: no leader". */
  readonly errors: readonly string[];
  readonly rttSeconds: number;
  /** When the connection was opened, monotonic ms: the process that answers has run since then. */
  readonly connectedMono?: number | undefined;
};

/** One read of a member's /metrics page: from which URL, how long it took, and when (monotonic ms, so that rates are right when the clock is set). */
export type MetricsSample = {
  readonly from: string;
  readonly seconds: number;
  readonly bytes: number;
  readonly mono: number;
  readonly set: MetricSet;
  /** The member's wall clock, from the Date header of the answer, compared with the clock here. */
  readonly clock?: ClockSample | undefined;
  /** Set when a daemon on another host read the page and passed it on: it then stands in every sample until the daemon has the next one. */
  readonly relay?: Relay | undefined;
};

/** From which URL a daemon reads a member's metrics, and how often. */
export type Relay = { readonly from: string; readonly everySeconds: number };

/** A linearizable read, which is made less often than a poll: how long it took or why it failed. It stands in every sample until the next one; `at` tells them apart. */
export type LinearizableSample = {
  readonly at: number;
  readonly seconds?: number | undefined;
  readonly error?: SampleError | undefined;
};

/** One poll of one member. A part that could not be read is undefined and has its error beside it. */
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
  readonly linearizable?: LinearizableSample | undefined;
  /** When the certificate that the member shows to clients ends, ms since epoch. */
  readonly servingCertNotAfter?: number | undefined;
  /** Undefined where its command line is not known, or does not tell. */
  readonly flags?: StartFlags | undefined;
  /** Its peer port; asked only while something is wrong with the member. */
  readonly peerPort?: PeerPortSample | undefined;
  /** Set while the member responds and has peers that use TLS. */
  readonly peerTls?: PeerTlsSample | undefined;
  /** Its host, where that is this one, or a daemon there tells of it. */
  readonly host?: HostSample | undefined;
  /** Its node, as it was last read; also while the member is down. */
  readonly node?: MemberNode | undefined;
  /** Why no node is known, where etcd has nodes or may have them. */
  readonly nodeProblem?: string | undefined;
  readonly isNodeEncrypted?: boolean | undefined;
  /** The next samples may still bring its node. */
  readonly nodePending?: boolean | undefined;
};

/** By how many seconds a clock is ahead of the one here, and how exact that is. */
export type ClockSample = { readonly offsetSeconds: number; readonly errorSeconds: number };

/** When the certificate in a file ends (ms since epoch); `what` names it for people. */
export type CertificateSample = { readonly what: string; readonly notAfter: number };

/** A configured endpoint that belongs to no member: it could not be reached before the member list was known, or was refused. */
export type EndpointSample = {
  readonly endpoint: string;
  readonly error: SampleError;
  /** The other cluster that answers there. */
  readonly cluster?: OtherCluster | undefined;
  /** The peer port beside an endpoint that is silent. */
  readonly peerPort?: PeerPortSample | undefined;
};

/** Another cluster, by what it says of itself, with the name and the peer URLs of the member that said it. */
export type OtherCluster = {
  readonly id: string;
  readonly voters?: number | undefined;
  readonly revision?: bigint | undefined;
  readonly name?: string | undefined;
  readonly peerUrls?: readonly string[] | undefined;
};

/** A member of the cluster that `--no-expand` leaves out. */
export type UnaskedMember = Pick<MemberSample, 'id' | 'name' | 'learner'>;

/** The content of the key that keeps maintenance actions apart. Times are wall ms. */
export type MaintenanceLock = {
  readonly action: string;
  /** The host name of the holder. */
  readonly by: string;
  readonly since: number;
  /** The member that is being drained. */
  readonly memberId?: string | undefined;
  /** `running`: the lock ends with the run that holds it. `prepared`: the member may go down at any moment. Absent up to 0.8. */
  readonly phase?: 'running' | 'prepared' | undefined;
  readonly expiresAt?: number | undefined;
  /** A process start after this time, on the member's own clock, is a restart after the yes. */
  readonly restartAfter?: number | undefined;
  /** The key has no lease, so etcd never removes it. */
  readonly isPermanent?: boolean | undefined;
};

/** Why it is not known whether the lock is held. */
export type LockProblem = 'denied' | 'unreadable';

/** One poll of all members: what is recorded, replayed and held in the history. `at` is wall ms, `mono` monotonic ms. */
export type ClusterSample = {
  readonly at: number;
  readonly mono: number;
  readonly intervalSeconds: number;
  readonly clusterId?: string | undefined;
  readonly members: readonly MemberSample[];
  readonly endpoints: readonly EndpointSample[];
  readonly unasked?: readonly UnaskedMember[] | undefined;
  /** The maintenance lock. Recordings store it under this name. */
  readonly reservation?: MaintenanceLock | undefined;
  readonly lockProblem?: LockProblem | undefined;
  /** All endpoints that a person gave; only where one of them belongs to no member. */
  readonly given?: readonly string[] | undefined;
  /** Problems of the collector itself, such as TLS files that changed but cannot be used yet. */
  readonly notices?: readonly string[] | undefined;
  /** Certificates in files: the client's own, and those that discovery found. */
  readonly certificates?: readonly CertificateSample[] | undefined;
  /** The file systems of this host on which a read is blocked. */
  readonly hungFileSystems?: readonly HungFileSystem[] | undefined;
  /** Who has written since the sample before; undefined where no log of a member is at hand. */
  readonly writes?: WritesSample | undefined;
  /** Undefined where etcd holds no Kubernetes, or it is not read. */
  readonly controlPlane?: ControlPlaneSample | undefined;
  readonly diagnostics?: AutoDiagnostics | undefined;
  /** Marks that the user has set since the sample before. */
  readonly marks?: readonly Mark[] | undefined;
};

/** A note that the user adds to the history and to the recording. */
export type Mark = { readonly at: number; readonly text: string };

/** Where samples come from: live polling or a replay. A recording wraps either. */
export type Source = AsyncIterable<ClusterSample>;
