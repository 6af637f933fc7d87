import type { LogPattern } from './log-pattern.ts';

const ofPeers = 'on peer endpoint|prober detected|health check for peer|failed to reach the peer|became inactive';

/** ★ The messages on connections that fail; a part of `patterns`. */
export const connectionPatterns: readonly LogPattern[] = [
  {
    id: 'peer-address',
    blocksJoin: true,
    title: 'peer certificate lacks address',
    // etcd compares the address of its peers alone with their certificates.
    says: new RegExp(
      `(?:rejected connection|${ofPeers}).*(?:certificate is valid for |any IP SANs|match any of DNSNames)`,
    ),
    severity: 'warning',
    means:
      "A peer's certificate does not include the address that it is reached at or connects from, so these members cannot communicate. Reissue it with that address.",
  },
  {
    id: 'key-usage',
    blocksJoin: true,
    title: 'certificate lacks key usage',
    says: /incompatible key usage/,
    severity: 'warning',
    means:
      'A certificate lacks the required key usage. A peer certificate needs both serverAuth and clientAuth, or the members cannot communicate. A client certificate needs clientAuth, and so does the server certificate for its gRPC gateway.',
  },
  {
    id: 'peer-tls',
    blocksJoin: true,
    title: 'peer certificate rejected',
    says: new RegExp(
      `(?:${ofPeers}).*(?:x509: |remote error: tls: |certificate authentication failed|certificate serial \\w+ revoked)`,
    ),
    severity: 'warning',
    means:
      'One member rejects the peer certificate of another. With "remote error", this member\'s certificate was rejected, and the other member\'s log shows why. Check its addresses, key usage, expiry and CA, and --peer-cert-allowed-cn. etcd trusts a replaced CA file only after a restart.',
  },
  {
    id: 'peer-scheme',
    blocksJoin: true,
    title: 'peers mix http and https',
    says: new RegExp(`(?:${ofPeers}).*(?:does not look like a TLS handshake|HTTP response to HTTPS client)`),
    severity: 'warning',
    explains: ['peer-lost', 'not-published'],
    means:
      'If this repeats every second, give --listen-peer-urls the scheme that the member list has. To switch to TLS, run etcdctl member update for one member at a time before you restart it.',
  },
  {
    id: 'tls-refused',
    title: 'TLS rejected',
    // A client that hangs up was not rejected. etcdoc's own probes of the peer port send no certificate and offer TLS 1.2.
    says: /(?:rejected connection|TLS handshake error)(?! on peer endpoint.*(?:didn't provide a certificate|unsupported versions))(?!.*(?:\bEOF\b|connection reset by peer|broken pipe|use of closed network connection))/i,
    severity: 'warning',
    variant: {
      says: /signed by unknown authority/,
      means:
        'A certificate was signed by a CA that etcd does not trust. etcd reads its CA file only at startup: if the CA was replaced since then, restart the members one at a time. Otherwise, the client has the wrong certificate.',
    },
    means:
      "A connection had no acceptable certificate, did not use TLS, or rejected etcd's certificate. This is usually a client with the wrong certificates, or a port scan. Before 3.5, the log does not distinguish clients from peers.",
  },
  {
    id: 'network-full',
    title: 'message dropped',
    says: /dropped (?:internal )?raft message|sending buffer is full/i,
    severity: 'warning',
    means:
      'Messages to a peer were dropped because they could not be sent fast enough. The peer is hung, or the network is overloaded.',
  },
  {
    id: 'peer-lost',
    title: 'peer unreachable',
    says: /became inactive|failed to reach the peer ?URL|prober detected unhealthy|health check for peer .* could not connect/i,
    severity: 'warning',
    means:
      'A peer did not respond. Check that it is running and that its peer port is reachable: etcdoc diagnose network.',
  },
  {
    id: 'not-published',
    title: 'failed to join at startup',
    says: /failed to publish local member|publish error/i,
    severity: 'warning',
    means:
      'The member could not publish itself to the cluster in time, and serves no clients until it does. Either there was no leader, or its messages do not reach the leader. See the rows about peers and certificates.',
  },
];
