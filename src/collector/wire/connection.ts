import type { DistributionId } from '../../model/commands/distributions.ts';
import type { ConfiguredPeers } from '../discovery/candidate.ts';
/** How to reach a cluster, as decided by flags, variables, the config file and discovery. */
export type Connection = {
  /** URLs with scheme, host and port. */
  readonly endpoints: readonly string[];
  /** Whether a person gave them: then those that belong to no member are worth a word. */
  readonly endpointsGiven?: boolean | undefined;
  /** Where to get the member list while none of `endpoints` responds. */
  readonly peers?: ConfiguredPeers | undefined;
  readonly tls: TlsFiles;
  /** `doubt`: what may be wrong with how they were written, to be said when etcd refuses them. */
  readonly user?: { readonly name: string; readonly password: string; readonly doubt?: string | undefined } | undefined;
  readonly dialTimeoutMs: number;
  readonly commandTimeoutMs: number;
  /** Metrics URLs that a person gave or discovery found. They are tried before those that follow from the endpoints. */
  readonly metricsUrls: readonly string[];
  /** Whether a person gave them: then a notice says when one is not used, and why. */
  readonly metricsUrlsGiven?: boolean | undefined;
  /** Families of the metrics pages that are read beside those of the registry. */
  readonly families?: readonly string[] | undefined;
  /** How to ask the daemons beside the members for metrics; undefined asks none. */
  readonly daemons?: PeerDaemons | undefined;
  /** Where the endpoints come from when no person gave them, for errors: `discovery: RKE2, /var/lib/...`. */
  readonly origin?: string | undefined;
  /** The user whose process named the endpoints, when that user must not get a password: `mallory (uid 1000)`. */
  readonly untrustedUser?: string | undefined;
  /** The directory where the `/` of the host is mounted, when that is another one than `/`. */
  readonly hostRoot?: string | undefined;
  /** The distribution that discovery found on this host, by its id. */
  readonly distribution?: DistributionId | undefined;
  /** The data directory of the etcd of this host; the path can be opened from here. */
  readonly dataDir?: string | undefined;
  /** Certificate files whose end date is watched; `what` names each for people. */
  readonly certificateFiles?: readonly { readonly what: string; readonly path: string }[] | undefined;
  /** Whether to ask every member of the member list; false asks only the endpoints given. */
  readonly expand: boolean;
  /** Reads nothing of the nodes of Kubernetes, neither from etcd nor from its log. */
  readonly withoutNodes?: boolean | undefined;
};

/** `etcdoc serve` on the hosts of the members: a CA means TLS, a token file means a bearer token. */
type PeerDaemons = {
  readonly port: number;
  readonly ca?: string | undefined;
  readonly tokenFile?: string | undefined;
  /** Where each was given, for errors. */
  readonly caFrom?: string | undefined;
  readonly tokenFrom?: string | undefined;
};

/** PEM files. They are read again when they change on disk. */
export type TlsFiles = {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** Where each was given, for errors: a flag, a variable or a line of the config file. */
  readonly caFrom?: string | undefined;
  readonly certFrom?: string | undefined;
  readonly keyFrom?: string | undefined;
  readonly insecureSkipVerify: boolean;
};

/** What etcdctl gives a connection unless it is told otherwise. */
const usualDialMs = 2000;

/** How much more time than that a person has given it: a first answer may take so much longer. */
export const extraDialMs = ({ dialTimeoutMs }: Pick<Connection, 'dialTimeoutMs'>): number =>
  Math.max(0, dialTimeoutMs - usualDialMs);
