import type { Connection } from '../../etcd/transport/connection.ts';
import { EtcdError } from '../../etcd/transport/etcd-error.ts';
import type { ListedMember } from '../../etcd/transport/grpc/etcd-client.ts';
import { createHttpPageReader, type HttpPageReader } from '../../etcd/transport/page-reader.ts';
import { openTlsStore, type TlsStore } from '../../etcd/transport/tls-store.ts';
import { listReportedRisks } from '../../model/maintenance/reported-risks.ts';
import { hasResponded } from '../../model/sample/access.ts';
import type { HostSample } from '../../model/sample/host-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { type CredentialFile, readDaemonToken, toCredentialFile } from '../../system/credential-file.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { errorMessage } from '../../text/errors.ts';
import { isLoopback } from '../../util/address.ts';
import { dropUnlistedIds } from '../../util/collections.ts';
import { createPeerMetrics, type PeerMetrics } from './peer-metrics.ts';

/** Access to the etcdoc daemons on the members' hosts. */
export type PeerDaemonAccess = {
  readonly pages: HttpPageReader;
  /** Lists candidate URLs for the daemon on a member's host. `isReachable` refers to `endpoint`. */
  readonly listUrls: (
    member: ListedMember,
    endpoint: string | undefined,
    options: { readonly isReachable: boolean },
  ) => string[];
  readonly tls: TlsStore;
};

/** Returns undefined if peer daemons are not configured. Throws an EtcdError if the CA is unusable. */
export function openPeerDaemons(connection: Connection, signal: AbortSignal): PeerDaemonAccess | undefined {
  const { daemons, dialTimeoutMs } = connection;
  if (daemons === undefined) return undefined;
  const { port, ca, tokenFrom } = daemons;
  // Any program can listen on that port, and only TLS proves that it is our daemon.
  const tokenFile = ca === undefined ? undefined : daemons.tokenFile;
  // Omits etcd's client certificate, which a daemon must not see.
  const tls = openTlsStore(daemons);
  const token = toCredentialFile(tokenFile, tokenFrom);
  const headers = async () => ({ accept: 'application/json', ...(await readAuthHeader(token)) });
  const pages = createHttpPageReader({ tls, dialTimeoutMs, signal, label: 'member page', maxMiB: 4, headers });
  const scheme = ca === undefined ? 'http' : 'https';
  return {
    pages,
    listUrls: (member, endpoint, { isReachable }) => {
      const polled = URL.parse(endpoint ?? '')?.hostname;
      const peers = member.peerUrls.flatMap((url) => URL.parse(url)?.hostname ?? []);
      // Loopback is the member's host only if the member has responded there.
      const isMemberHost = (host: string) => !isLoopback(host) || (host === polled && isReachable);
      const hosts = [polled, ...peers].filter((host) => host && isMemberHost(host));
      return [...new Set(hosts)].map((host) => `${scheme}://${host}:${port}/member`);
    },
    tls,
  };
}

/** The token is read for each request, because it can be rotated on disk. */
async function readAuthHeader(file: CredentialFile | undefined): Promise<Readonly<Record<string, string>>> {
  if (file === undefined) return {};
  try {
    return { authorization: `Bearer ${await runDeferredReads(() => readDaemonToken(file))}` };
  } catch (error) {
    throw new EtcdError('auth', errorMessage(error), { cause: error });
  }
}

/** How long a sample waits for the daemons. A slower response goes into the next sample. */
const waitMs = 100;
const timeoutMs = 2000;
/** Most hosts run no daemon, but one that has responded before is likely to come back. */
const backoffMs = { unknown: 300_000, known: 10_000 };

type PeerState = {
  readonly daemon: PeerMetrics;
  host?: HostSample | undefined;
  /** Monotonic ms. */
  retryAt: number;
  /** How many more consecutive failures are treated as a daemon restart. */
  failuresLeft: number;
  /** A request has ended, with or without a page. */
  wasAsked?: boolean;
};

const maxFailures = 12;

/**
 * Adds host metrics from peer daemons to remote members that are scraped directly. Errors are ignored, because most
 * hosts run no daemon.
 */
export function createPeerHosts({ pages, listUrls }: Pick<PeerDaemonAccess, 'pages' | 'listUrls'>) {
  const peers = new Map<string, PeerState>();
  const createPeer = (): PeerState => ({ daemon: createPeerMetrics(pages), retryAt: 0, failuresLeft: 0 });

  /** Only returns a host on which the member itself has just responded. */
  const findUrl = (member: MemberSample): string | undefined => {
    const { host, status, metrics, endpoint } = member;
    if (host !== undefined || status === undefined || metrics === undefined || metrics.relay) return undefined;
    return isLoopback(URL.parse(endpoint)?.hostname ?? 'localhost')
      ? undefined
      : listUrls(member, endpoint, { isReachable: true })[0];
  };

  const fetchHost = async (member: MemberSample, clusterId: string) => {
    const url = findUrl(member);
    if (url === undefined) return;
    const peer = peers.getOrInsertComputed(member.id, createPeer);
    if (performance.now() < peer.retryAt) return;
    peer.retryAt = Number.POSITIVE_INFINITY;
    peer.host = await peer.daemon
      .read(url, { memberId: member.id, clusterId }, timeoutMs)
      .then(peer.daemon.getHost, () => undefined);
    peer.wasAsked = true;
    peer.failuresLeft = peer.host ? maxFailures : peer.failuresLeft - 1;
    peer.retryAt = peer.host ? 0 : performance.now() + (peer.failuresLeft > 0 ? backoffMs.known : backoffMs.unknown);
  };

  const addHosts = async (sample: ClusterSample): Promise<ClusterSample> => {
    const { clusterId } = sample;
    dropUnlistedIds(peers, sample.members);
    if (clusterId === undefined || !sample.members.some(findUrl)) return sample;
    await waitAtMost(Promise.all(sample.members.map((member) => fetchHost(member, clusterId))), waitMs);
    const members = sample.members.map((member) => {
      const peer = findUrl(member) && peers.get(member.id);
      if (!peer) return member;
      if (!peer.wasAsked) return { ...member, isDaemonPending: true };
      return peer.host ? { ...member, host: peer.host } : member;
    });
    return { ...sample, members };
  };

  const keepRisks = createRiskMemory();
  return async (sample: ClusterSample): Promise<ClusterSample> => keepRisks(await addHosts(sample));
}

/** Repeats the risks of a daemon that has stopped responding, so that one failed request cannot open the gate. */
function createRiskMemory() {
  const relayed = new Map<string, { readonly member: MemberSample; readonly mono: number }>();

  const restore = (member: MemberSample, at: number): MemberSample => {
    const mono = performance.now();
    if (member.host?.from !== undefined) relayed.set(member.id, { member, mono });
    const last = relayed.get(member.id);
    if (member.host !== undefined || last?.member.host === undefined || !hasResponded(member)) return member;
    if (mono - last.mono > maxFailures * backoffMs.known) return member;
    const { upSeconds, from, reportedRisks: risks = listReportedRisks(last.member, at) } = last.member.host;
    const reportedRisks = risks.filter((risk) => risk !== 'pending');
    return reportedRisks.length === 0 ? member : { ...member, host: { upSeconds, from, reportedRisks } };
  };

  return (sample: ClusterSample): ClusterSample => {
    dropUnlistedIds(relayed, sample.members);
    return { ...sample, members: sample.members.map((member) => restore(member, sample.at)) };
  };
}
