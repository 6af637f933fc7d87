import type { DistributionId } from '../../model/commands/distributions.ts';
import type { ConfiguredMember } from '../../model/sample/sample.ts';
import type { ConfiguredPeers } from '../discovery/candidate.ts';

/** How to reach a cluster, as decided by flags, variables, the config file and discovery. */
export type Connection = {
  /** URLs with scheme, host and port. */
  readonly endpoints: readonly string[];
  /** Whether the user set the endpoints. If so, any that belong to no member are reported. */
  readonly hasExplicitEndpoints?: boolean | undefined;
  /** The configured endpoints, if `endpoints` was narrowed since. They decide where a password can be sent. */
  readonly trustedEndpoints?: readonly string[] | undefined;
  /** Where to get the member list while none of `endpoints` responds. */
  readonly peers?: ConfiguredPeers | undefined;
  /** The member at the discovered endpoints, for as long as it serves no member list. */
  readonly member?: ConfiguredMember | undefined;
  readonly tls: TlsFiles;
  /** `pitfall` describes a likely typing mistake, and is shown if etcd rejects the credentials. */
  readonly user?:
    | { readonly name: string; readonly password: string; readonly pitfall?: string | undefined }
    | undefined;
  readonly dialTimeoutMs: number;
  readonly commandTimeoutMs: number;
  /** Configured or discovered URLs. They are tried before the URLs derived from the endpoints. */
  readonly metricsUrls: readonly string[];
  /** Whether the user set the metrics URLs. If so, a notice explains each unused one. */
  readonly hasExplicitMetricsUrls?: boolean | undefined;
  /** Metric families to parse in addition to those in the registry. */
  readonly families?: readonly string[] | undefined;
  /** If undefined, no peer daemons are queried. */
  readonly daemons?: PeerDaemons | undefined;
  /** If undefined, no kubeconfig is used. */
  readonly kubernetes?: KubernetesAccess | undefined;
  /** The source of discovered endpoints, for errors: `discovery: RKE2, /var/lib/...`. */
  readonly origin?: string | undefined;
  /** Set if discovery skipped an unusable etcd, so that the endpoints could belong to another one. */
  readonly discoveryWarning?: string | undefined;
  /** Why discovery fell back to the default addresses although this host has an etcd. */
  readonly fallbackReason?: string | undefined;
  /** Whether discovery saw the whole host, and found neither an etcd nor its data. */
  readonly isEtcdAbsent?: boolean | undefined;
  /** The user whose process named the endpoints, when that user must not get a password: `mallory (uid 1000)`. */
  readonly untrustedUser?: string | undefined;
  /** Where the host's root is mounted, if not at `/`. */
  readonly hostRoot?: string | undefined;
  /** The distribution that discovery found on this host. */
  readonly distribution?: DistributionId | undefined;
  /** The local member's data directory, as a path that etcdoc can open. */
  readonly dataDir?: string | undefined;
  /** Certificates whose expiry is monitored, each with a display label. */
  readonly certificateFiles?: readonly { readonly what: string; readonly path: string }[] | undefined;
  /** Whether to poll every listed member. With `--no-expand`, only those at `endpoints` are polled. */
  readonly expand: boolean;
  /** Disables reading Kubernetes nodes, both from etcd and from the WAL. */
  readonly skipNodes?: boolean | undefined;
};

/** `etcdoc serve` on the members' hosts. A CA enables TLS, and a token file enables bearer authentication. */
type PeerDaemons = {
  readonly port: number;
  readonly ca?: string | undefined;
  readonly tokenFile?: string | undefined;
  /** The source of each setting, for errors. */
  readonly caFrom?: string | undefined;
  readonly tokenFrom?: string | undefined;
};

/** The kubeconfig through which metrics are read with a port-forward. */
export type KubernetesAccess = {
  /** Chosen files are merged as in kubectl. Otherwise these are alternatives, and the first that exists is used. */
  readonly files: readonly string[];
  readonly context?: string | undefined;
  /** Whether the user chose the kubeconfig. Only then is its credential plugin run. */
  readonly isChosen: boolean;
  /** Whether etcd's API is not used at all. The connection then has no endpoints. */
  readonly isOnlySource: boolean;
};

/** PEM files. They are read again when they change on disk. */
export type TlsFiles = {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** The source of each setting, for errors: a flag, a variable or a line of the config file. */
  readonly caFrom?: string | undefined;
  readonly certFrom?: string | undefined;
  readonly keyFrom?: string | undefined;
  /** The files are the node's own, so a damaged one fails each handshake instead of being a usage error. */
  readonly isDiscovered?: boolean | undefined;
  /** An http endpoint that is only a default, because the settings of this host's etcd are unusable. */
  readonly guessedEndpoint?: string | undefined;
  readonly insecureSkipVerify?: boolean | undefined;
};

/** A kubeconfig that is merely on this host can be another cluster's, unless discovery found the etcd beside it. */
export const getOwnKubernetes = ({ kubernetes, distribution }: Connection): KubernetesAccess | undefined =>
  kubernetes?.isChosen || distribution !== undefined ? kubernetes : undefined;

/** The default of etcdctl. */
const defaultDialMs = 2000;

/** Returns how far the dial timeout exceeds the default. A first response is allowed that much extra time. */
export const getExtraDialMs = ({ dialTimeoutMs }: Pick<Connection, 'dialTimeoutMs'>): number =>
  Math.max(0, dialTimeoutMs - defaultDialMs);
