import {
  createAuthority,
  issueClientCert,
  issueServerCert,
  issueWrongNameCert,
  makeExpiredOptions,
} from '../cluster/certificates.ts';
import type { installations } from '../hosts/installations.ts';
import { startMachines } from '../hosts/machines.ts';
import type { EtcdVersion } from '../servers/binaries.ts';
import type { Settings } from './mistakes.ts';

export type Layout = keyof typeof installations;

const pkiDirectories = {
  kubeadm: '/etc/kubernetes/pki/etcd',
  systemd: '/etc/etcd/pki',
  rke2: '/var/lib/rancher/rke2/server/tls/etcd',
};

export const addresses = ['10.77.0.11', '10.77.0.12', '10.77.0.13'] as const;

/** The judging client has a copy of the files, which no mistake touches. */
export const credentials = '--cacert /etc/intact/ca.crt --cert /etc/intact/client.crt --key /etc/intact/client.key';
export const etcdctl = `etcdctl ${credentials} --dial-timeout 1s --command-timeout 2s --endpoints https://127.0.0.1:2379`;

/** Starts nodes with TLS and the manifest of an API server. Spare certificates are next to those in use. */
export async function startTlsNodes(layout: Layout, version: EtcdVersion, size: number) {
  const pki = pkiDirectories[layout];
  const files = await createFiles(layout);
  const machines = await startMachines({
    version,
    size,
    installation: layout,
    isStatic: true,
    etcdctl,
    files,
    adjustSettings: (settings, address) => addTls(settings, address, pki),
  });
  return { ...machines, files, pki };
}

function addTls(settings: Settings, address: string, pki: string): Settings {
  const secure = Object.entries(settings).map(([name, value]) => [name, value.replaceAll('http:', 'https:')]);
  const sides = Object.entries({ '': 'server', 'peer-': 'peer' }).flatMap(([side, name]) => [
    [`${side}cert-file`, `${pki}/${name}.crt`],
    [`${side}key-file`, `${pki}/${name}.key`],
    [`${side}trusted-ca-file`, `${pki}/${name}-ca.crt`],
    [`${side}client-cert-auth`, 'true'],
  ]);
  return {
    ...Object.fromEntries([...secure, ...sides]),
    'listen-client-urls': `https://127.0.0.1:2379,https://${address}:2379`,
    'listen-metrics-urls': 'http://127.0.0.1:2381',
    'snapshot-count': '10000',
  };
}

async function createFiles(layout: Layout): Promise<Record<string, string>> {
  const pki = pkiDirectories[layout];
  const authority = await createAuthority();
  const names = { names: addresses };
  const client = await issueClientCert(authority);
  const pairs = {
    [`${pki}/server`]: await issueServerCert(authority, names),
    [`${pki}/peer`]: await issueServerCert(authority, names),
    [`${pki}/renewed`]: await issueServerCert(authority, names),
    [`${pki}/foreign`]: await issueServerCert(await createAuthority(), names),
    [`${pki}/misnamed`]: await issueWrongNameCert(authority),
    [`${pki}/expired`]: await issueServerCert(authority, { ...names, ...makeExpiredOptions() }),
    [`${pki}/client`]: client,
    '/etc/intact/client': await issueServerCert(authority, names),
  };
  const flags = [
    'servers=https://127.0.0.1:2379',
    `cafile=${pki}/server-ca.crt`,
    `certfile=${pki}/client.crt`,
    `keyfile=${pki}/client.key`,
  ];
  const manifests = layout === 'rke2' ? '/var/lib/rancher/rke2/agent/pod-manifests' : '/etc/kubernetes/manifests';
  const apiServer = {
    spec: { containers: [{ command: ['kube-apiserver', ...flags.map((flag) => `--etcd-${flag}`)] }] },
  };
  return Object.fromEntries([
    ...Object.entries(pairs).flatMap(([path, { cert, key }]) => [
      [`${path}.crt`, cert],
      [`${path}.key`, key],
    ]),
    ...[`${pki}/server-ca.crt`, `${pki}/peer-ca.crt`, '/etc/intact/ca.crt'].map((path) => [path, authority.pem]),
    [`${manifests}/kube-apiserver.yaml`, JSON.stringify(apiServer)],
  ]);
}
