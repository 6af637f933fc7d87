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
      advice: 'certificate-not-yet-valid',
    },
  ],
  advice: 'certificate-expired',
};

const unresolvedNamePattern: LogPattern = {
  id: 'name-not-resolved',
  title: 'DNS lookup failed',
  regex: /\blookup [\w.-]{1,253}(?: on \S{1,99})?: |failed (?:to resolve|resolving) (?:URL )?host/i,
  severity: 'warning',
  isTransient: true,
  explains: ['join-failed', ...peerLoss],
  describe: (text) => /(?:lookup|resolv\w+ host) ([\w.-]{1,253})/.exec(text)?.[1]?.concat(' does not resolve'),
  advice: 'name-not-resolved',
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
    advice: 'peer-address',
  },
  {
    id: 'key-usage',
    explains: peerLoss,
    title: 'certificate lacks key usage',
    regex: /incompatible key usage/,
    severity: 'warning',
    advice: 'key-usage',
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
        advice: 'rejected-by-peer',
      },
      {
        regex: /signed by unknown authority/,
        advice: 'peer-tls-unknown-ca',
      },
      {
        regex: /certificate authentication failed/,
        advice: 'peer-name-rejected',
      },
      { regex: / revoked/, advice: 'peer-certificate-revoked' },
    ],
    advice: 'peer-tls',
  },
  {
    id: 'peer-scheme',
    title: 'peers mix http and https',
    regex: new RegExp(`(?:${peerMessage}).*(?:does not look like a TLS handshake|HTTP response to HTTPS client)`),
    severity: 'warning',
    explains: peerLoss,
    advice: 'peer-scheme',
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
        advice: 'tls-refused-unknown-ca',
      },
    ],
    advice: 'tls-refused',
  },
  unresolvedNamePattern,
  {
    id: 'network-full',
    isMeasured: true,
    isTransient: true,
    title: 'message dropped',
    regex: /dropped (?:internal )?raft message|sending buffer is full/i,
    severity: 'warning',
    advice: 'network-full',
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
    advice: 'peer-lost',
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
