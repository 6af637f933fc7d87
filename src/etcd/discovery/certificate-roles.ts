import type { CertificateFile } from './candidate.ts';

export const apiServerRole: CertificateFile['what'] = "API server's client certificate";

export const isCaBundle = (role: CertificateFile['what']): boolean => role === 'CA' || role === 'peer CA';
