import type { X509Certificate } from 'node:crypto';
import { certificateUsages, type PeerCertificate } from '../../model/sample/peer-port-sample.ts';

const usageIds = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' } as const;
const anyUsage = '2.5.29.37.0';

/** A certificate without an extended key usage is valid for both. */
export function listUsages(certificate: X509Certificate): PeerCertificate['usages'] {
  // Despite its name, this is the extended key usage.
  const limits = certificate.keyUsage ?? [];
  const isFree = limits.length === 0 || limits.includes(anyUsage);
  return certificateUsages.filter((usage) => isFree || limits.includes(usageIds[usage]));
}
