import { discover, isSameDataDir } from '../../../etcd/discovery/discover.ts';
import { readCommonName } from '../../../etcd/transport/tls-errors.ts';
import { runDeferredReads } from '../../../system/guarded-fs/deferred-fs.ts';
import { readCertificates } from '../../../system/pem/pem-files.ts';
import { tryOr } from '../../../system/try-or.ts';

/** Returns the common name in the --cert-file of the local etcd that writes this WAL, if it can be read. */
export const findServerCommonName = (walDirectory: string): Promise<string | undefined> =>
  runDeferredReads(() => {
    const { chosen } = discover({
      filter: ({ dataDir, walDir }) => isSameDataDir(walDir ?? `${dataDir}/member/wal`, walDirectory),
    });
    if (chosen === undefined) return undefined;
    const { certificateFiles, unreadFiles = [], tls } = chosen.found;
    // A server certificate that discovery picked as the client certificate is listed only as that.
    const path =
      [...certificateFiles, ...unreadFiles].find(({ what }) => what === 'server certificate')?.path ?? tls.cert;
    const certificate = path && tryOr(() => readCertificates({ path }).certificates[0], undefined);
    // A certificate without SANs is only a client's.
    return certificate && certificate.subjectAltName !== undefined ? readCommonName(certificate) : undefined;
  });
