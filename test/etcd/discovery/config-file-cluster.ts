import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dump } from 'js-yaml';
import { killChild, removeAtExit, removeDirectory, startChild } from '../../../lab/children.ts';
import { createAuthority, issueClientCert, issueServerCert } from '../../../lab/cluster/certificates.ts';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { writeHostFile } from '../../../lab/hosts/write-host.ts';
import { resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import { eventually } from '../../../lab/wait.ts';

export type ConfigFileCluster = {
  /** The root directory of the first member's simulated host. */
  readonly hostRoot: string;
  readonly names: readonly string[];
  /** The process of the first member. */
  readonly local: ReturnType<typeof startChild> | undefined;
  readonly stop: () => Promise<void>;
};

/**
 * Starts three members as RKE2 and K3s do. etcd gets only a config file and serves gRPC and HTTP on separate ports.
 * HTTP and plain metrics listen on loopback. gRPC listens on loopback and the node's address, with the same port on
 * every node. `data` is the distribution's data directory.
 */
export async function startFromConfigFiles(data: string): Promise<ConfigFileCluster> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-config-file-'));
  removeAtExit(directory);
  const nodes = ['127.78.0.11', '127.78.0.12', '127.78.0.13'].map((host, index) => ({
    host,
    name: `cp-${index + 1}`,
    root: join(directory, `host-${index + 1}`),
  }));
  const hosts = nodes.map(({ host }) => host);
  const [clientPort, peerPort] = [await findFreePort(['127.0.0.1', ...hosts]), await findFreePort(hosts)];
  const authority = await createAuthority();
  const [server, client] = [await issueServerCert(authority, { names: hosts }), await issueClientCert(authority)];
  const tls = `${data}/server/tls/etcd`;
  const config = `${data}/server/db/etcd/config`;
  const { etcd } = await resolveEtcdBinary('3.5');
  const children: ReturnType<typeof startChild>[] = [];
  for (const { host, name, root } of nodes) {
    for (const ca of ['server-ca', 'peer-ca']) writeHostFile(join(root, tls, `${ca}.crt`), authority.pem);
    for (const stem of ['server-client', 'peer-server-client', 'client']) {
      const pem = stem === 'client' ? client : server;
      writeHostFile(join(root, tls, `${stem}.crt`), pem.cert);
      writeHostFile(join(root, tls, `${stem}.key`), pem.key);
    }
    const buildTlsSettings = (stem: string, ca: string) => ({
      'cert-file': `${tls}/${stem}.crt`,
      'client-cert-auth': true,
      'key-file': `${tls}/${stem}.key`,
      'trusted-ca-file': `${tls}/${ca}.crt`,
    });
    // Real nodes each have their own loopback. Here only the first node can use 127.0.0.1.
    const loopback = name === 'cp-1' ? '127.0.0.1' : host;
    const clientUrls = [...new Set([loopback, host])].map((address) => `https://${address}:${clientPort}`);
    const settings = {
      name,
      'data-dir': `${data}/server/db/etcd`,
      'listen-client-urls': clientUrls.join(','),
      'listen-client-http-urls': `https://${loopback}:${await findFreePort([loopback])}`,
      'listen-metrics-urls': `http://${loopback}:${await findFreePort([loopback])}`,
      'listen-peer-urls': `https://${host}:${peerPort}`,
      'advertise-client-urls': `https://${host}:${clientPort}`,
      'initial-advertise-peer-urls': `https://${host}:${peerPort}`,
      'initial-cluster': nodes.map((node) => `${node.name}=https://${node.host}:${peerPort}`).join(','),
      'initial-cluster-state': 'new',
      'client-transport-security': buildTlsSettings('server-client', 'server-ca'),
      'peer-transport-security': buildTlsSettings('peer-server-client', 'peer-ca'),
      'heartbeat-interval': 100,
      'election-timeout': 1000,
      logger: 'zap',
      'log-outputs': ['stderr'],
    };
    writeHostFile(join(root, config), dump(settings));
    // etcd is not chrooted into the host's root, so it gets a copy of the config with the real paths.
    const realConfig = join(directory, `${name}.yaml`);
    writeFileSync(
      realConfig,
      readFileSync(join(root, config), 'utf8').replaceAll(` ${data}/`, ` ${join(root, data)}/`),
    );
    children.push(startChild(etcd, ['--config-file', realConfig], join(directory, `${name}.log`)));
  }
  const stop = async () => {
    await Promise.all(children.map((child) => killChild(child)));
    removeDirectory(directory);
  };
  try {
    const isReady = ({ name }: { name: string }) =>
      /ready to serve client requests/.test(readFileSync(join(directory, `${name}.log`), 'utf8'));
    await eventually(() => nodes.every(isReady), { label: 'three ready members' });
  } catch (error) {
    await stop();
    throw error;
  }
  return { hostRoot: nodes[0]?.root ?? '', names: nodes.map(({ name }) => name), local: children[0], stop };
}
