/**
 * The result of a connection attempt. The port speaks HTTP or TLS (`answers`), accepts but sends nothing (`silent`), or
 * accepts and hangs up (`closes`). `unreachable` covers no route, DNS failures and timeouts.
 */
export const portStates = ['answers', 'silent', 'closes', 'refuses', 'unreachable'] as const;

export type PortState = (typeof portStates)[number];

/** A probe of a member's peer port. Samples repeat it until the next probe, which has a different `at`. */
export type PeerPortSample = {
  readonly at: number;
  readonly url: string;
  readonly state: PortState;
  /** The state of the client port, which is probed only if the member does not respond. */
  readonly clientState?: PortState | undefined;
  readonly certificate?: PeerCertificate | undefined;
  /** Whether the server closed the connection because etcdoc presented no certificate. */
  readonly wantsCertificate?: boolean | undefined;
  /** The member list, if the peer port serves it without authentication. */
  readonly members?: readonly KnownPeer[] | undefined;
  /** Set if etcd responds on the same port of the member's client host instead. */
  readonly foundAt?: string | undefined;
  /** Without a member list: the local etcd that owns the client port, if it is stopped (state T). */
  readonly stoppedPid?: number | undefined;
  /** Set if any name in the cluster's peer URLs does not resolve on etcdoc's host. */
  readonly unresolved?: UnresolvedNames | undefined;
};

export type UnresolvedNames = {
  readonly names: readonly string[];
  /** Whether the members presumably get the same result: one runs on this host, or other peer names resolve. */
  readonly isConclusive: boolean;
};

export type KnownPeer = {
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
};

export const certificateUsages = ['serverAuth', 'clientAuth'] as const;

/** The certificate that a peer port presents. Times are wall ms. */
export type PeerCertificate = {
  readonly subject: string;
  readonly issuer: string;
  /** The subject alternative names. */
  readonly names: readonly string[];
  /** Whether the certificate is valid for the probed host. */
  readonly fitsHost: boolean;
  /** The extended key usages. An unrestricted certificate has both. */
  readonly usages: readonly (typeof certificateUsages)[number][];
  readonly notBefore: number;
  readonly notAfter: number;
  /** Whether the CA in --cacert signed the certificate. Undefined without --cacert. */
  readonly isOfOurCa?: boolean | undefined;
};

/** A starting etcd serves peers but no clients until it has joined its cluster. A frozen one serves neither. */
export const servesPeersOnly = (port: PeerPortSample | undefined): boolean =>
  port?.state === 'answers' && port.clientState === 'silent';

export const peerTlsStates = ['pending', 'read', 'unreachable', 'internal-error'] as const;

/** The result of a new TLS handshake with a member's peer port. etcd does not verify open connections again. */
export type PeerTlsSample = {
  readonly at: number;
  readonly state: (typeof peerTlsStates)[number];
  readonly certificate?: PeerCertificate | undefined;
  /** The common names of all subjects and issuers in the certificate chain. */
  readonly chainNames?: readonly string[] | undefined;
  /** The common names of the CAs that the process accepts from its peers. */
  readonly trustedNames?: readonly string[] | undefined;
};
