import type { X509Certificate } from 'node:crypto';
import type { SecureContext } from 'node:tls';
import { toCredentialFile } from '../../system/credential-file.ts';
import { readCertificates, readKeyPair, readTrustedCas, type TrustedCas } from '../../system/pem/pem-files.ts';
import { buildSecureContext } from '../../system/pem/secure-context.ts';
import { type WatchedFiles, watchFiles } from '../../system/watched-files.ts';
import { errorMessage } from '../../text/errors.ts';
import { AdvisedError } from '../../util/advised-error.ts';
import type { TlsFiles } from './connection.ts';
import { EtcdError } from './etcd-error.ts';

/** The TLS files are read together, so an old key is never paired with a new certificate. */
export type TlsMaterial = {
  readonly files: TlsFiles;
  /** Undefined if no file is configured, which means the default CAs and no client certificate. */
  readonly context: SecureContext | undefined;
  readonly clientCertificate: X509Certificate | undefined;
  /** Whether every block of the CA file was usable. */
  readonly isCaIntact: boolean;
  /** Why discovered files have been unusable from the start. */
  readonly failure?: EtcdError | undefined;
};

/** Reloads the TLS files when they change. The last good ones stay in use while the new ones are unusable. */
export type TlsStore = WatchedFiles<TlsMaterial>;

const stores = new WeakMap<TlsFiles, TlsStore>();

/**
 * Throws an EtcdError that names the unusable file. All clients of a connection share the store that its poller
 * refreshes, so a diagnostic or an action can start while the files' disk hangs.
 */
export function openTlsStore(files: TlsFiles): TlsStore {
  const store = stores.get(files) ?? createStore(files);
  stores.set(files, store);
  return store;
}

function createStore(files: TlsFiles): TlsStore {
  if ((files.cert === undefined) !== (files.key === undefined)) {
    const [present, missing] = files.cert === undefined ? ['key', 'certificate'] : ['certificate', 'key'];
    throw new EtcdError('tls', `a client ${present} was given without its ${missing}: pass both --cert and --key`);
  }
  const watched = watchFiles([files.ca, files.cert, files.key], (previous?: TlsMaterial): TlsMaterial => {
    try {
      return loadTls(files, previous ? {} : files, previous?.isCaIntact === true);
    } catch (error) {
      const problem = error instanceof AdvisedError ? error.problem : undefined;
      if (!files.isDiscovered || previous?.context)
        throw new EtcdError('tls', errorMessage(error), { cause: error, problem });
      // The user gave no option, so advice on options does not apply.
      const failure = new EtcdError('tls', problem?.text ?? errorMessage(error), { problem });
      return { files, context: undefined, clientCertificate: undefined, isCaIntact: false, failure };
    }
  });
  return {
    ...watched,
    problem: () => {
      const reason = watched.problem();
      return reason && `TLS files changed but are not usable yet, so the previous ones stay in use: ${reason}`;
    },
  };
}

/** A CA bundle that was intact is read strictly, because a broken block suggests a half-written file. */
function loadTls(files: TlsFiles, { caFrom, certFrom, keyFrom }: Partial<TlsFiles>, wasIntact: boolean): TlsMaterial {
  const ca = toCredentialFile(files.ca, caFrom);
  const cert = toCredentialFile(files.cert, certFrom);
  const key = toCredentialFile(files.key, keyFrom);
  const trusted: TrustedCas | undefined = ca && (wasIntact ? readCertificates(ca) : readTrustedCas(ca));
  const pair = cert && key && readKeyPair(cert, key);
  const errorFile = cert ?? ca;
  return {
    files,
    context: errorFile && buildSecureContext({ ca: trusted?.pem, ...pair }, errorFile),
    clientCertificate: pair?.leaf,
    isCaIntact: trusted?.warning === undefined,
  };
}
