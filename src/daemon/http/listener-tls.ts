import { readKeyPair } from '../../system/pem/pem-files.ts';
import { secureContext } from '../../system/pem/secure-context.ts';
import { type WatchedFiles, watchFiles } from '../../system/watched-files.ts';
import { asUsage } from '../../text/errors.ts';

/** Paths of the listener's certificate (with its chain) and key, PEM, and where each was given. */
export type ListenerTlsFiles = {
  readonly cert: string;
  readonly key: string;
  readonly certFrom?: string | undefined;
  readonly keyFrom?: string | undefined;
};

export type ListenerTls = WatchedFiles<{ readonly cert: string; readonly key: string; readonly minVersion: 'TLSv1.2' }>;

/** Reads certificate and key; throws a UsageError when they do not belong together or cannot be used. */
export function openListenerTls(files: ListenerTlsFiles): ListenerTls {
  const make = (isFirst: boolean) => {
    const { certFrom, keyFrom }: Partial<ListenerTlsFiles> = isFirst ? files : {};
    const certFile = { path: files.cert, from: certFrom };
    const { cert, key } = readKeyPair(certFile, { path: files.key, from: keyFrom });
    secureContext({ cert, key }, certFile);
    return { cert, key, minVersion: 'TLSv1.2' } as const;
  };
  return asUsage(() => watchFiles([files.cert, files.key], make));
}
