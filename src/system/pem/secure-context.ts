import { createSecureContext, type SecureContext } from 'node:tls';
import { type NamedFile, wrongFile } from '../named-file.ts';

/** Plain PEM, as `pem-files.ts` reads it. */
type Contents = { readonly [file in 'ca' | 'cert' | 'key']?: string | undefined };

/** The TLS context of files that were read. What it still refuses is a matter of the certificate in `file`. */
export function secureContext({ ca, cert, key }: Contents, file: NamedFile): SecureContext {
  try {
    return createSecureContext({ ca, cert, key, minVersion: 'TLSv1.2' });
  } catch {
    throw wrongFile(
      file,
      'has a key or signature that TLS rejects as too weak or unsupported',
      'reissue it with 2048-bit RSA or ECDSA P-256, and SHA-256',
    );
  }
}
