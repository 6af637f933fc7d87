import type { LogPattern } from './log-pattern.ts';

const ofPeers = 'on peer endpoint|prober detected|health check for peer|failed to reach the peer|became inactive';

/** ★ The messages on connections that fail; a part of `patterns`. */
export const connectionPatterns: readonly LogPattern[] = [
  {
    id: 'peer-address',
    title: 'peer certificate without the address',
    // etcd compares the address of its peers alone with their certificates.
    says: new RegExp(
      `(?:rejected connection|${ofPeers}).*(?:certificate is valid for |any IP SANs|match any of DNSNames)`,
    ),
    severity: 'warning',
    means:
      'The certificate of a peer does not name the address at which it is called, or from which it calls: these members cannot talk to each other. Issue it anew with that address.',
  },
  {
    id: 'key-usage',
    title: 'certificate without the usage',
    says: /incompatible key usage/,
    severity: 'warning',
    means:
      'A certificate was not issued for this use. A peer certificate needs both serverAuth and clientAuth, or the members cannot talk to each other. That of a client needs clientAuth, and so does that of the server for its own gateway.',
  },
  {
    id: 'peer-tls',
    title: 'peer certificate refused',
    says: new RegExp(`(?:${ofPeers}).*(?:x509: |remote error: tls: )`),
    severity: 'warning',
    means:
      'One member does not accept the peer certificate of another; with "remote error" it is that of this one, and the log of the other says why. Look at its addresses, its usage, its end and its CA.',
  },
  {
    id: 'tls-refused',
    title: 'TLS refused',
    // Who hangs up was not refused: the check of a load balancer, or a client that has its answer from another member.
    says: /(?:rejected connection|TLS handshake error)(?!.*(?:\bEOF\b|connection reset by peer|broken pipe|use of closed network connection))/i,
    severity: 'warning',
    means:
      'Somebody connected without a certificate that etcd accepts, or without TLS, or did not accept that of etcd: mostly a client with other certificates, or a port scan. Before 3.5 the line does not tell a client from a peer.',
  },
  {
    id: 'network-full',
    title: 'message dropped',
    says: /dropped (?:internal )?raft message|sending buffer is full/i,
    severity: 'warning',
    means:
      'Messages to a peer were thrown away as they could not be sent fast enough: the peer hangs, or the network is overloaded.',
  },
  {
    id: 'peer-lost',
    title: 'peer not reached',
    says: /became inactive|failed to reach the peer ?URL|prober detected unhealthy|health check for peer .* could not connect/i,
    severity: 'warning',
    means: 'A peer did not answer. Whether it runs, and whether the peer port can be reached: etcdoc diagnose network.',
  },
  {
    id: 'not-published',
    title: 'not joined at the start',
    says: /failed to publish local member|publish error/i,
    severity: 'warning',
    means:
      'After its start the member could not write its name to the cluster in time, and serves no client until it can. Either there was no leader, or its messages do not reach the leader: see the rows on peers and certificates.',
  },
];
