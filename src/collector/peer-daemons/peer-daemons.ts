import { isLoopback } from '../../model/basics/loopback.ts';
import { type NamedFile, namedFile } from '../../system/named-file.ts';
import { readDaemonToken } from '../../system/secret-file.ts';
import { errorMessage } from '../../text/errors.ts';
import type { Connection } from '../wire/connection.ts';
import { EtcdError } from '../wire/etcd-error.ts';
import type { ListedMember } from '../wire/grpc/etcd-client.ts';
import { createPageReader } from '../wire/page-reader.ts';
import { openTlsStore } from '../wire/tls-store.ts';

/** Access to the daemons beside the members. */
export type PeerDaemonAccess = NonNullable<ReturnType<typeof openPeerDaemons>>;

/** Undefined when the connection has no settings for them. Throws an EtcdError when the CA cannot be used. */
export function openPeerDaemons(connection: Connection, signal: AbortSignal) {
  const { daemons, dialTimeoutMs } = connection;
  if (daemons === undefined) return undefined;
  const { port, ca, caFrom, tokenFrom } = daemons;
  // When an untrusted process named the endpoints, only TLS proves that a daemon is ours.
  const tokenFile = connection.untrustedUser === undefined || ca !== undefined ? daemons.tokenFile : undefined;
  // Without the client certificate for etcd: a daemon must not see it.
  const tls = openTlsStore({ ca, caFrom, insecureSkipVerify: false });
  const headers = () => ({ accept: 'application/json', ...bearer(namedFile(tokenFile, tokenFrom)) });
  const pages = createPageReader({ tls, dialTimeoutMs, signal, what: 'member page', maxMiB: 4, headers });
  const scheme = ca === undefined ? 'http' : 'https';
  return {
    pages,
    /** Where the daemon beside a member may answer. `answers`: the member has answered at `endpoint`. */
    urlsBeside: (member: ListedMember, endpoint: string | undefined, answers: boolean) => {
      const own = URL.parse(endpoint ?? '')?.hostname;
      const peers = member.peerUrls.flatMap((url) => URL.parse(url)?.hostname ?? []);
      // Loopback is the host of the member only when the member has answered there.
      const hosts = [own, ...peers].filter((host) => host && (!isLoopback(host) || (host === own && answers)));
      return [...new Set(hosts)].map((host) => `${scheme}://${host}:${port}/member`);
    },
    /** Uses the TLS files anew if they have changed. */
    refresh: () => {
      if (tls.refresh()) pages.drop();
    },
  };
}

/** The token is read for each request, because it is renewed on disk. */
function bearer(file: NamedFile | undefined): Readonly<Record<string, string>> {
  if (file === undefined) return {};
  try {
    return { authorization: `Bearer ${readDaemonToken(file)}` };
  } catch (error) {
    throw new EtcdError('auth', errorMessage(error), { cause: error });
  }
}
