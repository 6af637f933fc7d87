import type { X509Certificate } from 'node:crypto';
import type { TlsErrorCode } from '../../model/sample/tls-sample.ts';
import { EtcdError } from './etcd-error.ts';
import { listUsages } from './key-usage.ts';
import type { TlsMaterial } from './tls-store.ts';

const untrusted = new Set([
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'CERT_SIGNATURE_FAILURE',
  'CERT_UNTRUSTED',
  'INVALID_CA',
]);

/** Why we did not accept the certificate of a server. `code` is the result of OpenSSL's verification. */
export function rejectedServer(
  code: string,
  host: string,
  certificate: X509Certificate | undefined,
  tls: TlsMaterial,
): EtcdError {
  const shown = `the certificate of ${host}${certificate === undefined ? '' : ` (${oneLine(certificate.subject)})`}`;
  if (untrusted.has(code)) {
    const by = tls.files.ca ?? 'any trusted CA';
    const issuer = certificate === undefined ? '' : `; it was issued by ${oneLine(certificate.issuer)}`;
    return tlsError('server-ca-unknown', `${shown} is not signed by ${by}${issuer}: pass that CA with --cacert`);
  }
  if (code === 'CERT_HAS_EXPIRED') {
    const isExpired = certificate !== undefined && Date.parse(certificate.validTo) < Date.now();
    return isExpired
      ? tlsError('server-cert-expired', `${shown} expired on ${day(certificate.validTo)}: renew it on that member`)
      : tlsError('server-ca-expired', `a CA certificate in the chain of ${shown} has expired: renew the CA`);
  }
  if (code === 'CERT_NOT_YET_VALID')
    return tlsError(
      'server-cert-not-yet-valid',
      `${shown} is not valid before ${day(certificate?.validFrom ?? '')}: check the clocks`,
    );
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const names = certificate?.subjectAltName?.replaceAll(/IP Address:|DNS:/g, '');
    return tlsError(
      'server-name-mismatch',
      `${shown} is not valid for that name, only for ${names ?? 'no host'}: use one of these as the endpoint, or reissue it with this name`,
    );
  }
  return tlsError(undefined, `${shown} was not accepted: ${code}`);
}

/** Why a server refused us by a TLS alert. It looks at our own certificate, because the alert is often vague or wrong. */
export function refusedCertificate(code: string, message: string, tls: TlsMaterial | undefined): EtcdError | undefined {
  const alert = /ALERT_([A-Z_]+)|alert (?:number )?(\d+)/.exec(`${code} ${message}`);
  if (alert === null || tls === undefined) return undefined;
  const name = alert[1] ?? alertNames[alert[2] ?? ''] ?? `alert ${alert[2]}`;
  const { ownCertificate: own, files } = tls;
  if (/PROTOCOL_VERSION/.test(name)) return tlsError('tls-version', 'the server does not support TLS 1.2 or later');
  if (name === 'INTERNAL_ERROR')
    return tlsError(
      'server-internal-error',
      'the server aborts the TLS handshake with an internal error: check its certificate and key',
    );
  if (!/CERT|UNKNOWN_CA|HANDSHAKE_FAILURE|ACCESS_DENIED/.test(name)) return undefined;
  if (own === undefined)
    return tlsError(
      'client-cert-missing',
      `the server requires a client certificate: pass one with --cert and --key (${words(name)})`,
    );
  if (Date.parse(own.validTo) < Date.now())
    return tlsError(
      'client-cert-expired',
      `the client certificate ${files.cert} expired on ${day(own.validTo)}: renew it`,
    );
  if (Date.parse(own.validFrom) > Date.now()) {
    return tlsError(
      'client-cert-not-yet-valid',
      `the client certificate ${files.cert} is not valid before ${day(own.validFrom)}: check the clocks`,
    );
  }
  if (!listUsages(own).includes('clientAuth'))
    return tlsError(
      'client-cert-usage',
      `the client certificate ${files.cert} lacks the key usage clientAuth: pass one that has it`,
    );
  return tlsError(
    name === 'UNKNOWN_CA' ? 'client-ca-unknown' : 'client-cert-rejected',
    `the server rejects the client certificate ${files.cert}, issued by ${oneLine(own.issuer)} (${words(name)}): use one signed by a CA that it trusts`,
  );
}

const tlsError = (code: TlsErrorCode | undefined, text: string) => new EtcdError('tls', text, { code });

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

function words(name: string): string {
  return name.toLowerCase().replaceAll('_', ' ');
}

function day(date: string): string {
  const at = Date.parse(date);
  return Number.isNaN(at) ? 'an unknown date' : new Date(at).toISOString().slice(0, 10);
}

/** The subject or issuer of a certificate in one line. */
export function oneLine(name: string): string {
  return name.split('\n').join(', ');
}
