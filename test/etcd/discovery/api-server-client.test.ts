import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findApiServerCertificate } from '../../../src/etcd/discovery/api-server-client.ts';
import type { DistributionId } from '../../../src/model/commands/distributions.ts';

function find(distribution: DistributionId, files: Record<string, string>, port = 2379): string | undefined {
  const root = mkdtempSync(join(tmpdir(), 'etcdoc-api-server-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, text);
  }
  return findApiServerCertificate(root, distribution, { endpoints: [`https://127.0.0.1:${port}`] })?.slice(root.length);
}

const command = ['kube-apiserver', '--etcd-servers=https://127.0.0.1:2379', '--etcd-certfile=/pki/client.crt'];
const manifest = JSON.stringify({
  spec: {
    containers: [{ command, volumeMounts: [{ name: 'pki', mountPath: '/pki' }] }],
    volumes: [{ name: 'pki', hostPath: { path: '/etc/pki' } }],
  },
});
const kubeadm = { '/etc/kubernetes/manifests/kube-apiserver.yaml': manifest };
const cert = { '/etc/pki/client.crt': '' };

test('finds the file in the manifest of kubeadm and RKE2', () => {
  const rke2 = { '/var/lib/rancher/rke2/agent/pod-manifests/kube-apiserver.yaml': manifest };
  expect(find('kubeadm', { ...kubeadm, ...cert })).toBe('/etc/pki/client.crt');
  expect(find('rke2', { ...rke2, ...cert })).toBe('/etc/pki/client.crt');
});

test('knows the file of K3s, unless the node has no API server', () => {
  const path = '/var/lib/rancher/k3s/server/tls/etcd/client.crt';
  expect(find('k3s', { [path]: '' })).toBe(path);
  expect(find('k3s', { [path]: '', '/etc/rancher/k3s/config.yaml': 'disable-apiserver: true' })).toBeUndefined();
});

test('ignores a file that is not visible, and the API server of another etcd', () => {
  expect(find('kubeadm', kubeadm)).toBeUndefined();
  expect(find('kubespray-events', { ...kubeadm, ...cert }, 2383)).toBeUndefined();
});

const withFlag = (flag: string) => ({
  '/etc/kubernetes/manifests/kube-apiserver.yaml': manifest.replace('client.crt"', `client.crt","${flag}"`),
  ...cert,
});

test('adds up a repeated --etcd-servers', () => {
  const files = withFlag('--etcd-servers=https://127.0.0.1:2383');
  for (const port of [2379, 2383]) expect(find('kubespray-events', files, port)).toBe('/etc/pki/client.crt');
});

test('ignores flags with a variable, whose value only the kubelet knows', () => {
  expect(find('kubeadm', withFlag('--etcd-servers=https://$(HOST_IP):2379'))).toBeUndefined();
});
