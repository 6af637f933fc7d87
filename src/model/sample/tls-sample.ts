import type { PeerCertificate } from './peer-port-sample.ts';

/** ★ Why a TLS connection failed. `server` is etcd, and `client` is etcdoc. */
export const tlsErrorCodes = [
  'server-cert-expired',
  'server-cert-not-yet-valid',
  'server-ca-expired',
  'server-ca-unknown',
  'server-name-mismatch',
  // etcd sends this alert when it cannot load its certificate or key.
  'server-internal-error',
  'client-cert-missing',
  'client-cert-expired',
  'client-cert-not-yet-valid',
  'client-cert-usage',
  'client-cert-rejected',
  'client-ca-unknown',
  // The server rejects the CA that also signed its own certificate.
  'shared-ca-unknown',
  // The same, and its CA file has changed since it started.
  'ca-not-reloaded',
  'not-tls',
  'tls-version',
] as const;

export type TlsErrorCode = (typeof tlsErrorCodes)[number];

export const peerTlsStates = ['pending', 'read', 'unreachable', 'internal-error'] as const;

/** What a new connection to the peer port of a running member gets. Open peer connections are not verified again. */
export type PeerTlsSample = {
  readonly at: number;
  readonly state: (typeof peerTlsStates)[number];
  readonly certificate?: PeerCertificate | undefined;
  /** The common names of all subjects and issuers in the certificate chain. */
  readonly chainNames?: readonly string[] | undefined;
  /** The common names of the CAs that the process accepts from its peers. */
  readonly trustedNames?: readonly string[] | undefined;
};
