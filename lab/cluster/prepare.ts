import { mkdtempSync, readFileSync } from 'node:fs';
import type { SecureClientSessionOptions } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { killChild, removeAtExit, removeDirectory } from '../children.ts';
import { createEtcdApi } from '../clients/etcd-api.ts';
import { openChannel } from '../clients/grpc.ts';
import { prepareFieldDisk } from '../inject/delay-fsync.ts';
import { prepareFailpointServer } from '../inject/failpoints.ts';
import { openPeerLinks } from '../inject/peer-links.ts';
import { type EtcdVersion, filterTestable, releases } from '../servers/binaries.ts';
import {
  type Authority,
  createAuthority,
  issueClientCert,
  issueServerCert,
  writeAuthority,
  writePem,
} from './certificates.ts';
import type { LabCluster, TlsFiles } from './lab-cluster.ts';
import { type AddressLayout, allocateMemberUrls, buildEtcdFlags, chooseLayout } from './layout.ts';
import type { LabMember } from './member.ts';
import type { ClusterOptions } from './options.ts';

/** Creates a cluster's certificates, proxies and members without starting etcd. */
export async function prepareCluster(options: ClusterOptions): Promise<LabCluster> {
  const directory = mkdtempSync(join(options.inMemory ? '/dev/shm' : tmpdir(), 'etcdoc-lab-'));
  removeAtExit(directory);
  const members: LabMember[] = [];
  const layout = await chooseLayout(options);
  const authority = options.tls === 'mtls' ? await createAuthority() : undefined;
  const links = options.proxyPeers === true ? openPeerLinks(members) : undefined;
  const cluster: LabCluster = {
    options,
    members,
    get endpoints() {
      return members.map((member) => member.clientUrl);
    },
    tls: authority === undefined ? undefined : await writePki(join(directory, 'pki'), authority, options, layout),
    authority,
    directory,
    layout,
    links,
    token: undefined,
    nextMemberIndex: 0,
    stop: async () => {
      for (const member of members) member.api.close();
      await Promise.all(members.map((member) => member.child && killChild(member.child)));
      await links?.close();
      removeDirectory(directory);
    },
  };
  for (let index = 0; index < (options.members ?? 1); index += 1) {
    await prepareMember(
      cluster,
      options.names?.[index] ?? `m${index + 1}`,
      options.versions?.[index] ?? resolveVersion(options.version ?? '3.4'),
    );
  }
  return cluster;
}

/** ETCDOC_LAB_VERSION overrides the version of any single-version cluster. Skipped releases fall back to 3.5. */
const resolveVersion = (requested: EtcdVersion): EtcdVersion =>
  releases.find((release) => release === process.env.ETCDOC_LAB_VERSION) ?? filterTestable(requested)[0] ?? '3.5';

/** Allocates a member's addresses, flags and paths without starting it. */
export async function prepareMember(cluster: LabCluster, name: string, version: EtcdVersion): Promise<LabMember> {
  const { options, directory } = cluster;
  const index = cluster.nextMemberIndex++;
  const urls = await allocateMemberUrls(cluster.layout, index, options);
  const pki = cluster.tls === undefined ? undefined : join(directory, 'pki');
  const member: LabMember = {
    ...urls,
    name,
    version,
    id: '',
    child: undefined,
    get pid() {
      return this.child?.pid ?? 0;
    },
    dataDir: join(directory, `data-${index}`),
    logFile: join(directory, `etcd-${index}.log`),
    flags: buildEtcdFlags(options, urls, pki, directory.slice(-6)),
    launcher: options.disk && (await prepareFieldDisk(options.disk, directory, name)),
    failpoints: options.failpoints ? await prepareFailpointServer() : undefined,
    api: createEtcdApi(openChannel(urls.clientUrl, readTlsOptions(cluster.tls)), () => cluster.token),
  };
  cluster.members.push(member);
  await cluster.links?.serve(member);
  return member;
}

export async function writePki(
  directory: string,
  authority: Authority,
  options: ClusterOptions,
  layout: AddressLayout,
): Promise<TlsFiles> {
  const names = Array.from({ length: 9 }, (_, index) => layout.getHost(index));
  writePem(
    directory,
    'server',
    await issueServerCert(authority, { names, usage: options.serverUsage ?? ['server', 'client'] }),
  );
  writePem(directory, 'peer', await issueServerCert(authority, { names, commonName: 'peer' }));
  const client = await issueClientCert(authority, { commonName: options.clientName ?? 'etcdoc-lab' });
  return { ca: writeAuthority(directory, authority), ...writePem(directory, 'client', client) };
}

function readTlsOptions(tls: TlsFiles | undefined): SecureClientSessionOptions | undefined {
  if (tls === undefined) return undefined;
  return { ca: readFileSync(tls.ca), cert: readFileSync(tls.cert), key: readFileSync(tls.key) };
}
