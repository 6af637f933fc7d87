import type { X509Certificate } from 'node:crypto';
import { basename } from 'node:path';
import { certificateUsages } from '../../model/sample/field-values.ts';
import type { PeerCertificate } from '../../model/sample/peer-port-sample.ts';
import type { TlsErrorCode } from '../../model/sample/sample.ts';
import { shorten } from '../../util/shorten.ts';
import { formatDay } from '../../util/time.ts';
import { EtcdError } from './etcd-error.ts';
import type { TlsMaterial } from './tls-store.ts';

const untrustedCodes = new Set([
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'CERT_SIGNATURE_FAILURE',
  'CERT_UNTRUSTED',
  'INVALID_CA',
]);

/** `code` is the result of OpenSSL's verification. */
export function explainServerCertError(
  code: string,
  host: string,
  certificate: X509Certificate | undefined,
  tls: TlsMaterial,
): EtcdError {
  const label = `the certificate of ${host}${certificate === undefined ? '' : ` (${formatDn(certificate.subject)})`}`;
  // With --auto-tls, etcd signs a certificate that has only this name.
  if (untrustedCodes.has(code) && certificate?.subject === 'O=etcd' && certificate.issuer === certificate.subject)
    return createProblemError(
      'server-auto-tls',
      () => `${label} is self-signed, as with --auto-tls`,
      'pass --insecure-skip-tls-verify',
    );
  if (untrustedCodes.has(code)) {
    const issuer = certificate === undefined ? '' : `; it was issued by ${formatDn(certificate.issuer)}`;
    const describe: DescribeProblem = (format) =>
      `${label} is not signed by ${format(tls.files.ca ?? 'any trusted CA')}${issuer}`;
    return createProblemError('server-ca-unknown', describe, 'pass that CA with --cacert');
  }
  const { validFrom = '', validTo = '' } = certificate ?? {};
  if (code === 'CERT_HAS_EXPIRED')
    return Date.parse(validTo) < Date.now()
      ? tlsError('server-cert-expired', `${label} expired on ${formatCertDate(validTo)}: renew it on that member`)
      : tlsError('server-ca-expired', `a CA certificate in the chain of ${label} has expired: renew the CA`);
  if (code === 'CERT_NOT_YET_VALID') return tlsError('server-cert-not-yet-valid', formatNotYetValid(label, validFrom));
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const names = certificate?.subjectAltName?.replaceAll(/IP Address:|DNS:/g, '');
    return createProblemError(
      'server-name-mismatch',
      () => `${label} is not valid for that name, only for ${names ?? 'no host'}`,
      'use one of these as the endpoint, or reissue it with this name',
    );
  }
  return tlsError(undefined, `${label} was not accepted: ${code}`);
}

/** Also inspects the client certificate, because the server's alert is often vague or wrong. */
export function explainTlsAlert(code: string, message: string, tls: TlsMaterial | undefined): EtcdError | undefined {
  const alert = /ALERT_([A-Z_]+)|alert (?:number )?(\d+)/.exec(`${code} ${message}`);
  if (alert === null || tls === undefined) return undefined;
  const name = alert[1] ?? alertNames[alert[2] ?? ''] ?? `alert ${alert[2]}`;
  const { clientCertificate: clientCert, files } = tls;
  if (/PROTOCOL_VERSION/.test(name)) return tlsError('tls-version', 'the server does not support TLS 1.2 or later');
  if (name === 'INTERNAL_ERROR')
    return tlsError(
      'server-internal-error',
      'the server aborts the TLS handshake with an internal error: check its certificate and key',
    );
  if (!/CERT|UNKNOWN_CA|HANDSHAKE_FAILURE|ACCESS_DENIED/.test(name)) return undefined;
  if (clientCert === undefined)
    return createProblemError(
      'client-cert-missing',
      () => 'the server requires a client certificate',
      `pass one with --cert and --key (${formatAlert(name)})`,
    );
  const { validFrom, validTo, issuer } = clientCert;
  const { cert: file = '' } = files;
  const label: DescribeProblem = (format) => `the client certificate ${format(file)}`;
  if (Date.parse(validTo) < Date.now())
    return createProblemError(
      'client-cert-expired',
      (format) => `${label(format)} expired on ${formatCertDate(validTo)}: renew it`,
    );
  if (Date.parse(validFrom) > Date.now())
    return createProblemError('client-cert-not-yet-valid', (format) => formatNotYetValid(label(format), validFrom));
  if (!listKeyUsages(clientCert).includes('clientAuth'))
    return createProblemError(
      'client-cert-usage',
      (format) => `${label(format)} lacks the key usage clientAuth`,
      'pass one that has it',
    );
  return createProblemError(
    name === 'UNKNOWN_CA' ? 'client-ca-unknown' : 'client-cert-rejected',
    (format) => `the server rejects ${label(format)}, issued by ${formatDn(issuer)} (${formatAlert(name)})`,
    'use one signed by a CA that it trusts',
  );
}

const tlsError = (code: TlsErrorCode | undefined, text: string) => new EtcdError('tls', text, { code });

type DescribeProblem = (formatPath: (path: string) => string) => string;

/** Creates an error with a brief form, and keeps any advice on etcdoc's own options separate. */
function createProblemError(code: TlsErrorCode, describe: DescribeProblem, optionAdvice?: string): EtcdError {
  const problem = { text: describe((path) => path), brief: describe((path) => basename(path)) };
  const message = optionAdvice === undefined ? problem.text : `${problem.text}: ${optionAdvice}`;
  return new EtcdError('tls', message, { code, problem });
}

const alertNames: Readonly<Record<string, string>> = {
  40: 'HANDSHAKE_FAILURE',
  42: 'BAD_CERTIFICATE',
  43: 'UNSUPPORTED_CERTIFICATE',
  44: 'CERTIFICATE_REVOKED',
  45: 'CERTIFICATE_EXPIRED',
  46: 'CERTIFICATE_UNKNOWN',
  48: 'UNKNOWN_CA',
  49: 'ACCESS_DENIED',
  70: 'PROTOCOL_VERSION',
  80: 'INTERNAL_ERROR',
  116: 'CERTIFICATE_REQUIRED',
};

const formatAlert = (name: string): string => name.toLowerCase().replaceAll('_', ' ');

const formatNotYetValid = (label: string, validFrom: string): string =>
  `${label} is not valid before ${formatCertDate(validFrom)}: check the clocks`;

function formatCertDate(date: string): string {
  const timestamp = Date.parse(date);
  return Number.isNaN(timestamp) ? 'an unknown date' : formatDay(timestamp);
}

/** Formats a distinguished name on one line. */
export function formatDn(name: string): string {
  return name.split('\n').join(', ');
}

/** Like Go, uses the last of several. Returns '' if there is none. */
export function readCommonName({ subject }: Pick<X509Certificate, 'subject'>): string {
  const attribute = subject?.split(/\n| \+ /).findLast((part) => part.startsWith('CN=')) ?? '';
  return shorten(attribute.slice('CN='.length).replace(/\\(.)/g, '$1'));
}

const usageIds = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' } as const;
const anyUsage = '2.5.29.37.0';

/** A certificate without an extended key usage is valid for both. */
export function listKeyUsages(certificate: X509Certificate): PeerCertificate['usages'] {
  // Despite its name, this is the extended key usage.
  const usages = certificate.keyUsage ?? [];
  const isUnrestricted = usages.length === 0 || usages.includes(anyUsage);
  return certificateUsages.filter((usage) => isUnrestricted || usages.includes(usageIds[usage]));
}
