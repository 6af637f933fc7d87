import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { PeerCertificate } from '../../model/sample/peer-port-sample.ts';
import { readCertificates } from '../../system/pem/pem-files.ts';
import { withoutBrackets } from '../../text/host.ts';
import { shorten, shortenAll } from '../../text/shorten.ts';
import { listUsages } from './key-usage.ts';
import { oneLine } from './tls-error-text.ts';

/** Extracts the fields that matter to etcd. Returns undefined if the dates are unreadable. `caFile` is --cacert. */
export function describeCertificate(
  cert: X509Certificate,
  url: URL,
  caFile: string | undefined,
): PeerCertificate | undefined {
  const host = withoutBrackets(url.hostname);
  const [notBefore, notAfter] = [Date.parse(cert.validFrom), Date.parse(cert.validTo)];
  if (Number.isNaN(notBefore + notAfter)) return undefined;
  const names = [...(cert.subjectAltName ?? '').matchAll(/(?:DNS|IP Address):([^,]+)/g)];
  return {
    subject: shorten(oneLine(cert.subject ?? '')),
    issuer: shorten(oneLine(cert.issuer ?? '')),
    names: shortenAll(names.map(([, name = '']) => name)),
    fitsHost: (isIP(host) === 0 ? cert.checkHost(host, { subject: 'never' }) : cert.checkIP(host)) !== undefined,
    usages: listUsages(cert),
    notBefore,
    notAfter,
    isOfOurCa: caFile === undefined ? undefined : isSignedBy(cert, caFile),
  };
}

function isSignedBy(cert: X509Certificate, caFile: string): boolean | undefined {
  try {
    return readCertificates({ path: caFile }).all.some(({ publicKey }) => cert.verify(publicKey));
  } catch {
    return undefined;
  }
}
