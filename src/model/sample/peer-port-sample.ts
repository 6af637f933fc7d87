/**
 * What became of a connection. `answers`: it speaks HTTP or TLS; `silent`: it accepts the connection and says nothing; `closes`: it accepts
 * and closes it; `unreachable`: no route, no name, or no connection in time.
 */
export const portStates = ['answers', 'silent', 'closes', 'refuses', 'unreachable'] as const;

export type PortState = (typeof portStates)[number];

/** What a connection from here to the peer port of a member has shown. It stands in every sample until the next one; `at` tells them apart. */
export type PeerPortSample = {
  readonly at: number;
  readonly url: string;
  readonly state: PortState;
  /** The client port at the same time; tried only where the member gives no answer. */
  readonly clientState?: PortState | undefined;
  readonly certificate?: PeerCertificate | undefined;
  /** Whether it ended the connection because we showed no certificate. */
  readonly wantsCertificate?: boolean | undefined;
  /** The members that it knows, where it tells them to anybody. */
  readonly members?: readonly KnownPeer[] | undefined;
  /** Where etcd answers instead: the same port on the host of the member's API. */
  readonly foundAt?: string | undefined;
};

export type KnownPeer = {
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
};

export const certificateUsages = ['serverAuth', 'clientAuth'] as const;

/** The certificate that a peer port shows. Times are wall ms. */
export type PeerCertificate = {
  readonly subject: string;
  readonly issuer: string;
  /** Its host names and addresses. */
  readonly names: readonly string[];
  /** Whether it is for the host at which it was asked. */
  readonly fitsHost: boolean;
  /** What it may be used for; both where it sets no limit. */
  readonly usages: readonly (typeof certificateUsages)[number][];
  readonly notBefore: number;
  readonly notAfter: number;
  /** Whether the CA of --cacert has signed it; undefined without one. */
  readonly isOfOurCa?: boolean | undefined;
};

/** Whether etcd serves its peers and no client, as it does from its start until it has found its cluster. A frozen one serves neither. */
export const servesPeersOnly = (port: PeerPortSample | undefined): boolean =>
  port?.state === 'answers' && port.clientState === 'silent';
