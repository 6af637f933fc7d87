import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { PeerCertificate } from '../../model/sample/peer-port-sample.ts';
import { readCertificates } from '../../system/pem/pem-files.ts';
import { stripBrackets } from '../../util/address.ts';
import { shorten, shortenAll } from '../../util/shorten.ts';
import { formatDn, listKeyUsages } from './tls-errors.ts';

/** Extracts the fields that matter to etcd. Returns undefined if the dates are unreadable. `caFile` is --cacert. */
export function describeCertificate(cert: X509Certificate, url: URL, caFile?: string): PeerCertificate | undefined {
  const host = stripBrackets(url.hostname);
  const [notBefore, notAfter] = [Date.parse(cert.validFrom), Date.parse(cert.validTo)];
  if (Number.isNaN(notBefore + notAfter)) return undefined;
  const names = [...(cert.subjectAltName ?? '').matchAll(/(?:DNS|IP Address):([^,]+)/g)];
  return {
    subject: shorten(formatDn(cert.subject ?? '')),
    issuer: shorten(formatDn(cert.issuer ?? '')),
    names: shortenAll(names.map(([, name = '']) => name)),
    fitsHost: (isIP(host) === 0 ? cert.checkHost(host, { subject: 'never' }) : cert.checkIP(host)) !== undefined,
    usages: listKeyUsages(cert),
    notBefore,
    notAfter,
    isOfOurCa: caFile === undefined ? undefined : isSignedBy(cert, caFile),
  };
}

function isSignedBy(cert: X509Certificate, caFile: string): boolean | undefined {
  try {
    return readCertificates({ path: caFile }).certificates.some(({ publicKey }) => cert.verify(publicKey));
  } catch {
    return undefined;
  }
}
