import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { PeerCertificate } from '../../model/sample/peer-port-sample.ts';
import { readCertificates } from '../../system/pem/pem-files.ts';
import { withoutBrackets } from '../../text/host.ts';
import { shorten, shortenAll } from '../../text/shorten.ts';
import { listUsages } from './key-usage.ts';
import { oneLine } from './tls-error-text.ts';

/** What counts for etcd in the certificate that was shown at `url`; undefined where it cannot be read. `caFile` is that of --cacert. */
export function describeCertificate(
  shown: X509Certificate,
  url: URL,
  caFile: string | undefined,
): PeerCertificate | undefined {
  const host = withoutBrackets(url.hostname);
  const [notBefore, notAfter] = [Date.parse(shown.validFrom), Date.parse(shown.validTo)];
  if (Number.isNaN(notBefore + notAfter)) return undefined;
  const names = [...(shown.subjectAltName ?? '').matchAll(/(?:DNS|IP Address):([^,]+)/g)];
  return {
    subject: shorten(oneLine(shown.subject ?? '')),
    issuer: shorten(oneLine(shown.issuer ?? '')),
    names: shortenAll(names.map(([, name = '']) => name)),
    fitsHost: (isIP(host) === 0 ? shown.checkHost(host, { subject: 'never' }) : shown.checkIP(host)) !== undefined,
    usages: listUsages(shown),
    notBefore,
    notAfter,
    isOfOurCa: caFile === undefined ? undefined : isSignedBy(shown, caFile),
  };
}

function isSignedBy(shown: X509Certificate, caFile: string): boolean | undefined {
  try {
    return readCertificates({ path: caFile }).all.some(({ publicKey }) => shown.verify(publicKey));
  } catch {
    return undefined;
  }
}
