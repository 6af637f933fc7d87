import type { Inferred } from './schema/inferred.ts';
import type {
  knownPeerSchema,
  peerCertificateSchema,
  peerPortSampleSchema,
  peerTlsSampleSchema,
  unresolvedNamesSchema,
} from './schema/peer-port-sample.ts';

export type PortState = PeerPortSample['state'];

/** A probe of a member's peer port. Samples repeat it until the next probe, which has a different `at`. */
export type PeerPortSample = Inferred<typeof peerPortSampleSchema>;

export type UnresolvedNames = Inferred<typeof unresolvedNamesSchema>;

export type KnownPeer = Inferred<typeof knownPeerSchema>;

/** The certificate that a peer port presents. Times are wall ms. */
export type PeerCertificate = Inferred<typeof peerCertificateSchema>;

/** A starting etcd serves peers but no clients until it has joined its cluster. A frozen one serves neither. */
export const servesPeersOnly = (port: PeerPortSample | undefined): boolean =>
  port?.state === 'answers' && port.clientState === 'silent';

/** The result of a new TLS handshake with a member's peer port. etcd does not verify open connections again. */
export type PeerTlsSample = Inferred<typeof peerTlsSampleSchema>;
