import type { X509Certificate } from 'node:crypto';
import type { SecureContext } from 'node:tls';
import { namedFile } from '../../system/named-file.ts';
import { readCertificates, readKeyPair, readTrusted, type Trusted } from '../../system/pem/pem-files.ts';
import { secureContext } from '../../system/pem/secure-context.ts';
import { type WatchedFiles, watchFiles } from '../../system/watched-files.ts';
import { errorMessage } from '../../text/errors.ts';
import type { TlsFiles } from './connection.ts';
import { EtcdError } from './etcd-error.ts';

/** The TLS files, all read at the same time: never an old key with a new certificate. */
export type TlsMaterial = {
  readonly files: TlsFiles;
  /** Undefined when no file is named: then Node's own CAs count, and there is no client certificate. */
  readonly context: SecureContext | undefined;
  readonly ownCertificate: X509Certificate | undefined;
  /** Whether no block of the CA's file had to be left out. */
  readonly isWhole: boolean;
};

/** The TLS files, read again when they change on disk. The last good ones stay in use while the new ones cannot be used. */
export type TlsStore = WatchedFiles<TlsMaterial>;

/** Reads the files. Throws an EtcdError that names the file that cannot be used. */
export function openTlsStore(files: TlsFiles): TlsStore {
  if ((files.cert === undefined) !== (files.key === undefined)) {
    const [present, missing] = files.cert === undefined ? ['key', 'certificate'] : ['certificate', 'key'];
    throw new EtcdError('tls', `a client ${present} was given without its ${missing}: pass both --cert and --key`);
  }
  let wasWhole = false;
  const watched = watchFiles([files.ca, files.cert, files.key], (isFirst) => {
    try {
      const material = materialOf(files, isFirst ? files : {}, wasWhole);
      wasWhole = material.isWhole;
      return material;
    } catch (error) {
      throw new EtcdError('tls', errorMessage(error), { cause: error });
    }
  });
  return {
    ...watched,
    problem: () => {
      const why = watched.problem();
      return why && `TLS files changed but are not usable yet, so the previous ones stay in use: ${why}`;
    },
  };
}

/** `wasWhole`: a bundle that was whole and is no more may be half written. */
function materialOf(files: TlsFiles, { caFrom, certFrom, keyFrom }: Partial<TlsFiles>, wasWhole: boolean): TlsMaterial {
  const [ca, cert, key] = [namedFile(files.ca, caFrom), namedFile(files.cert, certFrom), namedFile(files.key, keyFrom)];
  const trusted: Trusted | undefined = ca && (wasWhole ? readCertificates(ca) : readTrusted(ca));
  const pair = cert && key && readKeyPair(cert, key);
  const named = cert ?? ca;
  return {
    files,
    context: named && secureContext({ ca: trusted?.pem, ...pair }, named),
    ownCertificate: pair?.own,
    isWhole: trusted?.leftOut === undefined,
  };
}
