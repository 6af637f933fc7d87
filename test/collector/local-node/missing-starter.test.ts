import { expect, test } from 'vitest';
import { findMissingStarter } from '../../../src/collector/local-node/missing-starter.ts';
import type { ShownUnit } from '../../../src/collector/local-node/supervisor.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { readNextStart } from '../../../src/etcd/discovery/next-start.ts';
import type { Visibility } from '../../../src/etcd/discovery/visibility.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

type Files = Record<string, string>;

const pod: Visibility = { kind: 'pod', volumes: [], seesJournal: false, seesProcesses: true };

/** Returns the kind of the fault on the host. A pod without its files must find none. */
function findKind(files: Files, unit?: ShownUnit) {
  const host = openHost(makeTempDirectory(files));
  const next = readNextStart(host, { pid: 7 });
  expect(findMissingStarter({ host, visibility: pod }, next, unit)).toBeUndefined();
  return findMissingStarter({ host, visibility: { kind: 'host' } }, next, unit)?.fact.kind;
}

const toEtcd = (certificate: string, cgroup = '/kubepods/pod1'): Files => ({
  [certificate]: '',
  'proc/7/comm': 'etcd\n',
  'proc/7/cmdline': `etcd\0--data-dir=/var/lib/etcd\0--cert-file=/${certificate}\0`,
  'proc/7/environ': '',
  'proc/7/status': 'Uid:\t0\n',
  'proc/7/cgroup': `0::${cgroup}\n`,
});

const certificate = 'etc/kubernetes/pki/etcd/server.crt';
const manifests = 'etc/kubernetes/manifests';
const toManifest = (...command: string[]) => JSON.stringify({ spec: { containers: [{ command }] } });
const manifest = toManifest('etcd', '--data-dir=/var/lib/etcd');
const apiServer = { [`${manifests}/kube-apiserver.yaml`]: toManifest('kube-apiserver', '--etcd-servers=https://etcd') };
const node = { ...toEtcd(certificate), ...apiServer };
const kubeletConfig = { 'var/lib/kubelet/config.yaml': 'staticPodPath: /pods' };

test.each<[string, Files, string | undefined]>([
  ['its manifest', { ...node, [`${manifests}/etcd.yaml`]: manifest }, undefined],
  ['a renamed manifest', { ...node, [`${manifests}/etcd.yaml.bak`]: manifest }, undefined],
  ['a manifest in another staticPodPath', { ...node, ...kubeletConfig, 'pods/a.yaml': manifest }, undefined],
  ['no manifest', node, 'no-manifest'],
  ['a moved manifest', { ...node, 'etc/kubernetes/etcd.yaml': manifest }, 'no-manifest'],
  ['a hidden manifest', { ...node, [`${manifests}/.etcd.yaml`]: manifest }, 'no-manifest'],
  ['no manifests directory', { ...toEtcd(certificate), ...kubeletConfig }, 'no-manifest'],
  ['another certificatesDir', { ...toEtcd('etc/kubernetes/ssl/etcd/server.crt'), ...apiServer }, 'no-manifest'],
  ['only the files of its own container', toEtcd(certificate), undefined],
  ['a Docker container', { ...toEtcd(certificate, '/docker/1'), ...apiServer }, undefined],
  ['a shell as its parent', { ...toEtcd('etc/etcd/server.crt', '/user.slice'), ...apiServer }, undefined],
])('an etcd with %s', (_, files, expected) => {
  expect(findKind(files)).toBe(expected);
});

const loaded = { LoadState: 'loaded', UnitFileState: 'enabled', FragmentPath: '/etc/systemd/system/etcd.service' };
const unknown = { LoadState: 'not-found', ActiveState: 'inactive' };
const toUnitFile = (name: string, text = '[Service]\n'): Files => ({ [`etc/systemd/system/${name}.service`]: text });
const kubelet = { 'proc/8/comm': 'kubelet\n', 'proc/8/cmdline': '/snap/bin/kubelet\0' };

test.each<[string, string, Files, ShownUnit['shown'], string | undefined]>([
  ['etcd', 'is intact', { ...toUnitFile('etcd'), ...toUnitFile('default.target.wants/etcd') }, loaded, undefined],
  ['etcd', 'has lost its link without a reload', toUnitFile('etcd'), loaded, 'unit-not-enabled'],
  ['etcd', 'was removed without a reload', {}, loaded, 'unit-removed'],
  ['etcd', 'was removed, without systemctl', {}, {}, 'unit-removed'],
  ['etcd', 'belongs to another systemd', {}, unknown, undefined],
  ['k3s', 'is masked, without systemctl', toUnitFile('k3s', ''), {}, 'unit-masked'],
  ['k3s', 'is masked, as systemd reports', toUnitFile('k3s', ''), { LoadState: 'masked' }, undefined],
  ['k3s', 'has only its link', toUnitFile('multi-user.target.wants/k3s'), {}, 'unit-removed'],
  ['k3s', 'never existed', {}, {}, undefined],
  ['rke2-server', 'was stopped and removed', {}, unknown, 'unit-removed'],
  ['rke2-server', 'was removed, without systemctl', toUnitFile('ssh'), {}, 'unit-removed'],
  ['rke2-server', 'is not in a host root without systemd', {}, {}, undefined],
  ['kubelet', 'was stopped and removed', {}, unknown, 'unit-removed'],
  ['kubelet', 'has another name', kubelet, unknown, undefined],
])('the unit of %s %s', (unit, _, files, shown, expected) => {
  expect(findKind(files, { unit, isEtcd: unit === 'etcd', shown })).toBe(expected);
});
