import { createSecureContext, type SecureContext } from 'node:tls';
import { type CredentialFile, createFileError } from '../credential-file.ts';

/** Canonical PEM from `pem-files.ts`. */
type TlsPems = { readonly [file in 'ca' | 'cert' | 'key']?: string | undefined };

/** The files are already validated, so any remaining error is attributed to the certificate in `file`. */
export function buildSecureContext({ ca, cert, key }: TlsPems, file: CredentialFile): SecureContext {
  try {
    return createSecureContext({ ca, cert, key, minVersion: 'TLSv1.2' });
  } catch {
    const problem = 'has a key or signature that TLS rejects as too weak or unsupported';
    throw createFileError(file, problem, 'reissue it with 2048-bit RSA or ECDSA P-256, and SHA-256');
  }
}
