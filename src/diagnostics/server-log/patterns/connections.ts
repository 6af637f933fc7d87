import { unknownClient } from '../parse/client-programs.ts';
import type { LogLine } from '../parse/log-entry.ts';
import { type LogPattern, leaderLoss, noService, peerLoss } from './log-pattern.ts';

const peerMessage = 'on peer endpoint|prober detected|health check for peer|failed to reach the peer|became inactive';
const expiry = 'certificate has expired|tls: expired certificate|alert certificate expired';

const expiredPattern: LogPattern = {
  id: 'certificate-expired',
  title: 'certificate expired',
  regex: new RegExp(expiry),
  severity: 'critical',
  explains: ['peer-tls', 'no-leader', 'join-failed', ...noService],
  describe: describeExpiry,
  variants: [
    {
      regex: / is before \d/,
      advice: 'The certificate is not valid yet. Check the clocks of this host and of the issuer.',
    },
  ],
  advice:
    'Renew that certificate, or its CA if that has expired, and restart the program that uses it. If the dates look wrong, check the clock.',
};

const unresolvedNamePattern: LogPattern = {
  id: 'name-not-resolved',
  title: 'DNS lookup failed',
  regex: /\blookup [\w.-]{1,253}(?: on \S{1,99})?: |failed (?:to resolve|resolving) (?:URL )?host/i,
  severity: 'warning',
  isTransient: true,
  explains: ['join-failed', ...peerLoss],
  describe: (text) => /(?:lookup|resolv\w+ host) ([\w.-]{1,253})/.exec(text)?.[1]?.concat(' does not resolve'),
  advice:
    "Fix the DNS record or the name in the URL. In Kubernetes, a member's name resolves only while its pod exists, and its headless Service needs publishNotReadyAddresses.",
};

/** TLS, DNS and peer connections. The first match wins. */
export const connectionPatterns: readonly LogPattern[] = [
  {
    ...expiredPattern,
    id: 'peer-certificate-expired',
    title: 'peer certificate expired',
    regex: new RegExp(`(?:${peerMessage}).*(?:${expiry})`),
    explains: ['peer-tls', ...peerLoss],
  },
  expiredPattern,
  {
    id: 'peer-address',
    explains: peerLoss,
    title: 'peer certificate lacks address',
    // etcd checks the remote address against the certificate only for peers.
    regex: new RegExp(
      `(?:rejected connection|${peerMessage}).*(?:certificate is valid for |any IP SANs|match any of DNSNames)`,
    ),
    severity: 'warning',
    advice:
      "A peer's certificate does not include the address that it is reached at or connects from, so these members cannot communicate. Reissue it with that address.",
  },
  {
    id: 'key-usage',
    explains: peerLoss,
    title: 'certificate lacks key usage',
    regex: /incompatible key usage/,
    severity: 'warning',
    advice:
      'A certificate lacks the required key usage. A peer certificate needs both serverAuth and clientAuth, or the members cannot communicate. A client certificate needs clientAuth, and so does the server certificate for its gRPC gateway.',
  },
  {
    id: 'peer-tls',
    explains: peerLoss,
    title: 'peer certificate rejected',
    regex: new RegExp(
      `(?:${peerMessage}).*(?:x509: |remote error: tls: |certificate authentication failed|certificate serial \\w+ revoked)`,
    ),
    severity: 'warning',
    variants: [
      {
        regex: /remote error: /,
        advice:
          "A peer rejects this member's certificate. Run etcdoc diagnose logs on that peer, whose log has the reason.",
      },
      {
        regex: /signed by unknown authority/,
        advice:
          "A peer's certificate is not signed by a CA in --peer-trusted-ca-file. Reissue it, or add its CA to that file. etcd trusts a replaced CA file only after a restart.",
      },
      {
        regex: /certificate authentication failed/,
        advice:
          "A peer's certificate does not match --peer-cert-allowed-cn or --peer-cert-allowed-hostname. Correct one of them.",
      },
      { regex: / revoked/, advice: "A peer's certificate is listed in --peer-crl-file. Issue a new one." },
    ],
    advice: 'This member rejects the certificate of a peer. Check its addresses, key usage, expiry and CA.',
  },
  {
    id: 'peer-scheme',
    title: 'peers mix http and https',
    regex: new RegExp(`(?:${peerMessage}).*(?:does not look like a TLS handshake|HTTP response to HTTPS client)`),
    severity: 'warning',
    explains: peerLoss,
    advice:
      'If this repeats every second, give --listen-peer-urls the scheme that the member list has. To switch to TLS, run etcdctl member update for one member at a time before you restart it.',
  },
  {
    id: 'tls-refused',
    explains: ['no-leader', 'not-published'],
    title: 'TLS rejected',
    // A client that hangs up was not rejected. etcdoc's own peer port probes send no certificate and offer TLS 1.2.
    regex:
      /(?:rejected connection|TLS handshake error)(?! on peer endpoint.*(?:didn't provide a certificate|unsupported versions))(?!.*(?:\bEOF\b|connection reset by peer|broken pipe|use of closed network connection))/i,
    severity: 'warning',
    variants: [
      {
        regex: /signed by unknown authority/,
        advice:
          'A certificate was signed by a CA that etcd does not trust. etcd reads its CA file only at startup: if the CA was replaced since then, restart the members one at a time. Otherwise, the client has the wrong certificate.',
      },
    ],
    advice:
      "A connection had no acceptable certificate, did not use TLS, or rejected etcd's certificate. This is usually a client with the wrong certificates, or a port scan. Before 3.5, the log does not distinguish clients from peers.",
  },
  unresolvedNamePattern,
  {
    id: 'network-full',
    isMeasured: true,
    isTransient: true,
    title: 'message dropped',
    regex: /dropped (?:internal )?raft message|sending buffer is full/i,
    severity: 'warning',
    advice:
      'Messages to a peer were dropped because they could not be sent fast enough. The peer is hung, or the network is overloaded.',
  },
  {
    id: 'peer-lost',
    isMeasured: true,
    isTransient: true,
    explains: ['network-full', ...leaderLoss],
    title: 'peer unreachable',
    regex:
      /became inactive|failed to reach the peer ?URL|prober detected unhealthy|health check for peer .* could not connect/i,
    severity: 'warning',
    advice:
      'A peer did not respond. Check that it is running and that its peer port is reachable: etcdoc diagnose network.',
  },
];

function describeExpiry(text: string, line: LogLine): string {
  const [, relation, day] = / is (after|before) (\d{4}-\d\d-\d\d)/.exec(text) ?? [];
  const state = relation === 'after' ? `expired on ${day}` : `is not valid before ${day}`;
  return `${nameCertificate(text, line)} ${day === undefined ? 'has expired or is not yet valid' : state}`;
}

/** A TLS alert is about the certificate of the program that logs it. Any other error is about the remote one. */
function nameCertificate(text: string, { fields, program }: LogLine): string {
  const isOwn = /remote error|alert certificate/.test(text);
  if (program === unknownClient.name) return 'a certificate';
  if (program !== undefined) return isOwn ? 'the client certificate' : "etcd's certificate";
  if (isOwn) return "this member's certificate";
  const owner =
    fields['remote-addr'] ??
    fields['remote-peer-id'] ??
    /(?:\bfrom "?|\bpeer |https:\/\/)([^\s"/)]{1,253}?:\d+|[0-9a-f]{12,16})(?=:? |["/)])/.exec(text)?.[1];
  return owner === undefined ? 'a certificate' : `the certificate of ${owner.replace(/:\d+$/, '')}`;
}
