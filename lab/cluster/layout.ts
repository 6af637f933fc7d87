import { join } from 'node:path';
import type { MemberUrls } from './member.ts';
import type { ClusterOptions } from './options.ts';
import { findFreePort } from './ports.ts';

export type AddressOptions = Pick<ClusterOptions, 'tls' | 'metricsUrls' | 'splitHttp' | 'advertise' | 'proxyPeers'>;

/** With `advertise: 'loopback'`, each member has its own host address and all share one client port. */
export type AddressLayout = { readonly getHost: (index: number) => string; readonly sharedPort: number | undefined };

/** A shared port must be free on all hosts. */
export async function chooseLayout(options: AddressOptions): Promise<AddressLayout> {
  if (options.advertise !== 'loopback') return { getHost: () => '127.0.0.1', sharedPort: undefined };
  const getHost = (index: number) => `127.77.0.${index + 11}`;
  const hosts = ['127.0.0.1', ...Array.from({ length: 9 }, (_, index) => getHost(index))];
  return { getHost, sharedPort: await findFreePort(hosts) };
}

export async function allocateMemberUrls(
  layout: AddressLayout,
  index: number,
  options: AddressOptions,
): Promise<MemberUrls> {
  const scheme = options.tls === 'mtls' ? 'https' : 'http';
  const host = layout.getHost(index);
  const clientPort = layout.sharedPort ?? (await findFreePort());
  const clientUrl = `${scheme}://${host}:${clientPort}`;
  const loopbackUrl = `${scheme}://127.0.0.1:${clientPort}`;
  const loopbackUrls = layout.sharedPort !== undefined && index === 0 ? [loopbackUrl] : [];
  const listenPeerUrl = `${scheme}://${host}:${await findFreePort()}`;
  const httpUrl = options.splitHttp === true ? `${scheme}://${host}:${await findFreePort()}` : undefined;
  const plainMetrics = options.metricsUrls === true ? `http://127.0.0.1:${await findFreePort()}` : undefined;
  return {
    clientUrl,
    advertisedUrl: layout.sharedPort === undefined ? clientUrl : loopbackUrl,
    listenClientUrls: [clientUrl, ...loopbackUrls],
    listenPeerUrl,
    peerUrl: options.proxyPeers === true ? `${scheme}://127.0.0.1:${await findFreePort()}` : listenPeerUrl,
    httpUrl,
    metricsUrl: plainMetrics ?? httpUrl ?? clientUrl,
  };
}

export function buildEtcdFlags(
  options: ClusterOptions,
  urls: MemberUrls,
  pki: string | undefined,
  token: string,
): string[] {
  const { electionMs = 1000 } = options;
  const flags = [
    '--logger=zap',
    '--log-outputs=stderr',
    // The lowest cost that etcd accepts, so that logins take little CPU time.
    '--bcrypt-cost=4',
    `--initial-cluster-token=${token}`,
    `--heartbeat-interval=${options.heartbeatMs ?? electionMs / 10}`,
    `--election-timeout=${electionMs}`,
  ];
  if (options.quotaBytes !== undefined) flags.push(`--quota-backend-bytes=${options.quotaBytes}`);
  if (options.snapshotCount !== undefined) flags.push(`--snapshot-count=${options.snapshotCount}`);
  if (options.metricsUrls === true) flags.push(`--listen-metrics-urls=${urls.metricsUrl}`);
  if (pki !== undefined) {
    const toPkiPath = (name: string) => join(pki, name);
    flags.push(
      '--client-cert-auth',
      '--peer-client-cert-auth',
      `--trusted-ca-file=${toPkiPath('ca.crt')}`,
      `--peer-trusted-ca-file=${toPkiPath('ca.crt')}`,
    );
    flags.push(
      `--cert-file=${toPkiPath('server.crt')}`,
      `--key-file=${toPkiPath('server.key')}`,
      `--peer-cert-file=${toPkiPath('peer.crt')}`,
      `--peer-key-file=${toPkiPath('peer.key')}`,
    );
  }
  return [...flags, ...(options.extraArgs ?? [])];
}
